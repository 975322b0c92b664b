# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Note whether a new cluster has come up with a node image that nobody has named.

Two files in the cluster's folder hold the image's name. They outlast an interrupted run, and a start in the background.
"""

from __future__ import annotations

from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files

_BEGUN, _FAILED = "image-on-trial", "image-that-failed"


def begin(folder: Path, image: str) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    files.write(folder / _BEGUN, image, 0o644)


def is_open(folder: Path, image: str) -> bool:
    """Tell whether the cluster has never been ready. Only then may its nodes be given up."""
    return _names(folder / _BEGUN, image)


def succeed(folder: Path) -> None:
    (folder / _BEGUN).unlink(missing_ok=True)


def fail(folder: Path) -> None:
    (folder / _BEGUN).replace(folder / _FAILED)


def has_failed(folder: Path, image: str) -> bool:
    return _names(folder / _FAILED, image)


def forget(folder: Path) -> None:
    for name in (_BEGUN, _FAILED):
        (folder / name).unlink(missing_ok=True)


def _names(file: Path, image: str) -> bool:
    return file.is_file() and file.read_text(errors="replace") == image
