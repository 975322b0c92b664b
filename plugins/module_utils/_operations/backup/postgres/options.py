# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the module postgres_recover."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.settings import OPTION

OPTIONS: dict[str, Any] = {
    **OPTION,
    "server": {"type": "dict", "required": True},
    "history": {"type": "str", "default": ""},
    "to": {"type": "str", "default": "latest"},
    "pull_secret_file": {"type": "str", "default": ""},
}
