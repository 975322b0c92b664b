# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take the ERB out of a YAML file, without running any of it. Each line keeps its number.

Source: https://docs.ruby-lang.org/en/master/ERB.html.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import passwords
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK, Passwords, mark
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem, refuse

_TAG = re.compile(r"<%(?!%)(?P<kind>[=#]?)-?(?P<code>.*?)(?:(?P<end>-?%>)|\Z)", re.DOTALL)
_VARIABLE = re.compile(
    r"""ENV(?:\[|\.fetch[( ]) ?["'](?P<name>\w+)["'] ?[\])]?"""
    r"""(?: ?(?:,|\|\||\{) ?(?:"(?P<double>[^"#\\]*)"|'(?P<single>[^'\\]*)'|(?P<bare>[0-9]+|true|false)) ?[)}]?)?""",
    re.ASCII,
)
_OPENS = re.compile(r"(?:if|unless|case|while|for|begin)\b(?!.*\bend\Z)|.*\bdo(?: ?\|[^|]*\|)?\Z")
_OTHER_BRANCH = re.compile(r"(?:else|elsif|when)\b")


@dataclass(frozen=True)
class Code:
    """ERB that decides which lines the file has. ``section``: the key at the top under which it stands."""

    line: int
    section: str


@dataclass
class Plain:
    """``text``: with a mark for each value that ERB computes. ``values``: what stands in for a mark, by its name.

    ``conditional``: the numbers of the lines inside a block.
    """

    text: str = ""
    values: dict[str, str] = field(default_factory=dict)
    code: list[Code] = field(default_factory=list)
    conditional: set[int] = field(default_factory=set)

    def filled(self, value: Any) -> Any:
        """Put the values into the parsed file, where they can't change its structure."""
        if isinstance(value, dict):
            return {self.filled(key): self.filled(item) for key, item in value.items()}
        if isinstance(value, list):
            return [self.filled(item) for item in value]
        return value and Word(MARK.sub(lambda marked: self.values.get(marked[1], marked[0]), value), place(value))


@dataclass
class _Branches:
    """Keeps the first branch of each condition. ``reached``: the number of the present branch of each open block.

    ``unclosed``: the line of each block for which no `end` has come, not even within a longer statement.
    """

    reached: list[int] = field(default_factory=list)
    unclosed: list[int] = field(default_factory=list)

    @property
    def skip(self) -> bool:
        return any(number > 1 for number in self.reached)

    def follow(self, code: str, line: int) -> bool:
        """Return whether the statement opens a block."""
        opens = _OPENS.match(code)
        self.unclosed += [line] if opens else []
        del self.unclosed[max(len(self.unclosed) - len(re.findall(r"\bend\b", code)), 0) :]
        if opens:
            self.reached.append(0 if code.startswith("case") else 1)
            return True
        if self.reached and _OTHER_BRANCH.match(code):
            self.reached[-1] += 1
        elif self.reached and re.match(r"end\b", code):
            self.reached.pop()
        return False


def removed(text: str, file: str, hidden: Passwords) -> Plain:
    plain, branches, parts = Plain(), _Branches(), list[str]()
    position, line, section = 0, 1, ""
    for count, tag in enumerate(_TAG.finditer(text)):
        before, code = text[position : tag.start()], " ".join(tag["code"].split())
        plain.conditional.update(range(line, line + before.count("\n") + 1) if branches.reached else ())
        position, line = tag.end(), line + before.count("\n")
        if not tag["end"]:
            raise refuse([Problem(file, line, 1, "", "has `<%` without its end", "close it with `%>`")])
        section = [section, *re.findall(r"(?m)^(\w+):", before)][-1]
        parts.append("\n" * before.count("\n") if branches.skip else before)
        is_alone = re.search(r"(?:\A|\n) *\Z", before) and re.compile(r" *(?:\n|\Z)").match(text, position)
        # Alone on its line, a tag may also be the value of the key above it. Then that key counts as empty.
        if tag["kind"] == "=" and not is_alone and not branches.skip:
            plain.values[f"ERB_{count}"] = _value(code, line, hidden)
            parts.append(mark(f"ERB_{count}"))
        elif (tag["kind"] == "=" and is_alone) or (not tag["kind"] and branches.follow(code, line)):
            plain.code.append(Code(line, section))
        parts.append("\n" * tag[0].count("\n"))
        line += tag[0].count("\n")
    if branches.unclosed:
        raise refuse([Problem(file, branches.unclosed[-1], 1, "", "opens a block without an end", "add `<% end %>`")])
    plain.text = "".join([*parts, text[position:]])
    return plain


def _value(code: str, line: int, hidden: Passwords) -> str:
    """A variable's default counts, as in a compose file. Any other value is unknown."""
    variable = _VARIABLE.fullmatch(code)
    if not variable:
        return mark(f"ERB_IN_LINE_{line}")
    default = variable["double"] or variable["single"] or variable["bare"] or ""
    hidden.learn(variable["name"], default)
    return default if default and not passwords.is_named(variable["name"], default) else mark(variable["name"])
