# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``ca_bundle`` and ``local_ca``."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca import bundle, ca, report
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca_spec import Request


def ca_bundle(params: dict[str, Any], check_mode: bool, progress: Progress) -> bundle.Result:
    return bundle.ensure(params["url"], Path(params["path"]), bundle.fetched, check_mode)


def local_ca(params: dict[str, Any], check_mode: bool, progress: Progress) -> report.Result:
    return ca.ensure(Request.from_params(params), check_mode=check_mode)
