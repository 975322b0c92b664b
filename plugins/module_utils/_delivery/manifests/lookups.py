# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render a chart as if a `lookup`, its own or a subchart's, found something. The output shows what depends on it."""

from __future__ import annotations

import json
import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import actions, dependencies, shapes
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.dangers import EMPTY_LOOKUP
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Refused
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.programs import Program

_ENTRIES = '(include "slipway.entries" 0 | fromJson)'
_METADATA = f'(merge (dict "labels" {_ENTRIES} "annotations" {_ENTRIES}) {_ENTRIES})'
_FIELDS = f'"metadata" {_METADATA} "data" {_ENTRIES} "spec" {_ENTRIES} "status" {_ENTRIES}'
_FOUND = f'dict {_FIELDS} "items" (list (dict {_FIELDS}))'.encode()
"""In place of `lookup`, this takes its four arguments as two further entries."""
_VALUE = "Zm91bmQh"  # in base64, as in a Secret
_KEY = re.compile(r"[\w.-]{1,253}", re.ASCII)
_KEY_IN_OUTPUT = re.compile(r"""([\w.-]{1,253})["']?: """, re.ASCII)
_COMMENT = re.compile(r"^ *#.*", re.MULTILINE)
_KIND = re.compile(rb"""(?:^ *|[{,] *)["']?kind["']? *: *["']?(\w*)""", re.MULTILINE)
_SHARES_A_VALUE = re.compile(rb"\b(set|(must)?[mM]erge\w*) +\$?\.")
_MAY_BE_RELEASED = {"", "Pod", "List", *shapes.KINDS}
"""An action writes the kind without a name. A Pod may be a Helm test."""

Calls = Mapping[bytes, Sequence[int]]
"""The offsets of `lookup` by the template's text, so that the copies of a library chart take one rendering."""


class Outcome(NamedTuple):
    """``file``: has the `lookup`. ``failure``: why there is no output."""

    file: str
    output: str = ""
    failure: str = ""


def outcomes(
    complete: dependencies.Chart,
    chart: str,
    arguments: Sequence[str],
    zone: str,
    usual: str,
) -> Iterator[Outcome]:
    """Yield one for each `lookup`, and one for all together. ``usual``: the output if none finds anything."""
    templates = {path: complete.unpacked[path] for path in actions.of(complete.unpacked)}
    cases = list(_cases(templates, chart))
    definition = _definition(complete.unpacked, usual) if cases else b""

    def rendered(changes: Mapping[str, bytes], case: str) -> str:
        return Program("helm", dependencies.edited(complete.files, changes), chart, case=case).run(arguments, zone)

    has_failed = False
    for number, (file, calls) in enumerate(cases):
        if file == chart and has_failed:  # all together would repeat the failure
            return
        changes = {path: _finding(text, calls[text]) + definition for path, text in templates.items() if text in calls}
        try:
            output = rendered(changes, f"lookup {number}")
        except Refused:
            # The stand-in may not suit a template. That is harmless if no object of this template can be released.
            emptied = dict.fromkeys(_never_released(complete.unpacked, templates), b"")
            try:
                output = rendered(changes | emptied, f"lookup {number} in released kinds")
            except Refused as error:
                has_failed = True
                yield Outcome(file, failure=error.findings[0].message)
                continue
        yield Outcome(file, output)


def undecided(file: str, failure: str) -> Finding:
    message = f"`lookup` finds nothing, and any object may depend on it: with a stand-in for its result, {failure}"
    hint = "decide by a value instead"
    return Finding(file, "", message, hint, refuses=False, danger=EMPTY_LOOKUP.name, waivable=(file,))


def _cases(templates: Mapping[str, bytes], chart: str) -> Iterator[tuple[str, Calls]]:
    paths = {text: path for path, text in templates.items()}
    calls = {text: offsets for text in paths if (offsets := actions.lookups(text))}
    for text, offsets in calls.items():
        yield from ((paths[text], {text: [offset]}) for offset in offsets)
    if sum(map(len, calls.values())) > 1:  # a lookup may be reached only if another one finds something
        yield chart, calls


def _finding(template: bytes, offsets: Sequence[int]) -> bytes:
    for offset in reversed(offsets):
        template = template[:offset] + _FOUND + template[offset + len("lookup") :]
    return template


def _definition(contents: Mapping[str, bytes], usual: str) -> bytes:
    """Return the helper with the stand-in's entries. A chart asks for a key that it spells, or has in a value."""
    texts = [action for own in actions.of(contents).values() for action in own]
    values = (path for path in contents if path.endswith((".yaml", ".yml", ".json")) and "templates/" not in path)
    texts += [_COMMENT.sub("", contents[path].decode(errors="replace")) for path in values]
    texts += _KEY_IN_OUTPUT.findall(usual)  # not its values, which may be random and would spoil the cache
    keys = set(_KEY.findall(" ".join(texts)))
    keys |= {field for key in keys for field in key.split(".")}
    entries = json.dumps(dict.fromkeys(sorted(keys - {""}), _VALUE))
    return f'{{{{ define "slipway.entries" }}}} {entries} {{{{ end }}}}'.encode()


def _never_released(contents: Iterable[str], templates: Mapping[str, bytes]) -> Iterator[str]:
    """Yield the notes, and the templates that have only kinds such as Secret, and pass no value to others."""
    yield from (path for path in contents if path.endswith("templates/NOTES.txt"))
    for path, text in templates.items():
        kinds = {kind.decode() for kind in _KIND.findall(text)}
        is_shared = posixpath.basename(path).startswith("_") or _SHARES_A_VALUE.search(text)
        if kinds and kinds.isdisjoint(_MAY_BE_RELEASED) and not is_shared:
            yield path
