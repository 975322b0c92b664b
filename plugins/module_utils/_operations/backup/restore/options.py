# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules that save, list, restore and clone."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.context import OPTION


def _texts(*names: str) -> dict[str, Any]:
    return {name: {"type": "str", "default": ""} for name in names}


BACKUP_INFO: dict[str, Any] = {**OPTION, **_texts("service", "resource")}
BACKUP_SAVE: dict[str, Any] = {**BACKUP_INFO, **_texts("point"), "quick": {"type": "bool", "default": False}, "release": {"type": "list", "elements": "dict"}}
BACKUP_RESTORE: dict[str, Any] = {**BACKUP_INFO, **_texts("to"), "damaged": {"type": "bool", "default": False}}
BACKUP_COPY: dict[str, Any] = {**OPTION, **_texts("name"), "step": {"type": "str", "default": "list", "choices": ["list", "swap", "drop", "delete"]}}
