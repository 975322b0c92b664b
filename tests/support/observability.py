# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An environment with two services, to compute its monitoring."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.inputs import Endpoint, MonitoredEnvironment, Service


def service(name: str = "hello", **more: Any) -> Service:
    values: dict[str, Any] = {"folder": Path("/nowhere"), "port": 9090, "routes": (f"{name}-route",), "replicas": 2, "objectives": {}}
    return Service(name, **(values | more))


def scene(**more: Any) -> MonitoredEnvironment:
    """The service ``hello`` with these values, the service ``herald`` without metrics and routes, the gateway, and a server of each type."""
    services = (service("herald", port=None, routes=()), service(**more))
    endpoints = (
        Endpoint("ingress", "ingress", "gateway", 8082),
        Endpoint("postgres", "postgres", "postgres-pods", 9187),
        Endpoint("redis", "redis", "metrics", 9121),
        Endpoint("mysql", "mysql", "metrics", 9104),
        Endpoint("amqp", "amqp", "metrics", 15692),
    )
    backups = {"rpo": 15, "drill": 7 * 86400}
    return MonitoredEnvironment("local", "hello", "observability", services, endpoints, 5000, ("hello.localhost",), "gateway.ingress.svc:8443", backups)
