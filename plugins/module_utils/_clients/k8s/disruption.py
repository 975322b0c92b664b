# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep EKS Auto Mode and Karpenter from evicting a pod that has work to finish, only to save its node.

https://karpenter.sh/docs/concepts/disruption/#pod-level-controls
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

_ANNOTATION = "karpenter.sh/do-not-disrupt"
_TEMPLATES = {"Pod": (), "Job": ("spec", "template"), "CronJob": ("spec", "jobTemplate", "spec", "template")}


def spared(manifest: Object) -> Object:
    """Return a Pod, Job or CronJob whose pods keep their nodes until they end; any other object as it is."""
    path = _TEMPLATES.get(manifest.get("kind", ""))
    return manifest if path is None else _annotated(manifest, path, _value(manifest, path) or "true")


def as_started(manifest: Object, started: Iterable[Object]) -> Object:
    """Return a Job without the annotation if it has started without it.

    The template of a Job is immutable, so adding the annotation would run a finished migration again.
    """
    if manifest["kind"] != "Job":
        return manifest
    path, name = _TEMPLATES["Job"], manifest["metadata"]["name"]
    is_older = any(job["metadata"]["name"] == name and not _value(job, path) for job in started)
    return _annotated(manifest, path, "") if is_older and _value(manifest, path) else manifest


def _value(manifest: Object, path: Sequence[str]) -> str:
    for key in (*path, "metadata", "annotations"):
        manifest = manifest.get(key) or {}
    return str(manifest.get(_ANNOTATION, ""))


def _annotated(manifest: Object, path: Sequence[str], value: str) -> Object:
    if path:
        return manifest | {path[0]: _annotated(manifest.get(path[0]) or {}, path[1:], value)}
    metadata = dict(manifest.get("metadata") or {})
    annotations = {key: text for key, text in (metadata.pop("annotations", None) or {}).items() if key != _ANNOTATION}
    annotations |= {_ANNOTATION: value} if value else {}
    return manifest | {"metadata": metadata | ({"annotations": annotations} if annotations else {})}
