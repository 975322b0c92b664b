# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide what doubtful words mean in a YAML file of flags, where most places take any kind of value.

A word such as ``NO`` or ``01067`` is a text, as it is for flagd. Its place may say otherwise: ``1_000`` beside ``>`` is a number, and ``1.10`` as a version
is a text. Where the place leaves a doubt, there is a warning.
"""

from __future__ import annotations

import json
import re
from collections.abc import Container
from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document import scalars
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem

_ON_NUMBERS = ("<", "<=", ">", ">=", "+", "-", "*", "/", "%", "min", "max")
_ON_TEXTS = ("sem_ver", "starts_with", "ends_with")
_LOSES_A_ZERO = re.compile(r"[1-9][0-9]*\.[0-9]+0")


def settled(document: Document, results: Container[KeyPath]) -> Document:
    """Return a document that matches the schema of flags with the values that are meant. ``results``: the places that name a variant."""
    values: dict[KeyPath, Any] = {}
    warnings = list(document.warnings)
    for path, place in document.places.items():
        if not place.plain or not place.raw or path[-1] == "defaultVariant":
            continue
        read = document.value(path)
        value, sure = (read if isinstance(read, bool) else place.raw, True) if path in results else _meaning(document, path, place.raw, read)
        if value != read:
            values[path] = value
        if not sure:
            warnings.append(_warning(document, path, place.raw, value))
    return replace(document.with_values(values), warnings=warnings)


def _meaning(document: Document, path: KeyPath, word: str, read: Any) -> tuple[Any, bool]:
    """Return the value of a word without quotes, and whether that is beyond doubt."""
    in_rule = path[0] == "$evaluators" or path[2:3] == ("targeting",)
    operation = path[-2] if in_rule and isinstance(path[-1], int) and isinstance(path[-2], str) else ""
    other = document.other_meaning(path)
    if operation in _ON_TEXTS and not isinstance(read, bool) and word.lower() != "null":
        return word, True
    if operation in _ON_NUMBERS or (in_rule and path[-3:-2] == ("fractional",) and path[-1] == 1):
        return (read, not scalars.padded(word)) if other is None or isinstance(other, bool) else (other, True)
    if not isinstance(read, str):
        return read, not _LOSES_A_ZERO.fullmatch(word)
    return _meaning_of_text(document, path, word, read, other)


def _meaning_of_text(document: Document, path: KeyPath, word: str, read: str, other: Any) -> tuple[Any, bool]:
    """Decide by its neighbours on a word that was read as a text. ``other``: what else it could mean."""
    if other is None and not scalars.padded(word):
        return read, True
    in_variants = path[0] == "flags" and path[2:3] == ("variants",)
    kinds = {type(each) for each in _beside(document, path, in_variants)}
    if kinds == {str}:
        return read, True
    if other is None or not in_variants or (word[0] in "0+" and not word.startswith("0x") and not kinds):
        return read, False
    # A program asks for a flag by its type. It has always got true for {on: yes}, and would fall back to its default for a text.
    return other, bool(scalars.EXPONENT.fullmatch(word))


def _beside(document: Document, path: KeyPath, in_variants: bool) -> list[Any]:
    """Return the values that are probably of the same kind and not in doubt: the same part of the other variants, or the other items of a list."""
    others: list[KeyPath] = [("flags", path[1], "variants", name, *path[4:]) for name in document.value(path[:3])] if in_variants else []
    if isinstance(path[-1], int) and (in_variants or isinstance(path[-2], int)):
        others += [(*path[:-1], index) for index in range(len(document.value(path[:-1])))]
    return [document.value(each) for each in others if each in document.places and document.other_meaning(each) is None]


def _warning(document: Document, path: KeyPath, word: str, value: Any) -> Problem:
    other = document.other_meaning(path)
    plain = value if not isinstance(value, str) else int(word.replace("_", "")) if other is None else other
    read = "a text" if isinstance(value, str) else json.dumps(value)
    return document.at_value(path, f"`{word}` is read as {read}", f"write {json.dumps(word)} in quotes for a text, or else {json.dumps(plain)}")
