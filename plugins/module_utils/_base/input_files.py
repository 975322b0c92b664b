# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read files of the controller that an option names, such as a key or a password."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import NOT_UTF_8, SAVE_AS_UTF_8, NotText, decode, without_mark

_BLANK = re.compile(r"[\s\u200b\ufeff]")


def public(path: Path, option: str) -> bytes:
    """Return the content of a file. ``option``: the option that names it. Raises ``InvalidInput``."""
    return without_mark(_read(path, option), f"{option}: {path}")


def private(path: Path, option: str) -> bytes:
    """Like ``public``, but refuse a file that other users of this machine can read."""
    return without_mark(_private(path, option), f"{option}: {path}")


def secret(path: Path, option: str, line: bool = False) -> str:
    """Return the text of a ``private`` file. ``line``: without its last line end.

    It keeps even a byte-order mark and a carriage return: data may be encrypted with the value as it was stored.
    """
    content = _private(path, option)
    try:
        decode(content, str(path))
    except NotText:
        remedy = f"{SAVE_AS_UTF_8}, or encode it, for example with base64"
        raise InvalidInput(f"{option}: {path} {NOT_UTF_8}; {remedy}") from None
    return content.decode().removesuffix("\n" if line else "")


def blank_around(name: str, value: str) -> list[str]:
    """Return a warning if a secret begins or ends with blank space. Several lines may have a last line end."""
    whole = re.sub(r"(?:\r?\n|\r)\Z", "", value) if "\n" in value.strip() else value
    sides = [side for side, char in (("begins", whole[:1]), ("ends", whole[-1:])) if _BLANK.fullmatch(char)]
    found = f"{name} {' and '.join(sides)} with a space, a line end or another invisible character"
    return [f"{found}, which stays a part of the secret; if that is a mistake, remove it"] if sides else []


def _read(path: Path, option: str) -> bytes:
    try:
        return path.read_bytes()
    except OSError as error:
        raise InvalidInput(f"{option}: {path} can't be read ({error.strerror}); correct the path, which must exist on the controller") from None


def _private(path: Path, option: str) -> bytes:
    content = _read(path, option)
    if path.stat().st_mode & 0o077:
        raise InvalidInput(f"{option}: other users of this machine can read the secret in {path}; run chmod 600 {shlex.quote(str(path))}")
    return content
