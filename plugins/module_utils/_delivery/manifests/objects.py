# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An object of the team with the place that it comes from, and the findings about such objects."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import date
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import Schema
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import RENDERED, Unreadable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import shapes

NAMESPACE = "the-namespace-of-slipway"
"""Stands for the namespace in the objects of a service spec, which serve all environments."""
_KIND = re.compile(r"^[\"']?kind[\"']? *:", re.MULTILINE)
_START = re.compile(r"^(?=---(?:[ \t\r]|$))", re.MULTILINE)


@dataclass(frozen=True)
class Finding:
    """``file``: relative to the folder of score.yaml; "" for the key in that file."""

    file: str
    subject: str
    message: str
    hint: str
    line: int = 1
    refuses: bool = True
    danger: str = ""
    """The name of a warning's danger, if it stops a release. ``waivable``: the names that a waiver must list."""
    waivable: tuple[str, ...] = ()


class Refused(InvalidInput):
    """The files can't be read or rendered, so their objects are unknown."""

    def __init__(self, *findings: Finding) -> None:
        super().__init__(f"{findings[0].file}: {findings[0].message}")
        self.findings = findings


@dataclass(frozen=True)
class Found:
    """``body`` has texts as keys and no nulls, as the API server reads it."""

    body: Object
    file: str
    line: int = 1

    @property
    def kind(self) -> str:
        return str(self.body["kind"])

    @property
    def name(self) -> str:
        return str(self.body["metadata"].get("name", ""))

    @property
    def title(self) -> str:
        return f"{self.kind}/{self.name}" if self.name else self.kind

    @property
    def annotations(self) -> Mapping[str, Any]:
        return below(self.body, "metadata", "annotations")

    @property
    def omission(self) -> str:
        return f"add {self.title} to `omit`"

    def refusal(self, field: str, message: str, hint: str) -> Finding:
        return Finding(self.file, f"{self.title} {field}".rstrip(), message, hint, self.line)

    def warning(self, message: str, hint: str) -> Finding:
        return Finding(self.file, self.title, message, hint, self.line, refuses=False)


def below(value: Any, *keys: str) -> Mapping[str, Any]:
    """Return the mapping at this path of an unchecked value; an empty one if there is none."""
    for key in keys:
        value = value.get(key) if isinstance(value, dict) else None
    return value if isinstance(value, dict) else {}


def items(value: Any, *keys: str) -> list[Mapping[str, Any]]:
    """Return the mappings in the list at this path of an unchecked value."""
    listed = below(value, *keys[:-1]).get(keys[-1])
    return [each for each in listed if isinstance(each, dict)] if isinstance(listed, list) else []


def documents(text: str) -> Iterator[tuple[int, str]]:
    """Yield the first line and the text of each document of a YAML stream."""
    line = 1
    for piece in _START.split(text):
        yield line, piece
        line += piece.count("\n")


def parse(text: str, file: str, line: int = 1) -> Iterator[Found]:
    """Yield the objects of a text, and those in its lists. Raise ``Refused``."""
    try:
        values = _yaml.read_all(text, "the document", RENDERED)
    except Unreadable as error:
        raise Refused(Finding(file, "", error.message, "", line)) from None
    for value in values:
        if value is not None:
            yield from _flattened(value, file, line)


def lacks_separator(text: str, file: str, line: int) -> Iterator[Finding]:
    """Without it, the keys of an object replace those of the one before."""
    if len(_KIND.findall(text)) > 1:
        yield Finding(file, "", "this document has several objects", "write a line --- between them", line)


def _flattened(value: Any, file: str, line: int) -> Iterator[Found]:
    kind = below(value).get("kind")
    if isinstance(kind, str) and kind.endswith("List") and isinstance(value.get("items"), list):
        for item in filter(None, value["items"]):
            yield from _flattened(item, file, line)
    elif isinstance(kind, str) and below(value, "metadata"):
        yield Found(_plain(value, shapes.KINDS.get(kind, {})), file, line)
    else:
        hint = "give it `kind` and `metadata`, or list only the manifests under `files`"
        raise Refused(Finding(file, "", "this document is no object of Kubernetes", hint, line))


def _plain(value: Any, shape: Schema) -> Any:
    """A null is a field that is not set. In a map or a list of texts, it is the empty text."""
    if isinstance(value, dict):
        fields, entry = below(shape, "properties"), dict(below(shape, "additionalProperties"))
        kept = [key for key, each in value.items() if each is not None or entry.get("type") == "string"]
        return {str(key): _plain(value[key], fields.get(key, entry)) for key in kept}
    if isinstance(value, list):
        item = shape.get("items", {})
        return [_plain(each, item) for each in value if each is not None or item.get("type") == "string"]
    if value is None:
        return ""
    return str(value) if type(value) is date else value
