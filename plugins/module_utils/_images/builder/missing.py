# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the files that a Containerfile copies and the context lacks, and tell why.

Find its bases without a name, too.
"""

from __future__ import annotations

import os
import posixpath
import re
from collections.abc import Collection, Sequence
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import nearest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import copied, ignore, source
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.parsing import Instruction, Stage
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.source import Source

_WILDCARD = re.compile(r"[*?[]")


def check(stages: Sequence[Stage], found: Source, containerfile: str, arguments: Collection[str]) -> dict[int, str]:
    """Raise ``InvalidInput`` with a line for each missing file.

    Return a note for each instruction whose patterns match nothing, by line.
    """
    problems, idle = [f"{containerfile}:{text}" for stage in stages if (text := _without_base(stage, arguments))], {}
    for each in (each for stage in stages for each in stage.instructions):
        paths = _paths(each)
        absent = [path for path in paths if not _has(found, path)]
        is_idle = 0 < len(absent) == (len(paths) if each.word == "RUN" else len(each.operands) - 1)
        for path in absent:
            # As in Docker, a pattern may match nothing. Alone, it needs its folder.
            folder = posixpath.dirname(_WILDCARD.split(path)[0])
            if each.word == "RUN" or not _WILDCARD.search(path) or (is_idle and folder and not _has(found, folder)):
                problems.append(printable(f"{containerfile}:{each.line}: {'; '.join(why(path, found, containerfile))}"))
        if is_idle:
            idle[each.line] = printable(f"{containerfile}:{each.line} copies nothing: {why(absent[0], found, containerfile)[0]}")
    if problems:
        raise InvalidInput("\n".join(problems))
    return idle


def _without_base(stage: Stage, arguments: Collection[str]) -> str:
    first = stage.instructions[0]
    name = re.fullmatch(r"\$\{?(\w+)\}?", "".join(first.operands[:1]))
    if not name or name[1] in arguments or first.variables.get(name[1], "") != "":
        return ""
    repair = "give it one above the first FROM, or in metadata.slipway.build.args"
    return f"{first.line}: the argument {name[1]} has no value; {repair}"


def _paths(each: Instruction) -> list[str]:
    """Paths with variables are left to the build: the base may give them other values."""
    if "$" in (each.flag_text if each.word == "RUN" else " ".join(each.operands[:-1])):
        return []
    return [path for path in copied.sources(each) if path and path != "."]


def _has(found: Source, path: str) -> bool:
    """A path may lead through a link, which only the build follows."""
    if source.selected(found, [path, copied.literal(path)]):
        return True
    above = source.selected(found, path.split("/")[:1])
    return any((found.path / name).is_symlink() for name in above if name.count("/") < path.count("/"))


def why(path: str, found: Source, containerfile: str) -> tuple[str, str]:
    """Return the cause and the repair for a path or pattern that the context lacks."""
    if path.partition("/")[0] == ".git":
        return "a build gets no .git", "take the commit from metadata.slipway.build.commitArg"
    there = _on_disk(found.path, path)
    if there is None:
        return f"{path} is not in the build context {found.path}", _elsewhere(path, found, containerfile)
    name = str(there.relative_to(found.path))
    for own in ("", containerfile):
        if ignore.ignored(ignore.read(found.path, own), name):
            return f"{ignore.find(found.path, own)} leaves out {name}", f"add the line !{name} at its end"
    if there.is_dir() and not any(there.iterdir()):
        return f"the folder {name} is empty, and git keeps no empty folder", "put a file into it, or create it with RUN mkdir"
    repair = "commit it, or create it in a stage of the build"
    return f"the build does not get {name}, since git or an ignore file leaves it out", repair


def _on_disk(folder: Path, path: str) -> Path | None:
    if os.path.lexists(folder / path):
        return folder / path
    return min(folder.glob(re.sub(r"\*+", "*", path)), default=None) if _WILDCARD.search(path) else None


def _elsewhere(path: str, found: Source, containerfile: str) -> str:
    if _on_disk(found.path, beside := posixpath.join(posixpath.dirname(containerfile), path)):
        return f"paths begin at the context, so write {beside}"
    folder = found.path.resolve()
    top = source.repository(folder) or folder
    if above := next((each for each in folder.parents if each.is_relative_to(top) and _on_disk(each, path)), None):
        return f"it is in {above}, so name that folder in metadata.slipway.build.context"
    near = nearest(path, [name for name in found.files if name.count("/") == path.count("/")])
    return f"did you mean `{near}`?" if near else "correct the path, or create the file in a stage of the build"
