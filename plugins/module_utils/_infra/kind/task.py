# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the modules for the embedded cluster."""

from __future__ import annotations

from typing import Any
from urllib.parse import quote

from ansible_collections.slipway.platform.plugins.module_utils._base import lock
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import cluster, model, node_image, options, renewal, renewal_work


def kind_certificates(params: dict[str, Any], check_mode: bool, progress: Progress) -> renewal.Result:
    return renewal_work.converge(options.certificates_request(params), progress, check_mode)


def kind_cluster(params: dict[str, Any], check_mode: bool, progress: Progress) -> model.Result:
    request = options.cluster_request(params)
    if check_mode:
        return cluster.converge(request, progress, check_mode)
    name = request.cluster.name
    locks = request.cache / "locks"
    locks.mkdir(parents=True, exist_ok=True)

    def tell(_holder: str) -> None:
        progress(Passing(f"cluster {name}: waiting for its start in the background"))

    # A start in the background may outlive its run, so the run's own lock is not enough.
    with lock.held(locks / f"cluster-{quote(name, safe='')}", tell):
        return cluster.converge(request, progress)


def kind_node_image(params: dict[str, Any], check_mode: bool, progress: Progress) -> node_image.Result:
    request = options.node_image_request(params)
    return node_image.inspect_only(request, progress) if check_mode else node_image.ensure(request, progress)
