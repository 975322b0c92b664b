# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``image_sign`` and ``image_verify``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Registries, access
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import signing, verifying


def image_sign(params: dict[str, Any], check_mode: bool, progress: Progress) -> signing.Result:
    with Registries(access(params)) as connect:
        return signing.ensure(signing.Request.from_params(params, connect, check_mode))


def image_verify(params: dict[str, Any], check_mode: bool, progress: Progress) -> verifying.Result:
    with Registries(access(params)) as connect:
        return verifying.verify(verifying.Request.from_params(params, connect))
