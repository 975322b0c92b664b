# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``door`` and ``one_off``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._infra.state.options import HOME
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.one_off import SECONDS

DOOR: dict[str, Any] = {
    "home": HOME,
    "path": {"type": "path", "required": True},
    "inventory": {"type": "path", "required": True},
    "policy": {"type": "path", "required": True},
    "services": {"type": "list", "elements": "str", "default": []},
    "tools_namespace": {"type": "str", "default": "postgres"},
}
ONE_OFF: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "namespace": {"type": "str", "required": True},
    "service": {"type": "str", "default": ""},
    "process": {"type": "str", "default": ""},
    "command": {"type": "raw", "required": True},
    "deadline": {"type": "int", "default": SECONDS},
    "tools": {"type": "str", "default": ""},
    "tools_namespace": {"type": "str", "default": "postgres"},
}
