# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge logs, metrics, dashboards and alerts: in Slipway's own stores, in a team's, or in CloudWatch."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import (
    Fact,
    State,
    configured,
    failed,
    fallback,
    passed_over,
    proven,
    unknown,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records import saved
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records.sources import Records, Service
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring import logs as stores
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.metrics import Metrics
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.sns import ensure as sns
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import alert
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.cloudwatch import CloudWatch
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS

Judge = Callable[[Records], Iterable[Fact]]
_AGAIN = "run `site.yml --tags observability`"
_RECEIVER = "add a person or a pager to observability_receivers, and " + _AGAIN
_ARRIVES = "whether an alert arrives"
_ADDON = "amazon-cloudwatch-observability"


def _made(records: Records) -> Mapping[str, Any]:
    return records.result("observability")


def _by_provider(in_cluster: Judge, on_aws: Callable[[Records, CloudWatch], Iterable[Fact]]) -> Judge:
    def of(records: Records) -> Iterable[Fact]:
        if _made(records).get("profile", "off") == "off":  # other tools may do the work
            return [fallback(failed(records, "observability_profile is off", "set observability_profile: minimal, and run `site.yml`"))]
        if "cloudwatch" in _made(records):
            return on_aws(records, records.context.once("cloudwatch", lambda: CloudWatch.of(_made(records), records.environment["aws"]["profile"])))
        return in_cluster(records)

    return of


def _with_probe(records: Records, service: Service, read: Fact, shown: str) -> Fact:
    """The check asks for metrics, logs and traces at once. Its verdict counts for this item only if the observation ``shown`` agrees."""
    found = saved.of(records, service, "observability")
    if found and (shown not in found.seen or found.verdict != (FAIL if found.seen[shown] is None else PASS)):
        found = None
    return read if found is None and read.state is State.PROVEN else saved.tried(read, found, "observability")


def _logs(records: Records) -> Iterable[Fact]:
    store = stores.of(_made(records), records.client, records.ca_file)

    def of(service: Service) -> Iterator[Fact]:
        pods = [pod["name"] for pod in service.live["pods"]]
        if not pods:
            yield unknown(service, "it has no pod that could write a line", "wake or release it")
        elif store and store.has_pods(pods):
            read = proven(service, "a search of the log database finds lines of its pods", Coverage.of("the log database"))
            yield _with_probe(records, service, read, "logged_after_seconds")
        elif _has_logged(records, pods):
            yield failed(service, "the log database has no line of its pods, although they have logged", _AGAIN)
        else:
            advice = "let it write a line to standard output, for example at its start, and repeat the audit"
            yield unknown(service, "its pods have logged nothing, so no line shows that logs are collected", advice)

    return records.each(of, together=True) if store else ()


def _has_logged(records: Records, pod_names: Collection[str]) -> bool:
    """Tell whether Kubernetes has a line of these pods. Each container counts, as it does in the log database."""
    for pod in records.context.cluster.of("Pod", records.namespace):
        name, spec = pod["metadata"]["name"], pod["spec"]
        if name not in pod_names:
            continue
        for container in (*spec["containers"], *spec.get("initContainers", ())):
            lines = records.client.log(records.namespace, name, container["name"])
            if any(line.strip() for line in lines):
                return True
    return False


def _metrics(records: Records) -> Iterator[Fact]:
    store = Metrics.of(_made(records), records.client, records.ca_file)
    if store is None:
        return
    targets = _made(records)["targets"]
    found = records.client.map(lambda target: store.value(target["query"]), targets)
    down = [(target, count) for target, count in zip(targets, found, strict=True) if count < target["least"]]
    yield from (failed(f"target {target['job']}", f"{count:.0f} of {target['least']} are read", "see docs/runbooks/TargetDown.md") for target, count in down)
    if not targets:
        yield unknown(records, "it names no target to collect metrics from", _AGAIN)
    elif not down:
        jobs = [target["job"] for target in targets]
        silent = [f"own metrics of {one}, which offers none" for one in records.services if one.name not in jobs]
        coverage = Coverage.of(*(f"the target {job}" for job in jobs), without=silent)
        yield proven(records, f"the metrics database has fresh samples of all {len(targets)} targets", coverage)
        read = (proven(service, "", coverage) for service in records.services)
        checked = map(partial(_with_probe, records, shown="counted_after_seconds"), records.services, read)
        yield from (fact for fact in checked if fact.text)


def _collected(shown: str) -> Callable[[Records, CloudWatch], Iterator[Fact]]:
    """Logs and metrics come from the same add-on."""

    def of(records: Records, watch: CloudWatch) -> Iterator[Fact]:
        addon = watch.aws.find("eks", "describe_addon", clusterName=records.result("eks")["name"], addonName=_ADDON)
        status = addon["addon"]["status"] if addon else "missing"
        absent = [f"the add-on {_ADDON} is {status}"] if status != "ACTIVE" else [f"CloudWatch lacks {text}" for text in watch.absent_groups()]
        if absent:
            yield from (failed(records, text, _AGAIN) for text in absent)
        else:
            text = f"the add-on {_ADDON} is active"
            coverage = Coverage.of("the add-on and its log groups", without=["whether the services' data arrives"])
            yield from records.each(lambda one: [_with_probe(records, one, configured(one, text, coverage), shown)])

    return of


def _dashboards(records: Records) -> Iterator[Fact]:
    """A team's own Grafana is out of Slipway's sight."""
    made = _made(records)
    if "stack" in made:
        return
    store = Metrics.of(made, records.client, records.ca_file)
    files = next((one.get("data") for one in records.context.cluster.of("ConfigMap", made["namespace"]) if one["metadata"]["name"] == "dashboards"), None)
    if not files:
        yield failed(records, "the monitoring UI has no dashboard", _AGAIN)
    for name, text in sorted((files or {}).items()):
        board, subject = read_json(text, f"the dashboard {name}"), f"dashboard {name.removesuffix('.json')}"
        queries = (query for row in board["rows"] for panel in row["panels"] for query in panel["expr"])
        if store and any(store.current(query) for query in queries):
            yield proven(subject, "a query of it finds data", Coverage.of(subject, without=["the data of each panel"]))
        else:
            coverage = Coverage.of(subject, without=[f"the data of {subject}"])
            yield configured(subject, "it exists, but none of its queries has found data", coverage)


def _aws_dashboards(records: Records, watch: CloudWatch) -> Iterator[Fact]:
    names = sorted(watch.made["cloudwatch"]["target_groups"])
    absent = list(watch.absent_dashboards(names))
    yield from (failed(records, f"CloudWatch lacks {text}", _AGAIN) for text in absent)
    if names and not absent:
        coverage = Coverage.of(*(f"the dashboard of {name}" for name in names), without=["the data of each panel"])
        yield configured(records, f"CloudWatch has a dashboard for each of {len(names)} services", coverage)
    for name in sorted(records.given["services"].keys() - names):
        yield unknown(f"service {name}", "CloudWatch was given no dashboard for it", _AGAIN)


def _alerts(records: Records) -> Iterator[Fact]:
    """A team's own Alertmanager has its own receivers."""
    made, people = _made(records), records.given["receivers"]
    if "stack" in made:
        return
    manager = next((one for one in records.context.cluster.workloads(made["namespace"]) if one.name == alert.NAME), None)
    records.context.cluster.of("StatefulSet", made["namespace"])  # unread is not absent
    if not people:
        yield failed(records, "its alerts reach nobody", _RECEIVER)
    elif manager is None or not manager.object.get("status", {}).get("readyReplicas"):
        yield failed(records, "Alertmanager does not run", _AGAIN)
    else:
        settings = manager.template["metadata"].get("annotations", {}).get("slipway.platform/configuration", "")
        if "alert" in records.context.probes:
            alert.run(records.client, made["namespace"], settings, records.folder / "evidence", records.context.progress)
        found = saved.find(records, made["namespace"], "alert")
        coverage = Coverage.of("the status of Alertmanager", "the inventory's receivers", without=[_ARRIVES])
        read = configured(records, f"Alertmanager runs, with the receivers {', '.join(people)}", coverage)
        yield saved.tried(read, found if found and found.seen.get("settings") == settings else None, "alert")


def _aws_alerts(records: Records, watch: CloudWatch) -> Iterator[Fact]:
    absent = list(watch.absent_alarms())
    yield from (failed(records, f"CloudWatch lacks {text}", _AGAIN) for text in absent)
    if any(sns.confirmed(watch.aws, arn) for name, arn in watch.made["topics"].items() if name.endswith("page")):
        count = len(watch.made["cloudwatch"]["alarms"]) - len(absent)
        coverage = Coverage.of("the alarms", "the subscriptions to pages", without=[_ARRIVES])
        text = f"{count} alarms exist, and a receiver has confirmed its subscription"
        yield configured(records, text, coverage) if count else unknown(records, "it has no alarm", _AGAIN)
    elif records.given["receivers"]:
        yield failed(records, "no receiver has confirmed its subscription", "open the link in the message from SNS; " + _AGAIN + " sends it")
    else:
        yield failed(records, "its alarms reach nobody", _RECEIVER)


def alerts(records: Records) -> Iterator[Fact]:
    """Switching an alert off is a decision of the team, so it fails nothing. The answer names it."""
    if names := _made(records).get("alerts_off"):
        yield passed_over(", ".join(names), "switched off by observability_alerts")
    yield from _by_provider(_alerts, _aws_alerts)(records)


logs = _by_provider(_logs, _collected("logged_after_seconds"))
metrics = _by_provider(_metrics, _collected("counted_after_seconds"))
dashboards = _by_provider(_dashboards, _aws_dashboards)
