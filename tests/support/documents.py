# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that the documentation tells people to type."""

from __future__ import annotations

import re
import shlex
from dataclasses import dataclass
from functools import cache
from itertools import groupby
from pathlib import Path

from support.tree import CHECKOUT, project_files, relative

_BLOCK = re.compile(r"^ *```console\n(.*?)^ *```$", re.MULTILINE | re.DOTALL)
_PROMPT = re.compile(r"^ *[#$] (.+)$", re.MULTILINE)
# Commands of this project are also named within sentences and tables.
_INLINE = re.compile(r"`((?:ansible-playbook|make|scripts/[\w-]+) [^`]+)`")
# Stands for a name that the reader knows, such as <environment>.
_BLANK = re.compile(r"<[^<>`]+>")


@dataclass(frozen=True)
class Command:
    """A line that people type, and the simple commands in it, each as a list of words."""

    page: str
    line: str

    @property
    def parts(self) -> list[list[str]]:
        lexer = shlex.shlex(self.line, posix=True, punctuation_chars=True)
        lexer.whitespace_split = True
        return [list(words) for operator, words in groupby(lexer, lambda word: set(word) <= set("();|&")) if not operator]


def pages() -> list[Path]:
    return [path for path in project_files() if path.suffix == ".md" and relative(path).startswith(("README.md", "CONTRIBUTING.md", "docs/", "roles/"))]


def sections(page: str) -> dict[str, str]:
    """The text below each heading of a page."""
    return dict(re.findall(r"^## (.+)\n((?:(?!## ).*\n)*)", (CHECKOUT / page).read_text(), re.MULTILINE))


def transcript(text: str) -> list[tuple[str, list[str]]]:
    """Each command in the blocks of a text, with the lines of output that follow it."""
    blocks = [_PROMPT.split(block)[1:] for block in _BLOCK.findall(text)]
    return [(line, output.strip().splitlines()) for parts in blocks for line, output in zip(parts[::2], parts[1::2], strict=True)]


@cache
def commands() -> tuple[Command, ...]:
    """Every command in a block of the pages, and those of this project in their sentences."""
    found = []
    for path in pages():
        text = path.read_text()
        typed = [line for line, _ in transcript(text)]
        found += [Command(relative(path), line) for line in [*typed, *(_BLANK.sub("local", line) for line in _INLINE.findall(text))]]
    return tuple(dict.fromkeys(found))


def calls(program: str, page: str = "") -> list[list[str]]:
    """The arguments of each call of a program, on one page or all."""
    return [words[1:] for command in commands() if page in ("", command.page) for words in command.parts if words[0] == program]


def role_example(role: str) -> str:
    """Return the play in a role's README. molecule/shared/example.yml takes the same block, the first."""
    readme = (CHECKOUT / "roles" / role / "README.md").read_text()
    return readme.split("```")[1].removeprefix("yaml\n")
