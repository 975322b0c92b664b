# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a file of YAML or JSON that a person wrote, and record the position of every key and value.

Values are those of JSON, and keys are texts; ``scalars`` decides what a word without quotes is. Duplicate keys are problems. Empty documents do not
count. Anchors, aliases and merge keys are supported.
"""

from __future__ import annotations

import math
import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.document import invisible, json_nodes, scalars, syntax
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem, path_text
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import (
    NOT_UTF_8,
    SCORE,
    Limit,
    NotText,
    Unreadable,
    read_text,
    size_text,
)
from ansible_collections.slipway.platform.plugins.module_utils._base.yaml import NOT_A_VALUE, TAG, Counter, Refused
from yaml.constructor import SafeConstructor

_TAGS = ("map", "seq", "str", "int", "float", "bool", "null")


@dataclass(frozen=True, order=True)
class Mark:
    """A position in a file. Line and column count from 1."""

    line: int
    column: int


@dataclass(frozen=True)
class SourcePosition:
    """The position of a value: of its key and of the value itself. ``raw``: the text of a scalar as written. ``plain``: it is YAML without quotes."""

    key: Mark
    value: Mark
    raw: str | None
    block: bool
    plain: bool = False


@dataclass(frozen=True)
class Document:
    """The contents of a file (JSON values), and the position of each value by its key path. ``lines``: the text.

    ``warnings``: what is valid, but probably not meant.
    """

    file: str
    data: Any
    places: Mapping[KeyPath, SourcePosition]
    lines: Sequence[str] = ()
    warnings: Sequence[Problem] = ()

    def place(self, path: KeyPath) -> SourcePosition:
        """Return the position of a path, or of its nearest parent that exists."""
        while path and path not in self.places:
            path = path[:-1]
        return self.places.get(path, SourcePosition(Mark(1, 1), Mark(1, 1), None, False))

    def at_value(self, path: KeyPath, message: str, hint: str = "") -> Problem:
        return self._at(self.place(path).value, path, message, hint)

    def at_key(self, path: KeyPath, message: str, hint: str = "") -> Problem:
        return self._at(self.place(path).key, path, message, hint)

    def other_meaning(self, path: KeyPath) -> bool | float | None:
        """Return the truth value or number that a text without quotes may stand for, or None."""
        place = self.places.get(path)
        return scalars.other_meaning(place.raw or "") if place and place.plain and isinstance(self.value(path), str) else None

    def rest_of_line(self, path: KeyPath) -> str:
        """Return the text from the start of a value to the end of its line."""
        mark = self.place(path).value
        return self.lines[mark.line - 1][mark.column - 1 :] if mark.line <= len(self.lines) else ""

    def value(self, path: KeyPath) -> Any:
        found = self.data
        for step in path:
            found = found[step]
        return found

    def with_values(self, values: Mapping[KeyPath, Any]) -> Document:
        """Return a copy in which these values replace the present ones."""
        return replace(self, data=_replaced(self.data, (), values)) if values else self

    def _at(self, mark: Mark, path: KeyPath, message: str, hint: str) -> Problem:
        hints = [text for text in (invisible.advice(self.lines, mark.line), hint) if text]
        return Problem(self.file, mark.line, mark.column, path_text(path), message, "; ".join(hints))


def _replaced(value: Any, path: KeyPath, values: Mapping[KeyPath, Any]) -> Any:
    if isinstance(value, dict):
        return {key: _replaced(child, (*path, key), values) for key, child in value.items()}
    if isinstance(value, list):
        return [_replaced(child, (*path, index), values) for index, child in enumerate(value)]
    return values.get(path, value)


class _Loader(yaml.SafeLoader):
    """SafeLoader with the words of ``scalars``. It enforces a limit."""

    def __init__(self, text: str, limit: Limit) -> None:
        super().__init__(text)
        self._counter = Counter(limit)

    def get_event(self) -> Any:
        event: Any = super().get_event()  # type: ignore[no-untyped-call]  # PyYAML has no published types for it
        self._counter.see(event)
        if getattr(event, "tag", None) == "!":  # PyYAML drops it
            raise Refused(event.start_mark, "YAML takes `!` for a tag", "write the text in quotes")
        return event


_Loader.yaml_implicit_resolvers = {None: [(TAG + tag, pattern) for tag, pattern in {**scalars.SURE, "merge": re.compile(r"<<\Z")}.items()]}


class _QuickLoader(_Loader):
    """Takes its events from libyaml, which is ten times as fast. The composer stays that of Python, which can't crash on deep nesting."""

    def __init__(self, text: str, limit: Limit) -> None:
        super().__init__("", limit)
        self._parser: Any = yaml.CSafeLoader(text)
        self.check_event, self.peek_event = self._parser.check_event, self._parser.peek_event  # type: ignore[method-assign]

    def get_event(self) -> Any:
        event = self._parser.get_event()
        if isinstance(event, yaml.ScalarEvent):
            event.style = event.style or None
        self._counter.see(event)
        return event


_READ_ALIKE = re.compile(r"[^\t?!]*")
"""Of ASCII, the characters that libyaml and PyYAML read alike."""


def text_in(path: Path, limit: Limit, absent: str = "") -> str | Problem:
    """Return the text of a file, or the reason why it can't be read. ``absent``: the advice if it does not exist."""
    file = str(path)
    try:
        return read_text(path, limit)
    except FileNotFoundError:
        return Problem(file, 1, 1, "", "there is no such file", absent)
    except NotText as error:
        return Problem(file, error.line, error.column, "", NOT_UTF_8, error.remedy)
    except Unreadable as error:
        return Problem(file, 1, 1, "", error.message.removeprefix(f"{file} "))
    except OSError as error:
        return Problem(file, 1, 1, "", f"cannot be read: {error.strerror}")


def parse(text: str, file: str, start: str = "", limit: Limit = SCORE) -> tuple[Document | None, list[Problem]]:
    """Parse a file with a single document. Return it and its problems; no document if it can't be parsed. ``start``: the expected first line."""
    documents, problems = parse_all(text, file, limit)
    if len(documents) > 1:
        return None, [documents[1].at_value((), "begins a second document", "write each document into a file of its own")]
    if not documents:
        return None, problems or [Problem(file, 1, 1, "", "is empty", f"start with `{start}`" if start else "")]
    return documents[0], problems


def parse_all(text: str, file: str, limit: Limit = SCORE, tags: Sequence[str] = ()) -> tuple[list[Document], list[Problem]]:
    """Parse a file. Return its documents and their problems; no documents if it can't be parsed. ``tags``: further tags to accept, such as ``!vault``."""
    if len(text) > limit.size:
        return [], [Problem(file, 1, 1, "", f"is larger than {size_text(limit.size)}", limit.advice)]
    # The byte order mark may follow a comment or `---`, if files were joined.
    text = re.sub(r"(?m)\A\ufeff+|^\ufeff+(?! )", "", text.replace("\r\n", "\n").replace("\r", "\n"))
    lines, documents, problems = re.split("[\n\x85\u2028\u2029]", text), [], []
    try:
        nodes, doubts = _nodes(text, file.lower().endswith(".json"), limit)
        for node in nodes:
            reader = _Reader(text, file, tags)
            data = reader.read(node, (), node)
            documents.append(Document(file, data, reader.places, lines, (*(_problem(file, each) for each in doubts), *reader.warnings)))
            problems += reader.problems
    except Refused as error:
        return [], [_problem(file, error)]
    return documents, problems


def _nodes(text: str, named_json: bool, limit: Limit) -> tuple[list[yaml.Node], list[Refused]]:
    """Return the documents of a text, and warnings. JSON is read as JSON, whatever the file's name is."""
    like_json = text.lstrip().startswith(("{", "[", "//", "/*") if named_json else ("{", "["))
    fault = json_nodes.fault(text, limit) if like_json else None
    if like_json and fault is None:
        return [json_nodes.compose(text, limit)], []
    if fault is None or not named_json:
        return _yaml_nodes(text, limit), []
    fault.hint = syntax.json_advice(text, fault.mark)
    if fault.hint == syntax.NO_COMMENTS:  # YAML would make it a part of the next value
        raise fault
    try:  # a stored service spec may hold such a file, and must open for a rollback
        return _yaml_nodes(text, limit), [Refused(fault.mark, f"{fault.message}, so it is read as YAML", fault.hint)]
    except Refused:
        raise fault from None


def _yaml_nodes(text: str, limit: Limit) -> list[yaml.Node]:
    if bad := yaml.reader.Reader.NON_PRINTABLE.search(text):
        before = text[: bad.start()]
        mark = yaml.Mark("", 0, before.count("\n"), bad.start() - before.rfind("\n") - 1, None, 0)
        raise Refused(mark, f"contains the unprintable character {bad.group()!r}", "remove it")
    if yaml.__with_libyaml__ and text.isascii() and _READ_ALIKE.fullmatch(text):
        with suppress(yaml.YAMLError, ValueError):  # PyYAML explains the mistake
            return _composed(_QuickLoader(text, limit))
    loader = _Loader(text, limit)
    try:
        return _composed(loader)
    except yaml.MarkedYAMLError as error:
        raise Refused(error.problem_mark, f"is not YAML: {error.problem or error.context}", syntax.yaml_advice(text, error)) from None
    except (ValueError, OverflowError):  # an escape such as \UFFFFFFFF
        raise Refused(loader.get_mark(), "is not YAML: this escape is no character", syntax.BACKSLASH) from None
    finally:
        loader.dispose()


def _composed(loader: _Loader) -> list[yaml.Node]:
    nodes = []
    while loader.check_node():
        nodes.append(loader.get_node())
    return [node for node in nodes if node and not (isinstance(node, yaml.ScalarNode) and node.style is None and not node.value)]


def _problem(file: str, error: Refused) -> Problem:
    place = Mark(1, 1) if error.mark is None else _mark(error.mark)
    return Problem(file, place.line, place.column, "", error.message, error.hint)


def _mark(mark: yaml.error.Mark) -> Mark:
    return Mark(mark.line + 1, mark.column + 1)


class _Reader:
    """Converts the nodes to values. An alias is converted wherever it is used, so that each use has its own path."""

    def __init__(self, text: str, file: str, tags: Sequence[str]) -> None:
        self.text, self.file, self.tags = text, file, tags
        self.places: dict[KeyPath, SourcePosition] = {}
        self.problems: list[Problem] = []
        self.warnings: list[Problem] = []

    def read(self, node: yaml.Node, path: KeyPath, key: yaml.Node) -> Any:
        kind = node.tag.removeprefix(TAG)
        if kind not in (*_TAGS, "merge", *self.tags):
            raise Refused(node.start_mark, f"{path_text(path)} has the tag {node.tag}", "write a plain value, and a text that begins with `!` in quotes")
        if isinstance(node, yaml.ScalarNode):
            plain = node.style is None and not self._written(node).startswith("!")
            self.places[path] = SourcePosition(_mark(key.start_mark), _mark(node.start_mark), node.value, node.style in ("|", ">"), plain)
            return self._text(node, path) if kind in ("str", "merge", *self.tags) else _constant(node, kind, path)
        # The value of a plain mapping starts at its first key.
        self.places[path] = SourcePosition(_mark(key.start_mark), _mark(node.start_mark), None, False)
        if isinstance(node, yaml.MappingNode):
            return self._mapping(node, path)
        return [self.read(item, (*path, index), item) for index, item in enumerate(node.value)]

    def _written(self, node: yaml.Node) -> str:
        return self.text[node.start_mark.index : node.end_mark.index]

    def _text(self, node: yaml.ScalarNode, path: KeyPath, key: bool = False) -> str:
        if doubt := syntax.doubt(self._written(node), node.style, key):
            mark = _mark(node.start_mark)
            line, column = mark.line + doubt.below, 1 if doubt.below else mark.column
            warning = Problem(self.file, line, column, path_text(path), doubt.message, doubt.hint, doubt.code)
            self.warnings.append(warning)
        try:
            return str(node.value.encode("utf-16", "surrogatepass").decode("utf-16"))  # joins the escapes of JSON, "\ud83d\ude80"
        except UnicodeDecodeError:
            raise Refused(node.start_mark, "has half of a character: an escape from \\ud800 to \\udfff alone", "write the character itself") from None

    def _mapping(self, node: yaml.MappingNode, path: KeyPath) -> dict[str, Any]:
        result: dict[str, Any] = {}
        seen: dict[str, Mark] = {}
        merged: list[yaml.Node] = []
        for key_node, value_node in node.value:
            if key_node.tag == f"{TAG}merge":
                merged.append(value_node)
                continue
            if key_node.tag.startswith("!"):
                raise Refused(key_node.start_mark, f"YAML takes `{key_node.tag}` for a tag", "write a key that begins with `!` in quotes")
            if not isinstance(key_node, yaml.ScalarNode):
                raise Refused(key_node.start_mark, f"{path_text(path) or 'the document'} has a key that is not a word", syntax.BRACES)
            name, mark = self._text(key_node, (*path, key_node.value), key=True), _mark(key_node.start_mark)
            if name in seen:
                where = path_text((*path, name))
                self.problems.append(Problem(self.file, mark.line, mark.column, where, f"is written twice, first on line {seen[name].line}", "keep one"))
                continue
            seen[name] = mark
            result[name] = self.read(value_node, (*path, name), key_node)
        for value_node in merged:
            self._merge(value_node, path, result)
        return result

    def _merge(self, node: yaml.Node, path: KeyPath, result: dict[str, Any]) -> None:
        """Apply ``<<``: add the keys that the mapping lacks. If several mappings define a key, the first one counts."""
        if isinstance(node, yaml.SequenceNode):
            for item in node.value:
                self._merge(item, path, result)
            return
        if not isinstance(node, yaml.MappingNode):
            raise Refused(node.start_mark, "`<<` takes another mapping, or a list of them")
        around, self.places = self.places, {}
        merged = self._mapping(node, path)
        found, self.places = self.places, around
        self.places |= {place: at for place, at in found.items() if place[len(path)] not in result}
        result |= {name: value for name, value in merged.items() if name not in result}


def _constant(node: yaml.ScalarNode, kind: str, path: KeyPath) -> Any:
    """Convert a number, true, false or null."""
    try:
        value = getattr(SafeConstructor(), f"construct_yaml_{kind}")(node) if kind in scalars.SURE else math.nan
    except NOT_A_VALUE:
        value = math.nan
    if isinstance(value, float) and not math.isfinite(value):
        raise Refused(node.start_mark, f"{path_text(path)}: `{node.value[:40]}` is not {kind}", "write it in quotes if it is a text")
    return value
