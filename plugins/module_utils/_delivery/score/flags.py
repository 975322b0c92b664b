# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Feature flags in flagd's format: check the definitions of a service, and apply those of an environment.

Source: https://flagd.dev/schema/v0/flags.json and https://flagd.dev/schema/v0/targeting.json. A provider notices most mistakes only when it evaluates a
flag. The program then gets the default of its code, and nobody sees why.
"""

from __future__ import annotations

import functools
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document import structure
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document, parse, text_in
from ansible_collections.slipway.platform.plugins.module_utils._base.document.nesting import misplaced
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import Schema, mapping, text
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import FLAGS, check_depth
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import flag_words

Flags = Mapping[str, Any]

_VARIANT = 'the name of a variant in quotes, for example "on"'
_METADATA: Schema = {"type": "object", "additionalProperties": {"type": ["string", "number", "boolean"]}}
_FLAG = mapping(
    {
        "state": {"enum": ["ENABLED", "DISABLED"]},
        "variants": {"type": "object", "minProperties": 1, "x-expected": 'values by name, for example {"on": true, "off": false}'},
        "defaultVariant": {"type": ["string", "null"], "x-expected": _VARIANT},
        "targeting": {"type": "object", "x-expected": "a rule such as {fractional: [[...], [...]]}"},
        "metadata": _METADATA,
    },
    ("variants",),
)
SCHEMA = mapping(
    {
        "$schema": text(),
        "flags": {"type": "object", "additionalProperties": _FLAG, "x-expected": "definitions by the name of a flag"},
        "$evaluators": {"type": "object", "additionalProperties": {"type": "object"}},
        "metadata": _METADATA,
    },
    ("flags",),
)

_OPERANDS = {
    **dict.fromkeys(("==", "===", "!=", "!==", ">", ">=", "%", "/", "in", "map", "filter", "all", "none", "some", "starts_with", "ends_with"), 2),
    **dict.fromkeys(("reduce", "sem_ver"), 3),
    **dict.fromkeys(("<", "<=", "substr", "if", "or", "and", "+", "-", "*", "max", "min", "merge", "cat", "!", "!!", "var", "missing", "missing_some"), 0),
    **dict.fromkeys(("fractional", "resolve", "lower", "upper"), 0),
}
"""Operations of rules: the exact number of their operands, or 0 if it varies."""
_VERSIONS = ("=", "!=", "<", "<=", ">", ">=", "~", "^")


def check_text(content: str, file: str) -> list[Problem]:
    """Find the problems of a file of flags."""
    return list(_parse(content, file)[1])


def load(path: Path) -> tuple[Document | None, Sequence[Problem]]:
    """Read a file of flags. Return it, if it has their form, and its problems."""
    content = text_in(path, FLAGS)
    return (None, [content]) if isinstance(content, Problem) else _parse(content, str(path))


def read(path: Path) -> dict[str, Any]:
    """Return the content of a file that ``load`` accepts."""
    document, _ = load(path)
    return {} if document is None else dict(document.data)


@functools.lru_cache(maxsize=8)  # a run asks for a file several times
def _parse(content: str, file: str) -> tuple[Document | None, Sequence[Problem]]:
    document, problems = parse(content, file, "flags:", FLAGS)
    if document is None or (problems := problems + structure.check(document, SCHEMA)):
        return None, problems
    strays = [document.at_key(each.path, "is no setting here", each.advice) for each in misplaced(document.data, SCHEMA)]
    results = {place for name, flag in document.data["flags"].items() for place, _ in _results(("flags", name, "targeting"), flag.get("targeting"))}
    document = flag_words.settled(replace(document, warnings=[*document.warnings, *strays]), results)
    problems = list(_meaning(document))
    return document, problems + strays if problems else []


def merged(defaults: Flags, own: Flags, where: str) -> dict[str, Any]:
    """Return the definitions of an environment, whose own flags (``own``) replace those of the service's file (``defaults``).

    An own flag is a whole definition, or the variant that everybody gets: its name, or true or false. Raise ``InvalidInput`` with all mistakes.
    """
    found = {**defaults, "flags": dict(defaults.get("flags", {}))}
    faults = [fault for name, value in own.items() if (fault := _replace(found["flags"], name, value))]
    if not faults:
        document = Document(where, {**found, "flags": {name: found["flags"][name] for name in own}}, {})
        faults = [f"{each.path}: {each.message}" + (f"; {each.hint}" if each.hint else "") for each in structure.check(document, SCHEMA) or _meaning(document)]
    if faults:
        raise InvalidInput(f"{where}: {'; '.join(faults)}")
    return {**found, "flags": {name: {"state": "ENABLED", **flag} for name, flag in found["flags"].items()}}


def _replace(flags: dict[str, Any], name: Any, value: Any) -> str:
    """Set a flag to its value in the inventory. Return what is wrong with it, or ""."""
    place = f"flags.{printable(str(name))}"
    if isinstance(value, Mapping):
        check_depth(value, place, FLAGS)
        if unquoted := next(_unquoted(value), None):
            return f"{place}: YAML reads the name of a variant as {unquoted}; write names such as on, off, yes and no in quotes"
        flags[name] = dict(value)
        return ""
    if name not in flags:
        hints = [did_you_mean(str(name), flags), "or write its whole definition here: {variants: ..., defaultVariant: ...}"]
        return "; ".join([f"{place}: the service's own file has no such flag", *filter(None, hints)])
    variants = flags[name]["variants"]
    chosen = next((variant for variant, each in variants.items() if each is value), None) if isinstance(value, bool) else value
    if not isinstance(chosen, str) or chosen not in variants:
        return f"{place}: `{printable(str(value))}` is not a variant; {did_you_mean(str(value), variants)}"
    flags[name] = {key: each for key, each in flags[name].items() if key != "targeting"} | {"defaultVariant": chosen}
    return ""


def _unquoted(value: Any) -> Iterator[str]:
    """Return the keys that are not texts. YAML reads ``on`` as true, and the name is lost."""
    if isinstance(value, Mapping):
        yield from (str(key).lower() for key in value if not isinstance(key, str))
    for child in value.values() if isinstance(value, Mapping) else value if isinstance(value, list) else ():
        yield from _unquoted(child)


def _meaning(document: Document) -> Iterator[Problem]:
    shared = document.data.get("$evaluators", {})
    for name, rule in shared.items():
        yield from _rule(document, ("$evaluators", name), rule, shared)
    for name, flag in document.data["flags"].items():
        yield from _flag(document, ("flags", name), flag, shared)


def _flag(document: Document, path: KeyPath, flag: Flags, shared: Flags) -> Iterator[Problem]:
    variants = flag["variants"]
    kinds = {_kind(value) for value in variants.values()}
    if len(kinds) > 1 or "" in kinds:
        yield document.at_key(
            (*path, "variants"), "the values differ in type", "use only true and false, only texts (in quotes), only numbers, or only maps of keys"
        )
    results = [((*path, "defaultVariant"), flag["defaultVariant"])] if flag.get("defaultVariant") is not None else []
    if "targeting" in flag:
        rule: KeyPath = (*path, "targeting")
        problems = list(_rule(document, rule, flag["targeting"], shared)) if flag["targeting"] else []
        yield from problems
        results += [] if problems else _results(rule, flag["targeting"])
    for place, name in results:
        if name not in variants:
            yield document.at_value(place, f"`{printable(name)}` is not a variant of this flag", did_you_mean(name, variants))


def _kind(value: Any) -> str:
    kinds = ((bool, "boolean"), (str, "text"), (int | float, "number"), (dict, "object"))
    return next((name for kind, name in kinds if isinstance(value, kind)), "")


def _rule(document: Document, path: KeyPath, rule: Any, shared: Flags) -> Iterator[Problem]:
    """Find the problems of a rule, which is an operation with its operands, and of all rules inside it."""
    if isinstance(rule, list):
        for index, each in enumerate(rule):
            yield from _rule(document, (*path, index), each, shared)
    if not isinstance(rule, dict):
        return
    if len(rule) != 1:
        yield document.at_value(
            path, f"has {len(rule)} operations, but a rule has a single one", "check their indentation, or join them by `and`, `or` or `if`"
        )
        return
    [(name, operands)] = rule.items()
    place = (*path, name)
    if name == "$ref":
        if not isinstance(operands, str) or operands not in shared:
            yield document.at_value(place, f"`{printable(str(operands))}` is not below `$evaluators`", did_you_mean(str(operands), shared))
    elif name not in _OPERANDS:
        yield document.at_key(place, f"`{printable(name)}` is not an operation of flagd", did_you_mean(name, _OPERANDS))
    elif name == "fractional":
        yield from _shares(document, place, operands, shared)
    elif _OPERANDS[name] and (not isinstance(operands, list) or len(operands) != _OPERANDS[name]):
        yield document.at_value(place, f"takes a list of {_OPERANDS[name]} operands")
    elif name == "sem_ver" and operands[1] not in _VERSIONS:
        yield document.at_value((*place, 1), f"`{printable(str(operands[1]))}` does not compare versions", f"write one of {' '.join(_VERSIONS)}")
    else:
        yield from _rule(document, place, operands, shared)


def _shares(document: Document, path: KeyPath, operands: Any, shared: Flags) -> Iterator[Problem]:
    """Check the shares of variants. A rule before them may name the value by which users are distributed, instead of their targeting key."""
    shares = _by_variant(operands)
    if not shares:
        yield document.at_value(path, "takes variants with their shares", 'for example [["on", 25], ["off", 75]]')
    for index, share in shares:
        weight = share[1] if isinstance(share, list) and len(share) == 2 else 1
        fits = isinstance(weight, dict) or (isinstance(weight, int) and not isinstance(weight, bool) and weight >= 0)
        if not isinstance(share, list) or not 1 <= len(share) <= 2 or not fits:
            yield document.at_value((*path, index), "is not a variant with its share, a whole number", 'for example ["on", 25]')
        else:
            yield from _rule(document, (*path, index), share, shared)
    if shares and shares[0][0]:
        yield from _rule(document, (*path, 0), operands[0], shared)


def _by_variant(operands: Any) -> list[tuple[int, Any]]:
    items = list(enumerate(operands)) if isinstance(operands, list) else []
    return items if not items or isinstance(items[0][1], list) else items[1:]


def _results(path: KeyPath, rule: Any) -> Sequence[tuple[KeyPath, str]]:
    """Return the variants that a rule names as its result. Others are only known when it is evaluated; null means the default."""
    if isinstance(rule, str | int | float):
        return [(path, rule if isinstance(rule, str) else str(rule).lower())]
    if not isinstance(rule, dict) or len(rule) != 1:
        return []
    [(name, operands)] = rule.items()
    return [found for keys, end in _ends(name, operands) for found in _results((*path, name, *keys), end)]


def _ends(operation: str, operands: Any) -> list[tuple[KeyPath, Any]]:
    """Return the operands that can become the result of an operation, each with its place among them."""
    if not isinstance(operands, list) or not operands:
        return []
    if operation == "fractional":
        return [((index, 0), share[0]) for index, share in _by_variant(operands) if isinstance(share, list) and share]
    if operation == "if":
        return [((index,), each) for index, each in enumerate(operands) if index % 2 or 0 < index == len(operands) - 1]
    return [((0,), operands[0])] if operation == "resolve" else []  # a variant with the reason for it
