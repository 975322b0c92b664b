# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``k8s_apply``, ``k8s_absent``, ``release`` and ``release_info``. The modules of the same names document them."""

from __future__ import annotations

from typing import Any

_SET: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "name": {"type": "str", "required": True},
    "namespace": {"type": "str", "required": True},
    "definitions": {"type": "list", "elements": "dict", "default": []},
    "src": {"type": "list", "elements": "path", "default": []},
    "secret_files": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "no_log": False,  # names and paths; the values are read from the files and never become arguments
        "options": {
            "name": {"type": "str", "required": True},
            "namespace": {"type": "str"},
            "type": {"type": "str", "default": "Opaque"},
            "key": {"type": "str", "required": True, "no_log": False},
            "path": {"type": "path", "required": True},
        },
    },
    "timeout": {"type": "int", "default": 300},
    "force": {"type": "bool", "default": False},
}

K8S_APPLY: dict[str, Any] = {
    **_SET,
    "prune": {"type": "bool", "default": True},
    "wait": {"type": "bool", "default": True},
    "keep_needed": {"type": "bool", "default": False},
}
RELEASE: dict[str, Any] = {**_SET, "revision": {"type": "str"}, "author": {"type": "str", "default": ""}, "way_back": {"type": "str", "default": ""}}
RELEASE_CONSTRAINTS: dict[str, Any] = {
    "mutually_exclusive": [("revision", "definitions"), ("revision", "src")],
    "required_one_of": [("revision", "definitions", "src")],
}
K8S_ABSENT: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "namespaces": {"type": "list", "elements": "str", "default": []},
    "everything": {"type": "bool", "default": False},
    "cluster_sets": {"type": "list", "elements": "str", "default": []},
    "timeout": {"type": "int", "default": 900},
}
RELEASE_NEEDS_INFO: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "namespaces": {"type": "list", "elements": "str", "required": True},
    "gateway_namespace": {"type": "str", "default": ""},
    "hostnames": {"type": "list", "elements": "str", "default": []},
    "charts": {"type": "list", "elements": "str", "default": []},
    "mesh": {"type": "bool", "default": False},
}
RELEASE_INFO: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "name": {"type": "str", "required": True},
    "namespace": {"type": "str", "required": True},
}
