# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find credentials in the objects that a service spec stores. No finding quotes a value."""

from __future__ import annotations

import base64
import copy
import posixpath
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import detector
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, path_text
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import omissions, pods, secret_keys
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting

_AS_VARIABLE = "list its variable under `metadata.slipway.secrets` in score.yaml, or take it from a resource there"
_OWN = "declare NAME: {type: secret, class: own} under `resources`, and store the file as that secret"
_AS_SECRET = 'write "${resources.NAME.value}" as its whole content, ' + _OWN
_IN_COMMAND = "write $(NAME) in its place, and list NAME under `metadata.slipway.secrets` in score.yaml"
_CAUSE = "looks like a credential, and would be stored in the registry"
_OF_SETTINGS = ("data", "binaryData", "annotations")
"""The keys of these maps are the team's own. Any other key is a field of Kubernetes, and none holds a credential."""
_Keys = dict[tuple[str, object], str]
"""A key for each variable and value, so that two credentials with one name stay two."""


def in_objects(found: Sequence[Found], setting: Setting) -> Iterator[Finding]:
    containers = [container for each in found for container in pods.containers(pods.spec(each))]
    for each in found:
        suspects = dict(_suspects(each.body, ()))
        for key, value in below(each.body, "data").items() if each.kind == "ConfigMap" else ():
            names = [name for _, name in _variables_from(containers, each.name, key) if is_credential(name, value)]
            if names:
                suspects["data", key] = "" if key in names else names[0]
        for path, name in suspects.items():
            place = f"{path_text(path)} ({name})" if name else path_text(path)
            of_entry = _variables_from(containers, each.name, str(path[-1])) if each.kind == "ConfigMap" else ()
            variables = dict.fromkeys(variable for _, variable in of_entry) or filter(None, [name])
            ways = "; ".join(secret_keys.how_to_set(variable, setting) for variable in variables)
            yield each.refusal(place, _CAUSE, _advice(each, path, ways or _AS_VARIABLE))


def in_files(texts: Mapping[str, str]) -> Iterator[Finding]:
    """``texts``: the files of score.yaml by their targets. They stand in for the team's ConfigMaps and Secrets."""
    for target, text in texts.items():
        if is_credential(posixpath.basename(target), text):
            yield Finding("", "", f"a value in the file for {target} {_CAUSE}", _AS_SECRET)


def _advice(found: Found, path: KeyPath, as_variable: str) -> str:
    if found.kind == "ConfigMap":
        as_files = f"If it is mounted, {found.omission}, and list its files under `files`; for this one, {_AS_SECRET}"
        return f"{as_variable}. {as_files}"
    if path[-1] in ("command", "args"):
        return _IN_COMMAND
    if path[-1] == "value":
        return (as_variable if path[-3] == "env" else "remove it") + omissions.offer(found, path[:-1])
    return "remove it" + omissions.offer(found, path)


def without_replaced(found: Sequence[Found], setting: Setting, variables: Collection[str]) -> list[Found]:
    """Remove each credential whose variables score.yaml sets. Its readers get those variables.

    A credential with the name of a plain variable goes, too, so that its readers are told to use a second name.
    """
    copies = [replace(each, body=copy.deepcopy(each.body)) for each in found]
    workloads = [each for each in copies if not setting.omits(each.kind, each.name)]
    specs = list(map(pods.spec, workloads))
    variables = {*variables, *plain_variables(copies, setting)}
    keys: _Keys = {}
    for workload, container in ((each, one) for each in workloads for one in pods.containers(pods.spec(each))):
        for entry in items(container, "env"):
            name, value = str(entry.get("name")), entry.get("value")
            if name in variables and is_credential(name, value):
                key = keys.setdefault((name, value), f"{name}_OF_{workload.name}_{container.get('name')}")
                _supply(container, name, key)
    for config_map in (each for each in copies if each.kind == "ConfigMap"):
        for key in below(config_map.body, "data"):
            _take_out(config_map, key, specs, variables, keys)
    return copies


def plain_variables(found: Sequence[Found], setting: Setting) -> set[str]:
    """Return the variables of the service's image that are neither credentials nor taken from a Secret."""
    workloads = [each for each in found if not setting.omits(each.kind, each.name)]
    own = [one for each in workloads for one in pods.containers(pods.spec(each)) if pods.is_own(one, setting)]
    written = [each for one in own for each in items(one, "env") if not below(each, "valueFrom")]
    names = {str(each.get("name")) for each in written if not is_credential(each.get("name"), each.get("value"))}
    for config_map in (each for each in workloads if each.kind == "ConfigMap"):
        for key, value in below(config_map.body, "data").items():
            takers = [name for _, name in _variables_from(own, config_map.name, key)]
            if not any(is_credential(name, value) for name in (key, *takers)):
                names.update(takers)
    return names


def _take_out(
    config_map: Found,
    key: str,
    specs: Sequence[Mapping[str, Any]],
    variables: Collection[str],
    keys: _Keys,
) -> None:
    """Empty an entry with a credential, unless a pod reads it as a file, or as a variable that score.yaml lacks."""
    containers = [container for spec in specs for container in pods.containers(spec)]
    takers = list(_variables_from(containers, config_map.name, key))
    references = [each for spec in specs for each in pods.config_map_references(spec)]
    readers = [each for each in references if each.get("name") == config_map.name and each.get("key", key) == key]
    names = {name for _, name in takers}
    is_replaced = len(takers) == len(readers) and all(name in variables for name in names)
    if is_replaced and any(is_credential(name, config_map.body["data"][key]) for name in (key, *names)):
        value, config_map.body["data"][key] = config_map.body["data"][key], ""
        for container, name in takers:
            written = [each for each in items(container, "env") if each.get("name") == name]
            if all(below(each, "valueFrom", "configMapKeyRef") for each in written):  # or `env` overrides the entry
                _supply(container, name, keys.setdefault((name, value), f"{name}_OF_{config_map.name}"))


def _variables_from(
    containers: Sequence[Mapping[str, Any]],
    config_map: str,
    key: str,
) -> Iterator[tuple[Mapping[str, Any], str]]:
    """Yield the container and the name of each variable that has this entry of a ConfigMap."""
    for container in containers:
        for source in items(container, "envFrom"):
            if below(source, "configMapRef").get("name") == config_map:
                yield container, f"{source.get('prefix', '')}{key}"
        for variable in items(container, "env"):
            entry = below(variable, "valueFrom", "configMapKeyRef")
            if (entry.get("name"), entry.get("key")) == (config_map, key):
                yield container, str(variable.get("name"))


def _supply(container: Any, name: str, key: str) -> None:
    """A container with any image gets those variables of score.yaml that it takes from a Secret."""
    entry = {"name": name, "valueFrom": {"secretKeyRef": {"name": pods.OF_SCORE, "key": key}}}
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
        yield from (((*path, key), "") for key, text in texts.items() if is_credential(key, text))
    elif {"name", "value"} <= value.keys():
        if is_credential(value["name"], value["value"]):
            yield (*path, "value"), str(value["name"])
    else:
        for key, each in value.items():
            yield from _suspects(each, (*path, key))


def _decoded(value: object) -> str:
    with suppress(ValueError):
        return base64.b64decode(str(value)).decode(errors="replace")
    return ""


def is_credential(name: object, value: object) -> bool:
    if isinstance(value, bool) or not isinstance(value, str | int):
        return False
    return bool(detector.shape(str(value))) or detector.in_text(str(name), str(value)) is detector.Level.NAMED
