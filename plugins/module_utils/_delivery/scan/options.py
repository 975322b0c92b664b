# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``image_scan``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import access
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.options import SIGNER

_TEXTS = {"type": "list", "elements": "str", "default": []}

OPTIONS: dict[str, Any] = {
    "kubeconfig": {"type": "path"},
    "namespaces": _TEXTS,
    "services_namespace": {"type": "str", "default": ""},
    "images": _TEXTS,
    "database": {"type": "str", "default": ""},
    "sample": {"type": "bool", "default": False},
    "builds": {"type": "list", "elements": "dict", "default": []},
    "project_dir": {"type": "path", "default": "."},
    "signer": {**SIGNER, "required": False},
    "registries": _TEXTS,
    "path": {"type": "path"},
    **access.OPTIONS,
}
