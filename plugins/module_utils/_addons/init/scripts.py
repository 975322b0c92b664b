# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the scripts that a command starts: of the shell, package.json, make and supervisord."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Draft
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word, joined
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.source import Source

_OF_A_SHELL = re.compile(r"#!.*sh\b")
_SAYS_NOTHING = re.compile(r"#.*|(?:>&2 )?(?:echo|printf)\b[^|&;`(]*|")


def is_of_a_shell(file: str, text: str) -> bool:
    return bool(_OF_A_SHELL.match(text)) or file.endswith(".sh")


def of_package(draft: Draft, folder: str) -> tuple[str, dict[str, str]]:
    """Return the package.json of a folder in the image, and its scripts."""
    wanted = joined(folder, "package.json")
    fitting = [file for file in draft.source.by_name.get("package.json", []) if wanted.endswith(f"/{file}")]
    file = max(fitting or files(draft, wanted)[:1], key=len, default="")
    return file and joined(draft.source.below, file), draft.source.scripts(file)


def lines(text: str, file: str) -> list[Word]:
    """Return the lines of a script that may do something, each with its place."""
    numbered = enumerate((line.strip() for line in text.split("\n")), 1)
    return [Word(line, f"{file}:{number}") for number, line in numbered if not _SAYS_NOTHING.fullmatch(line)]


def of_make(source: Source, targets: Sequence[str]) -> list[Word]:
    """Return the recipes of plain targets, and of those that they need; none if one of them is unknown."""
    file = source.first("Makefile", "makefile", "GNUmakefile")
    rules = {rule[1]: rule for rule in re.finditer(r"(?m)^([\w.-]+):(.*)\n((?:\t.*\n?)*)", source.text(file))}
    waiting = list(dict.fromkeys(targets)) if rules.keys() >= set(targets) else []
    recipes: list[Word] = []
    for target in waiting:
        waiting += [name for name in dict.fromkeys(rules[target][2].split()) if name in rules and name not in waiting]
        steps = (step.strip().lstrip("@-") for step in rules[target][3].split("\n"))
        where = f"the target {target} of {joined(source.below, file)}"
        recipes += [Word(step, where) for step in steps if not _SAYS_NOTHING.fullmatch(step)]
    return recipes


def of_supervisor(source: Source) -> list[Word]:
    settings = {file: source.text(file) for file in source.files if file.endswith((".conf", ".ini"))}
    programs = {file: text for file, text in settings.items() if "[program:" in text}
    lines = ((file, line) for file, text in programs.items() for line in re.findall(r"(?m)^command\s*=(.*)", text))
    return [Word(line, joined(source.below, file)) for file, line in lines]


def files(draft: Draft, word: str) -> list[str]:
    """Return the files of the source that a word may name. A COPY tells which; without one, all of that name count."""
    path, name = joined(draft.image.workdir, word), posixpath.basename(word)
    copied = [file for file, target in draft.image.placed if path in (target, joined(target, posixpath.basename(file)))]
    if files := [joined(file) for file in copied if draft.source.has_file(file)]:
        return files
    named = draft.source.by_name.get(name, [])
    return [file for file in named if path.endswith(f"/{file}")] or named
