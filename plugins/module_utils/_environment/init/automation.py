# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from the team's pipelines, compose files and scripts which files they build and deploy."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterator, Sequence
from typing import Any, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._environment.init import preferred
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.folder import DOCKERFILE, Folder, is_aside, joined

_Candidate = TypeVar("_Candidate")
_WITH_A_DEFAULT = re.compile(r"\$\{\w+:?-([^{}]*)\}")
_CONTEXT = re.compile(r"(?m)^(?:context|build): ([\w./-]+)(?![^\n])")
_PUSH = re.compile(r"(?<![a-z]-)push\b(?!: false)", re.IGNORECASE)


def narrowed(candidates: Sequence[_Candidate], *signs: Callable[[_Candidate], object]) -> list[_Candidate]:
    """Keep those with the first sign, then with the second, and so on. A sign that none has says nothing."""
    kept = list(candidates)
    for sign in signs:
        kept = list(filter(sign, kept)) or kept
    return kept


def passages(folder: Folder, word: str) -> list[str]:
    """Return each command and each step with this word. Files for development do not count."""
    found: list[str] = []
    for file in folder.of_operations:
        is_yaml = file.endswith((".yaml", ".yml"))
        is_near = file.startswith(".") or file.count("/") <= 1
        counts = is_near and not (is_aside(file) or preferred.is_for_development(file) or DOCKERFILE.fullmatch(file))
        if counts and not file.endswith(".json") and word in (text := folder.glance(file)):
            found += _of_value(folder.documents(file) if is_yaml else text)
    return [_WITH_A_DEFAULT.sub(r"\1", passage) for passage in found if word in passage]


def words(passage: str) -> list[str]:
    return [posixpath.normpath(word) for word in re.findall(r"[\w./-]+", passage)]


def deploys(folder: Folder, path: str) -> bool:
    """Tell whether a command of Helm, Kustomize or kubectl names this path, or a file below it."""
    commands = [each for each in passages(folder, path) if re.search(r"\b(?:helm|kustomize|kubectl) ", each)]
    return any(f"{word}/".startswith(f"{path}/") for command in commands for word in words(command)[1:])


def pushes(passage: str) -> bool:
    return bool(_PUSH.search(passage))


def builds(folder: Folder) -> Iterator[tuple[str, str]]:
    """Yield each passage that builds a single Dockerfile, after that file."""
    for passage in dict.fromkeys(each for word in ("build", "context", "erfile") for each in passages(folder, word)):
        contexts = _CONTEXT.findall(passage)
        named = {word for word in words(passage) if DOCKERFILE.fullmatch(word) and word != "dockerfile"}
        takes_the_usual = (contexts or re.search("docker[ /]build", passage)) and not re.search("file: | -f ", passage)
        if len(named) == 1 or (takes_the_usual and not named):
            name = min(named, default="Dockerfile")
            # Compose counts from the context, and the others from the top.
            paths = [*(joined(context, name) for context in contexts), name]
            yield next((path for path in paths if path in folder.of_operations), ""), passage


def _of_value(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        yield from re.sub(r"(?m)^\s*#.*|\\\n", " ", value).split("\n")
    elif isinstance(value, list):
        yield from (passage for item in value for passage in _of_value(item))
    elif isinstance(value, dict):
        if own := _entries(value):  # a step has settings of its own, and further ones a level below
            inner = [line for each in value.values() if isinstance(each, dict) for line in _entries(each)]
            yield "\n".join([*own, *inner])
        yield from _of_value(list(value.values()))


def _entries(mapping: dict[Any, Any]) -> list[str]:
    lists = {key: value if isinstance(value, list) else [value] for key, value in mapping.items()}
    return [f"{key}: {item}" for key, items in lists.items() for item in items if isinstance(item, str | bool)]
