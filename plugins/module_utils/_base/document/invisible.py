# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name characters that nobody sees, such as a no-break space copied from a web page."""

from __future__ import annotations

import functools
import re
import unicodedata
from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import visible

# Typography puts a fixed space after a number, and beside some punctuation.
_TYPOGRAPHY = re.compile(r"(?<=[0-9«§])[^\S ](?=[^\s#-])|(?<=\w)[^\S ](?=[!?:;»%€])")


def advice(lines: Sequence[str], number: int) -> str:
    """Return what to do about the first invisible character of a line, counted from 1; "" if there is none."""
    line = lines[number - 1] if 0 < number <= len(lines) else ""
    column = _first(line)
    return "" if column is None else _remedy(line[column], f" in line {number}, column {column + 1}")


def stray(text: str, prose: bool = True) -> str:
    """Return what to do about an invisible character that strayed into a key or value; "" if there is none.

    ``prose``: the text may be for people. Then typography is no mistake (``10 km``), and neither are the joiners of emojis and of other scripts.
    """
    if text.isascii():
        return ""
    for index, char in enumerate(text):
        if char.isascii() or not _hidden(char):
            continue
        between = text[max(index - 1, 0) : index] + text[index + 1 : index + 2]
        script = any(not each.isascii() and not _hidden(each) for each in between) or (char in "\u200d\ufe0f" and not between.isascii())
        if not (prose and (_TYPOGRAPHY.match(text, index) or (script and (char == "\u3000" or not _space(char))))):
            return _remedy(char, "")
    return ""


def dash(text: str) -> str:
    """Return what to do about a character that only looks like ``-``, as word processors write it; "" if there is none."""
    found = next((char for char in text if char == "\u2212" or (char != "-" and unicodedata.category(char) == "Pd")), "")
    return f"write `-` instead of the {unicodedata.name(found).lower()} (U+{ord(found):04X})" if found else ""


def as_seen(text: str) -> str:
    """Return a text as people see it: with plain spaces, and without the characters that have no width."""
    return text if text.isascii() else "".join(" " if _space(char) else "" if _hidden(char) else char for char in text)


def _remedy(char: str, where: str) -> str:
    name = "byte order mark" if char == "\ufeff" else unicodedata.name(char, "invisible character").lower()
    found = f"the {name} (U+{ord(char):04X}){where}"
    return f"write a plain space instead of {found}" if _space(char) else f"remove {found}"


@functools.lru_cache(maxsize=64)
def _first(line: str) -> int | None:
    return None if line.isascii() else next((column for column, char in enumerate(line) if _hidden(char)), None)


def _hidden(char: str) -> bool:
    return _space(char) or not (visible(char) or char == "\t")


def _space(char: str) -> bool:
    return char != " " and unicodedata.category(char) == "Zs"
