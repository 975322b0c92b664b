# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``gateway_info``. The module of the same name documents them."""

from __future__ import annotations

from typing import Any

GATEWAY: dict[str, Any] = {
    "name": {"type": "str", "required": True},
    "namespace": {"type": "str", "required": True},
    "listener": {"type": "str"},
    "https_port": {"type": "int"},
    "ca_file": {"type": "path"},
    "pods": {"type": "dict", "options": {"namespace": {"type": "str"}, "labels": {"type": "dict", "required": True}}},
    "cidrs": {"type": "list", "elements": "str"},
    "features": {"type": "list", "elements": "str"},
    "ignore": {"type": "list", "elements": "str", "choices": ["bodyLimit", "timeoutSeconds"]},
}

OPTIONS: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "gateway": {"type": "dict", "required": True, "options": GATEWAY},
    "earlier_namespace": {"type": "str", "default": ""},
    "routes": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "namespace": {"type": "str", "required": True},
            "host": {"type": "str", "required": True},
            "path": {"type": "str", "default": "/"},
        },
    },
}
