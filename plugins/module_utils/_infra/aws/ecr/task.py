# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``ecr_repository``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ecr.ensure import Result, ensure
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ecr.options import request


def ecr_repository(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    wanted = request(params)
    return ensure(connect(params, progress), wanted, check_mode)
