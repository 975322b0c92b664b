# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules for own secrets."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._secrets.model import NAMESPACE

_STORE: dict[str, Any] = {
    "provider": {"type": "str", "choices": ["local", "aws", "vault"], "default": "local"},
    "waiting_dir": {"type": "path", "required": True},
    "namespace": {"type": "str", "default": NAMESPACE},
    **{name: {"type": "str", "default": ""} for name in ("kubeconfig", "prefix", "region", "profile")},
    "kms_key": {"type": "str", "default": "", "no_log": False},
    **{name: {"type": "dict", "default": {}} for name in ("tags", "vault", "former")},
}
STORE: dict[str, Any] = {"store": {"type": "dict", "required": True, "options": _STORE}}
OWN_SECRET_INFO: dict[str, Any] = {
    **STORE,
    "secrets": {"type": "list", "elements": "dict", "required": True, "no_log": False},
    "planned": {"type": "list", "elements": "dict", "default": []},
    "service": {"type": "str", "default": ""},
    "alias": {"type": "str"},
    "door": {"type": "str", "default": ""},
    "playbook": {"type": "str", "default": "ansible-playbook slipway.platform.secret"},
}
OWN_SECRET: dict[str, Any] = {**STORE, "name": {"type": "str", "required": True}, "file": {"type": "path", "required": True}}
OWN_SECRET_RESTART: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "namespace": {"type": "str", "required": True},
    "name": {"type": "str", "required": True},
    "timeout": {"type": "int", "default": 300},
}
