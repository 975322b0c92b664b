# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy the append-only files of a running Redis, as they were at one moment (https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/)."""

from __future__ import annotations

import os
import shutil
from contextlib import ExitStack, suppress
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, NotFound

_FOLDER, _MANIFEST = "appendonlydir", "appendonly.aof.manifest"
_TRIES = 5


def copy(volume: Path, target: Path) -> bool:
    """Copy the files that the manifest names. Return whether the server was ever written to.

    A rewrite replaces the manifest, and then deletes files. Those that are open by then stay readable. A last command may be cut: Redis drops it, and had
    not confirmed it.
    """
    manifest = volume / _FOLDER / _MANIFEST
    if not manifest.exists():
        raise NotFound(f"the volume has no {_FOLDER}/{_MANIFEST}: its Redis has never run")
    for _ in range(_TRIES):
        with ExitStack() as stack, suppress(FileNotFoundError):
            text = manifest.read_text()
            named = [dict(zip(words[::2], words[1::2], strict=False)) for words in map(str.split, text.splitlines()) if words[:1] == ["file"]]
            files = [(each, stack.enter_context((volume / _FOLDER / each["file"]).open("rb"))) for each in named if each["type"] != "h"]
            sizes = [os.fstat(file.fileno()).st_size for _, file in files]
            if manifest.read_text() != text:
                continue
            (target / _FOLDER).mkdir()
            (target / _FOLDER / _MANIFEST).write_text(text)
            for (each, file), size in zip(files, sizes, strict=True):
                with (target / _FOLDER / each["file"]).open("wb") as written:
                    shutil.copyfileobj(file, written)
                    written.truncate(size)
            return any(each["seq"] != "1" or (each["type"] == "i" and size) for (each, _), size in zip(files, sizes, strict=True))
    raise Busy(f"a file that {_MANIFEST} names was missing or replaced in each of {_TRIES} tries: read the log of Redis")
