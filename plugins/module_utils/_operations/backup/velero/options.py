# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``backup_velero``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.settings import OPTION

OPTIONS: dict[str, Any] = {
    **OPTION,
    "home": {"type": "dict", "required": True},
    "namespaces": {"type": "list", "elements": "str", "default": []},
    "required": {"type": "bool", "default": True},
}
