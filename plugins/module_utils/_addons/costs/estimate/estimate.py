# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Estimate monthly costs: a line for each thing that costs by the hour or month, costs by use, and a list of what is not included."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date
from decimal import Decimal

from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate import nodes
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.line import Line, line, total
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.options import WEEK, Cluster, Database, NodeGroup, Request, asleep
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.prices import STANDARD_SUPPORT, known
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.say import Item, item, table

NOT_IN = (
    "traffic (out of AWS, between zones and regions, through NAT gateways and endpoints)",
    "capacity units of the load balancer",
    "requests (KMS, Secrets Manager, Route 53, S3)",
    "pods beyond the replicas in the inventory",
    "volumes of pods",
    "storage that grows",
    "surcharges for rotated keys",
    "the hosted zone, which exists already",
    "taxes and discounts",
)
ALARMS = {"database": 6, "certificate": 2}
"""Numbers of the alarms that cost by the month; a test compares them with those of the role observability."""


@dataclass(frozen=True)
class Result:
    """``total`` and ``items``: dollars a month. ``complete``: whether all prices and numbers are known; if not, the cost is at least the total.

    ``auto_mode_vcpus``: of the nodes that Auto Mode needs at least; None without Auto Mode, or if a pod fits on no node.
    ``prices``: ``region``, and the first and last day of the prices (``oldest``, ``newest``: ISO 8601, "" if none is known). ``lines``: for people.
    ``with_sleep``: the total if the environment is awake for ``awake_hours`` a week.
    """

    total: float
    complete: bool
    items: tuple[Item, ...]
    by_use: tuple[Item, ...]
    not_in: tuple[str, ...]
    notes: tuple[str, ...]
    prices: dict[str, str]
    lines: tuple[str, ...]
    auto_mode_vcpus: int | None
    node_items: tuple[str, ...]
    with_sleep: float | None = None
    changed: bool = False


def estimate(request: Request, today: date) -> Result:
    """Return the estimate. ``today`` decides about the surcharge on control planes whose Kubernetes version is in extended support."""
    every = tuple(_lines(request, today))
    counted, by_use = tuple(each for each in every if not each.by_use), tuple(each for each in every if each.by_use)
    with_sleep = _with_sleep(request, counted, today)
    notes = (*_notes(request, today), *_saving(request, total(counted), with_sleep))
    days = sorted(each.price.source.day.isoformat() for each in every if each.price)
    prices = {"region": request.region, "oldest": days[0] if days else "", "newest": days[-1] if days else ""}
    complete = all(each.known for each in counted)
    return Result(
        total=float(total(counted)),
        complete=complete,
        items=tuple(item(each) for each in counted),
        by_use=tuple(item(each) for each in by_use),
        not_in=NOT_IN,
        notes=notes,
        prices=prices,
        lines=tuple(table(request.environment, counted, by_use, NOT_IN, notes, prices)),
        auto_mode_vcpus=nodes.vcpus(request.pods, request.cluster.zones) if request.cluster and request.cluster.nodegroups is None else None,
        node_items=tuple(each.item for each in _nodes(request.cluster, request)) if request.cluster else (),
        with_sleep=None if with_sleep is None else float(with_sleep),
    )


def _with_sleep(request: Request, counted: tuple[Line, ...], today: date) -> Decimal | None:
    """Weigh day and night. At night, Auto Mode gives up the nodes of stopped pods, and RDS charges only for storage ("Stopping an Amazon RDS DB instance")."""
    if request.awake_hours is None or not all(each.known for each in counted):
        return None
    instance = next(_database(request.database, request.region)) if request.database else None
    night = total(tuple(each for each in _lines(asleep(request), today) if each != instance))
    share = Decimal(str(request.awake_hours)) / WEEK
    return (total(counted) * share + night * (1 - share)).quantize(Decimal("0.01"))


def _saving(request: Request, whole: Decimal, with_sleep: Decimal | None) -> Iterator[str]:
    if with_sleep is not None and whole:
        less = f"{100 * (whole - with_sleep) / whole:.0f} % less"
        yield f"if it sleeps, and is awake for {request.awake_hours:g} hours a week, the total is ${with_sleep:,.2f}: {less}"


def _lines(request: Request, today: date) -> Iterator[Line]:
    region, cluster, database = request.region, request.cluster, request.database
    if cluster:
        yield from _control_plane(cluster, region, today)
        yield from _nodes(cluster, request)
        yield from _some("NAT gateways", cluster.nat, region, "nat")
        yield from _some("interface endpoints, one in each zone", cluster.endpoints, region, "endpoint")
    yield from _some("Application Load Balancer", int(request.load_balancer != "none"), region, "alb")
    yield from _some("public IPv4 addresses", _addresses(request), region, "ipv4")
    if database:
        yield from _database(database, region)
    yield from _some("KMS keys", bool(cluster) + bool(database and database.own_key), region, "kms")
    # RDS keeps the password of the master user in Secrets Manager.
    yield from _some("secrets in Secrets Manager", request.secrets + bool(database), region, "secret")
    if request.bucket_region:
        yield line(f"backups in S3 in {request.bucket_region}", None, request.bucket_region, "s3")
    if database and request.standby_region:
        yield line(f"backups of RDS in {request.standby_region}", None, request.standby_region, "rds-backup")
    if cluster or database:
        yield line("logs in CloudWatch", None, region, "logs")
    if request.metrics:
        yield from _cloudwatch(request)
    if request.registry:
        yield line("images in ECR", None, region, "ecr")


def _cloudwatch(request: Request) -> Iterator[Line]:
    region = request.region
    alarms = ALARMS["database"] * bool(request.database) + ALARMS["certificate"] * (request.load_balancer != "none")
    yield from _some("dashboards in CloudWatch", request.services, region, "dashboard")
    yield from _some("alarms on RDS and certificates", alarms, region, "alarm")
    yield Line("metrics in CloudWatch", None, known(region, "metrics"), used=True)
    yield Line("traces and queries of other alarms", None, None, used=True)


def _some(name: str, count: int | None, region: str, price: str) -> Iterator[Line]:
    if count != 0:
        yield line(name, count, region, price)


def _addresses(request: Request) -> int | None:
    """Return the number of public addresses: one for each NAT gateway, and one in each zone for a load balancer. None if the zones are not known."""
    facing = request.load_balancer == "internet-facing"
    if request.cluster is None:
        return None if facing else 0
    return request.cluster.nat + (request.cluster.zones if facing else 0)


def _control_plane(cluster: Cluster, region: str, today: date) -> Iterator[Line]:
    yield line("EKS control plane", 1, region, "eks")
    ends = STANDARD_SUPPORT.get(cluster.version) if cluster.version else date.max
    if ends is None:
        yield Line(f"support of Kubernetes {cluster.version}", 1, None)
    elif today >= ends:
        yield line(f"extended support of Kubernetes {cluster.version}", 1, region, "eks-extended")


def _nodes(cluster: Cluster, request: Request) -> Iterator[Line]:
    if cluster.nodegroups is None:
        yield from nodes.lines(request.pods, cluster.zones, request.region)
        return
    for group in cluster.nodegroups:
        yield from _nodegroup(group, request.region)


def _nodegroup(group: NodeGroup, region: str) -> Iterator[Line]:
    name = f"nodes of {group.name}, {group.instance_type}{' on spot' if group.spot else ''}"
    yield Line(name, group.nodes, None if group.spot else known(region, group.instance_type))
    yield line(f"volumes of {group.name}, GiB", None if group.nodes is None else group.nodes * group.volume_gib, region, "ebs-gp3")


def _database(database: Database, region: str) -> Iterator[Line]:
    twice = "with its standby" if database.multi_az else "one zone"
    kind = f"multi:{database.instance_class}" if database.multi_az else database.instance_class
    yield line(f"RDS PostgreSQL, {database.instance_class}, {twice}", 1, region, kind)
    yield line(f"RDS storage, gp3, {twice}, GiB", database.storage_gib, region, "rds-gp3-multi" if database.multi_az else "rds-gp3")
    yield line(f"backups beyond {database.storage_gib} GiB", None, region, "rds-backup")


def _notes(request: Request, today: date) -> Iterator[str]:
    cluster = request.cluster
    if cluster and cluster.shared_as:
        yield f"the cluster is shared ({cluster.shared_as}): its whole cost is included here, but only the nodes for the pods of {request.environment}"
    if cluster and today >= STANDARD_SUPPORT.get(cluster.version, date.max):
        yield f"standard support of Kubernetes {cluster.version} ended on {STANDARD_SUPPORT[cluster.version]}: an upgrade ends its surcharge"
    if cluster and cluster.has_audit_log:
        yield "the total leaves out the cluster's audit log (eks_logs), which can cost more than the control plane"
    if request.metrics and request.services:
        yield "the first three dashboards of an account are free; the pods of the add-on for CloudWatch are not counted"
    if cluster and cluster.nodegroups is None and request.pods:
        yield "the nodes are an assumption: Auto Mode may choose other types, or more nodes"
