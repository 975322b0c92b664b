# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List the Secrets that the manifests refer to. Their values are never in the tree, so the cluster must have them already."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

FILE = "SECRETS.md"
_PULL = ".dockerconfigjson"
_ALL = "all"


def listing(manifests: Sequence[Object], namespace: str, delivered: Collection[str]) -> dict[str, str]:
    """Return the file with the names and keys of all Secrets; no file if there are none. ``delivered``: those that a run creates."""
    external = {_target(manifest) for manifest in manifests if manifest["kind"] == "ExternalSecret"}
    keys: dict[str, set[str]] = {}
    for name, key in (found for manifest in manifests for found in _references(manifest)):
        keys.setdefault(name, set()).add(key)
    if not keys:
        return {}
    rows = [f"| `{name}` | {_named(used)} | {_source(name, external, delivered)} |" for name, used in sorted(keys.items())]
    head = f"The namespace `{namespace}` needs these Secrets. Their values are not in this repository."
    return {FILE: "\n".join([head, "", "| Secret | Keys | Created by |", "| --- | --- | --- |", *rows, ""])}


def _target(manifest: Object) -> str:
    return str(manifest["spec"].get("target", {}).get("name") or manifest["metadata"]["name"])


def _named(keys: Collection[str]) -> str:
    return _ALL if _ALL in keys else ", ".join(f"`{key}`" for key in sorted(keys))


def _source(name: str, external: Collection[str], delivered: Collection[str]) -> str:
    if name in external:
        return "its ExternalSecret in this folder"
    return "Slipway's playbook `provision.yml`" if name in delivered else "you"


def _references(value: Any) -> Iterator[tuple[str, str]]:
    """Yield the name and the key of each reference in a pod's specification, wherever it is. A Secret that is used as a whole has the key "all"."""
    if isinstance(value, list):
        for item in value:
            yield from _references(item)
    elif isinstance(value, dict):
        for key, inner in value.items():
            if key == "secretKeyRef":
                yield inner["name"], inner["key"]
            elif key == "imagePullSecrets":
                yield from ((each["name"], _PULL) for each in inner)
            elif key in ("secret", "secretRef") and isinstance(inner, dict):
                name = str(inner.get("secretName") or inner["name"])
                yield from ((name, item["key"]) for item in inner.get("items") or [{"key": _ALL}])
            else:
                yield from _references(inner)
