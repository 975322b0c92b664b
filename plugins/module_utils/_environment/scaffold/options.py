# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``project``."""

from __future__ import annotations

from typing import Any

OPTIONS: dict[str, Any] = {
    "path": {"type": "path", "required": True},
    "service": {"type": "str", "default": ""},
    "owner": {"type": "str", "default": ""},
    "repository": {"type": "str", "default": ""},
    "owner_id": {"type": "str", "default": ""},
    "repository_id": {"type": "str", "default": ""},
}
