# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find in a text the modules, paths and parts of the collection that it names.

Patterns do this, since ``ast`` needs six seconds for the checkout. They rely on the layout that `ruff format` enforces.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

_IMPORT = re.compile(r"\n *(?:from ([\w.]+) import (\([^)]*\)|.*)|import ([\w.]+))")
_COMMENT = re.compile(r"#(?<!\S#).*")
_LONG = r'"{3}[^"]*(?:"(?!"")[^"]*)*"{3}'
# A comment, a docstring, or in the group any other string.
_LITERAL = re.compile(rf"""(?=[#\n"'])(?:#.*|\n *{_LONG}|({_LONG}|"[^"\\\n]*(?:\\.[^"\\\n]*)*"|'[^'\\\n]*(?:\\.[^'\\\n]*)*'))""")
_DOTTED = re.compile(r"^(_\w+(?:\.\w+)*|\w+(?:\.\w+)+)(?::\w+)?$", re.MULTILINE)
_HOLE = re.compile(r"\{(?:\{.*?\}\}|[\w.\[\]']+\})")
_WORD = re.compile(r"[\w*./-]+")
_VALUE = re.compile(r"""(?:: |- |, |[\["'])([\w*./-]+)(?=$|[,\]}"'])""", re.MULTILINE)
_INVENTORY = re.compile(r"-(?:i|-inventory)[\s=]([\w-]+)(?!\S)")
_PART = re.compile(r"slipway\.platform\.(\w+)(:?)")
_MODULE = re.compile(r"""(?:"like": f?"(?=\w+\.)|documented\.options\(")(\w+)""")
_FRAGMENT = re.compile(r'documented\.fragment\("(\w+)')
_EXTENDS = re.compile(r"\nextends_documentation_fragment:.*(?:\n[ -].*)*")
_KINDS = {"name: ": "role", "('": "lookup", "| ": "filter"}


def imports(code: str) -> Iterator[str]:
    """Yield dotted names, which may go on after the module's: `from a import b` gives a.b. Relative ones begin with dots."""
    for package, names, module in _IMPORT.findall(f"\n{code}"):
        if module:
            yield module
        for name in re.findall(r"(\w+|\*)(?: as \w+)?", _COMMENT.sub("", names)):
            yield f"{package}{name}" if package.endswith(".") else f"{package}.{name}"


def strings(code: str) -> str:
    """Return the strings of Python code, each on its own lines, without docstrings. `folder / "a" / "b"` gives ./a/b."""
    for written, meant in (('" / "', "/"), ('" / f"', "/"), (' / "', ' "./'), (' / f"', ' "./'), ('.with_name("', '("./')):
        code = code.replace(written, meant)
    return "\n".join(literal.strip("\"'") for literal in _LITERAL.findall(f"\n{code}") if literal)


def without_comments(text: str) -> str:
    return _COMMENT.sub("", text)


def dotted(lines: str) -> set[str]:
    """Return the lines that look like `_delivery.release.task.k8s_apply` or `files.kinds:Volume`, without what follows a colon."""
    return set(_DOTTED.findall(lines))


def paths(text: str, in_sentences: bool) -> set[str]:
    """Return the words that may be paths, with * in place of a variable. Without ``in_sentences``, only the whole values of YAML."""
    pattern = _WORD if in_sentences else _VALUE
    words = {*pattern.findall(_HOLE.sub("*", text)), *pattern.findall(" ".join(re.findall(r"\{\{.*?\}\}", text)))}
    # A variable at the beginning stands for a folder.
    found = {f"./{word.partition('*/')[2]}" if word.startswith(("*/", "./*/")) else word for word in words if "." in word or "/" in word}
    return found | {f"./{name}" for name in _INVENTORY.findall(text)}


def parts(text: str) -> Iterator[tuple[str, str]]:
    """Yield the kind and the name of each `slipway.platform.<name>`. The kind is empty if the place does not show it."""
    for found in _PART.finditer(text):
        shown = [kind for before, kind in _KINDS.items() if text.endswith(before, 0, found.start())]
        yield "action" if found[2] else "".join(shown), found[1]


def modules(code: str) -> list[str]:
    """Return the modules whose options the code reads."""
    return _MODULE.findall(code)


def fragments(code: str) -> list[str]:
    """Return the files of the fragments that the code reads, or that its documentation extends."""
    return [*_FRAGMENT.findall(code), *(name for _, name in parts("".join(_EXTENDS.findall(code))))]
