# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of the modules ``serving_*``. The modules of the same names document them."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._images.signing.options import SIGNER
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import documents

_SCOPE: dict[str, Any] = {
    "type": "dict",
    "required": True,
    "options": {
        "namespace": {"type": "str", "required": True},
        "project_dir": {"type": "path", "default": "."},
        "state_dir": {"type": "path", "required": True},
        "ledger": {"type": "path", "required": True},
        "tree": {"type": "path"},
        "pulls": {"type": "bool", "default": False},
        "rejections": {"type": "dict", "required": True},
        "purpose": {"type": "str", "default": "keep", "choices": ["keep", "checkout", "promote", "render"]},
        "promotion": {"type": "dict", "default": {}},
        "tag": {"type": "str", "default": ""},
    },
}
ADMISSION: dict[str, Any] = {
    "type": "dict",
    "options": {"enabled": {"type": "bool", "default": True}, "images": {"type": "list", "elements": "str", "default": []}},
}
SERVING_INFO: dict[str, Any] = {"store": documents.OPTION, "scope": _SCOPE, "services": {"type": "list", "elements": "dict", "default": []}}
SERVING_ATTACH: dict[str, Any] = {**SERVING_INFO, "images": {"type": "list", "elements": "str", "required": True}}
SERVING_ADMIT: dict[str, Any] = {
    **SERVING_INFO,
    "definitions": {"type": "list", "elements": "dict", "default": []},
    "imported": {"type": "dict", "default": {}},
    "images": {"type": "dict", "default": {}},
    "revision": {"type": "str"},
    "admission": ADMISSION,
    "settle": {"type": "bool", "default": False},
}
SERVING_PUBLISH: dict[str, Any] = {
    **SERVING_INFO,
    "step": {"type": "str", "default": "after", "choices": ["before", "after", "teardown"]},
    "definitions": {"type": "list", "elements": "dict", "default": []},
    "revision": {"type": "str"},
    "released": {"type": "dict", "default": {}},
    "signer": {**SIGNER, "required": False},
    "moving_tags": {"type": "list", "elements": "str", "default": []},
    "moving_tags_in": {"type": "str", "default": ""},
}
