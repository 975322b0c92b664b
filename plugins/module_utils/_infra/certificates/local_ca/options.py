# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``ca_bundle`` and ``local_ca``."""

from __future__ import annotations

from typing import Any

CA_BUNDLE: dict[str, Any] = {
    "url": {"type": "str", "required": True},
    "path": {"type": "path", "required": True},
}
_CERTIFICATE = {
    "name": {"type": "str", "required": True},
    "dns": {"type": "list", "elements": "str", "default": []},
    "ip": {"type": "list", "elements": "str", "default": []},
    "days": {"type": "float", "default": 90},
    "usages": {"type": "list", "elements": "str", "choices": ["server", "client"], "default": ["server"]},
}
LOCAL_CA: dict[str, Any] = {
    "path": {"type": "path", "required": True},
    "certificates": {"type": "list", "elements": "dict", "default": [], "options": _CERTIFICATE},
    "common_name": {"type": "str", "default": "Slipway local CA"},
    "days": {"type": "int", "default": 3650},
    "permitted": {"type": "list", "elements": "str", "default": []},
    "renew": {"type": "str", "choices": ["due", "all"], "default": "due"},
    "rotation": {"type": "str", "choices": ["", "begin", "switch", "end"], "default": ""},
}
