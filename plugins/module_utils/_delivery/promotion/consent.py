# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An approver's express consent to the losses and breaks that the trial of a plan has found. Pure functions."""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Saved


def breaking_changes_of(saved: Saved, service: str) -> list[str]:
    own = [verdict for verdict in saved.verdicts if verdict["service"] == service]
    return sorted({name for verdict in own for name in verdict.get("harms", ())})


def option(saved: Saved) -> str:
    """Return the value of the option ``accept`` that the plan needs; empty if it needs none."""
    return ",".join(sorted({name for verdict in saved.verdicts for name in verdict.get("harms", ())}))


def check(saved: Saved, typed: str) -> None:
    """Raise ``InvalidInput`` unless an approver has named exactly the harms of the plan."""
    needed, given = _names(option(saved)), _names(typed)
    if unknown := [name for name in given if name not in needed]:
        advice = f"write --accept {option(saved)}" if needed else "leave out --accept"
        raise InvalidInput(f"nothing was signed: no trial of this plan has found {_listed(unknown)}: {advice}")
    if lacking := [name for name in needed if name not in given]:
        cause = f"the trial has found harm that you have not accepted: {_listed(lacking)}"
        advice = f"Read the gate tried in the plan. To approve it all the same, add --accept {option(saved)}"
        raise InvalidInput(f"nothing was signed: {cause}. {advice}")


def _names(text: str) -> list[str]:
    return [name for name in map(str.strip, text.split(",")) if name]


def _listed(names: Sequence[str]) -> str:
    return printable(", ".join(names))
