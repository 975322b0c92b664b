# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``secret_store``, and those that modules for resources have in common."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import NAMESPACE

# no_log would blank out every occurrence of these names in the result; the values behind them are never an argument.
_SECRETS = {
    "name": {"type": "str", "required": True},
    "type": {"type": "str", "default": "Opaque"},
    "values": {"type": "dict", "default": {}},
    "generate": {"type": "dict", "default": {}},
    "compose": {"type": "dict", "default": {}},
    "labels": {"type": "dict", "default": {}},
    "id": {"type": "str", "default": ""},
}
_DELIVERIES = {
    "name": {"type": "str", "required": True},
    "namespace": {"type": "str", "required": True},
    "secret": {"type": "str", "required": True, "no_log": False},
    "type": {"type": "str"},
    "compose": {"type": "dict", "default": {}},
    "service": {"type": "str"},
    "resource": {"type": "str"},
}
RESOURCE: dict[str, Any] = {
    **{name: {"type": "str", "required": True} for name in ("service", "resource", "namespace")},
    **{name: {"type": "str", "default": ""} for name in ("id", "origin")},
}
"""Suboptions for a resource of a service."""
OPTIONS: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "secrets": {"type": "list", "elements": "dict", "default": [], "options": _SECRETS, "no_log": False},
    "deliveries": {"type": "list", "elements": "dict", "default": [], "options": _DELIVERIES},
    "set": {"type": "str", "default": "default"},
    "store_namespace": {"type": "str", "default": NAMESPACE},
}
