# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide what a word without quotes means.

It is a number, true, false or null only if JSON writes it so and all versions of YAML agree. Every other word is a text: the country ``NO``, the
postcode ``01067``, the time ``22:00``. YAML 1.1, which Ansible reads, makes false, 567 and 1320 of these.
Source: https://yaml.org/type/ (1.1), https://yaml.org/spec/1.2.2/#103-core-schema, RFC 8259.
"""

from __future__ import annotations

import functools
import json
import math
import re
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import SCORE, Unreadable
from ansible_collections.slipway.platform.plugins.module_utils._base.yaml import read_one

SURE = {
    "null": re.compile(r"(?:~|null|Null|NULL|)\Z"),
    "bool": re.compile(r"(?:true|True|TRUE|false|False|FALSE)\Z"),
    "int": re.compile(r"-?(?:0|[1-9][0-9]*)\Z"),
    "float": re.compile(r"-?(?:0|[1-9][0-9]*)\.[0-9]+(?:[eE][-+][0-9]+)?\Z"),
}
"""The words that are no texts, by the tag of YAML."""

_CANDIDATE = re.compile(r"yes|no|on|off|[-+]?\.(?:inf|nan)|[-+.]{0,2}[0-9][-+0-9a-fxtz_.: ]{0,60}", re.IGNORECASE)
EXPONENT = re.compile(r"-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?[eE][-+]?[0-9]+")
_PADDED = re.compile(r"[-+]?0[0-9_]+")


@functools.lru_cache(maxsize=1024)
def other_meaning(word: str) -> bool | float | None:
    """Return the truth value or number that a text may stand for (``yes``, ``1_000``, ``1e-5``), or None. ``010`` has none: it may be 8 or 10."""
    value = float(word) if EXPONENT.fullmatch(word) else _in_old_yaml(word)
    if not isinstance(value, int | float) or ":" in word or not math.isfinite(value):
        return None
    if padded(word) and abs(value) > 7:
        return None
    return int(value) if EXPONENT.fullmatch(word) and value == int(value) and abs(value) < 2**53 else value


def padded(word: str) -> bool:
    """Tell whether a word is digits with a leading zero, as postcodes and modes of files are."""
    return bool(_PADDED.fullmatch(word))


def surprise(word: str) -> str:
    """Say what YAML 1.1 makes of a key or value without quotes, and what to write instead. Return "" if it is read as it is written."""
    value = _in_old_yaml(word)
    if isinstance(value, str):
        return ""
    kind = "true or false" if isinstance(value, bool) else "a number" if isinstance(value, int | float) else "a date"
    read = str(value).lower() if isinstance(value, bool) else str(value)
    if kind != "a date" and read == word:
        return ""
    return f"{word} is {kind} to YAML, which reads it as {read}: write it in quotes, {json.dumps(word)}"


def _in_old_yaml(word: str) -> Any:
    try:
        return read_one(word, "it", SCORE) if _CANDIDATE.fullmatch(word) and not word.endswith(":") and ": " not in word else word
    except Unreadable:
        return word
