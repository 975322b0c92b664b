# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options of ``aws_account_info`` and ``gateway_load_balancer_info``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import CONNECTION

AWS_ACCOUNT_INFO = CONNECTION
GATEWAY_LOAD_BALANCER_INFO: dict[str, Any] = {
    **CONNECTION,
    "kubeconfig": {"type": "path", "required": True},
    "name": {"type": "str", "required": True},
    "namespace": {"type": "str", "required": True},
    "timeout": {"type": "int", "default": 600},
}
