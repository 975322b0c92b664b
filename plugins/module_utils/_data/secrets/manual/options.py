# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules for own secrets."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import NAMESPACE
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.stores import PROVIDERS

_STORE: dict[str, Any] = {
    "provider": {"type": "str", "choices": list(PROVIDERS), "default": "local"},
    "waiting_dir": {"type": "path", "required": True},
    "namespace": {"type": "str", "default": NAMESPACE},
    **{name: {"type": "str", "default": ""} for name in ("kubeconfig", "prefix", "region", "profile")},
    "kms_key": {"type": "str", "default": "", "no_log": False},
    **{name: {"type": "dict", "default": {}} for name in ("tags", "settings", "vault", "former")},
}
STORE: dict[str, Any] = {"store": {"type": "dict", "required": True, "options": _STORE}}
OWN_SECRET_INFO: dict[str, Any] = {
    **STORE,
    "secrets": {"type": "list", "elements": "dict", "required": True, "no_log": False},
    "planned": {"type": "list", "elements": "dict", "default": []},
    "service": {"type": "str", "default": ""},
    "alias": {"type": "str"},
    "purpose": {"type": "str", "choices": ["set", "unset", "list"], "default": "set"},
    "services": {"type": "list", "elements": "str", "default": []},
    "namespace": {"type": "str", "default": ""},
    "unknown": {"type": "str", "default": ""},
    "door": {"type": "str", "default": ""},
    "playbook": {"type": "str", "default": "ansible-playbook slipway.platform.secret"},
}
OWN_SECRET: dict[str, Any] = {
    **STORE,
    "name": {"type": "str"},
    "file": {"type": "path"},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "secrets": {"type": "list", "elements": "dict", "no_log": False},
    "service": {"type": "str", "default": ""},
}
OWN_SECRET_RESTART: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "namespace": {"type": "str", "required": True},
    "name": {"type": "str", "required": True},
    "others": {"type": "list", "elements": "str", "default": []},
    "timeout": {"type": "int", "default": 300},
}
