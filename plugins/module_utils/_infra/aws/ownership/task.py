# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``aws_ownership``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.lookup import Claim, Hosts, Result, check


def aws_ownership(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    wanted = params["wanted"]
    claims = [Claim(**claim) for claim in wanted["claims"]]
    aws = Aws(Access(wanted["region"], wanted["profile"]), progress)
    return check(aws, claims, Hosts(**wanted["hosts"]) if wanted["hosts"] else None)
