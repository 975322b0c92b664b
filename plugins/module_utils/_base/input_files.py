# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read files of the controller that an option names, such as a key or a password."""

from __future__ import annotations

import shlex
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput


def public(path: Path, option: str) -> bytes:
    """Return the content of a file. ``option``: the option that names it. Raises ``InvalidInput``."""
    try:
        return path.read_bytes()
    except OSError as error:
        raise InvalidInput(f"{option}: {path} can't be read ({error.strerror}); correct the path, which must exist on the controller") from None


def private(path: Path, option: str) -> bytes:
    """Like ``public``, but refuse a file that other users of this machine can read."""
    content = public(path, option)
    if path.stat().st_mode & 0o077:
        raise InvalidInput(f"{option}: other users of this machine can read the secret in {path}; run chmod 600 {shlex.quote(str(path))}")
    return content
