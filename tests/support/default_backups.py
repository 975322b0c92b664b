# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The backups of a test's project, which outlive that project in the user's data folder."""

from __future__ import annotations

import shutil
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import default_folder


def remove(project: Path) -> None:
    """Without this, the next project at the same path would find the backups, and refuse to start empty."""
    shutil.rmtree(default_folder(project), ignore_errors=True)
