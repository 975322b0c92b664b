# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules for PostgreSQL."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import connection
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.options import RESOURCE

POSTGRES_CERTIFICATE: dict[str, Any] = {
    **connection.POD,
    "cert_file": {"type": "path", "required": True},
    "timeout": {"type": "float", "default": 150.0},
}
POSTGRES_DATABASE: dict[str, Any] = {
    **connection.OPTIONS,
    "databases": {"type": "list", "elements": "dict", "default": [], "options": {**RESOURCE, "extensions": {"type": "list", "elements": "str", "default": []}}},
    "admin_extensions": {"type": "list", "elements": "str", "default": []},
    "host": {"type": "str", "required": True},
    "port": {"type": "int", "default": 5432},
    "provider": {"type": "str", "default": "local"},
    "ca_file": {"type": "path", "required": True},
    "connection_limit": {"type": "int", "default": 40},
    "settings": {"type": "dict", "default": {}},
    "monitor": {"type": "str", "default": ""},
}
POSTGRES_VERSION_INFO: dict[str, Any] = {
    "version": {"type": "str", "required": True},
    "upgrades": {"type": "str", "choices": ["none", "minor", "major"], "default": "minor"},
    "kubeconfig": {"type": "path"},
    "namespace": connection.POD["namespace"],
}
POSTGRES_ROTATE: dict[str, Any] = {
    **connection.OPTIONS,
    "services": {"type": "list", "elements": "str", "default": []},
    "reread": {"type": "float", "default": 90.0},
    "restart": {"type": "float", "default": 180.0},
}
