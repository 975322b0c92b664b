# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of all supported operations, and the function that runs each of them."""

from __future__ import annotations

import copy
from collections.abc import Callable

from simulator.eks import (
    absent,
    addon_catalogue,
    addons,
    cluster_updates,
    clusters,
    entries,
    entry_policies,
    insights,
    nodegroup_updates,
    nodegroups,
    pod_identity,
    policies,
    providers,
    tags,
    updates,
    upgrades,
    versions,
)
from simulator.eks.state import Json, Scene

OPERATIONS: dict[str, Callable[[Scene, Json], Json]] = {}
for _module in (
    absent,
    addon_catalogue,
    addons,
    cluster_updates,
    clusters,
    entries,
    entry_policies,
    insights,
    nodegroup_updates,
    nodegroups,
    pod_identity,
    policies,
    providers,
    tags,
    updates,
    upgrades,
    versions,
):
    OPERATIONS |= _module.OPERATIONS


def perform(scene: Scene, operation: str, parameters: Json) -> Json:
    """Run an operation and return the members of its output shape. A call that repeats its clientRequestToken gets the first answer.

    The caller must have checked the parameters against the service model. Raises EksError if EKS refuses the call.
    """
    scene.state.timeline.reach(scene.now)
    scene.remember()
    key = (operation, parameters.get("clientRequestToken") or "")
    first = scene.state.answers.get(key)
    if key[1] and first and first[0] == parameters:
        return first[1]
    answer = copy.deepcopy(OPERATIONS[operation](scene, parameters))
    scene.remember()
    if key[1]:
        scene.state.answers[key] = (copy.deepcopy(parameters), answer)
    return answer
