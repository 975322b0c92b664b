# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``cloudwatch_alarm`` and ``cloudwatch_dashboard``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch import dashboards, options
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch.ensure import Result, ensure


def cloudwatch_alarm(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    return ensure(connect(params, progress), options.request(params), check_mode)


def cloudwatch_dashboard(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    return dashboards.ensure(connect(params, progress), options.dashboards(params), check_mode)
