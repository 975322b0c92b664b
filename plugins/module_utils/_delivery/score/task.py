# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``score_info`` and ``score_render``."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import dangers, processes
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.inputs import score_file
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.manifests import Rendered, Request, render_request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import Info, gather


def score_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> Info:
    project = Path(params["project_dir"])
    inventory = (params["resources"], params["login_secret"], params["released"], params["gateway"])
    domain = _domain_of_router(Path(params["openshift"])) if params["openshift"] else params["domain"]
    place = (params["namespace"], domain, project)
    rules = {"reserved": params["reserved"], "policy": params.get("policy")}
    provider = params.get("gateway_provider") or ""
    info = gather(params["services"], *place, *inventory, **rules, gateway_provider=provider)
    for line in processes.next_runs(info.services, utc_now()) if check_mode else ():
        progress(line)
    warnings = dangers.settle(info.warnings, params.get("restoring", False)) if params["warn"] else []
    for copy, source in params.get("origins", {}).items():
        original = str(score_file(source, project))
        warnings = [warning.replace(copy, original) for warning in warnings]
    return replace(info, warnings=warnings)


def _domain_of_router(path: Path) -> str:
    from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import kubeconfig, openshift

    try:
        return openshift.domain(kubeconfig.read(path))
    except SlipwayError as error:
        problem = "slipway_domain is not set, and the domain of OpenShift's router can't be read"
        raise type(error)(f"{problem}: {error.message}", **error.facts) from None


def score_render(params: dict[str, Any], check_mode: bool, progress: Progress) -> Rendered:
    request = Request(**params)
    rendered = render_request(request)
    return replace(rendered, warnings=dangers.settle(rendered.warnings, request.restoring))
