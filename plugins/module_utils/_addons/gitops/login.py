# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``slipway_tree.login_files``: the files with which Flux logs in to the repository."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem


def paths(given: Mapping[str, Any], folder: Path) -> dict[str, Path]:
    return {key: folder / os.path.expanduser(str(text)) for key, text in given.items()}  # noqa: PTH111  # Path's own raises for an unknown user


def unreadable(given: Mapping[str, Any], folder: Path) -> list[Problem]:
    """Name each file that can't be read, but not its path, which may be a pasted credential."""
    return [
        Problem.about(
            f"slipway_tree.login_files.{key}",
            f"is no file that can be read from {folder}",
            "write the path of a file, and never its content",
        )
        for key, path in paths(given, folder).items()
        if not (os.path.isfile(path) and os.access(path, os.R_OK))  # noqa: PTH113  # Path's own raises for a name that is too long, and shows it
    ]
