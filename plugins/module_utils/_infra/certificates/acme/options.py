# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``acme_certificate``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import CONNECTION

_CERTIFICATE = {
    "name": {"type": "str", "required": True},
    "dns": {"type": "list", "elements": "str", "default": []},
    "ip": {"type": "list", "elements": "str", "default": []},
}
_CHALLENGE = {
    "type": {"type": "str", "choices": ["http-01", "dns-01"], "default": "http-01"},
    "listen": {"type": "str", "default": ""},
    "webroot": {"type": "path"},
    "hook": {"type": "list", "elements": "str", "default": []},
    "route53": {"type": "dict", "options": CONNECTION},
    "settle": {"type": "float", "default": 0},
}
OPTIONS: dict[str, Any] = {
    "path": {"type": "path", "required": True},
    "certificates": {"type": "list", "elements": "dict", "default": [], "options": _CERTIFICATE},
    "directory": {"type": "str", "required": True},
    "terms_agreed": {"type": "bool", "default": False},
    "contact": {"type": "list", "elements": "str", "default": []},
    "account_key_file": {"type": "path"},
    "external_account": {"type": "dict", "options": {"kid": {"type": "str", "required": True}, "hmac_key_file": {"type": "path", "required": True}}},
    "challenge": {"type": "dict", "options": _CHALLENGE},
    "ca_file": {"type": "path"},
    "profile": {"type": "str", "default": ""},
    "renew": {"type": "str", "choices": ["due", "all"], "default": "due"},
    "timeout": {"type": "int", "default": 300},
}
