# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``aws_quota_info``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import CONNECTION

OPTIONS: dict[str, Any] = {
    **CONNECTION,
    "cluster": {"type": "str", "required": True},
    "elastic_ips": {"type": "int", "default": 0},
    "auto_mode_vcpus": {"type": "int", "default": 0},
    "nodegroups": {"type": "list", "elements": "dict", "default": []},
}
