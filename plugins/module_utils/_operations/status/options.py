# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of the module environment_status."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._infra.state.options import HOME
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup import context

OPTIONS: dict[str, Any] = {
    **context.OPTION,
    "home": HOME,
    "directory": {"type": "path", "required": True},
    "ledger": {"type": "path", "required": True},
    "policy": {"type": "path", "required": True},
    "environments": {"type": "list", "elements": "dict", "default": []},
    "services": {"type": "list", "elements": "dict", "default": []},
    "source": {"type": "str", "default": ""},
    "destination": {"type": "str", "default": ""},
    "ca_file": {"type": "path"},
    "auth_file": {"type": "path"},
    "tree": {"type": "dict", "default": {}},
    "server_namespaces": {"type": "list", "elements": "str", "default": []},
    "asleep": {"type": "bool", "default": False},
    "clones": {"type": "bool", "default": False},
}
