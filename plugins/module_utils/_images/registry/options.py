# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``registry_container``."""

from __future__ import annotations

from typing import Any

OPTIONS: dict[str, Any] = {
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "name": {"type": "str", "required": True},
    "network": {"type": "str", "required": True},
    "image": {"type": "path"},
    "path": {"type": "path", "required": True},
    "data_dir": {"type": "path", "required": True},
    "port": {"type": "int", "required": True},
    "pull_port": {"type": "int", "required": True},
    "tls": {
        "type": "dict",
        "options": {name: {"type": "path", "required": True} for name in ("cert_file", "key_file", "ca_file")},
    },
}
