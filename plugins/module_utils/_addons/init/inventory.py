# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Add items to `slipway_services` as lines of text, so that the file keeps its comments and its layout."""

from __future__ import annotations

import copy
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Data
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.score_text import flow
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document, parse_all
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import INVENTORY, read_file

KEY = "slipway_services"


@dataclass(frozen=True)
class Listing:
    """The file with the list. ``text`` has its own line ends and byte-order mark."""

    path: Path
    text: str
    document: Document
    at: tuple[str, ...]

    @property
    def items(self) -> list[Data]:
        found = self.document.value(self.at)
        return [each for each in found if isinstance(each, dict)] if isinstance(found, list) else []


def _document(text: str) -> Document | None:
    documents, problems = parse_all(text, "", INVENTORY, ("!vault", "!unsafe"))
    return documents[0] if len(documents) == 1 and not problems else None


def find(inventory: Path) -> Listing | None:
    """Return None unless a single file sets the list, at a single place."""
    texts: dict[Path, bytes] = {}
    for pattern in ("*", "*_vars/*", "*_vars/*/*"):
        for path in inventory.glob(pattern):
            with suppress(OSError, ValueError):
                data = read_file(path, INVENTORY) if path.is_file() and not re.search(r"\A\.|~\Z", path.name) else b""
                texts |= {path.resolve(): data} if re.search(rb"(?m)^[^#\n]*slipway_services", data) else {}
    with suppress(ValueError):  # there are several, or it is not UTF-8
        ((path, data),) = texts.items()
        if document := _document(data.decode()):
            (at,) = [tuple(map(str, each)) for each in document.places if each[-1:] == (KEY,)]
            return Listing(path, data.decode(), document, at)
    return None


def lines(items: Sequence[Data], indent: str = "  ") -> list[str]:
    pairs = [(at, key, value) for item in items for at, (key, value) in enumerate(item.items())]
    return [f"{indent}{'  ' if at else '- '}{key}: {flow(value)}" for at, key, value in pairs]


def added(listing: Listing, items: Sequence[Data]) -> str:
    """Return the new text; "" unless it means the old one and these items."""
    old, start = listing.text.splitlines(keepends=True), listing.document.place(listing.at).key
    head, end = old[start.line - 1], "\r\n" if "\r\n" in listing.text else "\n"
    last, dashes = start.line, []
    for number, line in enumerate(old[start.line :], start.line + 1):
        depth = len(line) - len(line.lstrip(" "))
        if line.strip() and depth < start.column and not re.match(r" *(?:#|- )", line):
            break
        dashes += [line[:depth]] if line[depth:].startswith("-") else []
        last = number if line.strip() and (depth >= start.column or not line.lstrip().startswith("#")) else last
    old[start.line - 1] = re.sub(r": +\[ *\]", ":", head)
    before = "".join(old[:last])
    new = "".join(line + end for line in lines(items, dashes[0] if dashes else " " * (start.column + 1)))
    text = before + ("" if before.endswith("\n") else end) + new + "".join(old[last:])
    wanted: Any = copy.deepcopy(listing.document.data)
    parent = wanted
    for step in listing.at[:-1]:
        parent = parent[step]
    if not isinstance(parent[KEY] or [], list):
        return ""
    parent[KEY] = [*(parent[KEY] or []), *items]
    return text if (document := _document(text)) and document.data == wanted else ""
