# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``audit`` and ``audit_statement``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._images.signing.options import SIGNER

_NAMES = {"type": "list", "elements": "str", "default": []}
_NAME = {"type": "str", "default": ""}

AUDIT: dict[str, Any] = {
    "kubeconfig": {"type": "path", "required": True},
    "context": _NAME,
    "namespaces": _NAMES,
    "name": _NAME,
    "environment": {"type": "dict", "default": {}},
    "probes": _NAMES,
    "announce": {"type": "bool", "default": False},
    "answers": {"type": "path"},
    "directory": {"type": "path"},
    "page": {"type": "path"},
}

AUDIT_STATEMENT: dict[str, Any] = {
    "answers": {"type": "path", "required": True},
    "name": _NAME,
    "item": {"type": "str", "required": True},
    "text": {"type": "str", "required": True},
    "days": {"type": "int", "default": 90},
    "signer": SIGNER,
}
