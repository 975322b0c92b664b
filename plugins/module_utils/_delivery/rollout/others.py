# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the rollouts that have begun go on beside a new release. Only a service that gets other pods leaves its rollout. Pure functions."""

from __future__ import annotations

from collections.abc import Collection, Container, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import migration
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import Share, changed_services, compose, image_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.shared import state_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Strategy
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision


def concerned(rollouts: Sequence[Revision], only: Collection[str], taken: frozenset[str] = frozenset()) -> list[Revision]:
    """Return the rollouts with the newest version of one of these services; without services, all. The run itself changes the parts ``taken``."""
    newest = {name: each.number for each in rollouts for name in each.changes.intersection(only) - taken}
    return [each for each in rollouts if not only or each.number in newest.values()]


def untouched(revisions: Sequence[Revision], only: Collection[str]) -> list[str]:
    """Return the services whose new version belongs to a rollout, and that a release of ``only`` some services must leave as they are."""
    services = {parts.service_of(m) for each in revisions for m in each.manifests}
    return sorted((history.changes_of(history.rollouts(revisions)) & services).difference(only)) if only else []


def surviving(revisions: Sequence[Revision], manifests: Sequence[Object], given: Sequence[Mapping[str, Any]]) -> list[Revision]:
    """Return the rollouts that go on beside a release of these manifests with the strategies ``given``, as they will be then."""
    changes = parts.changed(history.standing(revisions), manifests)
    strategies = {each["service"]: Strategy.from_json(each) for each in given}
    found = []
    for each in history.rollouts(revisions):
        state = state_of(each)
        hit = changes.intersection(state.services)
        # More replicas, for example, must not let the users of a new version start again, or move on without a person's word.
        same = {name for name in hit if strategies.get(name) == state.services[name].strategy and _same_pods(each.manifests, manifests, name)}
        taken = hit if state.fault or state.forced or state.replaced else hit - same
        stages = {name: stage for name, stage in state.services.items() if name not in taken}
        if not hit:
            found.append(each)
        elif stages:
            amended = parts.take(each.manifests, manifests, hit)
            found.append(replace(each, manifests=amended, changes=each.changes - taken, rollout=replace(state, services=stages).dump()))
    return found


def _same_pods(old: Sequence[Object], new: Sequence[Object], service: str) -> bool:
    return bool(image_of(new, service)) and not changed_services(old, new, [service]) and not migration.pending(old, new, service)


def arrange(
    revisions: Sequence[Revision], others: Sequence[Revision], own: Container[str], old: Sequence[Object], new: Sequence[Object], shares: Mapping[str, Share]
) -> Sequence[Object]:
    """Return the manifests of a step from ``old`` to ``new``, whose NetworkPolicies also admit both versions in the rollouts of ``others``.

    A run writes only the policies of these, so their weights and numbers of pods do not matter.
    """
    states = [state_of(each) for each in history.rollouts(others)]
    theirs = {name: Share(0, 1, last=state.done) for state in states for name, stage in state.services.items() if stage.strategy.beside and name not in own}
    if not shares and not theirs:
        return new
    held = {part for part in history.changes_of(others) if part not in own}
    return compose(parts.take(old if shares else new, history.standing(revisions, ()), held), new, {**theirs, **shares})
