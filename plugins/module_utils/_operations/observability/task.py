# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules of the role observability, and ``autoscaler_info``."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import platforms, waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import (
    boards,
    cloudwatch,
    cloudwatch_boards,
    cloudwatch_resources,
    dashboards,
    existing,
    inputs,
    metrics_server,
    monitors,
    objectives,
    operator_objects,
    own_files,
    placement,
    receivers,
    rules,
    scrape,
    start_page,
    tuning,
    vmalert,
)
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.receivers import Secret
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.scrape import Target


@dataclass(frozen=True)
class Result:
    """Configurations as plain values. Files are given by name."""

    scrape: dict[str, Any]
    rules: dict[str, dict[str, Any]]
    rule_files: dict[str, str]
    dashboards: dict[str, dict[str, Any]]
    grafana: dict[str, dict[str, Any]]
    start_page: dict[str, str]
    alertmanager: dict[str, Any]
    secrets: list[Secret]
    secret_files: list[dict[str, str]]
    targets: list[Target]
    metrics_server: bool
    warnings: list[str]
    objects: list[dict[str, Any]] = field(default_factory=list)
    alerts_off: list[str] = field(default_factory=list)

    @property
    def changed(self) -> bool:
        return False


def observability_config(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    monitored = inputs.monitored(params)
    targets = scrape.targets(monitored, alertmanager=bool(params["receivers"]))
    own = own_files.load(monitored.services)
    client = _client(params)
    of_monitors, ignored = monitors.jobs(_monitors(client, monitored.watched) if client and not params["stack"] else [], scrape.limits(monitored.sample_limit))
    shown = [*boards.boards(monitored.namespace, {endpoint.role for endpoint in monitored.endpoints}), *own.dashboards]
    files = rules.files(monitored, targets, own.rules)
    alerts = [(rule["alert"], rule["labels"].get("severity", "")) for group in own.groups for _, rule in group.rules() if "alert" in rule]
    untaken = receivers.untaken(params["receivers"], alerts, watched=monitored.environment in ("local", "local-stage", "local-prod"))
    built_in = rules.alert_names(content for name, content in files.items() if name not in own.rules)
    doubts = [*own.warnings, *_of_objectives(monitored), *tuning.without_effect(monitored.tunings, built_in)]
    mounted = receivers.secrets(params["receivers"])
    if params["stack"] is None:
        waivers.refuse(receivers.unsafe(params["receivers"], on_aws=False))
    result = Result(
        scrape=scrape.configuration(monitored, of_monitors),
        rules=files,
        rule_files=vmalert.texts(files),
        dashboards={f"{board.name}.json": dashboards.vmui(board, monitored.routed) for board in shown},
        grafana={f"{board.name}.json": dashboards.grafana(board, monitored.routed) for board in shown}
        | {f"{each.name}.json": each.model for each in own.exports},
        start_page=start_page.files(monitored),
        alertmanager=receivers.configuration(params["receivers"]),
        secrets=mounted,
        secret_files=receivers.secret_files(mounted),
        targets=targets,
        metrics_server=params["metrics_server"] is None or _wants_metrics_server(client, params, progress),
        warnings=[*doubts, *own.unshown, *ignored, *untaken],
        alerts_off=tuning.switched_off(monitored.tunings),
    )
    if params["stack"] is None:
        return result
    theirs = operator_objects.render(monitored, own, _stack(params["stack"]))
    return replace(result, objects=theirs.objects, targets=theirs.targets, warnings=[*doubts, *theirs.warnings])


def _stack(given: dict[str, Any]) -> operator_objects.Stack:
    grafana = given["grafana"] and operator_objects.Grafana(existing.texts(given["grafana"]["labels"]), given["grafana"]["namespace"])
    return operator_objects.Stack(existing.texts(given["labels"]), tuple(given["programs"]), grafana)


def observability_stack_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> existing.Stack:
    stack, client = existing.describe(params), _client(params)
    existing.refuse_plain_credentials(stack)
    if client is None:
        return stack
    if params["targets"] is None:
        return existing.check(client, stack, params)
    existing.wait(client, stack, params["targets"], params["timeout"], progress)
    return stack


def _of_objectives(monitored: inputs.MonitoredEnvironment) -> list[str]:
    """Return warnings about objectives that have no alerts."""
    found = [warning for service in monitored.services for warning in objectives.warnings(service)]
    names = [service.name for service in monitored.services if service.objectives and service.routes]
    if names and not scrape.counts_requests(monitored):
        found.append(
            f"the SLOs of {', '.join(names)} have no alerts, and their dashboards show no requests: no gateway in the cluster counts them for Slipway. "
            "Behind a load balancer of AWS, observability_provider: aws has alarms for them; behind your own gateway, write rules on the service's metrics"
        )
    return found


def _client(params: dict[str, Any]) -> Client | None:
    """Return None if there is no cluster yet, as in check mode."""
    return Client.open(params["kubeconfig"]) if params["kubeconfig"] and Path(params["kubeconfig"]).exists() else None


def observability_cluster_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> placement.Placement:
    client = _client(params)
    given = {name: params[name] for name in ("namespace", "stores", "storage_class", "own_class", "grows", "owner", "node_selector", "tolerations")}
    wanted = placement.PlacementSpec(architecture=params.get("architecture") or platforms.architecture(), **given)
    return placement.place(wanted, placement.read(client, wanted) if client else None)


def _wants_metrics_server(client: Client | None, params: dict[str, Any], progress: Progress) -> bool:
    given = params["metrics_server"]
    return metrics_server.wanted(
        metrics_server.read(client, params["monitoring_namespace"], params["watched"]) if client else metrics_server.Cluster(),
        given["profile"],
        autoscales=bool(metrics_server.scaled(params["services"])),
        compiled=given["kubernetes_compiled"],
        # In a cluster that others use, too, being cheap is no reason for a program that serves all of them.
        cached=not params["watched"] and metrics_server.is_cached(Path(given["source"]).absolute(), progress),
    )


def _monitors(client: Client, watched: tuple[str, ...]) -> list[dict[str, Any]]:
    """Read the objects of the Prometheus operator, if the cluster has their kinds."""
    kinds = [(name, client.kind(monitors.API, name)) for name in monitors.KINDS]
    return [{**found, "kind": name} for name, kind in kinds if kind for found in client.find(kind) if not watched or found["metadata"]["namespace"] in watched]


@dataclass(frozen=True)
class CloudWatch:
    """``subscriptions``: protocol and endpoint of the receivers by severity. ``dashboards`` and ``target_groups``: by service."""

    alarms: list[cloudwatch.Alarm]
    dashboards: dict[str, dict[str, Any]]
    target_groups: dict[str, str]
    subscriptions: dict[str, list[dict[str, str]]]
    warnings: list[str]
    alerts_off: list[str]
    changed: bool = False


def cloudwatch_config(params: dict[str, Any], check_mode: bool, progress: Progress) -> CloudWatch:
    waivers.refuse(receivers.unsafe(params["receivers"], on_aws=True))
    services = inputs.services(params["services"])
    unread = [*_unevaluated(own_files.rule_files(services), "CloudWatch evaluates no rules of services"), *own_files.unshown(services)]
    cluster, namespace = cloudwatch.Cluster(params["cluster"], tuple(params["namespaces"])), params["namespace"]
    balancer, database, backups = params["load_balancer"], params["database"], params["backups"]
    if backups and not (namespace and {"files_rpo", "dumps_rpo", "drill"} <= backups.keys()):
        unread.append("no alarm watches the backups: pass `objectives` of the result of the role backup, and the namespace of the services")
        backups = {}
    dumps = (database.get("psql") or {}).get("namespace", "") if database.get("instance_arn") else ""
    jobs = [f"{name}-{process}" for name, service in params["services"].items() for process in service.get("processes") or ()]
    shown = services if namespace else ()
    tunings = tuning.read(params["alerts"], "alerts", on_aws=True)
    built_in = [
        *cloudwatch.alarms(services, cluster, balancer),
        *(cloudwatch.on_backups(cluster, backups, namespace, dumps, jobs) if backups else ()),
        *cloudwatch_resources.on_database(database),
        *cloudwatch_resources.on_certificate(params["certificate"]),
    ]
    return CloudWatch(
        alarms=list(cloudwatch.tuned(built_in, tunings)),
        alerts_off=tuning.switched_off(tunings),
        dashboards={service.name: cloudwatch_boards.body(service, services, cluster, namespace, balancer) for service in shown},
        target_groups={service.name: cloudwatch_boards.target_groups(namespace, service) for service in shown},
        subscriptions=cloudwatch.subscriptions(params["receivers"]),
        warnings=[
            *unread,
            *tuning.without_effect(tunings, {alarm.alert for alarm in built_in}),
            *cloudwatch_resources.warnings(database),
            *receivers.untaken(params["receivers"], ()),
            *(warning for service in services for warning in objectives.warnings(service)),
        ],
    )


@dataclass(frozen=True)
class ServiceRules:
    files: list[str]
    changed: bool = False


def service_rules_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> ServiceRules:
    services = inputs.services(params["services"])
    files = own_files.rule_files(services)
    if not files or not params["vmalert"]:
        for note in _unevaluated(files, "observability_profile is off"):  # the inventory asks for just that
            progress(note)
        return ServiceRules(files)
    if check_mode and not Path(params["vmalert"]).exists():
        progress("vmalert is not compiled yet, so only a real run lets it check the rules of the services")
        return ServiceRules(files)
    vmalert.check(Path(params["vmalert"]), own_files.load(services).groups)
    return ServiceRules(files)


def _unevaluated(files: list[str], reason: str) -> list[str]:
    return [f"{reason}, so the alerts in these files never fire in this environment: {', '.join(files)}"] if files else []


@dataclass(frozen=True)
class Autoscalers:
    """``blind``: the autoscalers without metrics; None if the cluster could not be asked."""

    blind: list[str] | None
    warnings: list[str]
    changed: bool = False


def autoscaler_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> Autoscalers:
    try:
        blind = metrics_server.blind(Client.open(params["kubeconfig"]), params["namespace"], metrics_server.scaled(params["services"]))
    except SlipwayError as error:
        return Autoscalers(None, [f"It is unknown whether autoscalers get metrics: {error.message}"])
    return Autoscalers(blind, [metrics_server.warning(blind, params["cluster_provider"], params["profile"])] if blind else [])
