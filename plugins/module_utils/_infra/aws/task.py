# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``aws_account_info`` and ``gateway_load_balancer_info``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws import account, gateway


def aws_account_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> account.Result:
    return account.caller(connect(params, progress))


def gateway_load_balancer_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> gateway.Result:
    return gateway.find(connect(params, progress), params, check_mode)
