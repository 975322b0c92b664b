# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the actions of a chart's templates whose result depends on what a rendering without a cluster can't know."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

Actions = Mapping[str, Sequence[str]]
"""The text between the braces of each action, by template."""

_ACTION = re.compile(r"\{\{(?!-? */\*)([^{}]{1,400})\}\}")
_DEFINITION = re.compile(r'\A-? *define +"([^"]+)"')
_ASSIGNMENT = re.compile(r"\A-? *(\$\w+) *:?=")
_TEXT = re.compile(r'"[^"]*"')
_DECISION = re.compile(
    r"(?<![\w.$])(eq|ne|[lg][te]|contains|hasPrefix|hasSuffix|(must)?([hH]as|[rR]egex\w+)|index|get|hasKey|dig|pluck"
    r"|trimPrefix|trimSuffix|trimAll|replace|split\w*)(?![\w.])",
)
"""The functions of Go's templates and of Sprig that look for a certain value."""
_TRIMMED_DASH = 'trimSuffix "-"'


def function(name: str) -> re.Pattern[str]:
    return re.compile(rf'(?<![\w.$"]){name}(?![\w."])')


LOOKUP = function("lookup")
_STRING = rb""""(?:\\.|[^"\\\n])*+"|`[^`]*+`"""
_COMMENT_OR_CODE = re.compile(rb"\{\{-?\s*/\*.*?(?:\*/|\Z)|\{\{((?:" + _STRING + rb"|[^{}])*+)", re.DOTALL)
_STRING_OR_LOOKUP = re.compile(_STRING + rb"|(?<![\w.$])(lookup)(?![\w.])")


def of(contents: Mapping[str, bytes]) -> dict[str, list[str]]:
    templates = [path for path in contents if "templates/" in path and not path.endswith("NOTES.txt")]
    return {path: _ACTION.findall(contents[path].decode(errors="replace")) for path in templates}


def lookups(template: bytes) -> list[int]:
    """Return the offset of each call of `lookup`. The word in a text or a comment is none."""
    spans = [each.span(1) for each in _COMMENT_OR_CODE.finditer(template) if each[1]]
    return [each.start() for span in spans for each in _STRING_OR_LOOKUP.finditer(template, *span) if each[1]]


def using(pattern: re.Pattern[str], actions: Actions) -> list[str]:
    return [path for path, own in actions.items() if any(map(pattern.search, own))]


def deciding_by(value: str, actions: Actions) -> list[str]:
    """Return the templates that compare a value, such as .Release.Namespace, also through a variable or a helper."""
    carriers, known = {value}, 0
    while len(carriers) > known:
        known = len(carriers)
        carriers |= {f'"{helper}"' for own in actions.values() for helper, _ in _reading(own, carriers) if helper}
    return [path for path, own in actions.items() if any(_decides(action) for _, action in _reading(own, carriers))]


def _reading(actions: Sequence[str], carriers: set[str]) -> list[tuple[str, str]]:
    """Return each action of a template that gets the value, with the name of the helper that it belongs to."""
    found, helper = [], ""
    variables: set[str] = set()
    for action in actions:
        if definition := _DEFINITION.search(action):
            helper, variables = definition[1], set()
            continue
        reads = any(each in action for each in carriers) or variables.intersection(re.findall(r"\$\w+", action))
        if reads and not LOOKUP.search(action):  # it finds nothing in any namespace
            found.append((helper, action))
            variables.update(_ASSIGNMENT.findall(action))
    return found


def _decides(action: str) -> bool:
    return bool(_DECISION.search(_TEXT.sub("", action.replace(_TRIMMED_DASH, ""))))
