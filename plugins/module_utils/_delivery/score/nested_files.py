# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put the files of score.yaml into the volumes of the team's ConfigMaps, where they lie below such a mount.

The kubelet makes a folder for each mount inside that kind of volume, so a container with a file there never starts.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from pathlib import PurePosixPath

from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Manifest, short_name

_WRITTEN_BY_KUBELET = {"configMap", "downwardAPI", "projected"}


def joined(pod: Manifest, theirs: Collection[str]) -> Manifest:
    """Return the pod with a projected volume for each such mount. ``theirs``: the names of the team's volumes."""
    volumes = {each["name"]: each for each in pod["volumes"]}
    made = dict(pod)
    for key in ("containers", "initContainers"):
        if key in pod:
            made[key] = [_container(each, volumes, theirs) for each in pod[key]]
    return made | {"volumes": list(volumes.values())}


def _container(container: Manifest, volumes: dict[str, Manifest], theirs: Collection[str]) -> Manifest:
    """Add to ``volumes``. Each container gets copies, since another one must not see its files."""
    mounts = container.get("volumeMounts", [])
    files = [each for each in mounts if each["name"] not in theirs and "subPath" in each]
    for number, outer in enumerate(container.get("volumeMounts", ())):
        is_whole = outer["name"] in theirs and not (outer.get("subPath") or outer.get("subPathExpr"))
        inner = [each for each in files if _around(each, container["volumeMounts"]) is outer]
        if not (is_whole and inner and _WRITTEN_BY_KUBELET & volumes[outer["name"]].keys()):
            continue
        paths = [str(PurePosixPath(each["mountPath"]).relative_to(outer["mountPath"])) for each in inner]
        added = [_single(volumes[each["name"]], each["subPath"], path) for each, path in zip(inner, paths, strict=True)]
        projected = _projected(volumes[outer["name"]])
        name = short_name(f"joined-{container['name']}-{number}")
        sources = [*_without(projected["sources"], paths), *added]
        volumes[name] = {"name": name, "projected": projected | {"sources": sources}}
        mounts = [each | {"name": name} if each is outer else each for each in mounts if each not in inner]
    return container | {"volumeMounts": mounts} if mounts else container


def _around(inner: Manifest, mounts: Sequence[Manifest]) -> Manifest | None:
    parents = PurePosixPath(inner["mountPath"]).parents
    outer = [each for each in mounts if PurePosixPath(each["mountPath"]) in parents]
    return max(outer, key=lambda each: len(PurePosixPath(each["mountPath"]).parts), default=None)


def _projected(volume: Manifest) -> Manifest:
    """Return the `projected` that has the same files as a volume."""
    (kind,) = volume.keys() - {"name"}
    source = {"name" if key == "secretName" else key: value for key, value in volume[kind].items()}
    if kind == "projected":
        return source
    mode = {"defaultMode": source.pop("defaultMode")} if "defaultMode" in source else {}
    return mode | {"sources": [{kind: source}]}


def _single(volume: Manifest, file: str, path: str) -> Manifest:
    """Return the source that puts a file of Slipway's volume at another path."""
    projected = _projected(volume)
    mode = {"mode": projected["defaultMode"]} if "defaultMode" in projected else {}
    sources = [pair for each in projected["sources"] for pair in each.items()]
    listed = [(kind, one, item) for kind, one in sources for item in one.get("items", ()) if item["path"] == file]
    kind, source, item = listed[0] if listed else (*sources[0], {"key": file})
    return {kind: source | {"items": [mode | item | {"path": path}]}}


def _without(sources: Sequence[Manifest], paths: Collection[str]) -> list[Manifest]:
    """The files of score.yaml replace the team's. The API refuses a path that two items name."""
    kept = []
    for kind, source in (pair for each in sources for pair in each.items()):
        if not source.get("items"):
            kept.append({kind: source})
        elif others := [item for item in source["items"] if item["path"] not in paths]:
            kept.append({kind: source | {"items": others}})
    return kept
