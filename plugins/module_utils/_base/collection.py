# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The folders of the collection, for code that reads its files. They hold wherever that code lies."""

from __future__ import annotations

from pathlib import Path

CORE = next(folder for folder in Path(__file__).parents if folder.name == "module_utils")
ROOT = CORE.parent.parent
PACKAGE = "ansible_collections.slipway.platform.plugins.module_utils"
