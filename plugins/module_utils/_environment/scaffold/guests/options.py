# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``guests``."""

from __future__ import annotations

from typing import Any

OPTIONS: dict[str, Any] = {
    "project_dir": {"type": "path", "required": True},
    "environment": {"type": "str", "required": True},
    "namespace": {"type": "str", "required": True},
    "domain": {"type": "str", "required": True},
}
