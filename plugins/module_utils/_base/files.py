# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write files atomically, so that nobody reads an incomplete file, even after a power failure."""

from __future__ import annotations

import os
import re
import stat
import tempfile
from pathlib import Path
from typing import BinaryIO, Literal

GITIGNORE = ".gitignore"


def write(path: Path, content: bytes | str, mode: int = 0o600) -> None:
    """Write ``content`` (text as UTF-8) to a temporary file and rename it. With the default mode, only this user can read it."""
    data = content.encode() if isinstance(content, str) else content
    folder = path.parent.resolve()  # tempfile takes link/.. for the folder that holds the link
    with tempfile.NamedTemporaryFile(dir=folder, prefix=f".{path.name}-", delete=False) as handle:
        fresh = Path(handle.name)
        try:
            handle.write(data)
            handle.flush()
            os.fsync(handle.fileno())
            fresh.chmod(mode)
            fresh.replace(path)
        except BaseException:
            fresh.unlink(missing_ok=True)
            raise


def in_full(path: object) -> str:
    """Replace a leading ``~``, as Ansible does in each option that is a path."""
    return os.path.expanduser(str(path))  # noqa: PTH111  # Path's own raises for an unknown user


def is_stream(path: Path) -> bool:
    """Tell whether a path names a descriptor that the run inherited. That is how standard input and output reach a module: workers lose their own."""
    return re.fullmatch(r"/dev/fd/[0-9]{1,6}", str(path)) is not None


def opened(path: Path, mode: Literal["rb", "wb"]) -> BinaryIO:
    """Open a file or a stream. A stream is duplicated: opening its path would fail for a socket, and would empty a file. A new file is private."""
    return open(path, mode, opener=lambda name, flags: os.dup(int(path.name)) if is_stream(path) else os.open(name, flags, 0o600))


def make_private_folder(path: Path) -> None:
    """Create a folder and its missing parents with mode 0700 (``mkdir`` would apply the umask to the parents)."""
    for folder in (*reversed(path.parents), path):
        if not folder.exists():
            folder.mkdir(mode=0o700, exist_ok=True)


def make_state_folder(path: Path) -> None:
    """Create an environment's folder, and keep it out of git, because it contains keys, credentials and data."""
    make_private_folder(path)
    if not (path / GITIGNORE).exists():
        write(path / GITIGNORE, "*\n")


def make_image_folder(path: Path) -> None:
    """Create a private folder for files of images, or correct an existing one: without the setgid bit, which new folders inherit from their parent.

    Images would contain the bit, so the same source would get another digest on machines where the user's folders have it.
    """
    make_private_folder(path)
    if path.stat().st_mode & stat.S_ISGID:
        path.chmod(0o700)


def write_if_different(path: Path, content: bytes | str, mode: int = 0o600) -> bool:
    """Write the file unless it already has this content. Return whether it was written."""
    data = content.encode() if isinstance(content, str) else content
    try:
        if path.read_bytes() == data:
            return False
    except FileNotFoundError:
        pass
    write(path, data, mode)
    return True


def is_forbidden(folder: Path) -> bool:
    """Tell whether this user may not look into a folder, or not even see if it exists."""
    try:
        os.scandir(folder).close()
    except OSError as error:
        return isinstance(error, PermissionError)
    return False
