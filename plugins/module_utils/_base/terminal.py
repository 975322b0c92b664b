# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Escape foreign text for terminals, so that it can neither move the cursor nor hide parts of itself."""

from __future__ import annotations

import re
import unicodedata
from typing import Any, Callable  # noqa: UP035  this also runs on managed hosts, with Python 3.8

Progress = Callable[[str], None]
"""Shows a line of progress to the user."""


class Passing(str):
    """A line that only shows that work goes on. A terminal may overwrite it, and a log may leave it out. Other lines stay."""

    __slots__ = ()


class CheckModeMessage(str):
    """A line that tells what a run without --check would do. A check without one, and without changes, is idle."""

    __slots__ = ()


class Failing(str):
    """A line about a failure for which a later task ends the run. ``ship`` hides other lines, and repeats these."""

    __slots__ = ()


def check_mode_message_if(check_mode: bool, line: str) -> str:
    return CheckModeMessage(line) if check_mode else line


# Unicode's Default_Ignorable_Code_Point (DerivedCoreProperties.txt) outside the categories below: invisible letters and marks.
_INVISIBLE = re.compile("[\u034f\u115f\u1160\u17b4\u17b5\u180b-\u180f\u3164\ufe00-\ufe0f\uffa0\U000e0000-\U000e0fff]")
# Control and format characters (C0, C1, escape, bidirectional overrides, zero width), lone surrogates, and the line and paragraph separators.
_CATEGORIES = ("Cc", "Cf", "Cs", "Zl", "Zp")
_COLOUR = re.compile(r"\x1b\[[0-9;]*m")


def uncoloured(text: str) -> str:
    """Remove the codes for colours. Other codes stay, for ``printable`` to show."""
    return _COLOUR.sub("", text)


def shortened(line: str, most: int) -> str:
    """Keep ``most`` characters. A log line names its error at the start or at the end, so the middle goes."""
    if len(line) <= most:
        return line
    end = most // 4
    return f"{line[: most - end]} [{len(line) - most:,} characters left out] {line[-end:]}"


def printable(text: str, lines: bool = False) -> str:
    r"""Replace control and invisible characters by Python's escapes, such as ``\x1b`` or ``\u202e``.

    ``lines``: the text may have several lines, so keep line feeds and tabs.
    """
    if (text.replace("\n", "").replace("\t", "") if lines else text).isprintable() and not _INVISIBLE.search(text):  # the usual case
        return text
    return "".join(char if (lines and char in "\n\t") or visible(char) else char.encode("unicode_escape").decode() for char in text)


def printable_all(value: Any) -> Any:
    """Apply ``printable`` to each text in nested dictionaries and lists. Texts may have several lines."""
    if isinstance(value, dict):
        return {printable_all(key): printable_all(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [printable_all(item) for item in value]
    return printable(value, lines=True) if isinstance(value, str) else value


def visible(char: str) -> bool:
    """Tell whether a character can be seen. A space can."""
    return unicodedata.category(char) not in _CATEGORIES and not _INVISIBLE.match(char)
