# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rewrite the instructions of a stage that buildah 1.28 refuses, or to which it gives another meaning than Docker.

Source: https://docs.docker.com/reference/dockerfile/ ("Scope", "Automatic platform ARGs", "Notes about specifying
volumes", "HEALTHCHECK").
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._images.builder import parsing
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.lacking import Version
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.parsing import File, Instruction, Stage

_WITHOUT_EFFECT = re.compile(r"RUN --(network=(default|host)|security=sandbox)|HEALTHCHECK --start-interval=.*|COPY --parents=false")
"""Steps have the machine's network in any case, and Kubernetes ignores HEALTHCHECK."""
_KEEPS_VOLUMES = (1, 37)


def instructions(stage: Stage, file: File, version: Callable[[], Version]) -> list[Instruction]:
    """Return the instructions to build. ``version``: that of the machine's buildah."""
    first, *rest = (_respelled(each, stage, file) for each in stage.instructions)
    # buildah discards what a step writes below a VOLUME.
    late = [each for at, each in enumerate(rest) if _is_written(each, rest[at:]) and version() < _KEEPS_VOLUMES]
    ordered = [*(each for each in rest if each not in late), *late]
    ended = [replace(each, raw=each.raw.rstrip("\n") + "\n") if late else each for each in ordered]
    return [first, *_inherited(stage), *ended]


def _respelled(each: Instruction, stage: Stage, file: File) -> Instruction:
    def declared(name: str) -> str:
        """Docker ignores the case of a stage's name."""
        found = None if name.isdigit() else file.stage(name, stage.number)
        return found.name if found else name

    flags = [flag for flag in each.flags if not _WITHOUT_EFFECT.fullmatch(f"{each.word} {flag}")]
    flags = [re.sub(r"(?<=[-=,]from=)[\w.-]+(?=,|\Z)", lambda name: declared(name[0]), flag) for flag in flags]
    command = each.command
    if each.word == "FROM" and each.operands:
        # buildah looks for the stage before it knows the platform.
        base = each.operands[0]
        is_by_platform = stage.parent and any(name in parsing.PLATFORM for _, name in parsing.references(base))
        command = declared(stage.base if is_by_platform else base) + command.removeprefix(base)
    if (flags, command) == (each.flags, each.command):
        return each
    joined = " ".join([*flags, command])
    return replace(each, raw=f"{each.lead}{joined}\n", rest=joined, joined=joined)


def _is_written(each: Instruction, later: list[Instruction]) -> bool:
    """Tell whether a later step names the path of a VOLUME."""
    paths = [path.rstrip("/") for path in each.operands] if each.word == "VOLUME" else []
    return any(path in f"{step.joined} {step.heredocs} {step.workdir}" for path in paths for step in later if step.word == "RUN")


def _inherited(stage: Stage) -> Iterator[Instruction]:
    """Declare again the arguments of the base stage that this one names. buildah would give them no value."""
    first, *rest = stage.instructions
    own = {word.partition("=")[0] for each in rest if each.word == "ARG" for word in each.operands}
    named = {name for each in rest for name in re.findall(r"\$\{?(\w+)", f"{each.joined} {each.heredocs}")}
    parent = stage.parent
    for name, word in parent.arguments.items() if parent else ():
        if name in named - own:
            yield Instruction(first.line, f"ARG {word}\n", "ARG", word, word, "ARG ")
