# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leave out the fields that `omit` names, so that a team can follow a refusal without a change to its templates.

This comes before all checks, so they judge what is released.
"""

from __future__ import annotations

import copy
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods, shapes
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Found, below, items

_IDENTITY = ("apiVersion", "kind", "metadata", "metadata.name")


def applied(objects: Sequence[Found], omit: Collection[str]) -> tuple[list[Found], set[str]]:
    """Return the objects without those fields, and the entries of `omit` that have removed something."""
    results, used = [], set()
    config_maps = {each.name: each for each in objects if each.kind == "ConfigMap"}
    for found in objects:
        result = replace(found, body=copy.deepcopy(found.body))
        volumes = _volume_names(result)
        used |= _remove_fields(result, omit)
        _unmount(result, volumes - _volume_names(result))
        used |= _replace_config_maps(result, omit, config_maps)
        results.append(result)
    return results, used


def offer(found: Found, path: KeyPath) -> str:
    """Return the end of a hint, which names the entry of `omit` for this field; "" if there is none."""
    field = _field(found.body, path)
    return f'. Or add "{found.title} {field}" to `omit`' if _may_go(found, field) else ""


def of_init_container(workload: Found, name: object) -> str:
    """Return its entry of `omit`, in quotes."""
    return f'"{workload.title} {".".join(pods.template_path(workload))}.spec.initContainers.{name}"'


def _may_go(found: Found, field: str) -> bool:
    """The restrictions of an Ingress, or of a Service behind it, need a waiver. No omission may hide them."""
    if found.kind == "Service":
        is_inner = below(found.body, "spec").get("type", "ClusterIP") == "ClusterIP"
        return is_inner and field.startswith("spec.") and not field.startswith("spec.selector")
    return found.kind in shapes.KINDS and field not in _IDENTITY


def _steps(value: Any) -> Iterator[tuple[Any, str]]:
    """Yield each key or index with its word in a field. An item goes by its name, which outlasts a new order."""
    if isinstance(value, dict):
        yield from ((key, str(key)) for key in value)
    elif isinstance(value, list):
        yield from ((index, str(below(each).get("name") or index)) for index, each in enumerate(value))


def _field(value: Any, path: KeyPath) -> str:
    words = []
    for step in path:
        words.append(dict(_steps(value))[step])
        value = value[step]
    return ".".join(words)


def _remove_fields(found: Found, omit: Collection[str]) -> set[str]:
    starts = (f"{found.kind} ", f"{found.title} ")
    named = {entry: entry.partition(" ")[2] for entry in omit if entry.startswith(starts)}
    fields = {field for field in named.values() if _may_go(found, field)}
    removed = set(_remove(found.body, fields, "")) if fields else set()
    return {entry for entry, field in named.items() if field in removed}


def _remove(value: Any, fields: Collection[str], start: str) -> Iterator[str]:
    """Go backwards, so that the numbers of a list's items stay those of the files."""
    for key, word in reversed(list(_steps(value))):
        field = start + word
        yield from _remove(value[key], fields, f"{field}.")
        if field in fields:
            del value[key]
            yield field


def _volume_names(found: Found) -> set[str]:
    return {str(each.get("name")) for each in items(pods.spec(found), "volumes")}


def _unmount(found: Found, volumes: Collection[str]) -> None:
    for container in pods.containers(pods.spec(found)):
        mounts: Any = container.get("volumeMounts")
        for mount in items(container, "volumeMounts"):
            if str(mount.get("name")) in volumes:
                mounts.remove(mount)


def _replace_config_maps(found: Found, omit: Collection[str], config_maps: Mapping[str, Found]) -> set[str]:
    """An omitted ConfigMap gives way to the variables and files of score.yaml, as a Secret does."""
    pod, used = pods.spec(found), set()
    volumes = items(pod, "volumes")
    projected = [source for volume in volumes for source in items(volume, "projected", "sources")]
    variables = [source for container in pods.containers(pod) for source in items(container, "envFrom")]
    kinds: list[tuple[list[Any], str, dict[str, Any]]] = [
        (volumes, "configMap", {"secret": {"secretName": pods.OF_SCORE}}),
        (projected, "configMap", {"secret": {"name": pods.OF_SCORE}}),
        (variables, "configMapRef", {"secretRef": {"name": pods.OF_SCORE}}),
    ]
    for sources, key, instead in kinds:
        for source in sources:
            if (entry := f"ConfigMap/{below(source, key).get('name')}") in omit:
                reference = source.pop(key)
                source.update(instead)
                if key == "configMap" and (files := _files_of(reference, config_maps)):
                    source["secret"] = source["secret"] | {"items": files}
                used.add(entry)
    return used


def _files_of(reference: Mapping[str, Any], config_maps: Mapping[str, Found]) -> list[dict[str, Any]]:
    """Return the files of a mounted ConfigMap. Their keys name it, since another may have a file of the same name."""
    name = str(reference.get("name"))
    body = config_maps[name].body if name in config_maps else {}
    whole = [{"key": key, "path": key} for key in (*below(body, "data"), *below(body, "binaryData"))]
    chosen = items(reference, "items") or whole
    return [{"key": f"{name}/{each.get('key')}", "path": each.get("path")} for each in chosen]
