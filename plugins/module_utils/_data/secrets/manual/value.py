# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the values of secrets from a file or a stream. Messages never quote them."""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.document.dotenv import secrets
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import refuse
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import SCORE, SECRET_BYTES, NotText, decode


def read(path: Path) -> str:
    """Return the value. A single line loses its line end, which editors and ``echo`` add; several lines, as of a key in PEM, stay as they are."""
    most = SECRET_BYTES.most
    data = _bytes(path, most, "file: it can't be read ({}); name a file that contains the value")
    if len(data) > most:
        raise _too_long()
    try:
        text = decode(data, str(path))
    except NotText:
        raise _not_text("standard input" if files.is_stream(path) else f"the value in {path}") from None
    line = text.removesuffix("\n").removesuffix("\r")
    return checked(text if "\n" in line else line)


def dotenv(path: Path, is_secret: Callable[[str], bool]) -> tuple[dict[str, str], list[str]]:
    """Return all variables of a file like compose's ``env_file``, and warnings. The values are not ``checked`` yet."""
    file = "standard input" if files.is_stream(path) else str(path)
    data = _bytes(path, SCORE.size, "the file can't be read ({}); name one with lines such as NAME=value")
    if len(data) > SCORE.size:
        raise InvalidInput(f"{file} has more than {SCORE.size} bytes: import it in parts")
    found = secrets(decode(data, file), file, is_secret)
    # A line without `=` may be the rest of a value that lacks its quotes.
    bare = [replace(each, message="this line sets no variable", hint='write NAME=value, or NAME="value" for several lines') for each in found.warnings]
    if found.problems or bare:
        raise refuse([*bare[:1], *found.problems])
    return found.variables, [str(each) for each in found.doubts]


def checked(text: str) -> str:
    if "\0" in text:
        raise _not_text("the value")
    if not text.strip():
        raise InvalidInput("the value is empty, so nothing was changed; to do without the secret, remove it from score.yaml")
    if len(json.dumps({"value": text})) > SECRET_BYTES.most:  # in every environment, so that none refuses what an earlier one took
        raise _too_long()
    return text


def _bytes(path: Path, most: int, unreadable: str) -> bytes:
    """Read one byte more than ``most``, if there is one."""
    try:
        with files.opened(path, "rb") as handle:
            return handle.read(most + 1)
    except OSError as error:
        raise InvalidInput(unreadable.format(error.strerror)) from None


def _not_text(subject: str) -> InvalidInput:
    remedy = "save it as UTF-8, or encode it, for example with base64"
    return InvalidInput(f"{subject} is not UTF-8 text, so no variable can have it; {remedy}")


def _too_long() -> InvalidInput:
    return InvalidInput(f"the value needs more than {SECRET_BYTES.most} bytes; {SECRET_BYTES.advice}")
