# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the syntax of Docker that buildah lacks, and that has no translation.

Sources: https://docs.docker.com/reference/dockerfile/, and the code of buildah's releases for the versions.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import nearest
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import mounts, parsing
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.parsing import Instruction, Stage

Version = tuple[int, ...]
OLDEST: Version = (1, 28)

_WORDS = (
    *parsing.EXPANDING,
    "ARG",
    "CMD",
    "ENTRYPOINT",
    "FROM",
    "HEALTHCHECK",
    "MAINTAINER",
    "ONBUILD",
    "RUN",
    "SHELL",
)
# Each row: a pattern, the name of the syntax, the first buildah that has it, and what to write instead.
_FLAGS: tuple[tuple[str, str, Version | None, str], ...] = (
    (r"COPY --parents(=true)?", "COPY --parents", (1, 40), "write a COPY for each folder"),
    (r"(COPY|ADD) --exclude=.*", "--exclude", (1, 38), "list the files in .dockerignore"),
    (r"(COPY|ADD) --chmod=[^$]*[a-z].*", "--chmod with letters", None, "write an octal mode, such as 755"),
    (r"ADD --checksum=.*", "ADD --checksum", (1, 33), "check the file with RUN sha256sum"),
    (r"ADD --keep-git-dir.*", "ADD --keep-git-dir", None, "write RUN git clone"),
    (r"ADD --unpack.*", "ADD --unpack", None, "unpack with RUN tar, or keep an archive with COPY"),
    (r"RUN --network=none", "RUN --network=none", (1, 30), "remove the flag; the step then has the machine's network"),
    (r"RUN --security=insecure", "RUN --security=insecure", None, "remove the flag"),
    (r"RUN --device.*", "RUN --device", None, "remove the flag"),
)
_VARIABLES: tuple[tuple[str, str, Version | None, str], ...] = (
    (r"\$\{\w+[-+?]", "${NAME-word}, ${NAME+word} and ${NAME?word}", None, "write ${NAME:-word} or ${NAME:+word}"),
    (r"\$\{\w+:\?", "${NAME:?word}", (1, 30), 'write RUN test -n "$NAME"'),
    (
        r"\$\{\w+[#%/]",
        "patterns in variables, such as ${NAME#v}",
        (1, 37),
        "use it in RUN, or pass the result as an argument",
    ),
)
_GIT = re.compile(r"git@|git://|ssh://|https?://\S+\.git(#|\Z)")


def problems(
    stages: Collection[Stage],
    head: list[Instruction],
    version: Callable[[], Version],
) -> Iterator[tuple[int, str]]:
    """Return each problem with its line. ``version``: that of the machine's buildah."""
    for each in (*head, *(each for stage in stages for each in stage.instructions)):
        yield from ((each.line, text) for text in _mistakes(each))
        for syntax, first, instead in _needed(each):
            if first is None:
                yield each.line, f"buildah lacks {syntax}; {instead}"
            elif version() < first:
                yield each.line, f"buildah {_dotted(version())} lacks {syntax}, which came with {_dotted(first)}; {instead}"


def least(stages: Collection[Stage], head: list[Instruction]) -> Version:
    """Return the first buildah that has all the syntax that any has."""
    found = (row for each in (*head, *(each for stage in stages for each in stage.instructions)) for row in _needed(each))
    return max((first for _, first, _ in found if first), default=OLDEST)


def _dotted(version: Version) -> str:
    return ".".join(map(str, version))


def _needed(each: Instruction) -> Iterator[tuple[str, Version | None, str]]:
    yield from (row[1:] for row in _FLAGS if any(re.fullmatch(row[0], f"{each.word} {flag}") for flag in each.flags))
    # The shell reads the variables of a command.
    text = each.joined if each.word in (*parsing.EXPANDING, "ARG", "FROM") else each.flag_text
    yield from (row[1:] for row in _VARIABLES if any(re.match(row[0], text[at:]) for at, _ in parsing.references(text)))
    if each.word == "ADD" and any(map(_GIT.match, each.operands[:-1])):
        yield "ADD of a git repository", (1, 38), "write RUN git clone"


def _mistakes(each: Instruction) -> Iterator[str]:
    if each.word and each.word not in _WORDS:
        near = nearest(each.word, _WORDS)
        hint = f"did you mean {near}?" if near else "does the line before lack a backslash?"
        yield f"{printable(each.word[:40])} is no instruction; {hint}"
    if any(mount.get("type") == "ssh" and mounts.is_required(mount) for mount in each.mounts):
        yield "a build has no SSH agent for --mount=type=ssh; name the key in metadata.slipway.build.secrets instead"
