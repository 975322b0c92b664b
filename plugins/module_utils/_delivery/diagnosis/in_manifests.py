# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Divide a fix between score.yaml and a team's own manifests, which alone describe the pods. Pure functions."""

from __future__ import annotations

import copy
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.sight import Lines
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import own_manifests


@dataclass(frozen=True)
class Divided:
    """``of_container``: fields of a container of Kubernetes. ``claims``: those that its mounts need."""

    in_score: Lines
    of_container: Mapping[str, Any]
    claims: Sequence[str]


def file_of(service: str, manifests: Sequence[Object]) -> str:
    """Return the team's file with the main Deployment, or "" if score.yaml describes the pods."""
    deployment = parts.deployments(manifests).get(service, {})
    annotations = deployment.get("metadata", {}).get("annotations", {})
    return str(annotations.get(labels.WRITTEN_IN, ""))


def divide(lines: Lines) -> Divided:
    in_score = copy.deepcopy(dict(lines))
    of_container: dict[str, Any] = {}
    for container in in_score.get("containers", {}).values():
        of_container |= {key: container.pop(key) for key in list(container) if key not in own_manifests.OF_CONTAINER}
    ours = in_score.get("metadata", {}).get("slipway", {})
    if "startupProbe" in ours:
        of_container["startupProbe"] = ours.pop("startupProbe")
    for process in (*ours.pop("processes", {}).values(), *ours.pop("cron", {}).values()):
        of_container |= process
    resources = in_score.get("resources", {})
    claims = [name for name, resource in resources.items() if resource.get("type") == "volume"]
    for claim, path in zip(claims, of_container.pop("volumes", ()), strict=True):
        of_container.setdefault("volumeMounts", []).append({"name": claim, "mountPath": path})
        del resources[claim]
    return Divided(_without_empty_maps(in_score), of_container, claims)


def _without_empty_maps(lines: Mapping[str, Any]) -> dict[str, Any]:
    cleaned = {key: _without_empty_maps(each) if isinstance(each, dict) else each for key, each in lines.items()}
    return {key: each for key, each in cleaned.items() if each != {}}
