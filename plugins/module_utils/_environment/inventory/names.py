# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell a near miss of one of Slipway's variables from a variable of the user's own.

A common first word is no sign: ``postgres_password`` and ``registry_url`` belong to other roles. Only the words that differ are compared.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import distance

PREFIX = "slipway_"

_NO_SETTING = re.compile(r"(ansible|molecule|vault)_\w+|_\w+|\w+_result")
_PRODUCTS = ("aks", "ebs", "ecs", "efs", "gke", "k3s", "k8s", "kms", "mssql", "rke", "sqs")
"""First words that are a letter or two away from Slipway's, but no typing errors."""
_OF_PLAYBOOKS = ("slipway", "slipway_stage", "slipway_needs", "slipway_results", "slipway_reads", "slipway_offline")
_UNITS = ("size", "bytes", "mb", "mib", "gb", "gib", "seconds", "sec", "minutes", "hours", "days", "count", "enabled", "list", "file", "path", "dir")
_LONGEST = 80


def is_foreign(name: str) -> bool:
    """Tell whether a name is never meant as a setting."""
    return name in _OF_PLAYBOOKS or len(name) > _LONGEST or bool(_NO_SETTING.fullmatch(name))


def misspelt(name: str, known: Sequence[str], most: int = 2) -> str | None:
    """Return the variable that a name is a typing error of. Case and separators do not count. A word may have one error, and a long one two."""
    words = _words(name)
    size, letters = len("".join(words)), set("".join(words))
    ranked = []
    for other in known:
        plain = other.replace("_", "")
        if abs(len(plain) - size) <= most and len(letters ^ set(plain)) <= 2 * most:  # quick, and true of every near miss
            own, theirs = _differing(words, other.split("_"))
            if (edits := distance(own, theirs)) <= min(most, max(1, len(theirs) // 4)):
                ranked.append((edits, other))
    return min(ranked)[1] if ranked and not set(words[:1]) & set(_PRODUCTS) else None


def reworded(name: str, known: Sequence[str]) -> str | None:
    """Return the variable that has the same words in another order, with another unit, or with a word more or less inside."""
    words = _words(name)
    return min((other for other in known if _same_words(words, other.split("_"))), key=len, default=None)


def _same_words(words: list[str], known: list[str]) -> bool:
    if sorted(words) == sorted(known) or words == [PREFIX[:-1], *known] or _without_unit(words) == _without_unit(known):
        return True
    return (len(known) > 3 and words in _without_an_inner(known)) or (len(known) > 2 and known in _without_an_inner(words))


def _without_unit(words: list[str]) -> list[str]:
    return words[:-1] if len(words) > 2 and words[-1] in _UNITS else words


def _without_an_inner(words: list[str]) -> list[list[str]]:
    return [words[:index] + words[index + 1 :] for index in range(1, len(words) - 1)]


def _words(name: str) -> list[str]:
    return re.findall(r"[^\W_]+", unicodedata.normalize("NFKC", name).lower())


def _differing(left: list[str], right: list[str]) -> tuple[str, str]:
    """Return the letters between the words that both names begin and end with."""
    for end in (0, -1):
        while left and right and left[end] == right[end]:
            left, right = (left[1:], right[1:]) if end == 0 else (left[:-1], right[:-1])
    return "".join(left), "".join(right)
