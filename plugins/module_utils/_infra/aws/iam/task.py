# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``iam_role`` and ``iam_principal_info``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.iam import principals
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.iam.ensure import Result, ensure
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.iam.options import request


def iam_role(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    return ensure(connect(params, progress), request(params), check_mode)


def iam_principal_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> principals.Result:
    return principals.look_up(connect(params, progress), params["principals"])
