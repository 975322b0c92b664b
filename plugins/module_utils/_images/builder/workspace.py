# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provide a folder for each build, and remove the folders of interrupted builds."""

from __future__ import annotations

import fcntl
import shutil
import tempfile
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command

_PREFIX = "build-"
_DEADLINE = 120.0


@contextmanager
def workspace(cache: Path, environment: Callable[[], Mapping[str, str]], program: str = "") -> Iterator[Path]:
    """Create an empty folder, and remove it afterwards.

    buildah runs with ``environment``, which selects the storage whose containers are removed.
    ``program``: a newer buildah than the machine's, which does not see its containers.
    """
    home = cache / "builds"
    home.mkdir(mode=0o700, parents=True, exist_ok=True)
    with (home / "lock").open("a") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            pass  # another build is running, and these folders may belong to it
        else:
            _clear(home, environment(), program)
        fcntl.flock(lock, fcntl.LOCK_SH)
        folder = Path(tempfile.mkdtemp(prefix=_PREFIX, dir=home))
        try:
            yield folder
        finally:
            shutil.rmtree(folder, ignore_errors=True)


def _clear(home: Path, environment: Mapping[str, str], program: str) -> None:
    for left in home.glob(f"{_PREFIX}*"):
        shutil.rmtree(left, ignore_errors=True)
    # The storage is Slipway's own, so every working container in it belongs to a build.
    command.run([program or command.find("buildah", "buildah"), "rm", "--all"], deadline=_DEADLINE, env=environment)
