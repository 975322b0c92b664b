# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``secret_store``."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.ensure import Request, Result, delivery, ensure, wanted


def secret_store(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    return ensure(*asked(params, check_mode), check_mode)


def asked(params: dict[str, Any], check_mode: bool) -> tuple[Request, Client | None]:
    """Convert the options. In check mode, the cluster may not exist yet."""
    kubeconfig = Path(params["kubeconfig"])
    client = None if check_mode and not kubeconfig.exists() else Client.open(kubeconfig)
    secrets, deliveries = tuple(map(wanted, params["secrets"])), tuple(map(delivery, params["deliveries"]))
    return Request(secrets, deliveries, params["set"], params["store_namespace"]), client
