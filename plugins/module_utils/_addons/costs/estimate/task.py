# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``aws_estimate``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.estimate import Result, estimate
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.options import request
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress


def aws_estimate(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    result = estimate(request(params), utc_now().date())
    for line in result.lines if params["show"] else ():
        progress(line)
    return result
