# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read traces by Jaeger's API, which Slipway's own store serves, too."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.server import Address, Server


@dataclass(frozen=True)
class Traces:
    server: Server

    @classmethod
    def of(cls, result: Mapping[str, Any], client: Client, ca_file: Path | None) -> Traces | None:
        """Read the role's result (``observability_result``). Return None if requests are not traced, or it names no server to ask."""
        address = Address.of(result, "jaeger", "/traces")
        return cls(Server(address, client, ca_file)) if address and result.get("otlp") else None

    def participants(self, trace_id: str) -> set[str]:
        """Return the services in a trace, and the kinds of their databases."""
        try:
            return self.server.read(f"/api/traces/{trace_id}", {}, _participants)
        except NotFound:
            return set()


def _participants(answer: Any) -> set[str]:
    found = answer["data"] or []
    services = {process["serviceName"] for trace in found for process in trace["processes"].values()}
    return services | {tag["value"] for trace in found for span in trace["spans"] for tag in span["tags"] or [] if tag["key"] == "db.system.name"}
