# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``backup_clone``, and the keys of ``slipway_clone``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.restore.options import BACKUP_INFO

VARIABLE: dict[str, Any] = {
    "type": "dict",
    "options": {
        "from": {"type": "list", "elements": "str", "default": []},
        "masks": {"type": "dict", "default": {}},
        "leave": {"type": "list", "elements": "str", "default": []},
    },
}
OPTIONS: dict[str, Any] = {
    **BACKUP_INFO,
    "source": {"type": "str", "default": ""},
    "settings": {**VARIABLE, "default": {}},
    "project_dir": {"type": "path", "required": True},
}
