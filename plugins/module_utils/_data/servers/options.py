# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``resource_server``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import NAMESPACE
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.options import RESOURCE

_BINDING: dict[str, Any] = {
    "type": {"type": "str", "required": True},
    "values": {"type": "dict", "default": {}},
    "named": {"type": "list", "elements": "str", "default": []},
    "separator": {"type": "str", "default": "_"},
    "compose": {"type": "dict", "default": {}},
}
_STORAGE: dict[str, Any] = {"size": {"type": "str", "required": True}, "storage_class": {"type": "str", "default": ""}}
_CLASS: dict[str, Any] = {
    "name": {"type": "str", "required": True},
    "pod": {"type": "dict", "required": True},
    "storage": {"type": "dict", "options": _STORAGE},
}
OPTIONS: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "type": {"type": "str", "required": True},
    "component": {"type": "str", "required": True},
    "namespace": {"type": "str", "required": True},
    "store_namespace": {"type": "str", "default": NAMESPACE},
    "instances": {"type": "list", "elements": "dict", "required": True, "options": RESOURCE | {"resource_class": {"type": "str", "default": ""}}},
    "port": {"type": "int", "required": True},
    "metrics_port": {"type": "int"},
    "scrape_namespaces": {"type": "list", "elements": "str", "default": []},
    "user": {"type": "int", "required": True},
    "binding": {"type": "dict", "required": True, "options": _BINDING},
    "configuration": {"type": "dict", "default": {}},
    "users": {"type": "dict", "required": True},
    "pod": {"type": "dict", "required": True},
    "storage": {"type": "dict", "options": _STORAGE},
    "classes": {"type": "list", "elements": "dict", "default": [], "options": _CLASS},
    "pull_secret_file": {"type": "path"},
    "timeout": {"type": "int", "default": 300},
}
