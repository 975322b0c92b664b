# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from the plan that an earlier run has left whether only time must pass, so that nobody plans in vain."""

from __future__ import annotations

from contextlib import suppress

from ansible_collections.slipway.platform.plugins.module_utils._addons.ship import obstacles
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.closed import ClosedGate, closed_gates
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.route import Hop, Route
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.approvals import Approvals
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Saved


def gates(route: Route, hop: Hop) -> list[ClosedGate]:
    """Return the gates that time will open; none if anything else may be missing, or may have opened them.

    This only chooses when to try. The promotion asks every gate itself.
    """
    saved = next((each for each in hop.target.waiting() if obstacles.is_own_plan(route, hop, each)), None)
    if saved is None:
        return []
    closed = closed_gates(saved)
    others = [gate for gate in closed if not gate.opens_at]
    if not all(gate.needs_approvers for gate in others):
        return []
    if others and not _has_quorum(hop, saved):
        return []
    timed = [gate for gate in closed if gate.opens_at]
    return [] if not timed or _may_be_bypassed(hop, saved) else timed


def _has_quorum(hop: Hop, saved: Saved) -> bool:
    approvals = hop.policy.part(Approvals)
    return approvals is not None and obstacles.count_approvals(hop, saved) >= approvals.quorum


def _may_be_bypassed(hop: Hop, saved: Saved) -> bool:
    change = saved.plan.changes[0]
    with suppress(SlipwayError):
        return bool(hop.source.images.facts(change.service, change.digest, hop.target.name, "bypassed", None))
    return True
