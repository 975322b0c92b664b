# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects for a team's stack: valid, with the same series as in our own store, and apart from those of other environments."""

from __future__ import annotations

import json
import random
import re
from dataclasses import replace
from pathlib import Path
from typing import Any

import jsonschema
import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import monitors, operator_objects, own_files, own_rules, scrape
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.operator_objects import Grafana, Rendered, Stack
from support import prometheus_operator
from support.observability import scene
from support.relabelling import META, Labels, relabel
from support.tree import CHECKOUT

STACK = Stack({"release": "monitoring"}, ("objects", "log-agent"))
OBJECTIVES = {"availability": 99.9, "latency": {"quantile": 0.99, "milliseconds": 250}}
RULES = """\
groups:
  - name: orders
    query_offset: 1m
    concurrency: 2
    labels: {team.name: shop}
    rules:
      - {record: "shop:orders:rate5m", expr: "sum(rate(orders_total[5m]))"}
      - {alert: NoOrders, expr: "shop:orders:rate5m == 0", for: 1h, labels: {severity: Page}, annotations: {summary: "{{ $labels.job }}"}}
"""
BOARD = "{title: Orders, rows: [{panels: [{title: a, expr: [orders_total]}]}]}"
EXPORT = '{\n\t"uid": "orders", "title": "Bestellungen 📦", "schemaVersion": 39,\n\t"panels": [{"targets": [{"legendFormat": "{{pod}} {% raw %}"}]}]\n}\n'
FILES = {"orders.rules.yml": RULES, "orders.dashboard.yml": BOARD, "theirs.dashboard.json": EXPORT}


def own(folder: Path, files: dict[str, str]) -> own_files.OwnFiles:
    (folder / "observability").mkdir(exist_ok=True)
    for name, text in files.items():
        (folder / "observability" / name).write_text(text)
    return own_files.load(scene(folder=folder).services)


def render(folder: Path, files: dict[str, str] = FILES, stack: Stack = STACK, environment: str = "local") -> Rendered:
    return operator_objects.render(
        replace(scene(objectives=OBJECTIVES), environment=environment, watched=("hello",), sleeps=environment == "dev"), own(folder, files), stack
    )


def rules_of(found: Rendered) -> list[dict[str, Any]]:
    return [rule for each in found.objects if each["kind"] == "PrometheusRule" for group in each["spec"]["groups"] for rule in group["rules"]]


def dashboards_of(found: Rendered) -> dict[str, str]:
    return {key: text for each in found.objects for key, text in each.get("data", {}).items()}


def closed(schema: Any) -> Any:
    """Refuse unknown keys, as the API server does."""
    if not isinstance(schema, dict):
        return schema
    more = {"additionalProperties": False} if "properties" in schema and schema.get("type") == "object" else {}
    return {key: closed(value) for key, value in schema.items()} | more


@pytest.mark.slow
def test_the_objects_fit_the_published_schemas(tmp_path: Path) -> None:
    schemas = {each["spec"]["names"]["kind"]: closed(each["spec"]["versions"][0]["schema"]["openAPIV3Schema"]) for each in prometheus_operator.definitions()}
    theirs = [each for each in render(tmp_path).objects if each["apiVersion"] == monitors.API]
    assert {each["kind"] for each in theirs} == set(operator_objects.KINDS)
    for each in theirs:
        jsonschema.Draft4Validator(schemas[each["kind"]]).validate(each)


@pytest.mark.slow
def test_promtool_accepts_jobs_rules_and_the_queries_of_dashboards(tmp_path: Path) -> None:
    found = render(tmp_path, environment="dev")
    panels = [panel for text in dashboards_of(found).values() if text != EXPORT for panel in json.loads(text)["panels"]]
    queries = [*(target["expr"] for panel in panels for target in panel.get("targets", ())), *(target.query for target in found.targets)]
    files = {each["metadata"]["name"]: each["spec"] for each in found.objects if each["kind"] == "PrometheusRule"}
    files["queries"] = {"groups": [{"name": "a", "rules": [{"record": f"r{number}", "expr": query} for number, query in enumerate(queries)]}]}
    files["config"] = {"rule_files": list(files), "scrape_configs": prometheus_operator.configuration(found.objects)}
    for name, content in files.items():
        (tmp_path / name).write_text(json.dumps(content))
    done = prometheus_operator.promtool("check", "config", tmp_path / "config")
    assert done.returncode == 0, done.stdout


@pytest.mark.slow
@pytest.mark.parametrize(("milliseconds", "slower"), [(5, 11.5), (250, 6.5), (300, 6), (1000, 4), (1500, 3.5), (20000, 1)])
def test_slow_requests_are_interpolated_within_a_bucket(tmp_path: Path, milliseconds: int, slower: float) -> None:
    """Each bucket gets a request a second. Its bound is written as Prometheus 3 stores it."""
    environment = scene(objectives={"latency": {"quantile": 0.99, "milliseconds": milliseconds}})
    [expr] = (rule["expr"] for rule in rules_of(operator_objects.render(environment, own(tmp_path, {}), STACK)) if "slow" in rule.get("record", ""))
    name = 'traefik_router_request_duration_seconds_bucket{{environment="local",service="hello",le="{}"}}'
    bounds = [*map(float, scrape.GATEWAY_BUCKETS), "+Inf"]
    series = [{"series": name.format(bound), "values": f"0+{60 * number}x10"} for number, bound in enumerate(bounds, 1)]
    asked = {"expr": f"round(2 * ({expr}))", "eval_time": "10m", "exp_samples": [{"labels": '{service="hello"}', "value": 2 * slower}]}
    (tmp_path / "test").write_text(json.dumps({"tests": [{"interval": "1m", "input_series": series, "promql_expr_test": [asked]}]}))
    done = prometheus_operator.promtool("test", "rules", tmp_path / "test")
    assert done.returncode == 0, done.stdout


def discovered(chance: random.Random) -> Labels:
    namespace, name, service, port = chance.choice(
        [
            ("hello", "hello", "hello", 9090),
            ("hello", "herald", "herald", 8080),
            ("ingress", "gateway", "gateway", 8082),
            ("postgres", "postgres", "postgres-pods", 9187),
            ("observability-agents", "log-agent", "", 9429),
        ]
    )
    port = chance.choice([port, port, 1234])
    found = {"namespace": namespace, "service_name": service, "pod_label_app_kubernetes_io_name": name, "pod_container_port_number": str(port)}
    found |= {"pod_name": f"{name}-1", "pod_ip": "10.0.0.7", "pod_container_name": "main", "pod_phase": "Running", "pod_node_name": "worker"}
    found |= {"pod_annotation_prometheus_io_scrape": "true"} if namespace.startswith(("hello", "observability")) and chance.random() < 0.5 else {}
    return {"__address__": f"10.0.0.7:{port}", **{META + key: value for key, value in found.items()}}


def stored(jobs: list[dict[str, Any]], target: Labels, series: Labels, more: Labels) -> list[Labels]:
    """Return the series as each job that reads the target stores it."""
    found = []
    for job in jobs:
        discovery = job.get("kubernetes_sd_configs", [{"role": "node"}])[0]
        looks = discovery["role"] != "node" and target[f"{META}namespace"] in discovery.get("namespaces", {}).get("names", [target[f"{META}namespace"]])
        if looks and (labels := relabel(job["relabel_configs"], {"job": job["job_name"], **target})):
            labels = {key: value for key, value in labels.items() if not key.startswith("__")}
            found.append(relabel(job.get("metric_relabel_configs", []), (labels | series if job.get("honor_labels") else series | labels) | more))
    return [each for each in found if each]


def test_their_prometheus_stores_the_same_series_as_ours(tmp_path: Path) -> None:
    ours, theirs = scrape.configuration(scene())["scrape_configs"], prometheus_operator.configuration(render(tmp_path).objects)
    names = ("traefik_router_requests_total", "go_threads", "pg_settings_fsync", "pg_settings_max_connections", "process_open_fds")
    kept = 0
    for seed in range(150):
        chance = random.Random(seed)
        target, series = discovered(chance), {"__name__": chance.choice(names), "service": "httproute-hello-hello-route-gw-ingress-0@kubernetesgateway"}
        expected = stored(ours, target, series, {"environment": "local"})
        assert stored(theirs, target, series, {}) == expected
        kept += len(expected)
    assert 40 < kept < 120


@pytest.mark.parametrize(
    ("name", "namespace", "is_stored"),
    [("kube_pod_info", "hello", False), ("slipway_backup_size_bytes", "hello", True), ("slipway_backup_size_bytes", "hello-stage", False)],
)
def test_no_series_of_kube_state_metrics_or_of_other_environments_is_added(tmp_path: Path, name: str, namespace: str, is_stored: bool) -> None:
    pod = {"namespace": "observability", "pod_name": "objects-1", "pod_label_app_kubernetes_io_name": "objects", "pod_annotation_prometheus_io_scrape": "true"}
    series = {"__name__": name, "namespace": namespace}
    found = stored(prometheus_operator.configuration(render(tmp_path).objects), {META + key: value for key, value in pod.items()}, series, {})
    assert found == [series | {"job": "objects", "instance": "objects", "environment": "local"}] * is_stored


def test_our_own_store_does_not_read_these_monitors_again(tmp_path: Path) -> None:
    assert monitors.jobs([each for each in render(tmp_path).objects if each["kind"] in monitors.KINDS], {}) == ([], [])


def test_the_objects_have_the_labels_and_namespaces_that_the_stack_looks_for(tmp_path: Path) -> None:
    for each in render(tmp_path, stack=replace(STACK, grafana=Grafana(namespace="grafana"))).objects:
        label, namespace = (("grafana_dashboard", "1"), "grafana") if each["kind"] == "ConfigMap" else (("release", "monitoring"), "observability")
        assert (label in each["metadata"]["labels"].items(), each["metadata"]["namespace"]) == (True, namespace)


def test_two_environments_share_only_the_files_of_a_teams_own_dashboards(tmp_path: Path) -> None:
    files = FILES | {f"{topic}.dashboard.yml": BOARD for topic in ("a_b", "a.b", "A-b-", "x" * 170, "x" * 171)}
    dev, stage = (render(tmp_path, files, environment=name) for name in ("dev", "stage"))
    names = [(each["kind"], each["metadata"]["name"]) for each in (*dev.objects, *stage.objects)]
    assert len(set(names)) == len(names)
    assert all(re.fullmatch(r"[a-z0-9][-a-z0-9]{0,61}[a-z0-9]", name) for _, name in names)
    assert [text for key, text in dashboards_of(dev).items() if key in dashboards_of(stage)] == [EXPORT]
    models = [json.loads(text) for text in (dashboards_of(dev) | dashboards_of(stage)).values()]
    assert len({each["uid"] for each in models}) == len({each["title"] for each in models}) == len(models)


def test_a_teams_rules_keep_their_meaning(tmp_path: Path) -> None:
    found = render(tmp_path)
    [group] = next(each for each in found.objects if "hello-orders" in each["metadata"]["name"])["spec"]["groups"]
    record, alert = group.pop("rules")
    assert group == {"name": "orders", "query_offset": "1m"}
    assert record["labels"] == {"environment": "local", "team_name": "shop"}
    assert (alert["expr"], alert["labels"]["severity"]) == ('shop:orders:rate5m{environment=~"local|"} == 0', "critical")
    assert found.warnings == [f"{tmp_path}/observability/orders.rules.yml:4:5: groups[0].concurrency: is left out, because only vmalert reads it"]


def test_an_expression_that_prometheus_refuses_has_its_line(tmp_path: Path) -> None:
    with pytest.raises(InvalidInput, match=r"orders.rules.yml:7:46: groups\[0\].rules\[0\].expr: Prometheus refuses it: unknown function"):
        own_rules.check_expressions(own(tmp_path, FILES).groups, lambda expr: "unknown function" * ("sum" in expr))


def test_only_targets_that_run_are_expected(tmp_path: Path) -> None:
    found = render(tmp_path)
    platform = {"ingress", "postgres", "redis", "mysql", "amqp", "objects", "log-agent"}
    assert {target.job for target in found.targets} == {"hello", *platform}
    assert {rule["labels"]["job"] for rule in rules_of(found) if rule.get("alert") == "TargetMissing"} == {*platform, "kube-state-metrics", "kubelet"}
    assert not {"DeadMansSwitch", "NodeNotReady", "NodeSaturated", "RulesFailing", "PageDown"} & {rule.get("alert") for rule in rules_of(found)}


def test_the_gateway_has_the_buckets_that_the_rules_name() -> None:
    assert f"buckets: {list(scrape.GATEWAY_BUCKETS)}" in (CHECKOUT / "roles/ingress/templates/static.yml.j2").read_text()


def test_without_a_grafana_its_dashboards_are_a_warning(tmp_path: Path) -> None:
    found = render(tmp_path, {"theirs.dashboard.json": EXPORT}, replace(STACK, grafana=None))
    assert not dashboards_of(found)
    assert [warning.rpartition("not shown: ")[2] for warning in found.warnings] == [f"{tmp_path}/observability/theirs.dashboard.json"]
    (tmp_path / "observability/broken.dashboard.json").write_text("{")
    assert own_files.unshown(scene(folder=tmp_path).services) == found.warnings


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("a.dashboard.json", json.dumps({"dashboard": json.loads(EXPORT), "meta": {}})),
        ("a.dashboard.json", "\ufeff" + EXPORT.replace("\n", "\r\n")),
        ("a.dashboard.json", EXPORT + " " * (1 << 20)),
        ("a.dashboard.yml", "# from Grafana\n" + EXPORT.replace("\t", " ")),
    ],
    ids=("from the API", "from Windows", "fits only without spaces", "YAML"),
)
def test_other_forms_of_a_dashboard_reach_grafana_as_json(tmp_path: Path, name: str, text: str) -> None:
    *_, passed = dashboards_of(render(tmp_path, {name: text})).values()
    assert json.loads(passed) == json.loads(EXPORT)
    assert len(passed.encode()) <= 1 << 20


@pytest.mark.parametrize(
    ("name", "text", "said"),
    [
        ("a.dashboard.json", EXPORT.replace("📦", "x" * (1 << 20)), r"a.dashboard.json:1:1: has 1024 KiB even without spaces, and a ConfigMap holds 1 MiB"),
        ("a.dashboard.json", EXPORT.replace("39,", "39"), r"a.dashboard.json:1:1: is not JSON: .* line 3"),
        ("a.rules.yml", RULES.replace("{{ $labels.job }}", "x" * (1 << 19)), r"hello.a.rules.yml has 512 KiB of rules"),
    ],
    ids=("large dashboard", "broken dashboard", "large rules"),
)
def test_a_file_that_cannot_be_passed_on_is_refused(tmp_path: Path, name: str, text: str, said: str) -> None:
    with pytest.raises(InvalidInput, match=said):
        render(tmp_path, {name: text})


@pytest.mark.parametrize(
    ("model", "said"),
    [
        ({"title": "b", "__inputs": [{"name": "DS"}], "panels": [{"datasource": "${DS}"}]}, "uses ${DS}, which Grafana fills in only for an import by hand"),
        ({"panels": []}, "has no `title`"),
        ({"title": "b", "uid": "orders", "panels": []}, "has the same `uid` as"),
    ],
)
def test_a_dashboard_that_grafana_will_not_show_well_is_a_warning(tmp_path: Path, model: dict[str, Any], said: str) -> None:
    [warning] = render(tmp_path, {"a.dashboard.json": EXPORT, "b.dashboard.json": json.dumps(model)}).warnings
    assert f"b.dashboard.json {said}" in warning


@pytest.mark.parametrize(("variables", "warned"), [([], [True]), ([{"name": "DS_PROMETHEUS"}], [])])
def test_a_data_source_that_nothing_fills_in_is_named_without_inputs_too(tmp_path: Path, variables: list[Any], warned: list[bool]) -> None:
    board = {"title": "Orders", "templating": {"list": variables}, "panels": [{"datasource": "${DS_PROMETHEUS}"}] * 2}
    found = render(tmp_path, {"orders.dashboard.json": json.dumps(board)}).warnings
    assert ["uses ${DS_PROMETHEUS}, which" in each for each in found] == warned
