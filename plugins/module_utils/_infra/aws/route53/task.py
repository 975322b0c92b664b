# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``route53_record`` and ``external_dns_records``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53 import external
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.ensure import Result, ensure
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.options import handover, request


def route53_record(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    wanted = request(params)
    return ensure(connect(params, progress), wanted, check_mode)


def external_dns_records(params: dict[str, Any], check_mode: bool, progress: Progress) -> external.Result:
    wanted = handover(params)
    return external.ensure(connect(params, progress), wanted, check_mode)
