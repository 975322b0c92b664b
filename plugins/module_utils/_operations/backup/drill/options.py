# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``backup_drill``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._infra.state.options import HOME
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.context import OPTION

OPTIONS: dict[str, Any] = {
    **OPTION,
    "home": HOME,
    "namespace": {"type": "str", "required": True},
    "own_namespaces": {"type": "list", "elements": "str", "default": []},
    "timeout": {"type": "int", "default": 600},
}
