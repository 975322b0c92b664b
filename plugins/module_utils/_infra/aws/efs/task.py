# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``efs_file_system``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.efs.ensure import Result, ensure
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.efs.options import request


def efs_file_system(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    return ensure(connect(params, progress), request(params), check_mode)
