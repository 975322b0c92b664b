# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask for metrics by Prometheus' API. Write plain PromQL: the server may be a team's Prometheus, which refuses MetricsQL.

Source: https://prometheus.io/docs/prometheus/latest/querying/api/
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.server import Address, Server

_WHOLE = {"latency_offset": "1ms", "nocache": "1", "partial_response": "false"}
"""By default, VictoriaMetrics leaves out the last 30 seconds, and Thanos the stores that are down. Prometheus ignores these parameters."""


@dataclass(frozen=True)
class Metrics:
    """``environment``: the label that tells this environment's series from others; empty in Slipway's own store, which has no others."""

    server: Server
    environment: str = ""

    @classmethod
    def of(cls, result: Mapping[str, Any], client: Client, ca_file: Path | None) -> Metrics | None:
        """Read the role's result (``observability_result``). Return None if it names no server with Prometheus' API."""
        address = Address.of(result, "prometheus")
        return cls(Server(address, client, ca_file), result["environment"] if address.setting else "") if address else None

    def own(self, conditions: str) -> str:
        """Limit the conditions of a selector to this environment's targets. Series of Kubernetes' objects and containers need ``namespace`` instead."""
        return ",".join(filter(None, (conditions, self.environment and f'environment="{self.environment}"')))

    def value(self, query: str) -> float:
        """Return the value of a query; 0 if it finds nothing."""
        return next((value for _, value in self.current(query)), 0.0)

    def down(self, targets: Iterable[Mapping[str, Any]]) -> list[Mapping[str, Any]]:
        """Return the ``targets`` of the role's result of which too few pods are read."""
        return [each for each in targets if self.value(each["query"]) < each["least"]]

    def current(self, query: str) -> list[tuple[dict[str, str], float]]:
        """Return the labels and the latest value of each series that a query finds. Raise ``InvalidInput`` if the query is refused."""
        return self.server.read("/api/v1/query", {"query": query, **_WHOLE}, _latest)

    def series(self, query: str, start: float, end: float, step: int) -> list[dict[str, Any]]:
        """Return the series of a query: ``{metric: labels, values: [[time, text], ...]}``."""
        times = {"start": f"{start:.0f}", "end": f"{end:.0f}", "step": f"{step}s"}
        return self.server.read("/api/v1/query_range", {"query": query, **times, **_WHOLE}, lambda answer: list(answer["data"]["result"]))


def _latest(answer: Any) -> list[tuple[dict[str, str], float]]:
    data = answer["data"]
    found = [{"value": data["result"]}] if data.get("resultType") == "scalar" else data["result"]
    return [(each.get("metric", {}), float((each.get("value") or each["values"][-1])[1])) for each in found]
