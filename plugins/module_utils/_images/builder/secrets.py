# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the secrets of a build from the environment, and keep their values out of its output and its image.

A variable needs the prefix, so that a score.yaml can't ask for any variable of a pipeline, such as its credentials for
AWS.
"""

from __future__ import annotations

import base64
import mmap
import os
import re
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import BUILD_SECRET, read_file
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable

NAME = r"^\.?[A-Za-z0-9][A-Za-z0-9_.-]*$"
_PREFIX, _FILE = "SLIPWAY_BUILD_SECRET_", "_FILE"
_TELLING = 8
"""Shorter texts occur by chance."""
_PART = re.compile(r"[\w+/~.-]{8,}")
_ASSIGNED = re.compile(r"(?i)(?:pass|token|secret|key|auth)\w*\"?\s*[=:> ]\s*\"?([^\s\"<]{4,})|://[^/\s:]*:([^/\s]+)@")


def variable(name: str) -> str:
    return _PREFIX + re.sub(r"\W", "_", name.lstrip(".")).upper()


def read(names: Sequence[str], environ: Mapping[str, str] = os.environ) -> dict[str, bytes]:
    """Return the values by name. Raise ``InvalidInput`` with a line for each secret that has none."""
    values, problems = {}, []
    for name in dict.fromkeys(names):
        try:
            _check_name(name, names)
            values[name] = _value(variable(name), environ)
        except InvalidInput as error:
            problems.append(f"the build secret {printable(name)} {error.message}")
    if problems:
        raise InvalidInput("\n".join(problems))
    return values


def _check_name(name: str, names: Sequence[str]) -> None:
    if not re.fullmatch(NAME, name):
        raise InvalidInput("is no name; write letters, digits, dots, dashes and underscores")
    sharing = (each for each in names if each != name and variable(name) in (variable(each), variable(each) + _FILE))
    if other := next(sharing, None):
        raise InvalidInput(f"shares the variable {variable(name)} with {printable(other)}; rename one")


def _value(own: str, environ: Mapping[str, str]) -> bytes:
    # GitHub gives a secret that does not exist as an empty text.
    text, path = environ.get(own, ""), environ.get(own + _FILE, "")
    if text and path:
        raise InvalidInput(f"has two values; unset {own} or {own}{_FILE}")
    if not text and not path:
        raise InvalidInput(f"has no value; put it into the environment variable {own}, or the path of its file into {own}{_FILE}")
    try:
        value = os.fsencode(text) or read_file(Path(path).expanduser(), BUILD_SECRET)
    except (OSError, RuntimeError) as error:  # the path is not quoted: it may be the value, in the wrong variable
        why = getattr(error, "strerror", error)
        raise InvalidInput(f"can't be read from the file that {own}{_FILE} names ({why}); correct the path") from None
    if not value.strip():
        raise InvalidInput(f"is empty; correct {own}{_FILE if path else ''}")
    return value


def masking(values: Mapping[str, bytes]) -> Callable[[str], str]:
    """Return a function that hides the values in a line: whole, line by line, in Base64, and the tokens in a file of settings."""
    hidden: set[str] = set()
    for value in values.values():
        text = value.decode(errors="replace").strip()
        hidden |= {text, *(line.strip() for line in text.splitlines() if len(line.strip()) >= _TELLING)}
        hidden |= {part for part in _PART.findall(text) if re.search(r"\d", part)} | {a or b for a, b in _ASSIGNED.findall(text)}
        encoded = (base64.encodebytes(value) + base64.encodebytes(value.strip())).decode()
        hidden |= {line for line in encoded.split() if len(line) >= _TELLING}
    ordered = sorted(hidden, key=len, reverse=True)

    def masked(line: str) -> str:
        for each in ordered:
            line = line.replace(each, "***")
        return line

    return masked


def found_in(file: Path, values: Mapping[str, bytes]) -> list[str]:
    """Return the names of the secrets whose whole value is in a file, such as a layer that is not compressed."""
    wanted = {name: value.strip() for name, value in values.items() if len(value.strip()) >= _TELLING}
    if not wanted or not file.stat().st_size:
        return []
    with file.open("rb") as handle, mmap.mmap(handle.fileno(), 0, access=mmap.ACCESS_READ) as content:
        return [name for name, value in wanted.items() if content.find(value) >= 0]
