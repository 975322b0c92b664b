# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render the objects of the role observability with Ansible's own templating."""

from __future__ import annotations

import re
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import receivers
from support import eks_policies
from support.pod_security import violations
from support.roles import variable

GATEWAY = {
    "gateway": {"name": "gateway", "namespace": "ingress"},
    "namespace": "ingress",
    "pod_labels": {"app": "gateway"},
    "https_port": 8443,
    "internal_address": "gateway.ingress.svc:8443",
    "ca_file": "/nowhere/ca.crt",
}
CONFIG: dict[str, Any] = {
    "scrape": {"scrape_configs": []},
    "rule_files": {"hello.rules.yml": "groups: [{name: hello, rules: [{alert: A, annotations: {summary: '{{ $labels.job }} is down 🔥'}}]}]\n"},
    "dashboards": {"hello.json": {"title": "hello"}},
    "start_page": {"start.json": '{"alias":"{{pod}}"}'},
    "alertmanager": {},
    "secrets": [],
    "targets": [],
    "alerts_off": [],
    "secret_files": [],
    "metrics_server": True,
}
WITH_RECEIVERS = CONFIG | {
    "alertmanager": {"receivers": []},
    "secrets": [
        {"path": "/etc/alertmanager/secrets/team", "secret": "team-token", "file": ""},
        {"path": "/etc/alertmanager/secrets/mail", "secret": "", "file": "/srv/mail"},
    ],
}
INPUTS: dict[str, Any] = {
    "observability_profile": "full",
    "observability_registry": {"host": "localhost:5001"},
    "observability_gateway": GATEWAY,
    "observability_hostname": "observe.localhost",
    "__observability_config": CONFIG,
    "__observability_compiled": {"results": [{"programs": {name: {"path": f"/cache/{name}"}}} for name in ("vmauth", "metrics-server")]},
    "__observability_image": {},
    "__observability_placement": {"storage_classes": dict.fromkeys(("metrics", "logs", "alertmanager"), "gp3"), "runnable": {"kubernetes.io/arch": "amd64"}},
    "__observability_store": {"deliveries": [{"version": "1"}]},
}


def render(name: str, **inputs: Any) -> Any:
    return variable("observability", name, **(INPUTS | inputs))


def objects(**inputs: Any) -> dict[tuple[str, str], dict[str, Any]]:
    return {(item["kind"], item["metadata"]["name"]): item for item in render("__observability_objects", **inputs)}


def pods(made: dict[tuple[str, str], dict[str, Any]]) -> dict[str, dict[str, Any]]:
    return {name: item["spec"]["template"]["spec"] for (kind, name), item in made.items() if kind in ("Deployment", "StatefulSet", "DaemonSet")}


def test_only_the_log_agent_needs_more_than_the_restricted_standard() -> None:
    made = objects(__observability_config=WITH_RECEIVERS)
    found = {name: violations(spec) for name, spec in pods(made).items()}
    assert found.pop("log-agent") == ["volume files", "volume state", "log-agent: runAsNonRoot", "log-agent: runAsUser"]
    assert len(found) == 9
    assert not any(found.values())
    assert made["Namespace", "observability"]["metadata"]["labels"]["pod-security.kubernetes.io/enforce"] == "restricted"
    assert {item["kind"] for item in made.values() if item["metadata"].get("namespace") == "observability-agents"} == {
        "DaemonSet",
        "NetworkPolicy",
        "ServiceAccount",
    }


def test_no_program_changes_the_cluster_or_reads_secrets() -> None:
    for (kind, name), item in objects().items():
        if kind == "ClusterRole":
            for rule in item["rules"]:
                assert set(rule["verbs"]) <= {"get", "list", "watch"}, name
                assert not {"secrets", "configmaps", "nodes/proxy", "*"} & set(rule["resources"]), name


def test_a_program_reaches_another_only_if_both_policies_allow_it() -> None:
    policies = {name: item["spec"] for (kind, name), item in objects(__observability_config=WITH_RECEIVERS).items() if kind == "NetworkPolicy"}
    closed = policies.pop("default-deny")
    assert closed == {"podSelector": {}, "policyTypes": ["Ingress", "Egress"]}
    del policies["metrics-server"]

    def named(rules: list[dict[str, Any]], key: str) -> set[str]:
        peers = [peer for rule in rules for peer in rule.get(key, []) if "podSelector" in peer]
        return {name for peer in peers if (name := peer["podSelector"]["matchLabels"].get("app.kubernetes.io/name"))}

    out = {(name, called) for name, spec in policies.items() for called in named(spec.get("egress", []), "to")}
    into = {(caller, name) for name, spec in policies.items() for caller in named(spec["ingress"], "from")}
    assert out == into
    assert {called for caller, called in out if caller == "metrics"} == set(policies)
    assert {called for caller, called in out if caller == "front"} == {"metrics", "logs", "otlp"}


def test_the_programs_reach_each_other_on_eks_too() -> None:
    found = eks_policies.calls(list(objects(__observability_config=WITH_RECEIVERS).values()))
    assert {("front", "metrics"), ("alerts", "alertmanager"), ("log-agent", "logs")} <= {call[:2] for call in found}
    assert all(found.values())


def test_the_gateway_reaches_only_the_login() -> None:
    made = objects()
    admitted = [name for (kind, name), item in made.items() if kind == "NetworkPolicy" and "'app': 'gateway'" in str(item["spec"].get("ingress"))]
    assert admitted == ["front"]
    backends = [backend for rule in made["HTTPRoute", "front"]["spec"]["rules"] for backend in rule.get("backendRefs", [])]
    assert backends == [{"name": "front", "port": 8427}]
    assert ("HTTPRoute", "front") not in objects(observability_gateway={})


def test_services_and_the_gateway_may_only_send_telemetry() -> None:
    made = objects(observability_services_namespace="hello")
    (rule,) = [rule for rule in made["NetworkPolicy", "otlp"]["spec"]["ingress"] if "ports" in rule]
    assert rule["ports"] == [{"port": "otlp", "protocol": "TCP"}]
    assert [peer["namespaceSelector"]["matchLabels"]["kubernetes.io/metadata.name"] for peer in rule["from"]] == ["hello", "ingress"]
    address = render("__observability_otlp")
    (port,) = [port for port in made["Service", "otlp"]["spec"]["ports"] if port["targetPort"] == "otlp"]
    assert (address["endpoint"], address["port"]) == ("http://otlp.observability.svc:4318", port["port"])
    assert address["pod_labels"] == made["Service", "otlp"]["spec"]["selector"]


@pytest.mark.parametrize(
    ("path", "server"),
    [
        ("/vmui/", "metrics"),
        ("/prometheus/vmui/custom-dashboards", "metrics"),
        ("/prometheus/api/v1/query", "metrics"),
        ("/api/v1/label/job/values", "metrics"),
        ("/vmalert/api/v1/rules", "metrics"),
        ("/select/logsql/query", "logs"),
        ("/select/vmui/", "logs"),
        ("/", "otlp"),
        ("/start/generated/start.json", "otlp"),
        ("/traces/", "otlp"),
        ("/traces/api/traces", "otlp"),
        ("/v1/traces", None),
        ("/api/v1/admin/tsdb/delete_series", None),
        ("/prometheus/api/v1/admin/tsdb/delete_series", None),
        ("/api/v1/write", None),
        ("/api/v1/import/prometheus", None),
        ("/insert/jsonline", None),
        ("/delete/run_task", None),
        ("/internal/force_merge", None),
        ("/snapshot/delete_all", None),
        ("/-/reload", None),
        ("/metrics", None),
        ("/debug/pprof/heap", None),
    ],
)
def test_the_login_only_reads(path: str, server: str | None) -> None:
    (user,) = yaml.safe_load(render("__observability_login")["compose"]["auth.yml"])["users"]
    assert set(user) == {"username", "password", "url_map"}, "there is no way for other paths"
    found = [item["url_prefix"] for item in user["url_map"] if any(re.fullmatch(pattern, path) for pattern in item["src_paths"])]
    assert [re.sub(r"http://(\w+):\d+", r"\1", prefix) for prefix in found] == ([server] if server else [])


def test_the_rules_of_a_team_are_no_templates() -> None:
    assert objects()["ConfigMap", "rules"]["data"] == CONFIG["rule_files"]


def test_vmalert_runs_until_its_successor_is_ready() -> None:
    assert objects()["Deployment", "alerts"]["spec"]["strategy"] == {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("pod", "changed"),
    [
        ("metrics", {"scrape": {"scrape_configs": [{}]}}),
        ("metrics", {"dashboards": {}}),
        ("alerts", {"rule_files": {}}),
        ("otlp", {"start_page": {}}),
        ("alertmanager", {"alertmanager": {"receivers": [{}]}}),
    ],
)
def test_a_changed_configuration_replaces_the_pod(pod: str, changed: dict[str, Any]) -> None:
    before, after = objects(__observability_config=WITH_RECEIVERS), objects(__observability_config=WITH_RECEIVERS | changed)
    templates = [{name: item["spec"]["template"] for (kind, name), item in made.items() if kind in ("Deployment", "StatefulSet")} for made in (before, after)]
    assert [name for name in templates[0] if templates[0][name] != templates[1][name]] == [pod]


@pytest.mark.slow
def test_alertmanager_runs_only_for_receivers_and_reads_their_secrets_from_files() -> None:
    assert "alertmanager" not in pods(objects())
    assert [image["name"] for image in render("__observability_images")] == ["observability", "metrics-server", "probes"]
    volumes = {volume["name"]: volume for volume in pods(objects(__observability_config=WITH_RECEIVERS))["alertmanager"]["volumes"]}
    mounted = [source["secret"]["items"][0]["path"] for source in volumes["configuration"]["projected"]["sources"][1:]]
    assert [f"/etc/alertmanager/{path}" for path in mounted] == [secret["path"] for secret in WITH_RECEIVERS["secrets"]]
    assert [item["secret"] for item in render("__observability_deliveries", __observability_config=WITH_RECEIVERS)] == ["front", "receiver-team"]
    files = receivers.secret_files(receivers.Secret(**secret) for secret in WITH_RECEIVERS["secrets"])
    assert files == [{"name": "receiver-mail", "key": "mail", "path": "/srv/mail"}]


def test_autoscalers_work_in_every_profile() -> None:
    for profile in ("minimal", "full"):
        made = objects(observability_profile=profile)
        assert {("Deployment", "metrics-server"), ("APIService", "v1beta1.metrics.k8s.io")} <= set(made)


def test_nothing_names_a_metrics_server_that_is_not_wanted() -> None:
    without = {"__observability_config": CONFIG | {"metrics_server": False}}
    assert "metrics-server" not in str([objects(**without), render("__observability_images", **without)])


@pytest.mark.slow
def test_probes_need_the_full_profile_and_a_gateway_in_the_cluster() -> None:
    assert "probes" in pods(objects())
    assert "probes" not in pods(objects(observability_profile="minimal"))
    assert "probes" not in pods(objects(observability_gateway=GATEWAY | {"internal_address": ""}))


@pytest.mark.parametrize(("given", "profile"), [(False, "off"), ("off", "off"), ("full", "full")])
def test_off_without_quotes_is_off(given: object, profile: str) -> None:
    assert render("__observability_profile", observability_profile=given) == profile


def test_two_environments_of_a_cluster_share_no_object() -> None:
    def names(namespace: str) -> set[tuple[str, str, str]]:
        inputs = {"__observability_config": CONFIG | {"metrics_server": False}, "observability_namespace": namespace}
        made = render("__observability_objects", **inputs)
        secrets = render("__observability_pull_secrets", observability_registry={"pull_secret_file": "/pull"}, **inputs)
        return {(item.get("kind", ""), meta.get("namespace", ""), meta["name"]) for item in (*made, *secrets) for meta in [item.get("metadata", item)]}

    assert not names("observability") & names("observability-dev")


def test_the_programs_fit_eks() -> None:
    balancer = GATEWAY | {"cidrs": ["10.20.0.0/16"], "pod_labels": {}, "internal_address": "", "https_port": 443}
    made = objects(observability_gateway=balancer, observability_tolerations=[{"key": "tools"}], observability_log_folders=["/data/logs"])
    assert made["NetworkPolicy", "front"]["spec"]["ingress"][-1]["from"] == [{"ipBlock": {"cidr": "10.20.0.0/16"}}]
    assert made["StatefulSet", "logs"]["spec"]["volumeClaimTemplates"][0]["spec"]["storageClassName"] == "gp3"
    assert all(spec["nodeSelector"]["kubernetes.io/arch"] == "amd64" and spec["tolerations"] for spec in pods(made).values())
    assert {"name": "files-1", "mountPath": "/data/logs", "readOnly": True} in pods(made)["log-agent"]["containers"][0]["volumeMounts"]
