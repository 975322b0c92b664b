# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The argument specification that score_info and score_render share. The documentation fragment ``score`` must match it."""

from __future__ import annotations

from typing import Any

_RESOURCE = {
    "type": {"type": "str", "required": True},
    "class": {"type": "str"},
    "id": {"type": "str"},
    "outputs": {"type": "dict", "default": {}},
    "secrets": {"type": "dict", "default": {}, "no_log": False},
    "addresses": {"type": "list", "elements": "str", "default": []},
}
SERVICES: dict[str, Any] = {
    "services": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "source": {"type": "path", "required": True},
            "name": {"type": "str"},
            "renamed_from": {"type": "str"},
            "replicas": {"type": "int"},
            "autoscaling": {"type": "raw"},  # true, false or a mapping
            "host": {"type": "str"},
            "hosts": {"type": "dict", "default": {}},
            "resources": {"type": "dict", "default": {}},
            "variables": {"type": "dict", "default": {}},
            "rollout": {"type": "dict", "default": {}},
            "flags": {"type": "dict", "default": {}},
            "processes": {"type": "dict"},
            "cron": {"type": "dict"},
        },
    },
    "project_dir": {"type": "path", "default": "."},
    "namespace": {"type": "str", "required": True},
    "resources": {"type": "list", "elements": "dict", "options": _RESOURCE},
    "released": {"type": "dict"},
}

SETTINGS: dict[str, Any] = {
    "domain": {"type": "str", "default": "localhost"},
    "part_of": {"type": "str"},
    "replicas": {"type": "int", "default": 2},
    "requests": {"type": "dict", "default": {"cpu": "50m", "memory": "64Mi"}},
    "limits": {"type": "dict", "default": {"cpu": "1", "memory": "256Mi"}},
    "log_storage": {"type": "str", "default": ""},
    "pull_secret": {"type": "str", "default": "registry-pull"},
    "user": {"type": "int", "default": 65532},
    "storage_class": {"type": "str"},
    "shared_storage_class": {"type": "str"},
    "zone_spread": {"type": "str", "choices": ["required", "preferred"], "default": "required"},
    "min_zones": {"type": "int", "default": 1},
    "leave_seconds": {"type": "int", "default": 5},
    "route_seconds": {"type": "int", "default": 30},
    "quota": {"type": "dict", "default": {}},
    "dns": {"type": "list", "elements": "str", "default": []},
    "scrape_namespaces": {"type": "list", "elements": "str", "default": ["observability"]},
}

SCORE_RENDER: dict[str, Any] = {
    **SERVICES,
    "environment": {"type": "str", "required": True},
    "images": {"type": "dict", "required": True},
    "bindings": {"type": "list", "elements": "dict", "default": []},
    "secrets": {"type": "list", "elements": "dict", "default": [], "no_log": False},
    "gateway": {"type": "dict"},
    "telemetry": {"type": "dict"},
    "settings": {"type": "dict", "options": SETTINGS, "apply_defaults": True},
    "namespace_objects": {"type": "bool", "default": True},
    "imported": {"type": "dict", "default": {}},
    "existing": {"type": "dict", "options": {"kubeconfig": {"type": "path"}, "tree": {"type": "path"}}},
    "mesh": {
        "type": "dict",
        "options": {"mode": {"type": "str", "choices": ["strict", "permissive", "disable"], "default": "strict"}, "members": {"type": "dict", "default": {}}},
    },
    "stand_ins": {"type": "bool", "default": False},
}

SCORE_INFO: dict[str, Any] = {
    **SERVICES,
    "domain": {"type": "str", "default": "localhost"},
    "login_secret": {"type": "str", "no_log": False},  # the name of a secret
    "gateway": {"type": "dict"},
}
