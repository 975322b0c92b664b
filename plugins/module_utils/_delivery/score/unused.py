# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what a valid score.yaml says, but what has no effect, or not the one that its author expects. These are warnings.

Those that can give a wrong result or lose data are doubtful, and stop a release.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.manual.items import CLASS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import env_file, reading
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.declaration import DOUBTFUL_LINE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.provided import DEFAULT_CLASS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import AUTOSCALER, TYPES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import BUILT_IMAGE

IGNORED = "has no effect"
_OURS: KeyPath = ("metadata", "slipway")
_ELSEWHERE = {
    "labels": "the platform sets the labels; write your own notes below `annotations`",
    "namespace": "the inventory names the namespace",
    "replicas": "write it beside the service's name in slipway_services",
}
_WRITERS = ("nginx", "httpd", "wordpress")
"""Official images that write outside /tmp when they start."""


def check(document: Document, folder: Path) -> Iterator[Problem]:
    """Find all such places. Resources that the inventory provides must be hidden (``provided.hidden``)."""
    yield from _metadata(document)
    yield from map(doubtful, env_file.read(document.data, folder).warnings)
    yield from _extensions(document, document.data["metadata"].get("slipway", {}))
    for name, value in document.data["containers"].items():
        yield from _container(document, ("containers", name), value)
        yield from _line_ends(document, ("containers", name, "files"), value.get("files"), folder)
    resources = document.data.get("resources", {})
    for name, value in resources.items():
        yield from _resource(document, ("resources", name), value)
    scalers = [name for name, value in resources.items() if value["type"] == AUTOSCALER]
    yield from (document.at_key(("resources", name), f"{IGNORED}, because `{scalers[0]}` already scales the service", "keep one") for name in scalers[1:])


def doubtful(warning: Problem) -> Problem:
    name = warning.path or f"{Path(warning.file).name}:{warning.line}"
    return replace(warning, danger=DOUBTFUL_LINE.name, waivable=(name,))


def named_by_placeholder(document: Document, path: KeyPath) -> bool:
    """Tell whether a placeholder uses this key of the metadata."""
    return path[0] == "metadata" and any(f"${{metadata.{path[1]}{end}" in line for line in document.lines for end in ".}")


def _metadata(document: Document) -> Iterator[Problem]:
    """Score leaves further keys to the author, who may note an owner there. Only those that look like a setting are mentioned."""
    for key in document.data["metadata"]:
        hint = _ELSEWHERE.get(key, "")
        if "." in key or "/" in key:
            hint = "write it below `slipway`" if key.startswith("slipway") else "write it below `annotations`"
        if hint and not named_by_placeholder(document, ("metadata", key)):
            ignored = document.at_key(("metadata", key), IGNORED, hint)
            yield doubtful(ignored) if key.startswith("slipway") else ignored


def _extensions(document: Document, ours: Mapping[str, Any]) -> Iterator[Problem]:
    if ours.get("build") and all(value["image"] != BUILT_IMAGE for value in document.data["containers"].values()):
        yield document.at_key((*_OURS, "build"), f"{IGNORED}, because no image is built", f'write `image: "{BUILT_IMAGE}"` in a container, or remove it')
    if ours.get("objectives") and all(value["type"] != "route" for value in document.data.get("resources", {}).values()):
        yield document.at_key((*_OURS, "objectives"), f"{IGNORED}, because the gateway measures them", "add a resource of type `route`, or remove them")
    rollout = ours.get("rollout", {})
    if rollout.get("strategy", "rolling") == "rolling" and set(rollout) - {"strategy"}:
        yield document.at_key((*_OURS, "rollout"), "its settings have no effect with the strategy rolling", "write `strategy: canary` or `strategy: blueGreen`")
    for path, value in reading.further(document.data):
        yield from _probe(document, (*path, "livenessProbe"), value.get("livenessProbe", {}))
        if " " in value.get("command", [""])[0]:  # no release tries a job, so it would first fail at its time
            hint = "write each word as an item of the list, or begin the list with `sh, -c`"
            yield doubtful(document.at_value((*path, "command", 0), "is the name of the program, but has a space", hint))
    yield from _probe(document, (*_OURS, "startupProbe"), ours.get("startupProbe", {}))


def _container(document: Document, path: KeyPath, value: Mapping[str, Any]) -> Iterator[Problem]:
    for key in ("livenessProbe", "readinessProbe"):
        yield from _probe(document, (*path, key), value.get(key, {}))
    name = value["image"].partition(":")[0].removeprefix("docker.io/").removeprefix("library/")
    ours = document.data["metadata"].get("slipway", {})
    may_write = "writable" in ours or not ours.get("readOnlyRootFilesystem", True)
    if name in _WRITERS and not {"command", "args", "volumes", "files"} & set(value) and not may_write:
        hint = "list each folder that it writes to in `metadata.slipway.writable`, or choose an image that runs without root"
        yield document.at_value((*path, "image"), f"{name} writes outside /tmp when it starts, but the file system of a container is read-only", hint)


def _line_ends(document: Document, path: KeyPath, files: Any, folder: Path) -> Iterator[Problem]:
    for key, _, details in reading.mounts(files):
        content = reading.source(folder / details["source"]) if "source" in details and not details.get("noExpand") else ""
        if isinstance(content, str) and "\r\n" in content:
            hint = "save it with those of Linux (LF), or set `noExpand: true` if it is right as it is"
            yield document.at_value((*path, key, "source"), "the container gets this file with its line ends of Windows (CRLF)", hint)


def _probe(document: Document, path: KeyPath, probe: Mapping[str, Any]) -> Iterator[Problem]:
    given = [key for key in ("exec", "httpGet", "tcpSocket") if key in probe]
    for key in given[1:]:
        yield document.at_key((*path, key), f"{IGNORED}, because `{given[0]}` takes precedence", "keep one of them")
    if "exec" in probe and (first := probe["exec"]["command"][0]) in ("CMD", "CMD-SHELL"):
        hint = "remove it" if first == "CMD" else "write `sh, -c` in its place"
        yield document.at_value((*path, "exec", "command", 0), f"`{first}` is a word of compose files, but here it is the name of the program", hint)


def _resource(document: Document, path: KeyPath, value: Mapping[str, Any]) -> Iterator[Problem]:
    kind = TYPES.get(value["type"])
    if value.get("metadata"):
        yield document.at_key((*path, "metadata"), f"{IGNORED}: Slipway reads only `type`, `class`, `id` and `params` of a resource")
    if kind is None and value.get("params"):
        yield document.at_key((*path, "params"), f"{IGNORED}, because the inventory provides this resource as it is")
    if value["type"] == "secret" and value.get("class", DEFAULT_CLASS) != DEFAULT_CLASS:
        if value["class"] != CLASS and "id" not in value:
            hint = f"write `class: {CLASS}` for a value that you set"
            yield doubtful(document.at_key((*path, "class"), f"{IGNORED}: the value is generated", hint))
    elif kind and kind.server_classes:
        if value.get("class", DEFAULT_CLASS) not in (DEFAULT_CLASS, *kind.server_classes):
            hint = f"write `class: {kind.server_classes[0]}` for one that keeps its data; only an item of slipway_resources can give it another"
            cause = f"{IGNORED}: the platform's {kind.name} has no class `{value['class']}`"
            yield doubtful(document.at_key((*path, "class"), cause, hint))
    elif kind and not kind.classes and value.get("class", DEFAULT_CLASS) != DEFAULT_CLASS and not (kind.binding and "id" in value):
        yield document.at_key(
            (*path, "class"), f"{IGNORED}: the platform has a single kind of {kind.name}", "only an item of slipway_resources can give it one"
        )
