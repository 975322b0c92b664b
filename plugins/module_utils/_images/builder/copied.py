# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell which files of the context the instructions of a Containerfile read, as patterns."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Iterator

from ansible_collections.slipway.platform.plugins.module_utils._images.builder import parsing
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.parsing import Instruction, Stage

ALL = "**"
_ADDRESS = re.compile(r"[a-z]+://|git@")


def of_stages(stages: Iterable[Stage]) -> list[str]:
    return sorted({pattern for stage in stages for each in stage.instructions for pattern in patterns(each)})


def patterns(each: Instruction) -> list[str]:
    """A source whose variables are unknown may be any file."""
    if each.word == "ONBUILD":  # it runs with the variables of another stage
        later = parsing.instructions(parsing.HEREDOC.sub("", each.joined), "")
        return [pattern for inner in later for pattern in patterns(inner)]
    return [ALL if path in (None, ".") else literal(str(path)) if each.word == "RUN" else str(path) for path in sources(each)]


def sources(each: Instruction) -> Iterator[str | None]:
    """Return the paths that an instruction copies or mounts from the context; None for one whose variables are unknown."""
    written = []
    if each.word == "RUN":
        binds = [mount for mount in each.mounts if mount.get("type", "bind") == "bind"]
        written = [mount.get("source", ".") for mount in binds if "from" not in mount]
    elif each.word in ("COPY", "ADD") and not each.origins:
        written = [word for word in each.operands[:-1] if not parsing.HEREDOC.fullmatch(word)]
    for word in written:
        path = parsing.expand(word, each.variables)
        if not _ADDRESS.match(path or word):
            # As in Docker, `..` ends at the context.
            yield None if path is None else posixpath.normpath(f"/{path}").lstrip("/") or "."


def literal(path: str) -> str:
    """Return the pattern that matches this path only."""
    return re.sub(r"[*?[\\]", r"\\\g<0>", path)
