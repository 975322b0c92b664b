# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``go_program``."""

from __future__ import annotations

from typing import Any

_PROGRAM: dict[str, Any] = {"name": {"type": "str", "required": True}, "package": {"type": "str", "default": "."}, "extends": {"type": "str"}}

OPTIONS: dict[str, Any] = {
    "source": {"type": "path", "required": True},
    "programs": {"type": "list", "elements": "dict", "options": _PROGRAM, "default": []},
    "modules": {"type": "list", "elements": "str", "default": []},
    "symbols": {"type": "dict", "default": {}},
}
