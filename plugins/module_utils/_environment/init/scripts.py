# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow a command into the scripts that it starts: of the shell, SQL, package.json and make."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import APPLICATION, read_json
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.draft import Draft
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.folder import Word, joined, place
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.source import Source

_OF_A_SHELL = re.compile(r"#!.*sh\b")
_OF_MAKE = re.compile(r"(?<![\w./-])make(?: -\w+)* ([\w.-]+(?: [\w.-]+)*)")
_SAYS_NOTHING = re.compile(r"#.*|-- .*|(?:>&2 )?(?:echo|printf)\b[^|&;]*|")
_OF_THE_PACKAGE = re.compile(r"\b(?:npm|pnpm|yarn|bun)(?: run(?:-script)?)? ([\w:.-]+)")
_MOST = 2000


def reached(draft: Draft, words: Sequence[str]) -> list[Word]:
    """Return the command as a line, and each line that it may run. Each has its place."""
    lines, seen = [Word(" ".join(words), place(words[-1]))] if words else [], set[str]()
    for line in lines:
        if len(lines) < _MOST:
            lines += _started_by(draft, line, seen)
    return lines


def look_at_mode(steps: Sequence[str]) -> bool:
    """Tell whether the lines read a variable such as NODE_ENV."""
    return any(re.search(r"\$\{?[A-Z]+_ENV\b", step) for step in steps)


def _started_by(draft: Draft, line: str, seen: set[str]) -> Iterator[Word]:
    source = draft.source
    for file in [file for word in re.findall(r"[\w./-]+", line) for file in _files(draft, word)]:
        text = "" if file in seen else source.text(file)
        seen.add(file)
        if _OF_A_SHELL.match(text) or file.endswith((".sh", ".sql")):
            steps = enumerate((step.strip() for step in text.split("\n")), 1)
            where = joined(source.below, file)
            yield from (Word(step, f"{where}:{number}") for number, step in steps if not _SAYS_NOTHING.fullmatch(step))
    for name in [f"{hook}{name}" for name in _OF_THE_PACKAGE.findall(line) for hook in ("pre", "", "post")]:
        if f"npm run {name}" not in seen and isinstance(script := _of_package(source).get(name), str):
            seen.add(f"npm run {name}")
            yield Word(script, f"the script {name} of {joined(source.below, 'package.json')}")
    for targets in _OF_MAKE.findall(line):
        yield from _of_make(source, targets.split(), seen)


def _of_make(source: Source, targets: list[str], seen: set[str]) -> Iterator[Word]:
    """Yield the recipes of these targets, and of those that they need."""
    file = source.first("Makefile", "makefile", "GNUmakefile")
    rules = {rule[1]: rule for rule in re.finditer(r"(?m)^([\w.-]+):(.*)\n((?:\t.*\n?)*)", source.text(file))}
    for target in targets:
        if f"make {target}" not in seen and (rule := rules.get(target)):
            seen.add(f"make {target}")
            targets += rule[2].split()
            steps = (step.strip().lstrip("@-") for step in rule[3].split("\n"))
            where = f"the target {target} of {joined(source.below, file)}"
            yield from (Word(step, where) for step in steps if not _SAYS_NOTHING.fullmatch(step))


def _files(draft: Draft, word: str) -> list[str]:
    """Return the files of the source that a word may name. A COPY tells which; without one, all of that name count."""
    path, name = joined(draft.image.workdir, word), posixpath.basename(word)
    copied = [file for file, target in draft.image.placed if path in (target, joined(target, posixpath.basename(file)))]
    if files := [joined(file) for file in copied if draft.source.has_file(file)]:
        return files
    named = draft.source.by_name.get(name, [])
    return [file for file in named if path.endswith(f"/{file}")] or named


def _of_package(source: Source) -> dict[str, object]:
    try:
        package = read_json(source.text("package.json"), "", APPLICATION)
    except ValueError:
        return {}
    scripts = package.get("scripts") if isinstance(package, dict) else None
    return scripts if isinstance(scripts, dict) else {}
