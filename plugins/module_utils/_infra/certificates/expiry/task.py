# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``certificate_expiry_info``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.run import Result, look


def certificate_expiry_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    return look(Request.from_params(params), Context(), check_mode, progress if params["show"] else None)
