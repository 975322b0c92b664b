# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the inputs: services as ``score_info`` describes them, and the metrics that roles declare in their results."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.variable import check_keys
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import METRICS_PORT
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import tuning

LABEL = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")
"""Name of a Kubernetes object."""
_ROLE = re.compile(r"[a-z][a-z0-9_]*")
_PATH = re.compile(r"/[!-~]*")
_ADDRESS = re.compile(r"[a-z0-9.-]+:[0-9]{1,5}")
_KEYS = ("namespace", "service", "port", "path", "scheme")


@dataclass(frozen=True)
class Service:
    """A service of the environment. ``port``: that of the container with its metrics; ``routes``: names of its HTTPRoutes; ``folder`` has its score.yaml."""

    name: str
    folder: Path
    port: int | None
    routes: tuple[str, ...]
    replicas: int
    objectives: Mapping[str, Any]
    addresses: tuple[str, ...] = ()
    """Host name and path of each route."""
    processes: Mapping[str, int] = field(default_factory=dict)
    """The number of pods of each further process."""
    jobs: tuple[str, ...] = ()
    """The names of its scheduled jobs."""


@dataclass(frozen=True)
class Endpoint:
    """Metrics of a role: the pods behind a Kubernetes Service, and the port of these pods."""

    role: str
    namespace: str
    service: str
    port: int
    path: str = "/metrics"
    scheme: str = "http"


@dataclass(frozen=True)
class MonitoredEnvironment:
    """The environment to observe. ``namespace``: that of its services; ``monitoring``: that of the observability parts."""

    environment: str
    namespace: str
    monitoring: str
    services: tuple[Service, ...]
    endpoints: tuple[Endpoint, ...]
    sample_limit: int
    hostnames: tuple[str, ...] = ()
    """Host names to probe at ``gateway``, an address inside the cluster."""
    gateway: str = ""
    backups: Mapping[str, int] | None = None
    """Seconds for ``rpo`` and ``drill``, if the environment has backups."""
    watched: tuple[str, ...] = ()
    """The only namespaces to observe; empty for all."""
    verify_kubelets: bool = False
    sleeps: bool = False
    grpc_hosts: tuple[str, ...] = ()
    tunings: tuning.Tunings = field(default_factory=dict)

    @property
    def routed(self) -> str:
        """A regular expression for the names of the services that the gateway measures."""
        return "|".join(service.name for service in self.services if service.routes) or ".+"


def monitored(params: Mapping[str, Any]) -> MonitoredEnvironment:
    """Convert the module's options. Raise ``InvalidInput`` with the place of an invalid value."""
    if not params["namespace"]:
        raise InvalidInput("namespace is empty: for the role, set observability_services_namespace")
    for option in ("namespace", "monitoring_namespace"):
        _name(option, params[option])
    if params["sample_limit"] < 1:
        raise InvalidInput(f"sample_limit: {params['sample_limit']} is not a number of samples; write at least 1")
    if params["hostnames"] and not _ADDRESS.fullmatch(params["gateway_address"]):
        raise InvalidInput(f"gateway_address: `{params['gateway_address']}` is not an address; write for example gateway.ingress.svc:8443")
    calls = [each for each in params.get("routes") or () if each.get("grpc")]
    return MonitoredEnvironment(
        environment=params["environment"],
        namespace=params["namespace"],
        monitoring=params["monitoring_namespace"],
        services=services(params["services"]),
        endpoints=tuple(endpoint for role, items in sorted(params["metrics"].items()) for endpoint in _endpoints(role, items)),
        sample_limit=params["sample_limit"],
        hostnames=tuple(params["hostnames"]),
        gateway=params["gateway_address"],
        backups=_backups(params["backups"]) if params.get("backups") else None,
        watched=tuple(_name("watched", name) for name in _watched(params)),
        verify_kubelets=bool(params.get("verify_kubelets")),
        sleeps=bool(params.get("sleeps")),
        grpc_hosts=tuple(each["host"] for each in calls if each["path"] == "/"),
        tunings=tuning.read(params.get("alerts") or {}, "alerts"),
    )


def _watched(params: Mapping[str, Any]) -> list[str]:
    own = params["monitoring_namespace"]
    return list(dict.fromkeys([*params["watched"], own, f"{own}-agents"])) if params.get("watched") else []


def _backups(objectives: Mapping[str, Any]) -> dict[str, int]:
    for name in ("rpo", "drill"):
        if not isinstance(objectives.get(name), int) or objectives[name] < 1:
            raise InvalidInput(f"backups.{name}: is not a number of seconds; pass `objectives` of the result of the role backup")
    return {name: objectives[name] for name in ("rpo", "drill")}


def services(found: Mapping[str, Any]) -> tuple[Service, ...]:
    """Convert the services of ``score_info``. Raise ``InvalidInput`` for anything else."""
    return tuple(_service(name, value) for name, value in sorted(found.items()))


def _service(name: str, value: Any) -> Service:
    wanted = ("source", "ports", "routes", "replicas", "objectives")
    missing = [key for key in wanted if not isinstance(value, Mapping) or key not in value]
    if missing:
        raise InvalidInput(f"services.{name}: `{missing[0]}` is missing; pass the return value `services` of score_info")
    port = value["ports"].get(METRICS_PORT)
    return Service(
        name=name,
        folder=Path(value["source"]),
        # Metrics are read by HTTP. A UDP port with this name receives measurements, as that of StatsD does.
        port=port["target_port"] if port and port["protocol"] == "TCP" else None,
        routes=tuple(f"{name}-{route['resource']}" for route in value["routes"]),
        replicas=value["replicas"],
        objectives=value["objectives"],
        addresses=tuple(route.get("host", "") + route.get("path", "/") for route in value["routes"]),
        processes=_deployments(value.get("processes", {})),
        jobs=tuple(value.get("cron", ())),
    )


def _endpoints(role: str, items: Any) -> list[Endpoint]:
    if not _ROLE.fullmatch(role):
        raise InvalidInput(f"metrics: `{role}` is not the name of a role")
    if not isinstance(items, Sequence) or isinstance(items, str):
        raise InvalidInput(f"metrics.{role}: is not a list; write for example [{{namespace: postgres, service: postgres-pods, port: 9187}}]")
    return [_endpoint(role, f"metrics.{role}[{index}]", item) for index, item in enumerate(items)]


def _endpoint(role: str, where: str, item: Any) -> Endpoint:
    if not isinstance(item, Mapping):
        raise InvalidInput(f"{where}: is not a map of keys; write for example {{namespace: postgres, service: postgres-pods, port: 9187}}")
    check_keys(item, _KEYS, where)
    for key in _KEYS[:3]:
        if key not in item:
            raise InvalidInput(f"{where}: `{key}` is missing")
    port, path, scheme = str(item["port"]), str(item.get("path") or Endpoint.path), str(item.get("scheme") or Endpoint.scheme)
    if not (port.isascii() and port.isdecimal() and 0 < int(port) < 65536):
        raise InvalidInput(f"{where}.port: `{port}` is not a port; write the number of the pods' port, from 1 to 65535")
    if not _PATH.fullmatch(path):
        raise InvalidInput(f"{where}.path: `{path}` is not a path; write for example /metrics")
    if scheme not in ("http", "https"):
        raise InvalidInput(f"{where}.scheme: `{scheme}` is neither http nor https")
    return Endpoint(role, _name(f"{where}.namespace", item["namespace"]), _name(f"{where}.service", item["service"]), int(port), path, scheme)


def _name(where: str, value: Any) -> str:
    if not isinstance(value, str) or not LABEL.fullmatch(value):
        raise InvalidInput(f"{where}: `{value}` is not the name of a Kubernetes object: use a-z, 0-9 and -")
    return value


def _deployments(processes: Mapping[str, Mapping[str, Any]]) -> dict[str, int]:
    """The start page has no figures of StatefulSets, and would miss them."""
    return {name: about["replicas"] for name, about in processes.items() if not about.get("stateful")}
