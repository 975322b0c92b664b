# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The argument specification of chart_releases."""

from __future__ import annotations

from typing import Any

_WANTED: dict[str, Any] = {
    "name": {"type": "str", "required": True},
    "namespace": {"type": "str", "required": True},
    "adopt": {"type": "bool", "default": False},
    "pulled": {"type": "bool", "default": False},
    "unless_running": {"type": "str"},
}

OPTIONS: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "namespace": {"type": "str", "required": True},
    "helm": {"type": "path"},
    "wanted": {"type": "list", "elements": "dict", "default": [], "options": _WANTED},
    "unlock_after": {"type": "int"},
    "doomed_namespaces": {"type": "list", "elements": "str", "default": []},
}
