# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``pinned_program``."""

from __future__ import annotations

from typing import Any

OPTIONS: dict[str, Any] = {"name": {"type": "str", "required": True, "choices": ["age", "helm", "restic", "traefik"]}}
