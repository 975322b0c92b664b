# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Limit what a pod stores on its node's disk.

The kubelet evicts a pod whose logs and emptyDirs together exceed the limits of its containers:
https://kubernetes.io/docs/concepts/storage/ephemeral-storage/#resource-emphemeralstorage-consumption
"""

from __future__ import annotations

import math
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import values
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import Fault
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import quantity

_NAME = "ephemeral-storage"
_MIB = 2**20
# By default, the kubelet keeps 5 files of 10 MiB for a container, and those of its run before.
_LEAST_MIB = 100


def log_storage(text: str) -> Fault | None:
    """Check the room for the logs of a container."""
    if fault := values.amount("storage", quantity.kubernetes(text)):
        return fault
    if _bytes(text) < _LEAST_MIB * _MIB:
        return Fault(f"`{text}` is less than the {_LEAST_MIB}Mi of logs that a node keeps for a container", "write more, such as 1Gi")
    return None


def limited(spec: dict[str, Any], logs: str) -> dict[str, Any]:
    """Return the pod with a limit for each container that has none, unless ``logs`` is empty.

    Each limit has room for all emptyDirs, so it also holds in a pod with only some of the containers.
    """
    if not logs:
        return spec
    room = _bytes(logs) + sum(_bytes(each["emptyDir"]["sizeLimit"]) for each in spec["volumes"] if "emptyDir" in each)
    return spec | {key: [_limited(each, room) for each in spec[key]] for key in ("initContainers", "containers") if key in spec}


def _limited(container: dict[str, Any], room: int) -> dict[str, Any]:
    limits, requests = (container["resources"][kind] for kind in ("limits", "requests"))
    if _NAME in limits:
        return container
    # Without a request, Kubernetes would reserve the whole limit, and fewer pods would fit on a node.
    requests = {_NAME: "0", **requests}
    limits = {**limits, _NAME: f"{math.ceil(max(room, _bytes(requests[_NAME])) / _MIB)}Mi"}
    return container | {"resources": {"limits": dict(sorted(limits.items())), "requests": dict(sorted(requests.items()))}}


def _bytes(text: str) -> int:
    return math.ceil(values.number(quantity.kubernetes(text)) or 0)
