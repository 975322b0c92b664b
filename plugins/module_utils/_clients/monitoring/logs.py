# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Search the logs of an environment: in VictoriaLogs by LogsQL, or in a team's Loki by LogQL. Both quote strings as JSON does."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.server import Address, Server


@dataclass(frozen=True)
class VictoriaLogs:
    server: Server

    def has_word(self, word: str) -> bool:
        """Tell whether a line has the word in any field: each service has its own name for the id of a request."""
        return self._finds(f"*:{json.dumps(word)}")

    def has_pods(self, pods: Sequence[str]) -> bool:
        """Tell whether a line of one of these pods is stored."""
        return self._finds(f"kubernetes.pod_name:in({','.join(map(json.dumps, pods))})")

    def _finds(self, query: str) -> bool:
        return self.server.read("/select/logsql/query", {"query": f"{query} | count() as lines"}, lambda answer: int(answer["lines"]) > 0)


@dataclass(frozen=True)
class Loki:
    """The lines of the last hour, with the labels that the log agent gives them. Source: https://grafana.com/docs/loki/latest/reference/loki-http-api/"""

    server: Server
    environment: str

    def has_word(self, word: str) -> bool:
        return self._finds(f'{{environment="{self.environment}"}} |= {json.dumps(word)}')

    def has_pods(self, pods: Sequence[str]) -> bool:
        return bool(pods) and self._finds(f'{{environment="{self.environment}",pod=~{json.dumps("|".join(map(re.escape, pods)))}}}')

    def _finds(self, query: str) -> bool:
        return self.server.read("/loki/api/v1/query_range", {"query": query, "limit": "1"}, lambda answer: len(answer["data"]["result"]) > 0)


def of(result: Mapping[str, Any], client: Client, ca_file: Path | None) -> VictoriaLogs | Loki | None:
    """Read the role's result (``observability_result``). Return None if it names no store of logs."""
    address = Address.of(result, "loki")
    if address is None:
        return None
    server = Server(address, client, ca_file)
    return Loki(server, result["environment"]) if address.setting else VictoriaLogs(server)
