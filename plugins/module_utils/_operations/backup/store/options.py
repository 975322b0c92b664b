# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules for the store."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.settings import OPTION

BACKUP_STORE: dict[str, Any] = {
    **OPTION,
    "state": {"type": "str", "choices": ["present", "checked", "left"], "default": "present"},
    "history": {"type": "str", "default": ""},
    "new_store": {"type": "bool", "default": False},
}
BACKUP_ACCESS: dict[str, Any] = {
    **OPTION,
    "namespace": {"type": "str", "required": True},
    "repository": {"type": "str", "required": True},
    "program": {"type": "str", "choices": ["restic", "pgbackrest"], "default": "restic"},
    "read_only": {"type": "bool", "default": False},
    "history": {"type": "str", "default": ""},
}
