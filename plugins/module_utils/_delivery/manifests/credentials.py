# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find credentials in the objects that a service spec stores. No finding quotes a value."""

from __future__ import annotations

import base64
import copy
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import detector
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, path_text
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting

ADVICE = "list its variable under `metadata.slipway.secrets` in score.yaml, or take it from a resource there"
_STORED = "and the object is stored in the registry"
_OF_SETTINGS = ("data", "binaryData", "annotations")
"""The keys of these maps are the team's own. Any other key is a field of Kubernetes, and none holds a credential."""


def in_objects(found: Sequence[Found]) -> Iterator[Finding]:
    for each in found:
        for path, name in _suspects(each.body, ()):
            place = f"{path_text(path)} ({name})" if name else path_text(path)
            as_file = f". If it is mounted, write all its files under `files` there, and {each.omission}"
            hint = ADVICE + (as_file if each.kind == "ConfigMap" else "")
            yield each.refusal(place, f"looks like a credential, {_STORED}", hint)


def without_replaced(found: Sequence[Found], setting: Setting, variables: Collection[str]) -> list[Found]:
    """Remove each credential for which score.yaml has a variable of the same name. Its readers get that variable."""
    copies = [replace(each, body=copy.deepcopy(each.body)) for each in found]
    specs = [pods.spec(each) for each in copies if not setting.omits(each.kind, each.name)]
    for container in (container for spec in specs for container in pods.containers(spec)):
        for entry in items(container, "env"):
            if str(entry.get("name")) in variables and _is_credential(entry["name"], entry.get("value")):
                _supply(container, entry["name"])
    for config_map in (each for each in copies if each.kind == "ConfigMap"):
        for key, value in below(config_map.body, "data").items():
            if key in variables and _is_credential(key, value):
                _take_out(config_map, key, specs)
    return copies


def _take_out(config_map: Found, key: str, specs: Sequence[Mapping[str, Any]]) -> None:
    """Empty an entry, unless a pod reads it as a file, or as a variable of another name."""
    containers = [container for spec in specs for container in pods.containers(spec)]
    sources = [(container, source) for container in containers for source in _sources_of_variable(container, key)]
    references = [each for spec in specs for each in pods.config_map_references(spec)]
    readers = [each for each in references if each.get("name") == config_map.name and each.get("key", key) == key]
    takers = [container for container, source in sources if any(source is reader for reader in readers)]
    if len(takers) == len(readers):
        config_map.body["data"][key] = ""
        for container in takers:
            _supply(container, key)


def _sources_of_variable(container: Mapping[str, Any], name: str) -> list[Mapping[str, Any]]:
    whole = [below(each, "configMapRef") for each in items(container, "envFrom") if not each.get("prefix")]
    named = [each for each in items(container, "env") if each.get("name") == name]
    return [*whole, *(below(each, "valueFrom", "configMapKeyRef") for each in named)]


def _supply(container: Any, name: str) -> None:
    """A container with any image gets those variables of score.yaml that it takes from a Secret."""
    entry = {"name": name, "valueFrom": {"secretKeyRef": {"name": pods.OF_SCORE, "key": name}}}
    entries = items(container, "env")
    if any(each.get("name") == name for each in entries):
        container["env"] = [entry if each.get("name") == name else each for each in entries]
    else:
        container["env"] = [entry, *entries]


def _suspects(value: Any, path: KeyPath) -> Iterator[tuple[KeyPath, str]]:
    """Yield the place of each credential, and the name of its variable."""
    if isinstance(value, dict):
        yield from _in_mapping(value, path)
    elif isinstance(value, list) and path[-1] in ("command", "args"):
        words = list(map(str, value))
        if detector.in_command(words) is detector.Level.NAMED or detector.shape(" ".join(words)):
            yield path, ""
    elif isinstance(value, list):
        for index, each in enumerate(value):
            yield from _suspects(each, (*path, index))
    elif isinstance(value, str) and detector.shape(value):
        yield path, ""


def _in_mapping(value: Mapping[str, Any], path: KeyPath) -> Iterator[tuple[KeyPath, str]]:
    if path and path[-1] in _OF_SETTINGS:
        texts = {key: _decoded(each) if path[-1] == "binaryData" else each for key, each in value.items()}
        yield from (((*path, key), "") for key, text in texts.items() if _is_credential(key, text))
    elif {"name", "value"} <= value.keys():
        if _is_credential(value["name"], value["value"]):
            yield (*path, "value"), str(value["name"])
    else:
        for key, each in value.items():
            yield from _suspects(each, (*path, key))


def _decoded(value: object) -> str:
    with suppress(ValueError):
        return base64.b64decode(str(value)).decode(errors="replace")
    return ""


def _is_credential(name: object, value: object) -> bool:
    if isinstance(value, bool) or not isinstance(value, str | int):
        return False
    return bool(detector.shape(str(value))) or detector.in_text(str(name), str(value)) is detector.Level.NAMED
