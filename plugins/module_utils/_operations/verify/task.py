# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``evidence`` and ``network_policy_info``."""

from __future__ import annotations

from functools import partial
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import CheckModeMessage, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.patches import placement_in_set
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import busy, isolation
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import count
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.request import requests_of
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.run import Result, connect, verify


def evidence(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    wanted = requests_of(params)
    if check_mode:  # the checks can't be simulated
        plans = [(request.service, ", ".join(sorted(request.checks))) for request in wanted]
        lines = [f"would verify {service}: {checks}; nothing was verified" for service, checks in plans]
        for line in lines:
            progress(CheckModeMessage(line))
        return Result((), tuple(lines))
    if not wanted:
        return Result((), (), count(()))
    kubeconfig = Path(params["kubeconfig"])
    control = connect(kubeconfig)  # the checks set deadlines on their own client
    embedded = urlsplit(control.client.host).hostname in ("127.0.0.1", "localhost", "::1")
    watch = partial(busy.watching, lambda: control.uid, busy.PRESSURE if embedded else None)
    return verify(wanted, connect(kubeconfig), progress, watch=watch, image=params["tools"])


def network_policy_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> isolation.Result:
    services = isolation.unwaived(params["services"])
    if not services:
        return isolation.Result()
    if check_mode:
        progress(CheckModeMessage("would test whether the cluster enforces network policies, which a login needs"))
        return isolation.Result()
    login = Path(params["pull_secret_file"]).read_bytes() if params["pull_secret_file"] else b""
    cluster = connect(Path(params["kubeconfig"]))
    placement = placement_in_set(params["patches"], "postgres", "postgres")
    if not isolation.is_enforced(cluster, params["image"], login, placement):
        isolation.refuse(services)
    return isolation.Result(enforced=True)
