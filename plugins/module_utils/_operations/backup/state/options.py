# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``backup_state``, ``backup_start``, ``backup_region`` and ``backup_rebuild``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._infra.state.options import HOME
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.context import OPTION

_PLACE: dict[str, Any] = {**OPTION, "home": HOME}
_START = {"type": "str", "default": "", "choices": ["", "empty"]}

BACKUP_STATE: dict[str, Any] = {
    **_PLACE,
    "point": {"type": "str", "default": ""},
    "before": {"type": "str", "default": "", "choices": ["", "teardown"]},
    "required": {"type": "bool", "default": True},
}
BACKUP_START: dict[str, Any] = {
    **_PLACE,
    "start": _START,
    "snapshot": {"type": "str", "default": ""},
    "whole": {"type": "bool", "default": True},
    "begins": {"type": "bool", "default": False},
}
BACKUP_REGION: dict[str, Any] = {
    **_PLACE,
    "step": {"type": "str", "default": "check", "choices": ["check", "choose", "plan", "leave", "move"]},
    "zones": {"type": "list", "elements": "str", "default": []},
    "registry_provider": {"type": "str", "default": ""},
    "to": {"type": "str", "default": ""},
}
BACKUP_REBUILD: dict[str, Any] = {
    **_PLACE,
    "step": {"type": "str", "required": True, "choices": ["plan", "files", "records", "data", "images", "finish"]},
    "to": {"type": "str", "default": ""},
    "plan": {"type": "dict", "default": {}},
    "scope": {"type": "dict", "default": {}},
    "services": {"type": "list", "elements": "dict", "default": []},
    "registry_dir": {"type": "path", "default": ""},
    "start": _START,
    "damaged": {"type": "bool", "default": False},
}
