# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``secretsmanager_secret`` and ``operator_image_info``."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws import operator_image, referenced
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws.ensure import Result, ensure
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws.options import request


def secretsmanager_secret(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    wanted = request(params)
    aws = connect(params, progress)
    others = {item["name"]: _of_others(aws, item) for item in params.get("referenced") or ()}
    result = ensure(aws, wanted, check_mode)
    versions = {name: secret.version for name, secret in others.items()}
    return replace(result, referenced=versions, read_referenced=referenced.statements(list(others.values())))


def operator_image_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> operator_image.Result:
    if check_mode and not Path(params["kubeconfig"]).exists():
        return operator_image.Result()
    return operator_image.find(Client.open(params["kubeconfig"]), params["namespace"], params["name"], params["image"])


def _of_others(aws: Aws, item: dict[str, Any]) -> referenced.Referenced:
    with wrong_at(f"the source of the secret {item['name']}"):
        return referenced.describe(aws, item["source"]["secret"])
