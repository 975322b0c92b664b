# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All that is not known to be safe is refused in the first check, in one list, with file, object and advice."""

from __future__ import annotations

import copy
import random
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import account
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from support import score
from support.own_manifests import IMAGE, check, database, deployment, put, refusal, render, service, thing

UNSAFE_PODS = [
    {"hostNetwork": True},
    {"hostIPC": True},
    {"nodeName": "one"},
    {"priorityClassName": "system-node-critical"},
    {"tolerations": [{"operator": "Exists"}]},
    {"automountServiceAccountToken": True},
    {"serviceAccountName": "other"},
    {"imagePullSecrets": [{"name": "other"}]},
    {"securityContext": {"runAsUser": 0}},
    {"securityContext": {"seccompProfile": {"type": "Unconfined"}}},
    {"volumes": [{"name": "a", "hostPath": {"path": "/srv"}}]},
    {"volumes": [{"name": "a", "secret": {"secretName": "other-db"}}]},
    {"volumes": [{"name": "a", "configMap": {"name": "other"}}]},
    {"volumes": [{"name": "a", "persistentVolumeClaim": {"claimName": "other-files"}}]},
    {"volumes": [{"name": "a", "projected": {"sources": [{"secret": {"name": "other-db"}}]}}]},
    {"volumes": [{"name": "a", "projected": {"sources": [{"serviceAccountToken": {"path": "t"}}]}}]},
    {"initContainers": [{"name": "a", "image": "busybox", "securityContext": {"privileged": True}}]},
]
UNSAFE_CONTAINERS = [
    {"securityContext": {"allowPrivilegeEscalation": True}},
    {"securityContext": {"runAsNonRoot": False}},
    {"securityContext": {"capabilities": {"add": ["NET_ADMIN"]}}},
    {"securityContext": {"capabilities": {"drop": ["CHOWN"]}}},
    {"ports": [{"containerPort": 80, "hostPort": 80}]},
    {"envFrom": [{"secretRef": {"name": "other-db"}}]},
    {"env": [{"name": "A", "valueFrom": {"secretKeyRef": {"name": "other-db", "key": "uri", "optional": True}}}]},
    {"env": [{"name": "A", "valueFrom": {"configMapKeyRef": {"name": "other", "key": "a"}}}]},
]
KINDS = [
    "ClusterRoleBinding",
    "Role",
    "CustomResourceDefinition",
    "Namespace",
    "NetworkPolicy",
    "DaemonSet",
    "Pod",
    "Widget",
]


def test_each_fault_has_its_line_in_one_list(tmp_path: Path) -> None:
    workers = [deployment(f"pod{number}", pod=each) for number, each in enumerate(UNSAFE_PODS)]
    workers += [deployment(f"container{number}", each) for number, each in enumerate(UNSAFE_CONTAINERS)]
    exposed = thing("Service", "open", spec={"type": "NodePort", "selector": {"app": "shop"}})
    job = thing("Job", "seed", "batch/v1", spec={"template": deployment()["spec"]["template"]})
    wrong = [*workers, *(thing(kind, "one") for kind in KINDS), exposed, job]
    wrong.append(database(updateStrategy={"type": "OnDelete"})[0])
    wrong.append(thing("ConfigMap", "unused"))
    second = service(tmp_path / "b", [deployment(pod={"hostPID": True})], name="second")
    with pytest.raises(InvalidInput) as raised:
        check(service(tmp_path / "a", [deployment(), *wrong], {"main": "shop"}), second)
    problems = raised.value.facts["problems"]
    named = {each["path"].split()[0] for each in problems if each["file"] == str(tmp_path / "a/k8s/all.yaml")}
    assert named == {f"{each['kind']}/{each['metadata']['name']}" for each in wrong}
    assert all(each["hint"] for each in problems)
    assert str(tmp_path / "b/k8s/all.yaml") in raised.value.message


def path_to(path: str, backend: str = "shop", kind: str = "Prefix") -> dict[str, Any]:
    return {"path": path, "pathType": kind, "backend": {"service": {"name": backend, "port": {"number": 80}}}}


@pytest.mark.parametrize("seed", range(20))
def test_printed_routes_let_in_no_more_than_the_ingress(tmp_path: Path, seed: int) -> None:
    dice = random.Random(seed)
    paths = {
        host: [
            path_to(path, dice.choice(["shop", "shop", "other"]), dice.choice(["Prefix", "Prefix", "Exact"]))
            for path in dice.sample(["/api", "/admin", "/files", "/v[0-9]+"], 3)
        ]
        for host in ["a.example.com", "b.example.com"][: dice.randint(1, 2)]
    }
    rules = [{"host": host, "http": {"paths": listed}} for host, listed in paths.items()]
    said = refusal(service(tmp_path, [deployment(), thing("Ingress", "shop", spec={"rules": rules})]))
    for path in {each["path"] for listed in paths.values() for each in listed}:
        is_open = all(path_to(path) in listed for listed in paths.values()) and "[" not in path
        assert (f'path: "{path}"' in said) == is_open
        assert path in said


def test_the_rules_of_all_ingresses_count_together(tmp_path: Path) -> None:
    def ingress(name: str, host: str, path: str, backend: str = "shop") -> dict[str, Any]:
        return thing("Ingress", name, spec={"rules": [{"host": host, "http": {"paths": [path_to(path, backend)]}}]})

    two_hosts = [ingress("api", "api.example.com", "/v1"), ingress("ops", "ops.example.com", "/")]
    said = refusal(service(tmp_path, [deployment(), *two_hosts]))
    assert ("type: route" in said, "other paths or rewrites for each host" in said) == (False, True)
    blocked = [ingress("all", "example.com", "/"), ingress("deny", "example.com", "/actuator", "deny-all")]
    assert "the rule that sends /actuator elsewhere" in refusal(service(tmp_path, [deployment(), *blocked]))


def test_a_metric_in_the_form_of_an_old_autoscaler_is_refused(tmp_path: Path) -> None:
    metric = {"type": "Resource", "resource": {"name": "cpu", "targetAverageUtilization": 80}}
    spec = {"scaleTargetRef": {"kind": "Deployment", "name": "shop"}, "maxReplicas": 3, "metrics": [metric]}
    autoscaler = thing("HorizontalPodAutoscaler", "shop", "autoscaling/v2", spec=spec)
    assert "write it under `target`" in refusal(service(tmp_path, [deployment(), autoscaler]))


def test_a_printed_route_keeps_a_rewrite_and_a_private_class_is_named(tmp_path: Path) -> None:
    spec = {"ingressClassName": "internal", "rules": [{"http": {"paths": [path_to("/api(/|$)(.*)")]}}]}
    ingress = thing("Ingress", "shop", spec=spec)
    ingress["metadata"]["annotations"] = {"nginx.ingress.kubernetes.io/rewrite-target": "/$2"}
    said = refusal(service(tmp_path, [deployment(), ingress]))
    assert 'path: "/api", port: PORT, rewrite: "/"' in said
    assert "rewrite-target" not in said
    warnings = check(service(tmp_path, [deployment(), ingress], {"omit": ["Ingress"]})).warnings
    assert all("the class internal" in text for text in (said, "".join(warnings)))


def test_an_ingress_prints_its_route_and_never_loses_an_annotation_in_silence(tmp_path: Path) -> None:
    ingress = thing("Ingress", "shop", spec={"rules": [{"http": {"paths": [path_to("/api")]}}]})
    ingress["metadata"]["annotations"] = {"nginx.ingress.kubernetes.io/whitelist-source-range": "10.0.0.0/8"}
    said = refusal(service(tmp_path, [deployment(), ingress]))
    for text in ("type: route", 'path: "/api"', "whitelist-source-range", "add Ingress/shop to `omit`"):
        assert text in said
    warnings = check(service(tmp_path, [deployment(), ingress], {"omit": ["Ingress", "Ingres"]})).warnings
    assert [any(word in text for text in warnings) for word in ("whitelist-source-range", "Ingres matches no")] == [
        True,
        True,
    ]


@pytest.mark.parametrize(
    ("more", "expected"),
    [
        ({"key": {"image": "acme/other"}}, f"they have: {IMAGE}"),
        ({"key": {"values": ["a.yaml"]}}, "does not go with `files`"),
        (
            {"ours": {"rollout": {"strategy": "canary"}}},
            "rollout.strategy: a service with its own manifests can't have this",
        ),
        ({"ours": {"login": []}}, "login: a service with its own manifests can't have this"),
        ({"containers": {"app": {"image": ".", "args": ["a"]}}}, "args: the manifests describe the pods"),
        ({"service": {"ports": {"web": {"port": 81}}}}, "http: {port: 80, targetPort: 8080}"),
    ],
)
def test_score_yaml_must_fit_the_files(tmp_path: Path, more: dict[str, Any], expected: str) -> None:
    port = thing("Service", "shop", spec={"selector": {"app": "shop"}, "ports": [{"port": 80, "targetPort": 8080}]})
    assert expected in refusal(service(tmp_path, [deployment(), port], **more))


def test_a_mistake_in_score_yaml_hides_no_refusal(tmp_path: Path) -> None:
    canary = service(tmp_path / "a", [deployment(), thing("Role", "one")], ours={"rollout": {"strategy": "canary"}})
    misspelled = service(tmp_path / "b", [deployment()], name="second", resouces={})
    sound = service(tmp_path / "c", [deployment(), thing("Role", "other")], name="third")
    said = refusal(canary, misspelled, sound)
    assert [text for text in ("rollout.strategy", "resouces", "Role/one", "Role/other") if text not in said] == []


def test_an_overlay_has_its_plugins_and_remote_bases_in_one_list(tmp_path: Path) -> None:
    overlay = {"generators": ["plugin.yaml"], "patches": "wrong", "resources": ["https://example.com/base"]}
    put(tmp_path, {"overlay/kustomization.yaml": [overlay]})
    said = refusal(service(tmp_path, key={"kustomize": "overlay"}))
    assert [text for text in ("generators", "patches", "example.com/base") if text not in said] == []


def test_a_subfolder_is_not_left_out_in_silence(tmp_path: Path) -> None:
    put(tmp_path, {"k8s/jobs/nightly/a.yaml": [thing("Role", "a")], "k8s/notes/README.md": "text"})
    put(tmp_path, {"k8s/prod/all.yaml": [deployment()], "k8s/laptop/compose.yaml": "services: {web: {build: .}}"})
    warnings = check(service(tmp_path, [deployment()], {"variants": {"prod": {"files": "k8s/prod"}}})).warnings
    (warning,) = [text for text in warnings if "are not released" in text]
    assert "k8s/jobs" in warning
    assert "k8s/jobs" not in str(check(service(tmp_path, [deployment()], {"files": ["k8s/all.yaml"]})).warnings)


@pytest.mark.parametrize(
    ("name", "value", "warns"),
    [("PGHOST", "db", True), ("URL", "redis://db/0", True), ("PGDATABASE", "db", False), ("REPLACED_HOST", "db", False)],
)
def test_the_address_of_an_omitted_workload_gets_a_warning(tmp_path: Path, name: str, value: str, warns: bool) -> None:
    caller = deployment(container={"env": [{"name": name, "value": value}]})
    database = [deployment("db", {"image": "postgres:17"}), thing("Service", "db", spec={"selector": {"app": "db"}})]
    containers = {"app": {"image": ".", "variables": {"REPLACED_HOST": "elsewhere"}}}
    item = service(tmp_path, [caller, *database], {"omit": ["Deployment/db"]}, containers=containers)
    assert any("Service/db" in text for text in check(item).warnings) == warns


def test_an_old_autoscaler_and_a_worker_need_no_edit(tmp_path: Path) -> None:
    scaling = {"scaleTargetRef": {"kind": "Deployment", "name": "shop"}, "maxReplicas": 3}
    old = thing("HorizontalPodAutoscaler", "shop", "autoscaling/v1", spec=scaling)
    old["spec"]["targetCPUUtilizationPercentage"] = 60
    port = thing("Service", "shop", spec={"selector": {"app": "shop"}})
    rendered = render(service(tmp_path, [deployment("shop-worker"), deployment(), port, old]))
    (metric,) = score.only(rendered, "HorizontalPodAutoscaler")["spec"]["metrics"]
    assert metric["resource"]["target"]["averageUtilization"] == 60


def test_the_inventory_cannot_ask_for_a_canary(tmp_path: Path) -> None:
    assert "can't have the strategy canary" in refusal(
        service(tmp_path, [deployment()]) | {"rollout": {"strategy": "canary"}},
    )


def places(value: Any) -> Iterator[tuple[Any, Any]]:
    for key, each in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        yield value, key
        yield from places(each)


def sample() -> list[Any]:
    selector = {"matchExpressions": [{"key": "app", "operator": "In", "values": ["shop"]}]}
    container = {
        "ports": [{"name": "http", "containerPort": 8080}],
        "env": [{"name": "A", "valueFrom": {"configMapKeyRef": {"name": "settings", "key": "A"}}}],
        "envFrom": [{"configMapRef": {"name": "settings"}}],
        "resources": {"requests": {"cpu": 0.1}, "limits": {"memory": "1Gi"}},
        "securityContext": {"runAsUser": 5, "capabilities": {"drop": ["ALL"]}},
        "volumeMounts": [{"name": "data", "mountPath": "/data"}],
    }
    volumes = [
        {"name": "data", "persistentVolumeClaim": {"claimName": "data"}},
        {"name": "tmp", "emptyDir": {"sizeLimit": "1Mi"}},
    ]
    web = deployment(
        container=container,
        pod={"volumes": volumes, "topologySpreadConstraints": [{"topologyKey": "z", "labelSelector": selector}]},
    )
    job = {"schedule": "0 3 * * *", "jobTemplate": {"spec": {"template": deployment("tidy")["spec"]["template"]}}}
    return [
        web,
        *database({"image": f"mongo@{score.DIGEST}", "envFrom": [{"configMapRef": {"name": "settings"}}]}),
        thing("CronJob", "tidy", "batch/v1", spec=job),
        thing("ConfigMap", "settings", data={"A": "1"}),
        thing("Service", "shop", spec={"selector": {"app": "shop"}, "ports": [{"port": 80, "targetPort": "http"}]}),
        thing(
            "PersistentVolumeClaim",
            "data",
            spec={"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}},
        ),
        thing(
            "PodDisruptionBudget",
            "shop",
            "policy/v1",
            spec={"selector": copy.deepcopy(selector), "minAvailable": 1},
        ),
        thing(
            "HorizontalPodAutoscaler",
            "shop",
            "autoscaling/v2",
            spec={"scaleTargetRef": {"kind": "Deployment", "name": "shop"}, "maxReplicas": 3},
        ),
    ]


def damaged(seed: int) -> list[Any]:
    dice, objects = random.Random(seed), sample()
    holder, key = dice.choice(list(places(objects)))
    if dice.random() < 0.3:
        extra, is_pod = dice.choice(
            [*((each, True) for each in UNSAFE_PODS), *((each, False) for each in UNSAFE_CONTAINERS)],
        )
        spec = objects[0]["spec"]["template"]["spec"]
        (spec if is_pod else spec["containers"][0]).update(copy.deepcopy(extra))
    holder[key] = copy.deepcopy(
        dice.choice([None, "", "other", 0, 7, True, [], {}, ["a"], [{}], {"name": "other"}, {"a": ["b"]}]),
    )
    return objects


@pytest.mark.parametrize("seed", range(60))
def test_damaged_files_are_refused_or_give_restricted_pods(tmp_path: Path, seed: int) -> None:
    item = service(tmp_path, damaged(seed) if seed else sample())
    settings = {"shared_storage_class": "shared", "log_storage": "1Gi"}
    try:
        found = score.render([item], images=score.images("shop"), settings=settings).definitions
    except InvalidInput:
        assert seed, "the sample is valid"
        return
    assert all(account.may_write(each, "hello") for each in found)
    names = {each["metadata"]["name"] for each in found}
    for spec in (holder for holder, key in places(found) if key == "containers"):
        assert (spec["serviceAccountName"], spec["automountServiceAccountToken"]) == ("shop", False)
        assert spec["securityContext"]["runAsNonRoot"]
        for each in spec["containers"]:
            assert each["securityContext"]["allowPrivilegeEscalation"] is False
            assert "ALL" in each["securityContext"]["capabilities"]["drop"]
        for holder, key in places(spec):
            assert key not in (
                "hostPath",
                "hostPort",
                "secret",
                "secretRef",
                "secretKeyRef",
                "serviceAccountToken",
                "nodeName",
            )
            assert key not in ("configMap", "configMapRef", "configMapKeyRef") or holder[key]["name"] in names
            assert key != "claimName" or holder[key] in names
