# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``preflight``, ``results``, ``results_info`` and ``summary``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import CONNECTION
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.options import HOME

_CHECK = {"that": {"type": "bool", "required": True}, "otherwise": {"type": "str", "required": True}}
_MEANT = {"account_id": {"type": "str", "required": True}, "cluster": {"type": "str", "default": ""}, "kubeconfig": {"type": "path"}}
PREFLIGHT: dict[str, Any] = {
    "environment": {"type": "str", "required": True},
    "settings": {"type": "dict", "default": {}},
    "checks": {"type": "list", "elements": "dict", "default": [], "options": _CHECK},
    "inventory": {"type": "bool", "default": False},
    "roles": {"type": "list", "elements": "str", "default": []},
    "files": {"type": "dict", "default": {}},
    "root": {"type": "bool", "default": False},
    "programs": {"type": "dict", "default": {}},
    "ports": {"type": "dict", "default": {}},
    "own_processes": {"type": "str", "default": ""},
    "disk": {"type": "dict", "default": {}},
    "memory": {"type": "float", "default": 0.0},
    "tags": {"type": "list", "elements": "str", "default": []},
    "asked": {"type": "list", "elements": "str", "default": []},
    "absent": {"type": "list", "elements": "str", "default": []},
    "absent_because": {"type": "str", "default": ""},
    "aws": {"type": "dict", "options": {**CONNECTION, **_MEANT}},
    "lock": {"type": "path"},
    "directory": {"type": "path"},
}
RESULTS: dict[str, Any] = {
    "directory": {"type": "path", "required": True},
    "values": {"type": "dict", "required": True},
    "home": HOME,
    "state": {"type": "str", "default": "present", "choices": ["present", "absent"]},
}
RESULTS_INFO: dict[str, Any] = {"directory": {"type": "path", "required": True}, "home": HOME, "wake": {"type": "str", "default": ""}}
SUMMARY: dict[str, Any] = {
    "environment": {"type": "str", "required": True},
    "ca_file": {"type": "str", "default": ""},
    "kubeconfig": {"type": "str", "required": True},
    "namespace": {"type": "str", "required": True},
    "services": {"type": "dict", "required": True},
    "versions": {"type": "dict", "default": {}},
    "stages": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {"name": {"type": "str", "required": True}, "started": {"type": "float", "required": True}},
    },
    "notes": {"type": "list", "elements": "str", "default": []},
    "next_steps": {"type": "list", "elements": "str", "default": []},
    "path": {"type": "path", "required": True},
}
