# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``external_dns_info``."""

from __future__ import annotations

from typing import Any

_TEXT = {"type": "str", "required": True}
OPTIONS: dict[str, Any] = {
    "kubeconfig": {"type": "path", "default": ""},
    "environment": _TEXT,
    "owner": {"type": "str", "default": ""},
    "search": {"type": "bool", "default": True},
    "hostnames": {"type": "list", "elements": "str", "default": []},
    "namespaces": {"type": "list", "elements": "str", "default": []},
    "gateway_name": {"type": "str", "default": ""},
    "gateway_namespace": {"type": "str", "default": ""},
    "hosted_by": {"type": "str", "default": ""},
}
