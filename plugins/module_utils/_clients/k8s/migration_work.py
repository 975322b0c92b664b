# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell what decides the work of a migration: image, command, variables and mounted files. Pure functions.

The name of its Job hashes the whole pod, since a Job is immutable. So one migration has many names: more memory, a
longer timeout, another user or a new collector of traces each give it a new one.
"""

from __future__ import annotations

import hashlib
import json
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import MIGRATION_EFFECT

_DECIDING = ("command", "args", "workingDir", "envFrom")
_TELEMETRY = "OTEL_"


@dataclass(frozen=True)
class Identity:
    """Two digests of a migration; "" if unknown.

    ``work`` covers all that decides its work. ``effect`` is only known if it names its files: they take the place of
    the image, and its servers and secrets count, too.
    """

    work: str = ""
    effect: str = ""

    def has_work_of(self, other: Identity) -> bool:
        return bool(self.work) and self.work == other.work

    def has_effect_of(self, other: Identity) -> bool:
        return bool(self.effect) and self.effect == other.effect


def identify(manifest: Object) -> Identity:
    """Identify a Job as Slipway sends it. A live Job has another ``work``, since the cluster adds defaults."""
    annotations = manifest["metadata"].get("annotations") or {}
    pod = manifest.get("spec", {}).get("template", {}).get("spec") or {}
    return Identity(work_of(pod), annotations.get(MIGRATION_EFFECT, ""))


def work_of(pod: Object) -> str:
    """Hash the parts of a pod's specification that decide its work. Records store this, so it must never change."""
    containers = [*pod.get("initContainers", ()), *pod.get("containers", ())]
    if not containers:
        return ""
    with_content = {volume["name"]: volume for volume in pod.get("volumes", ()) if "emptyDir" not in volume}
    deciding = [_deciding_parts(container, with_content) for container in containers]
    return hashlib.sha256(json.dumps(deciding, sort_keys=True).encode()).hexdigest()[:32]


def _deciding_parts(container: Object, volumes: dict[str, Object]) -> Object:
    mounts = [mount for mount in container.get("volumeMounts", ()) if mount["name"] in volumes]
    return {
        "image": container.get("image", "").rpartition("@")[2],  # a copy in another registry does the same
        "env": [variable for variable in container.get("env", ()) if not variable["name"].startswith(_TELEMETRY)],
        "files": [[mount, volumes[mount["name"]]] for mount in mounts],
        **{key: container.get(key) for key in _DECIDING},
    }
