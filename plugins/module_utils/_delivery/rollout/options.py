# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``rollout``. The module of the same name documents them."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.options import RELEASE
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.options import SIGNER

OPTIONS: dict[str, Any] = {
    **{key: value for key, value in RELEASE.items() if key != "revision"},
    "strategies": {"type": "list", "elements": "dict", "default": []},
    "only": {"type": "list", "elements": "str", "default": []},
    "monitoring": {"type": "dict", "default": {}},
    "load_balancer": {"type": "dict", "default": {}},
    "routed_seconds": {"type": "float"},
    "ca_file": {"type": "path"},
    "word": {"type": "str", "choices": ["pause", "resume", "abort", "full"]},
    "by": {"type": "str", "default": ""},
    "patience": {"type": "int", "default": 900},
    "signer": {**SIGNER, "required": False},
    "environment": {"type": "str", "default": ""},
    "registry": {"type": "dict", "default": {}},
    "rejections": {"type": "dict", "default": {}},
}
