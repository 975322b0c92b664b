# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``acme_certificate``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.certificate_spec import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.ensure import Result, ensure


def acme_certificate(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    return ensure(Request.from_params(params), check_mode, progress)
