# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``manifest_tree``, ``flux_sync`` and ``tree_info``."""

from __future__ import annotations

from typing import Any

CONTROLLERS = ("flux", "argocd")

_TREE: dict[str, Any] = {
    "path": {"type": "path", "required": True},
    "controller": {"type": "str", "choices": list(CONTROLLERS)},
    "repository": {"type": "str"},
    "revision": {"type": "str", "default": "HEAD"},
    "source": {"type": "str", "default": "flux-system"},
    "namespace": {"type": "str"},
    "project": {"type": "str", "default": "default"},
    "install": {"type": "bool", "default": False},
    "login_files": {"type": "dict"},
    "charts": {"type": "bool"},
    "rollouts": {"type": "str", "choices": ["flagger"]},
    "state_dir": {"type": "path"},
}

_FLAGGER: dict[str, Any] = {
    **{name: {"type": "str"} for name in ("namespace", "tester_namespace", "gateway_address")},
    **{f"metrics_{name}": {"type": "str"} for name in ("url", "namespace", "environment", "tenant")},
    **{name: {"type": "bool"} for name in ("tester_isolated", "metrics_login", "gateway_measured", "gateway_cookies", "at_once")},
    "kubeconfig": {"type": "path"},
}

OPTIONS: dict[str, Any] = {
    "tree": {"type": "dict", "required": True, "options": _TREE},
    "environment": {"type": "str", "required": True},
    "namespace": {"type": "str", "required": True},
    "definitions": {"type": "list", "elements": "dict", "required": True},
    "others": {"type": "list", "elements": "dict", "default": []},
    "delivered": {"type": "list", "elements": "str", "default": []},
    "services": {"type": "dict", "default": {}},
    "charts": {"type": "list", "elements": "dict", "default": []},
    "flagger": {"type": "dict", "options": _FLAGGER},
    "encrypted": {"type": "list", "elements": "str", "default": [], "no_log": True},
}

_IN_A_CLUSTER: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "tree": {"type": "dict", "required": True},
    "environment": {"type": "str", "required": True},
    "namespace": {"type": "str", "required": True},
}
FLUX_SYNC: dict[str, Any] = {**_IN_A_CLUSTER, "state": {"type": "str", "choices": ["present", "absent"], "default": "present"}}
TREE_INFO: dict[str, Any] = {
    **_IN_A_CLUSTER,
    "services": {"type": "list", "elements": "str", "required": True},
    "recorded": {"type": "dict", "default": {}},
    "wait": {"type": "int", "default": 0},
}


def is_on(value: object) -> bool:
    """Read a switch of ``tree`` as Ansible does, for those who get it as the inventory has it."""
    return str(value).lower() in ("true", "yes", "on", "y", "t", "1")
