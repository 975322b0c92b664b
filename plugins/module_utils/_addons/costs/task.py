# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``cost_info``."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.costs import cluster, prices, say, use
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.bill import Namespaces
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.report import Measured, Result, report
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.metrics import Metrics
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import service_info
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch.promql import PromQL
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import cost_words

MOST_DAYS = 30
_DAY = 86_400


def cost_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    if not 1 <= params["days"] <= MOST_DAYS:
        raise InvalidInput(f"days: {params['days']} is not possible; write 1 to {MOST_DAYS}")
    own = prices.given(params["prices"])
    contexts = service_info.read(params["services"], params["namespace"], "localhost", Path(params["project_dir"]), params["resources"], params["released"])[0]
    client, now = Client.open(params["kubeconfig"]), utc_now()
    found = cluster.read(client, params["namespace"], now)
    result = report(
        params["environment"],
        found,
        prices.price(found.nodes, own, params["cluster"] == "embedded"),
        _measure(params, client, found.workloads, now, progress),
        contexts,
        Namespaces(params["namespace"], params["database_namespaces"], params["platform_namespaces"], params["cluster"] == "shared"),
        params["estimate"],
    )
    for line in say.lines(result):
        progress(line)
    return result


def _measure(params: Mapping[str, Any], client: Client, workloads: Sequence[cluster.Workload], now: datetime, progress: Progress) -> Measured:
    """Measure all workloads. A failure leaves no use at all: advice from a part of the containers would be wrong for those that share their amounts."""
    days, end, namespace = params["days"], now.timestamp(), params["namespace"]
    uses: dict[tuple[str, str], use.Use] = {}
    try:
        source, scope = _source(params, client)
        if source is None:
            return Measured(days, unknown="nothing collects metrics; write observability_profile: minimal into the inventory, and run `site.yml`")
        for number, workload in enumerate(workloads, 1):
            progress(Passing(f"measuring {workload.name} ({number} of {len(workloads)})"))
            found = use.measure(source, workload, f'{scope}namespace="{namespace}"', end - days * _DAY, end)
            uses |= {(workload.name, name): each for name, each in found.items()}
    except SlipwayError as error:
        return Measured(days, unknown=error.message)
    if workloads and not uses:
        series = f"container_cpu_usage_seconds_total and container_memory_working_set_bytes of the namespace {namespace}"
        return Measured(
            days, unknown=f"the metrics of the last {cost_words.days(days)} lack {series}; in a new cluster wait a minute, else collect the kubelets' cAdvisor"
        )
    return Measured(days, uses)


def _source(params: Mapping[str, Any], client: Client) -> tuple[use.Source | None, str]:
    """Return what answers PromQL, and the conditions that select this cluster there."""
    if aws := params["cloudwatch"]:
        return PromQL(Aws(Access(aws["region"], aws["profile"]))), f'"@resource.k8s.cluster.name"="{aws["cluster"]}",'
    return Metrics.of(params["monitoring"], client, Path(params["ca_file"]) if params["ca_file"] else None), ""
