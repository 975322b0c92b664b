# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``lease``, ``kubeconfig`` and ``consent``, and the option ``home``, which doc_fragments/home.py documents."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import NAMESPACE

HOME: dict[str, Any] = {
    "type": "dict",
    "options": {
        "environment": {"type": "str", "required": True},
        "provider": {"type": "str", "default": "existing", "choices": ["kind", "eks", "existing"]},
        "kubeconfig": {"type": "path", "required": True},
        "state_dir": {"type": "path", "required": True},
        "namespace": {"type": "str", "default": NAMESPACE},
        "services_namespace": {"type": "str", "default": ""},
        "host": {"type": "str", "default": ""},
        "lease": {"type": "str", "default": ""},
        "cluster": {"type": "str", "default": ""},
        "api_port": {"type": "int", "default": 0},
        "aws": {"type": "dict", "default": {}},
        "paths": {"type": "dict", "default": {}},
    },
}
LEASE: dict[str, Any] = {
    "home": HOME,
    "state": {"type": "str", "default": "held", "choices": ["held", "released"]},
    "purpose": {"type": "str", "default": ""},
    "by": {"type": "str", "default": ""},
    "wait": {"type": "int", "default": 60},
    "required": {"type": "bool", "default": True},
    "take_over": {"type": "bool", "default": False},
}
KUBECONFIG: dict[str, Any] = {"home": HOME, "path": {"type": "path", "required": True}}
CONSENT: dict[str, Any] = {
    "home": HOME,
    "policy": {"type": "path", "required": True},
    "change": {"type": "str", "required": True},
    "answer": {"type": "str", "default": ""},
    "always": {"type": "bool", "default": False},
    "record": {"type": "bool", "default": True},
    "by": {"type": "str", "default": ""},
}
