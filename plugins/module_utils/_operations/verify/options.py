# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``evidence``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.run import CHECKS, DEFAULT

_PEER = {
    "name": {"type": "str", "required": True},
    "host": {"type": "str", "required": True},
    "port": {"type": "int", "required": True},
    "type": {"type": "str", "choices": ["postgresql", "redis", "tcp"], "default": "tcp"},
}
OPTIONS: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "namespace": {"type": "str", "required": True},
    "service": {"type": "str", "required": True},
    "url": {"type": "str", "required": True},
    "ca_file": {"type": "path"},
    "path": {"type": "path", "required": True},
    "checks": {"type": "list", "elements": "str", "choices": list(CHECKS), "default": list(DEFAULT)},
    "peers": {"type": "list", "elements": "dict", "options": _PEER, "default": []},
    "store_namespace": {"type": "str", "default": "slipway-secrets"},
    "python": {"type": "list", "elements": "str", "default": ["/usr/bin/python3.11"]},
    "break_command": {"type": "list", "elements": "str", "default": []},
    "restore_command": {"type": "list", "elements": "str", "default": []},
    "observability": {"type": "dict", "default": {}},
    "calls": {"type": "list", "elements": "str", "default": []},
    "aws_profile": {"type": "str", "default": ""},
    "guarded": {"type": "bool", "default": False},
}
