# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from a Dockerfile how its image runs. Source: https://docs.docker.com/reference/dockerfile/."""

from __future__ import annotations

import re
import shlex
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import images
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word, joined
from ansible_collections.slipway.platform.plugins.module_utils._base.document import dotenv
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import APPLICATION
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import copied, mounts, parsing

_UNSET = re.compile(r"\$([A-Za-z_]\w*)|\$\{([A-Za-z_]\w*)\}")
_TRANSFORMS = re.compile(
    r"(?<![\w/=-])(?:build|tsc|webpack|make|mv|setup\.py|pyinstaller|(?:pre)?compile|--no-editable)(?![\w/-])"
    r"|\bpip3? (?:install|wheel)\b[^&;]{0,500} [\"']?\.(?![\w/])",
)
"""A step after which the program may run from other files than those that were copied."""
_LONGEST = 4096  # variables that repeat each other would grow without end


@dataclass(frozen=True)
class Image:
    """A stage. ``steps``: the text of its RUN, COPY and ADD. ``health``: a healthcheck as in a compose file.

    ``copies``: the place of each path of the context that stays as it was copied. ``secrets``: those that the build
    mounts, and whether each is required. ``placed``: each path of the context with its place, whatever later steps do.
    """

    base: str = ""
    variables: dict[str, str] = field(default_factory=dict)
    ports: tuple[str, ...] = ()
    volumes: tuple[str, ...] = ()
    user: str = ""
    workdir: str = "/"
    entrypoint: tuple[str, ...] = ()
    command: tuple[str, ...] = ()
    health: dict[str, object] = field(default_factory=dict)
    steps: str = ""
    copies: dict[str, str] = field(default_factory=dict)
    secrets: dict[str, bool] = field(default_factory=dict)
    placed: tuple[tuple[str, str], ...] = ()

    def uid(self, user: str) -> int | None:
        """Return the number of a user, if the file or the base image tells it."""
        name = user.partition(":")[0]
        if re.fullmatch(r"[0-9]{1,9}", name) or name == "root":
            return 0 if name == "root" else int(name)
        for step in re.findall(r"\b(?:useradd|adduser|usermod)\b[^&;\n]*", self.steps):
            if name in step.split() and (number := re.search(r"\s(?:-[a-zA-Z]*u|--uid)[ =]?\"?([0-9]{1,9})\b", step)):
                return int(number[1])
        return images.USERS.get(name)


def read(text: str, file: str, target: str, arguments: dict[str, str]) -> Image:
    """Return the stage ``target``, or the last one."""
    parsed = parsing.parse(text, file, arguments)
    if not parsed.stages:
        raise InvalidInput(f"{file} has no FROM; begin it with the base image, or remove the file")
    if not (stage := parsed.stage(target) if target else parsed.stages[-1]):
        hint = did_you_mean(target, [each.name for each in parsed.stages if each.name]) or "remove `target`"
        raise InvalidInput(f"{file} has no stage `{target}`; {hint}")
    chain = [stage]
    while parent := chain[0].parent:
        chain.insert(0, parent)
    instructions = [each for one in chain for each in one.instructions if each.word]
    image = Image(chain[0].base, copies=_copies(instructions), secrets=_secrets(parsed.needed(target), file))
    image = replace(image, placed=tuple(pair for step in instructions for pair in _copies([step]).items()))
    for each in instructions:
        known = {name: value or image.variables.get(name, "") for name, value in each.variables.items()}
        image = _after(image, each.word, Word(each.joined, f"{file}:{each.line}"), known)
    return image


def copied_by(stage: parsing.Stage) -> list[str]:
    """Return the paths of the context that a stage copies."""
    return [path for step in stage.instructions for path in _copies([step])]


def _copies(instructions: Sequence[parsing.Instruction]) -> dict[str, str]:
    found: dict[str, str] = {}
    for each in instructions:
        if each.word == "RUN" and _TRANSFORMS.search(" ".join([each.command, *(text for *_, text in each.heredocs)])):
            found.clear()
        elif each.word in ("COPY", "ADD") and each.operands and not re.search("--parents|--exclude", each.flag_text):
            target = joined(each.workdir or "", parsing.expand(each.operands[-1], each.variables) or "$")
            is_known = target.startswith("/") and "$" not in target
            found |= {path: target for path in copied.sources(each) if path and is_known}
    return found


def _secrets(stages: Sequence[parsing.Stage], file: str) -> dict[str, bool]:
    found: dict[str, bool] = {}
    for each in (each for stage in stages for each in stage.instructions):
        for mount in (mount for mount in each.mounts if mount.get("type") == "secret"):
            name = Word(mounts.secret_id(mount, each), f"{file}:{each.line}")
            found[name] = found.get(name, False) or mounts.is_required(mount)
    return found


def _after(image: Image, word: str, rest: Word, known: dict[str, str]) -> Image:
    text = _filled(rest, known)
    words = tuple(Word(each, rest.where) for each in parsing.as_list(text) or _words(text))
    if word == "ENV" and words:
        pairs = [each.partition("=")[::2] for each in words] if "=" in words[0] else [(words[0], " ".join(words[1:]))]
        return replace(image, variables=image.variables | {Word(key, rest.where): value for key, value in pairs})
    if word == "HEALTHCHECK":
        flags, *test = re.split(r"(?i)(?:\A|\s)CMD\s+", rest, maxsplit=1)
        times = {key.replace("-", "_"): value for key, value in re.findall(r"--([\w-]+)=(\S+)", flags)}
        program = [Word("CMD", rest.where), *_program(Word(test[0], rest.where))] if test else ["NONE"]
        return replace(image, health={**times, "test": program})
    changed = {
        "EXPOSE": replace(image, ports=(*image.ports, *words)),
        "VOLUME": replace(image, volumes=(*image.volumes, *words)),
        "USER": replace(image, user=Word(text.strip("\"'"), rest.where)),
        "WORKDIR": replace(image, workdir=joined(image.workdir, "".join(words[:1]))),
        "ENTRYPOINT": replace(image, entrypoint=_program(rest)),
        "CMD": replace(image, command=_program(rest)),
    }
    step = f"{word} {text}\n" if word in ("RUN", "COPY", "ADD") else ""
    return changed.get(word) or replace(image, steps=(image.steps + step)[-APPLICATION.size // 16 :])


def _filled(text: str, known: dict[str, str]) -> str:
    with suppress(dotenv.Mistake):  # such as the shell's own syntax
        unset = {short or name: "" for short, name in _UNSET.findall(text)}
        return dotenv.expanded("", text[:_LONGEST], unset | known, ())[:_LONGEST]
    return text


def _words(text: str) -> list[str]:
    with suppress(ValueError):
        return shlex.split(text)
    return text.split()


def _program(rest: Word) -> tuple[str, ...]:
    words = [] if rest.replace(" ", "") == "[]" else parsing.as_list(rest) or ["sh", "-c", rest]
    return tuple(Word(each, rest.where) for each in words)
