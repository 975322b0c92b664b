# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the options of ``aws_estimate`` to a request. Their defaults are those of the roles, which a test compares."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.nodes import Pods
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS

_MIB = 2**20
WEEK = 168
OF_ROLES = {
    "external-secrets": (10, 64 * _MIB),
    "gateway": (250, 64 * _MIB),
    "observability": (135, 320 * _MIB),  # all its programs together
    "postgres": (100, 256 * _MIB),
    "postgres-client": (10, 16 * _MIB),
    "postgres-exporter": (10, 24 * _MIB),
    **{container: requests for containers in SERVERS.values() for container, requests in containers.items()},
}
"""Requests of the pods that roles create, from their templates with default settings; a test compares them."""
_SERVERS = {"postgres", "postgres-client", "postgres-exporter", *(container for containers in SERVERS.values() for container in containers)}

_OF_ADDONS = {"metrics-server": (2, 100, 200 * _MIB)}
"""Number and requests of the pods of EKS add-ons. Add-ons that are missing here request nothing, or their requests are unknown."""


@dataclass(frozen=True)
class NodeGroup:
    """``spot``: the price varies. ``nodes``: None if the group does not set a number."""

    name: str
    instance_type: str
    nodes: int | None
    volume_gib: int
    spot: bool


@dataclass(frozen=True)
class Cluster:
    """``nodegroups``: None for Auto Mode. ``shared_as``: "" if no other environment uses the cluster. ``zones``, ``nat``: numbers of zones and gateways."""

    version: str
    zones: int
    nat: int
    endpoints: int
    nodegroups: tuple[NodeGroup, ...] | None
    shared_as: str
    has_audit_log: bool = False


@dataclass(frozen=True)
class Database:
    instance_class: str
    multi_az: bool
    storage_gib: int
    own_key: bool


@dataclass(frozen=True)
class Request:
    environment: str
    region: str
    pods: tuple[Pods, ...] = ()
    cluster: Cluster | None = None
    database: Database | None = None
    load_balancer: str = "none"
    secrets: int = 0
    registry: bool = False
    metrics: bool = False
    bucket_region: str = ""
    standby_region: str = ""
    services: int = 0
    awake_hours: float | None = None


def request(params: Mapping[str, Any]) -> Request:
    """Return the request. Raises ``InvalidInput`` for impossible numbers, and for pods that no role creates."""
    if params["secrets"] < 0:
        raise InvalidInput(f"secrets: {params['secrets']} is not possible; write 0 or more")
    if not 0 <= (params.get("awake_hours") or 0) <= WEEK:
        raise InvalidInput(f"awake_hours: {params['awake_hours']} is not possible; write the hours of a week, 0 to {WEEK}")
    cluster, database = params["cluster"], params["database"]
    return Request(
        environment=params["environment"],
        region=params["region"],
        pods=tuple(_pods(params)),
        cluster=_cluster(cluster) if cluster else None,
        database=_database(database) if database else None,
        load_balancer=params["load_balancer"],
        secrets=params["secrets"],
        registry=params["registry"],
        metrics=params["metrics"],
        services=len(params["services"]),
        awake_hours=params.get("awake_hours"),
        **params.get("backups") or {},
    )


def asleep(awake: Request) -> Request:
    """Return what runs while the environment sleeps: the gateway, the operators and observability, and a single pod of each add-on."""
    return replace(awake, pods=tuple(replace(each, count=1) if each.name in _OF_ADDONS else each for each in awake.pods if not each.sleeps))


def _pods(params: Mapping[str, Any]) -> Iterator[Pods]:
    for name, service in params["services"].items():
        for label, each in {name: service, **{f"{name}-{process}": one for process, one in service.get("processes", {}).items()}}.items():
            yield Pods(label, each["replicas"], round(each["requests"]["cpu"] * 1000), each["requests"]["memory"], sleeps=True)
    for name, count in params["pods"].items():
        if name not in OF_ROLES:
            raise InvalidInput(f"pods: no role creates {name!r}; {did_you_mean(name, OF_ROLES)}")
        yield Pods(name, int(count), *OF_ROLES[name], sleeps=name in _SERVERS)
    for addon in params["cluster"]["addons"] if params["cluster"] else ():
        if addon.get("name") in _OF_ADDONS:
            yield Pods(addon["name"], *_OF_ADDONS[addon["name"]])


def _cluster(given: Mapping[str, Any]) -> Cluster:
    zones = len(given["zones"])
    return Cluster(
        version=given["version"],
        zones=zones,
        nat={"none": 0, "single": 1, "one_per_zone": zones}[given["nat"]],
        endpoints=len(given["interface_endpoints"]) * zones,
        nodegroups=None if given["nodes"] == "auto" else tuple(_nodegroup(each) for each in given["nodegroups"]),
        shared_as=given["shared_as"],
        has_audit_log="audit" in given["logs"],
    )


def _nodegroup(given: Mapping[str, Any]) -> NodeGroup:
    """Return a node group. Defaults are those of EKS (API reference, CreateNodegroup). Of several types, EKS tries the first one first."""
    scaling = given.get("scaling") or {}
    return NodeGroup(
        name=str(given.get("name", "")),
        instance_type=(given.get("instance_types") or ["t3.medium"])[0],
        nodes=scaling.get("desired", scaling.get("min")),
        volume_gib=given.get("disk_size") or 20,
        spot=given.get("capacity_type") == "SPOT",
    )


def _database(given: Mapping[str, Any]) -> Database:
    return Database(given["instance_class"], given["multi_az"], given["storage_gib"], own_key=not given["kms_key"])
