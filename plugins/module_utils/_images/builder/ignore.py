# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Apply a ``.containerignore`` (containerignore(5); patterns are those of Go's ``filepath.Match``, and ``**``).

Slipway evaluates the file itself instead of leaving it to the builder, so that the image's name depends on exactly the files of the build.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.document import invisible
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import IGNORE, read_text

# In buildah(1)'s order: the first file that exists counts.
_NAMES = (".containerignore", ".dockerignore")
_TOKEN = re.compile(r"(?P<folders>\*\*/)|(?P<all>\*\*)|(?P<some>\*)|(?P<one>\?)|(?P<set>\[\^?\]?[^\]]*\])|\\(?P<escaped>.)|(?P<plain>.)", re.DOTALL)


@dataclass(frozen=True)
class Rule:
    """A line. ``keeps``: include matching paths again that an earlier line ignores; otherwise ignore them.

    ``tokens``: kind and text of each part of the pattern. The kinds are the groups of ``_TOKEN``.
    """

    tokens: tuple[tuple[str, str], ...]
    keeps: bool


def find(folder: Path, containerfile: str = "") -> Path | None:
    """Return the file with the rules of a folder.

    A file that is named after the Containerfile comes first, as in Docker.
    """
    names = [*(containerfile + name for name in _NAMES), *_NAMES]
    return next((folder / name for name in names if (folder / name).is_file()), None)


def read(folder: Path, containerfile: str = "") -> tuple[Rule, ...]:
    """Read the rules of a folder; none if it has no such file. Raise ``OSError`` or ``InvalidInput`` if the file can't be read."""
    file = find(folder, containerfile)
    return parse(read_text(file, IGNORE).split("\n")) if file else ()


def parse(lines: Sequence[str]) -> tuple[Rule, ...]:
    rules = []
    # A line with invisible characters also means what people see in it.
    for line in (each for raw in lines for each in dict.fromkeys((raw.strip(), invisible.as_seen(raw).strip()))):
        if not line or line.startswith("#"):
            continue
        keeps = line.startswith("!")
        path = posixpath.normpath(line[keeps:].strip()).lstrip("/")
        if path not in ("", "."):
            rules.append(Rule(tuple(_token(match) for match in _TOKEN.finditer(path)), keeps))
    return tuple(rules)


def selecting(patterns: Sequence[str]) -> tuple[Rule, ...]:
    """Return rules that match these patterns of COPY, in which neither ``!`` nor ``#`` has a meaning."""
    return tuple(Rule(tuple(_token(match) for match in _TOKEN.finditer(pattern)), False) for pattern in patterns)


def ignored(rules: Sequence[Rule], path: str) -> bool:
    """Tell whether a file is ignored. The last rule that matches it or a folder above it decides."""
    places = _Places(path)
    return next((not rule.keeps for rule in reversed(rules) if places.fit(rule)), False)


def passes(rules: Sequence[Rule], folder: str) -> bool:
    """Tell whether a rule could match something below a folder."""
    places = _Places(f"{folder}/")
    return any(reached >> len(folder) + 1 for rule in rules for reached in places.follow(rule))


class _Places:
    """Matches patterns against a path. A set of positions in the path is a number: bit 3 is the position after three characters.

    All positions that a pattern can have reached are followed at once. A regular expression would try them one by one, which takes exponential
    time for a line such as ``*a*a*a*a*a*a*a*a*b``.
    """

    def __init__(self, path: str) -> None:
        self._path = path
        self._before: dict[tuple[str, str], int] = {}
        self._whole = (1 << len(path) + 1) - 1
        self._slashes = self._of("plain", "/")
        self._names = self._whole >> 1 & ~self._slashes
        self._ends = self._slashes | 1 << len(path)  # the end of a folder above the file, or of the file

    def fit(self, rule: Rule) -> bool:
        return bool(self.follow(rule)[-1] & self._ends)

    def follow(self, rule: Rule) -> list[int]:
        """Return the positions after each token, as long as there are any."""
        steps = [reached := 1]
        for kind, text in rule.tokens:
            if not reached:
                break
            onward = self._whole & -(reached & -reached)  # the first reached position and all after it
            if kind == "all":
                reached = onward
            elif kind == "folders":
                reached |= (onward & self._slashes) << 1
            elif kind == "some":  # the addition carries each position to the end of its path component
                reached |= ((reached & self._names) + self._names) ^ self._names
            else:
                reached = (reached & self._of(kind, text)) << 1
            steps.append(reached)
        return steps

    def _of(self, kind: str, text: str) -> int:
        """Return the positions before each character that the token matches."""
        if kind == "one":
            return self._names
        if (kind, text) not in self._before:
            fits = re.compile(text).match if kind == "set" else text.__eq__
            self._before[kind, text] = sum(1 << place for place, character in enumerate(self._path) if fits(character))
        return self._before[kind, text]


def _token(match: re.Match[str]) -> tuple[str, str]:
    kind, text = match.lastgroup or "plain", match.group()
    if kind == "set":
        return kind, text.replace("\\", "\\\\").replace("[^]", r"[^\]").replace("[]", r"[\]")
    return ("plain", match["escaped"]) if kind == "escaped" else (kind, text)
