# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find credentials in manifests and in the addresses of repositories."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import detector
from ansible_collections.slipway.platform.plugins.module_utils._base.detector import Level

_ADDRESS = re.compile(r"(?P<scheme>[A-Za-z][\w+]*://)(?:(?P<login>.*)@)?(?P<place>[^?#]*)(?:[?#].*)?", re.DOTALL)
_NAMES_IN_ADDRESSES = ("dev.azure.com/", "bitbucket.org/")  # the addresses that they show have the name of an account
_OWN_ANNOTATIONS = "slipway.platform/"  # they pair the names of Secrets with versions


def without_login(repository: str) -> str:
    """Return the address of a repository without its credential. Over HTTP, a token may stand in the place of the name."""
    found = _ADDRESS.fullmatch(repository)
    if not found:
        return repository
    name = (found["login"] or "").partition(":")[0]
    needed = "ssh" in found["scheme"].lower() or (name == found["login"] and len(name) < 40 and found["place"].startswith(_NAMES_IN_ADDRESSES))
    return f"{found['scheme']}{f'{name}@' if name and needed else ''}{found['place']}"


def as_url(repository: str) -> str:
    """Return the address of a repository with a scheme, also if it has the short form of SSH."""
    short = re.fullmatch(r"([\w.-]+@[\w.-]+):/?(.+)", repository)
    return f"ssh://{short[1]}/{short[2]}" if short else repository


@dataclass(frozen=True)
class Found:
    """A credential at ``path``. ``shape``: its kind, if its form shows it. ``name``: that of its setting, if any."""

    path: tuple[str, ...]
    name: str
    shape: str
    level: Level


def find(value: Any, path: tuple[str, ...] = (), name: str = "") -> Iterator[Found]:
    """Yield the credentials in a manifest, in a part of one, or in the values of a chart."""
    if isinstance(value, str):
        text = _decoded(value, path)
        ours = "".join(path[-1:]).startswith(_OWN_ANNOTATIONS)
        form, level = detector.shape(text), Level.NO if ours else detector.in_text(name, text)
        if form or level:
            yield Found(path, name, form, level)
    elif isinstance(value, Mapping):
        # Elsewhere, a key such as secretKey is a field of the API, and names a Secret.
        free = bool({"data", "binaryData", "values"} & {*path[:1]})
        for key, inner in value.items():
            paired = value.get("name") if key == "value" else None
            yield from find(inner, (*path, str(key)), str(paired or (key if free else "")))
    elif isinstance(value, list):
        inside = [found for at, inner in enumerate(value) for found in find(inner, (*path, str(at)))]
        yield from inside
        if not inside and all(isinstance(word, str) for word in value) and (level := detector.in_command(value)):
            yield Found(path, "", "", level)


def hidden(text: str) -> str:
    """Return the text without credentials, for the differences to an existing file that may contain some."""
    text = re.sub(r"(?<=repoURL: )(['\"]?)(\S+)", lambda found: found[0] if without_login(found[2]) == found[2] else "(hidden)", text)
    for pattern in detector.SHAPES.values():
        text = pattern.sub("(hidden)", text)
    return text


def texts(value: Any, path: tuple[str, ...]) -> Iterator[tuple[tuple[str, ...], str]]:
    """Yield each text and number in a value, with the keys that lead to it."""
    if isinstance(value, Mapping | list):
        for key, inner in value.items() if isinstance(value, Mapping) else enumerate(value):
            yield from texts(inner, (*path, str(key)))
    elif isinstance(value, str):
        yield path, _decoded(value, path)
    elif isinstance(value, int | float) and not isinstance(value, bool):
        yield path, str(value)


def _decoded(value: str, path: tuple[str, ...]) -> str:
    return base64.b64decode(value).decode(errors="replace") if path[:1] == ("binaryData",) else value
