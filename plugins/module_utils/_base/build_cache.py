# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Cache builds by content, outside of every checkout, so that a machine builds the same inputs only once.

Layout below the cache (``$XDG_CACHE_HOME/slipway``, XDG Base Directory Specification 0.8):

    <name>/<key>/       the finished artifact; it appears by a rename, so it is always complete
    <name>/<key>.log    the output of the build
    <name>/<key>.lock   held during the build: a second process waits and then uses the artifact
"""

from __future__ import annotations

import hashlib
import os
import shutil
import tempfile
import time
from collections.abc import Callable, Mapping
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import lock
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker

Build = Callable[[Path, Path], None]


def cache_dir() -> Path:
    """Return the folder for builds and downloads: ``$XDG_CACHE_HOME/slipway`` or ``~/.cache/slipway``."""
    base = os.environ.get("XDG_CACHE_HOME")
    return (Path(base) if base else Path(os.environ.get("HOME", "/root")) / ".cache") / "slipway"


@dataclass(frozen=True)
class Artifact:
    """A finished build: its folder, its key (hex), whether this call built it, and the duration in seconds."""

    path: Path
    key: str
    built: bool
    seconds: float


def key_of(inputs: Mapping[str, str]) -> str:
    """Return the key of a build: 16 hex digits over the names and values of all its inputs."""
    digest = hashlib.sha256()
    for name in sorted(inputs):
        digest.update(f"{name}\0{inputs[name]}\0".encode())
    return digest.hexdigest()[:16]


def place(cache: Path, name: str, inputs: Mapping[str, str]) -> Path:
    """Return the folder of an artifact, which exists when it is finished."""
    return cache / name / key_of(inputs)


def tree_digest(root: Path) -> str:
    """Return the SHA-256 (hex) of relative paths, executable bits and contents of the files below ``root``. Links count by target."""
    digest = hashlib.sha256()
    for path in sorted(p for p in root.rglob("*") if p.is_symlink() or p.is_file()):
        name = path.relative_to(root).as_posix()
        if path.is_symlink():
            digest.update(f"l {name}\0{path.readlink()}\0".encode())
        else:
            mode = "x" if os.access(path, os.X_OK) else "f"
            digest.update(f"{mode} {name}\0".encode() + hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()


def ensure(cache: Path, name: str, inputs: Mapping[str, str], build: Build, on_wait: Callable[[str], None] | None = None) -> Artifact:
    """Return the artifact for these inputs. If the cache lacks it, build it with ``build(folder, log)``.

    If another process is building the same artifact, wait for it; ``on_wait`` gets a description of that process once. An interrupted build leaves
    nothing that a later call would consider finished.
    """
    done = place(cache, name, inputs)
    home, key = done.parent, done.name
    if done.is_dir():
        return Artifact(done, key, False, 0.0)
    home.mkdir(parents=True, exist_ok=True)
    with lock.held(home / f"{key}.lock", on_wait):
        if done.is_dir():
            return Artifact(done, key, False, 0.0)
        started = time.monotonic()
        log = home / f"{key}.log"
        log.write_text("")
        folder = Path(tempfile.mkdtemp(prefix=f".{key}-", dir=home))
        try:
            build(folder, log)
            folder.rename(done)
        finally:
            shutil.rmtree(folder, ignore_errors=True)
        return Artifact(done, key, True, time.monotonic() - started)


def ensure_shown(cache: Path, name: str, inputs: Mapping[str, str], build: Build, ticker: Ticker, text: str) -> Artifact:
    """Call ``ensure``, and meanwhile show ``text`` on the terminal: either the build, or the process that is waited for."""

    def visible(folder: Path, log: Path) -> None:
        notice.close()
        with ticker.during(text):
            build(folder, log)

    with ExitStack() as notice:
        return ensure(cache, name, inputs, visible, ticker.waiting(text, notice))
