# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each judge holds on a careful cluster, and turns red when its item is broken."""

from __future__ import annotations

import random
from collections.abc import Callable
from datetime import timedelta

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import HOLDS, State
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.items import ITEMS
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.table import JUDGES, OF_TOOLS
from support.audit import ENFORCE, NOW, ZONE, Api, add_service, audited, careful, careless, empty, thing
from support.kube_api import Fault, Object

RBAC = "rbac.authorization.k8s.io/v1"
NOT_READY = {"conditions": [{"type": "Ready", "status": "False"}]}


def pod(api: Api) -> Object:
    spec: Object = api.find("Deployment")["spec"]["template"]["spec"]
    return spec


def main(api: Api) -> Object:
    container: Object = pod(api)["containers"][0]
    return container


def spec(kind: str, name: str = "web", **fields: object) -> Callable[[Api], object]:
    return lambda api: api.find(kind, name)["spec"].update(fields)


def status(kind: str, name: str, value: Object) -> Callable[[Api], object]:
    return lambda api: api.find(kind, name).update(status=value)


def grant(subject: Object, **rule: list[str]) -> Callable[[Api], object]:
    def add(api: Api) -> None:
        api.add(thing(RBAC, "ClusterRole", "more", rules=[{"apiGroups": [""], **rule}]))
        api.add(thing(RBAC, "RoleBinding", "more", roleRef={"kind": "ClusterRole", "name": "more"}, subjects=[subject]), "elsewhere")

    return add


WEB = {"kind": "ServiceAccount", "name": "web", "namespace": "shop"}
FAULTS: list[tuple[str, str, Callable[[Api], object]]] = [
    ("pod-security", "Namespace shop", lambda api: api.find("Namespace", "shop")["metadata"]["labels"].pop(ENFORCE)),
    ("pod-security", "Deployment shop/web", lambda api: main(api)["securityContext"].update(runAsNonRoot=False)),
    ("network-policies", "Deployment shop/web", spec("NetworkPolicy", "deny", policyTypes=["Ingress"])),
    ("network-policies", "Deployment shop/web", spec("NetworkPolicy", "deny", podSelector={"matchExpressions": [{"key": "x", "operator": "Exists"}]})),
    ("network-policies", "Deployment shop/web", spec("NetworkPolicy", "deny", egress=[{"to": [{"ipBlock": {"cidr": "0.0.0.0/0"}}]}])),
    ("rbac", "Deployment shop/web", lambda api: [pod(api).pop(key) for key in ("serviceAccountName", "serviceAccount")]),
    ("rbac", "ServiceAccount shop/web", grant(WEB, resources=["secrets"], verbs=["list"])),
    ("rbac", "ServiceAccount shop/web", grant({"kind": "Group", "name": "system:serviceaccounts"}, resources=["pods/exec"], verbs=["*"])),
    ("secrets-outside", "Deployment shop/web", lambda api: main(api).update(env=[{"name": "API_TOKEN", "value": "abc"}])),
    ("secrets-outside", "ConfigMap shop/c", lambda api: api.add(thing("v1", "ConfigMap", "c", data={"a.json": '{"db": {"password": "abc"}}'}))),
    ("secrets-outside", "ConfigMap shop/c", lambda api: api.add(thing("v1", "ConfigMap", "c", data={"a.py": 'password = "abc"'}))),
    ("resources", "Deployment shop/web", lambda api: main(api)["resources"].pop("limits")),
    ("resources", "Deployment shop/web", lambda api: main(api)["resources"]["requests"].update(cpu="0")),
    ("health-checks", "Deployment shop/web", lambda api: main(api).pop("readinessProbe")),
    ("health-checks", "Deployment shop/web", lambda api: main(api).update(livenessProbe=main(api)["readinessProbe"])),
    ("autoscaling", "Deployment shop/web", lambda api: api.remove("HorizontalPodAutoscaler")),
    ("autoscaling", "HorizontalPodAutoscaler shop/web", spec("HorizontalPodAutoscaler", maxReplicas=2)),
    (
        "autoscaling",
        "HorizontalPodAutoscaler shop/web",
        status("HorizontalPodAutoscaler", "web", {"conditions": [{"type": "ScalingActive", "status": "False"}]}),
    ),
    ("disruption-budgets", "Deployment shop/web", spec("PodDisruptionBudget", selector={"matchLabels": {"app": "other"}})),
    ("disruption-budgets", "PodDisruptionBudget shop/web", spec("PodDisruptionBudget", maxUnavailable="100%")),
    ("disruption-budgets", "PodDisruptionBudget shop/web", spec("PodDisruptionBudget", maxUnavailable=0)),
    ("zones", "cluster", lambda api: api.find("Node", "b")["metadata"]["labels"].update({ZONE: "a"})),
    ("zones", "Deployment shop/web", spec("Pod", "web-1-b", nodeName="a")),
    ("immutable-images", "Deployment shop/web", lambda api: main(api).update(image="registry.invalid:5000/web")),
    ("storage", "cluster", lambda api: api.remove("StorageClass")),
    ("storage", "Deployment shop/web", lambda api: pod(api).update(volumes=[{"name": "v", "persistentVolumeClaim": {"claimName": "gone"}}])),
    ("ingress", "Ingress shop/web", spec("Ingress", tls=[{"hosts": ["other.example.org"]}])),
    ("ingress", "HTTPRoute shop/web", spec("HTTPRoute", parentRefs=[{"name": "door"}])),
    ("ingress", "Service shop/web", spec("Service", type="LoadBalancer")),
    ("service-mesh", "cluster", spec("Pod", "web-1-b", initContainers=[])),
    ("images-scanned", "Deployment shop/web", lambda api: api.find("VulnerabilityReport")["report"].update(updateTimestamp="2026-01-01T00:00:00Z")),
    ("backups", "Namespace shop", spec("Schedule", "daily", paused=True)),
    ("backups", "Namespace shop", lambda api: api.find("Backup", "daily-1")["status"].update(phase="PartiallyFailed")),
    ("logs", "DaemonSet tools/fluent-bit", status("DaemonSet", "fluent-bit", {})),
    ("metrics", "Deployment tools/prometheus", status("Deployment", "prometheus", {})),
    ("dashboards", "Deployment tools/grafana", status("Deployment", "grafana", {})),
    ("alerts", "Deployment tools/alertmanager", status("Deployment", "alertmanager", {})),
    ("deploy-pipeline", "HelmRelease shop/shop", spec("HelmRelease", "shop", suspend=True)),
    ("secret-store", "ExternalSecret shop/from-vault", status("ExternalSecret", "from-vault", NOT_READY)),
    ("api-gateway", "Deployment tools/kong", status("Deployment", "kong", {})),
    ("single-sign-on", "Deployment tools/pinniped-server", status("Deployment", "pinniped-server", {})),
]
# These may happen outside the cluster, so their absence is no fault.
GAPS: list[tuple[str, Callable[[Api], object]]] = [
    ("images-signed", spec("ClusterPolicy", "signed", rules=[{"verifyImages": [{"failureAction": "Audit"}]}])),
    ("rollback", spec("HelmRelease", "shop", upgrade={})),
    ("catalogue", lambda api: api.remove("ResourceGraphDefinition")),
    ("alerts", lambda api: api.remove("PrometheusRule")),
    ("backups", spec("Schedule", "daily", template={"includedNamespaces": 7})),
]
HARMLESS: list[Callable[[Api], object]] = [
    grant(WEB, resources=["secrets"], verbs=["get"], resourceNames=["db"]),
    grant(WEB | {"namespace": "other"}, resources=["*"], verbs=["*"]),
    lambda api: main(api)["env"].extend([{"name": "PASSWORD_FILE", "value": "/run/p"}, {"name": "URL", "value": "postgres://a:$(DB_PASSWORD)@db/a"}]),
    lambda api: main(api).update(resources={"limits": {"cpu": "1", "memory": "1Gi"}}),
    lambda api: api.add(thing("batch/v1", "Job", "old", status={"conditions": [{"type": "Complete", "status": "True"}]})),
    lambda api: main(api).update(args=["-redis.password=none", "--tls-secret", "web-tls", 'x{secret_key="ca.crt",a="b"}']),
    lambda api: api.add(thing("v1", "ConfigMap", "code", data={"a.py": "password = given.password  # a token: text"})),
    spec("NetworkPolicy", "deny", ingress=[{"ports": [{"port": 8080}]}]),
]


def holding(api: Api) -> set[str]:
    return {key for key, one in audited(api).items() if one.state in HOLDS and not one.item.same_as}


def test_a_careful_cluster_holds_and_is_not_changed() -> None:
    api = careful()
    answers = audited(api)
    assert [one.item.number for one in answers.values()] == list(range(1, 41))
    assert holding(api) == {*JUDGES, *OF_TOOLS}
    assert {key for key, one in answers.items() if one.state is State.PROVEN} == {"pod-security", "zones"}
    assert answers["backups"].at == NOW - timedelta(days=2)
    assert all(one.fix for one in answers.values() if one.state not in HOLDS)
    assert api.writes() == []
    assert not [line for line in api.log if "/secrets" in line]


@pytest.mark.parametrize(("key", "subject", "breaks"), FAULTS)
@pytest.mark.slow
def test_a_broken_item_fails_and_names_its_object(key: str, subject: str, breaks: Callable[[Api], object]) -> None:
    breaks(api := careful())
    found = audited(api)[key]
    assert (found.state, found.facts[0].subject) == (State.FAILED, subject)
    assert found.fix


@pytest.mark.parametrize(("key", "breaks"), GAPS)
def test_a_tool_that_is_not_seen_is_unknown(key: str, breaks: Callable[[Api], object]) -> None:
    breaks(api := careful())
    assert audited(api)[key].state is State.UNKNOWN


def test_each_judge_is_broken_by_a_test() -> None:
    assert {case[0] for case in (*FAULTS, *GAPS)} == {*JUDGES, *OF_TOOLS} <= {item.key for item in ITEMS}


@pytest.mark.slow
def test_harmless_settings_are_no_faults() -> None:
    api = careful()
    for change in HARMLESS:
        change(api)
        assert holding(api) == {*JUDGES, *OF_TOOLS}


def test_a_job_without_a_token_may_have_the_default_account() -> None:
    api = careless()
    api.find("CronJob", "report")["spec"]["jobTemplate"]["spec"]["template"]["spec"]["automountServiceAccountToken"] = False
    assert [one.state for one in audited(api)["rbac"].facts if one.subject == "CronJob shop/report"] == [State.CONFIGURED]


def test_each_fault_of_careless_manifests_is_named_without_a_value() -> None:
    answers = audited(careless())
    found = {key: {one.subject.replace(" shop/", "/") for one in each.facts if one.state is State.FAILED} for key, each in answers.items() if key in JUDGES}
    lasting = {"Deployment/web", "Deployment/db", "Pod/debug"}
    every = {*lasting, "CronJob/report"}
    assert found == {
        "pod-security": {"Namespace shop", *every},
        "network-policies": every,
        "rbac": every - {"Deployment/db"} | {"ServiceAccount/db"},
        "secrets-outside": {"Deployment/web", "Deployment/db", "ConfigMap/settings"},
        "resources": every,
        "health-checks": lasting,
        "autoscaling": {"HorizontalPodAutoscaler/api"},
        "disruption-budgets": {"Deployment/web", "PodDisruptionBudget/db", "Pod/debug"},
        "zones": {"Deployment/web", "Deployment/db"},
        "immutable-images": every,
        "storage": {"Deployment/web", "Deployment/db", "PersistentVolumeClaim/files"},
        "ingress": {"Ingress/web", "Service/web"},
        "service-mesh": {"cluster"},
    }
    assert "Deployment shop/web (keeps data on a volume" in answers["autoscaling"].coverage.gaps
    assert "planted-value" not in repr(answers)


def test_an_empty_namespace_proves_nothing() -> None:
    assert holding(empty()) == set()


@pytest.mark.slow
def test_missing_rights_neither_invent_nor_hide_a_fault() -> None:
    chance, known = random.Random(1), careful()
    audited(known)
    plurals = sorted({line.partition("?")[0].rpartition("/")[2] for line in known.log if "limit=" in line})
    for _ in range(60):
        key, _subject, breaks = chance.choice(FAULTS)
        forbidden = {(plural, place) for plural in chance.sample(plurals, chance.choice([1, 3, 12])) for place in chance.choice([("", "shop"), ("",)])}
        good, bad = careful(), careful()
        breaks(bad)
        good.forbidden = bad.forbidden = forbidden
        assert [one.facts[0] for one in audited(good, wide=chance.random() < 0.5).values() if one.state is State.FAILED] == [], forbidden
        assert audited(bad)[key].state not in HOLDS, (key, forbidden)


def test_a_writable_root_is_named_and_fails_nothing() -> None:
    api = careful()
    api.find("Deployment", "web")["metadata"].setdefault("labels", {})["app.kubernetes.io/managed-by"] = "slipway"
    main(api)["securityContext"]["readOnlyRootFilesystem"] = False
    answer = audited(api)["pod-security"]
    assert answer.state is State.PROVEN
    assert "a writable root file system, which that level allows, is set for web" in answer.facts[0].text


def test_without_dry_runs_the_label_counts_as_configured() -> None:
    api = careful()
    api.faults.append(Fault("PATCH", "/pods/", 403, times=100))
    assert audited(api)["pod-security"].state is State.CONFIGURED


@pytest.mark.slow
def test_requests_do_not_grow_with_the_workloads() -> None:
    one, many = careful(), careful()
    for number in range(99):
        add_service(many, f"web{number}")
    assert holding(many) == holding(one)
    assert len(many.log) == len(one.log)
