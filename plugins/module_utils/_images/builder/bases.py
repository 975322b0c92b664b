# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell which bases a Containerfile uses. A base is a build argument whose value is an image.

A base that wrongly counts as used costs a build, but one that is overlooked breaks it. So each mention of the name
counts, also in a stage that the target does not need.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import parsing, source

_DECLARED_NAME = re.compile(r"\A\w+(=|\Z)")


def used(containerfile: Path, offered: Collection[str], arguments: Mapping[str, object]) -> list[str]:
    """Return the ``offered`` names that a build uses. The service's own ``arguments`` replace bases of their names."""
    passed = [name for name in offered if name not in arguments]
    try:
        text = containerfile.read_text(errors="surrogateescape")
        file = parsing.parse(text, containerfile.name, {})
    except (OSError, InvalidInput):  # the build reports the mistake
        return passed
    searched = "\n".join([*_texts(file), *map(str, arguments.values())])
    return [name for name in passed if re.search(rf"(?<!\w){re.escape(name)}(?!\w)", searched)]


def used_by_any(services: Sequence[Mapping[str, Any]], offered: Collection[str]) -> list[str]:
    """Return the ``offered`` names that any service uses. ``services``: as for ``image_build``, defaults left out."""
    names: set[str] = set()
    for service in services:
        folder = Path(service["source"]).expanduser()
        file_name = source.containerfile(folder, service.get("containerfile") or "Containerfile")
        names.update(used(folder / file_name, offered, service.get("arguments") or {}))
    return [name for name in offered if name in names]


def _texts(file: parsing.File) -> Iterator[str]:
    """Yield all that can use an argument.

    An ARG before the first FROM only declares its name. An ARG in a stage also gives the value to each later step.
    """
    for instruction in file.head:
        yield from (_DECLARED_NAME.sub("", word) for word in parsing.words(instruction.joined))
    for stage in file.stages:
        for instruction in stage.instructions:
            yield instruction.joined
            yield from (body for _, _, body in instruction.heredocs)
