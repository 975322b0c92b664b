# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the duplicate keys that a line-by-line merge has created in YAML or JSON.

An upgrade merges the team's edits into newly generated files. If both sides add the same key, parsers refuse the
result, or silently drop one of the values.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import File
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.merging import Lost, lines_of
from ansible_collections.slipway.platform.plugins.module_utils._base.document import json_nodes
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import parse_all
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS

_TAGS = ("!reference", "!unsafe", "!vault")


@dataclass(frozen=True)
class Doubled:
    """A key that occurs more than once in a mapping.

    ``keys``: its path without list indexes, such as ``("jobs", "steps", "name")``.
    ``blocks``: the lines of each occurrence with its value, counted from 0.
    """

    keys: tuple[str, ...]
    blocks: Sequence[range]


def is_readable(file: File) -> bool:
    """Tell whether a file parses within the limits. Those of other formats and empty ones do."""
    if file.path.endswith(".json"):
        is_json = json_nodes.fault(file.text, MANIFESTS) is None
        return is_json and bool(parse_all(file.text, file.path, MANIFESTS)[0])
    if file.path.endswith(".yml") and file.text.strip():
        return bool(parse_all(file.text, file.path, MANIFESTS, _TAGS)[0])
    return True


def newly(before: File, after: File) -> list[Doubled]:
    """Return the keys that ``after`` repeats more often than ``before``."""
    found = _doubled(after)
    more = _repetitions(found) - _repetitions(_doubled(before)) if found else Counter()
    return [each for each in found if each.keys in more]


def with_key_lines(lost: Sequence[Lost], before: File, after: File) -> list[Lost]:
    """Set ``key_line`` on each line in ``lost`` that would duplicate a key of ``after`` if it were put back.

    ``lost``: the team's lines in ``before`` that the merge could not carry over to ``after``.
    """
    if not lost:
        return []
    lost_indexes = {line.number - 1 for line in lost if line.text is not None}
    present = dict(_keys(after))
    key_lines: dict[int, int] = {}
    for path, block in _keys(before):  # an inner key follows the outer one, and replaces it
        if block.start in lost_indexes and path in present:
            key_lines |= dict.fromkeys(lost_indexes.intersection(block), present[path].start + 1)
    return [replace(line, key_line=key_lines.get(line.number - 1)) for line in lost]


def _keys(file: File) -> Iterator[tuple[tuple[str | int, ...], range]]:
    """Yield the path and the lines of each key. A path starts with the document's index, and includes list indexes."""
    lines, seen = lines_of(file.text), set[int]()

    def walk(node: yaml.Node, path: tuple[str | int, ...]) -> Iterator[tuple[tuple[str | int, ...], range]]:
        if id(node) in seen or isinstance(node, yaml.ScalarNode):
            return
        seen.add(id(node))
        if isinstance(node, yaml.SequenceNode):
            yield from (found for index, item in enumerate(node.value) for found in walk(item, (*path, index)))
            return
        for key, value in node.value:
            inner, first = (*path, str(key.value)), file.text.count("\n", 0, key.start_mark.index)
            if not lines[first].lstrip().startswith("- "):  # such a line adds an item, and doubles nothing
                yield inner, _block(lines, first, key.start_mark.column)
            yield from walk(value, inner)

    for document_index, root in enumerate(_roots(file)):
        yield from walk(root, (document_index,))


def _repetitions(found: Sequence[Doubled]) -> Counter[tuple[str, ...]]:
    return Counter(each.keys for each in found for _ in each.blocks[1:])


def _doubled(file: File) -> list[Doubled]:
    lines, seen = lines_of(file.text), set[int]()

    def walk(node: yaml.Node, keys: tuple[str, ...]) -> Iterator[Doubled]:
        if id(node) in seen or isinstance(node, yaml.ScalarNode):  # an alias repeats a node
            return
        seen.add(id(node))
        if isinstance(node, yaml.SequenceNode):
            yield from (found for item in node.value for found in walk(item, keys))
            return
        starts: dict[str, list[yaml.Mark]] = defaultdict(list)
        for key, value in node.value:
            starts[str(key.value)].append(key.start_mark)
            yield from walk(value, (*keys, str(key.value)))
        for name, marks in starts.items():
            if len(marks) > 1:
                blocks = [_block(lines, file.text.count("\n", 0, mark.index), mark.column) for mark in marks]
                yield Doubled((*keys, name), blocks)

    return [found for root in _roots(file) for found in walk(root, ())]


def _roots(file: File) -> list[yaml.Node]:
    if not (file.path.endswith((".json", ".yml")) and is_readable(file)):
        return []
    if file.path.endswith(".json"):
        return [json_nodes.compose(file.text, MANIFESTS)]
    try:
        return list(yaml.compose_all(file.text, yaml.SafeLoader))
    except yaml.YAMLError:  # Slipway's reader also takes byte order marks inside a text
        return []


def _block(lines: Sequence[str], first: int, column: int) -> range:
    """Return the lines of a key and its value, by their indentation."""
    last = first
    for index in range(first + 1, len(lines)):
        content = lines[index].strip()
        depth = len(lines[index]) - len(lines[index].lstrip())
        continues_value = depth == column and content.startswith(("-", "]", "}"))
        if content and (depth > column or continues_value):
            last = index
        elif content and not content.startswith("#"):
            break
    return range(first, last + 1)
