# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules for dumps."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import connection

POSTGRES_LOAD: dict[str, Any] = {
    **connection.OPTIONS,
    "bindings": {"type": "list", "elements": "dict", "required": True},
    "service": {"type": "str", "default": ""},
    "resource": {"type": "str", "default": ""},
    "file": {"type": "path", "required": True},
}
POSTGRES_DUMP: dict[str, Any] = {**POSTGRES_LOAD, "format": {"type": "str", "choices": ["custom", "plain"]}}
