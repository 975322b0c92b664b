# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``cost_info``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.options import SERVICES

_NAMES = {"type": "list", "elements": "str", "default": []}

OPTIONS: dict[str, Any] = {
    **SERVICES,
    "kubeconfig": {"type": "path", "required": True},
    "environment": {"type": "str", "required": True},
    "cluster": {"type": "str", "choices": ["embedded", "own", "shared"], "default": "shared"},
    "database_namespaces": _NAMES,
    "platform_namespaces": _NAMES,
    "monitoring": {"type": "dict", "default": {}},
    "ca_file": {"type": "path"},
    "cloudwatch": {
        "type": "dict",
        "options": {"region": {"type": "str", "required": True}, "profile": {"type": "str", "default": ""}, "cluster": {"type": "str", "required": True}},
    },
    "days": {"type": "int", "default": 7},
    "prices": {"type": "dict", "options": {"node": {"type": "float"}, "node_types": {"type": "dict"}, "volume_gib": {"type": "float"}}},
    "estimate": {"type": "dict", "default": {}},
}
