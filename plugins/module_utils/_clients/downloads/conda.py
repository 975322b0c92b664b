# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Download and unpack packages of conda-forge, without conda and without the channel's index.

rattler is imported late: loading it takes a third of a second, and most runs download nothing.
"""

from __future__ import annotations

import hashlib
import os
import shlex
import shutil
import sys
import tempfile
from pathlib import Path
from types import ModuleType

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, Missing
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import download, pins

_MIRROR = "SLIPWAY_CONDA_CHANNEL"


def url(package: pins.Conda) -> str:
    """Return the address of a package: at the user's mirror, or else where rattler expects conda-forge."""
    channel = os.environ.get(_MIRROR) or _rattler().Channel("conda-forge").base_url
    return f"{download.base_url(channel, _MIRROR)}/linux-64/{package.file}"


def unpack(package: pins.Conda, work: Path) -> Path:
    """Download a package into ``work``, check its hash, and return the folder with its programs."""
    extract = _rattler().package_streaming.extract
    address, archive = url(package), work / package.file
    with download.advised(package.file, f"set {_MIRROR} to the URL of a mirror of conda-forge that has this file"):
        download.save(address, archive)
        with archive.open("rb") as content:
            download.check(address, hashlib.file_digest(content, "sha256").hexdigest(), package.sha256)
    extract(archive, work / "tree")
    return work / "tree" / "bin"


def add_libraries(package: pins.Conda, programs: Path, folder: Path, final: Path) -> None:
    """Put a package's libraries into ``folder/lib``.

    Let its unpacked ``programs`` look for them in ``final``, the later name of that folder.
    The programs have a placeholder for this path, which conda replaces in the same way. $ORIGIN fails: buildah starts
    copies of itself from memory.
    """
    path = os.fsencode(final.absolute() / "lib")
    (folder / "lib").mkdir()
    for library in package.libraries:
        with tempfile.TemporaryDirectory(dir=folder) as work:
            for file in unpack(library, Path(work)).parent.glob("lib/*.so*"):
                shutil.copy(file, folder / "lib", follow_symlinks=False)
    for each in read_json_file(programs.parent / "info/paths.json", KEPT)["paths"]:
        if each.get("file_mode") == "binary" and "prefix_placeholder" in each:
            file, old = programs.parent / each["_path"], each["prefix_placeholder"].encode()
            if len(path) > len(old) or b":" in path:
                repair = "set XDG_CACHE_HOME to a shorter path without a colon"
                raise InvalidInput(f"{package.file} can't be installed in {final}; {repair}")
            file.write_bytes(file.read_bytes().replace(old, path.ljust(len(old), b"\0")))


def _rattler() -> ModuleType:
    try:
        import rattler.package_streaming
    except ImportError:
        command = shlex.join([sys.executable, "-m", "pip", "install", "py-rattler"])
        raise Missing(f"the Python package py-rattler is not installed; install it with: {command}", package="py-rattler") from None
    return rattler
