# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``vault_secrets``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import options

OPTIONS: dict[str, Any] = {
    **options.OPTIONS,
    "vault": {"type": "dict", "required": True},
    "default_path": {"type": "str", "default": ""},
    "former": {"type": "dict", "default": {}},
    "state": {"type": "str", "choices": ["present", "deleted", "absent"], "default": "present"},
}
