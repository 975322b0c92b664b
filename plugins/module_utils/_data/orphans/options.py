# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``unused_data``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import connection

OPTIONS: dict[str, Any] = {
    **connection.OPTIONS,
    "services_namespace": {"type": "str", "required": True},
    "server_namespaces": {"type": "list", "elements": "str", "default": []},
    "bindings": {"type": "list", "elements": "dict"},
    "delete": {"type": "dict", "default": {}},
    "command": {"type": "str", "default": ""},
}
