# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``vpc``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc.converge import Result, converge
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.vpc.options import request


def vpc(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    return converge(connect(params, progress), request(params), check_mode)
