# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``secretsmanager_secret``."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws import referenced
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws.ensure import Result, ensure
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws.options import request


def secretsmanager_secret(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    wanted = request(params)
    aws = connect(params, progress)
    others = {item["name"]: _of_others(aws, item) for item in params.get("referenced") or ()}
    result = ensure(aws, wanted, check_mode)
    versions = {name: secret.version for name, secret in others.items()}
    return replace(result, referenced=versions, read_referenced=referenced.statements(list(others.values())))


def _of_others(aws: Aws, item: dict[str, Any]) -> referenced.Referenced:
    with wrong_at(f"the source of the secret {item['name']}"):
        return referenced.describe(aws, item["source"]["secret"])
