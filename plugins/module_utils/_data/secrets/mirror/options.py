# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``secret_mirror`` and ``vault_secrets``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import options

_SHARED: dict[str, Any] = {
    **options.OPTIONS,
    "default_path": {"type": "str", "default": ""},
    "former": {"type": "dict", "default": {}},
    "state": {"type": "str", "choices": ["present", "deleted", "absent"], "default": "present"},
}
SECRET_MIRROR: dict[str, Any] = {
    **_SHARED,
    "provider": {"type": "str", "required": True},
    "settings": {"type": "dict", "required": True},
}
VAULT_SECRETS: dict[str, Any] = {**_SHARED, "vault": {"type": "dict", "required": True}}
