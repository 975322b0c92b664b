# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``environment_sleep``, and the keys of the variable ``slipway_sleep``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._infra.state.options import HOME

_TEXTS: dict[str, Any] = {"type": "list", "elements": "str", "default": []}

VARIABLE: dict[str, Any] = {
    "type": "dict",
    "options": {
        "allowed": {"type": "bool", "default": False},
        "awake": {
            "type": "dict",
            "options": {"days": {"type": "list", "elements": "str"}, "from": {"type": "raw"}, "to": {"type": "raw"}, "zone": {"type": "str"}},
        },
    },
}
OPTIONS: dict[str, Any] = {
    "home": HOME,
    "step": {"type": "str", "default": "look", "choices": ["look", "begin", "stop_services", "stop_databases", "start_databases", "start", "end"]},
    "setting": {"type": "dict", "default": {}},
    "servers": _TEXTS,
    "drill": {"type": "str", "default": ""},
    "puller": {"type": "dict", "default": {}},
    "addons": _TEXTS,
    "alarms": {"type": "str", "default": ""},
    "registries": _TEXTS,
    "notes": _TEXTS,
    "by": {"type": "str", "default": ""},
    "deadline": {"type": "int", "default": 240},
}
