# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``certificate_expiry_info``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Missing
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import packages
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import Place

_LACKING = ""
try:
    from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import Request
    from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context
    from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.run import Result, look
except ImportError as error:  # ansible-core also works with versions of cryptography that are too old here
    _LACKING = packages.advice(error)
    if not _LACKING:
        raise


def certificate_expiry_info(
    params: dict[str, Any],
    check_mode: bool,
    progress: Progress,
    place: Place | None = None,
) -> Result:
    if _LACKING:
        raise Missing(_LACKING)
    context = Context(place=place or Place())
    return look(Request.from_params(params), context, check_mode, progress if params["show"] else None)
