# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remember the digests of large files. Images have programs of hundreds of megabytes, which each run would read only to find them unchanged."""

from __future__ import annotations

import time
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, files
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import digest_of_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest

_LARGE = 1 << 20
_SETTLED_SECONDS = 2.0
"""Some file systems count time in seconds, so a younger file can change again and keep its times."""


def remembered(cache: Path, check_mode: bool, path: Path) -> Digest:
    """Return the digest of a file. Every write changes its ctime, which no program can set back."""
    found = path.stat()
    if found.st_size < _LARGE or time.time() - found.st_ctime < _SETTLED_SECONDS:
        return digest_of_file(path)
    note = build_cache.place(cache, "digests", {"path": str(path.resolve()), "version": f"{found.st_ino} {found.st_size} {found.st_ctime_ns}"})
    if note.is_file():
        return Digest.parse(note.read_text())
    digest = digest_of_file(path)
    if not check_mode:
        files.make_private_folder(note.parent)
        files.write(note, str(digest))
    return digest
