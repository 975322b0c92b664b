# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service brings along workloads of any image, with their Services, claims and secrets."""

from __future__ import annotations

import json
import random
import re
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import account
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import running
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import admission
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import dangers
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import confined
from support import score
from support.own_manifests import IMAGE, check, claim, database, deployment, pod, refusal, render, service, thing

MONGO = f"localhost:5001/docker.io/library/mongo@{score.DIGEST}"
WITH_SECRETS = {"key": {"omit": ["Secret"]}, "ours": {"secrets": ["DB_PASSWORD", "STRIPE_KEY"]}}


def leading_to(name: str, app: str, **spec: Any) -> dict[str, Any]:
    return thing("Service", name, spec={"selector": {"app": app}, "ports": [{"port": 80, "targetPort": 8080}], **spec})


def from_secret(name: str, key: str) -> dict[str, Any]:
    return {"name": name, "valueFrom": {"secretKeyRef": {"name": "db", "key": key}}}


def sources(container: dict[str, Any]) -> dict[str, str]:
    entries = {each["name"]: each.get("valueFrom", {}).get("secretKeyRef") for each in container.get("env", ())}
    return {name: entry["name"] for name, entry in entries.items() if entry}


def template(rendered: Any) -> dict[str, Any]:
    return score.only(rendered, "StatefulSet")["spec"]["template"]


def test_a_database_keeps_its_addresses_and_gets_saved_claims(tmp_path: Path) -> None:
    policy = {"whenDeleted": "Delete", "whenScaled": "Delete"}
    item = service(tmp_path, [deployment(), *database(replicas=2, persistentVolumeClaimRetentionPolicy=policy)])
    rendered = render(item | {"processes": {"db": {"replicas": 3}}})
    stateful = score.only(rendered, "StatefulSet", "db")["spec"]
    assert (stateful["serviceName"], stateful["replicas"]) == ("db", 3)
    assert "persistentVolumeClaimRetentionPolicy" not in stateful
    assert score.only(rendered, "Service", "db")["spec"]["clusterIP"] == "None"
    assert [each["claim"] for each in rendered.volumes] == ["data-db-0", "data-db-1", "data-db-2"]
    assert score.only(rendered, "PersistentVolumeClaim", "data-db-2")["spec"] == claim("data")["spec"]
    assert MONGO in admission.images_in(rendered.definitions)
    assert template(rendered)["spec"]["securityContext"]["runAsNonRoot"]
    assert all(account.may_write(each, "hello") for each in rendered.definitions)
    assert not confined.guarded(rendered.definitions, "hello")
    assert running.containers_in(rendered.definitions)["shop"]["db/mongo"] == score.DIGEST


def test_a_release_of_the_service_does_not_restart_its_database(tmp_path: Path) -> None:
    objects = [deployment(), *database({"env": [from_secret("DB_PASSWORD", "password")]})]
    before = render(service(tmp_path, objects, **WITH_SECRETS))
    containers = {"app": {"image": ".", "variables": {"MODE": "new"}, "resources": {"limits": {"memory": "3Gi"}}}}
    ours = {"secrets": ["DB_PASSWORD", "OTHER"], "user": 1234}
    after = render(service(tmp_path, objects, {"omit": ["Secret"]}, ours, containers=containers))
    assert template(before) == template(after)
    assert pod(before) != pod(after)
    assert "shop-db-password=" in template(after)["metadata"]["annotations"][parts.SECRET_VERSIONS]


def allows(policies: list[Any], way: str, own: dict[str, str], peer: dict[str, str]) -> bool:
    rules = [rule for each in policies if selects(each["podSelector"], own) for rule in each.get(way, ())]
    peers = [each for rule in rules for each in rule["from" if way == "ingress" else "to"]]
    return any(set(each) == {"podSelector"} and selects(each["podSelector"], peer) for each in peers)


@pytest.mark.parametrize("seed", range(12))
def test_services_lead_to_the_same_pods_and_only_the_own_pods_reach_them(tmp_path: Path, seed: int) -> None:
    dice, workloads = random.Random(seed), [deployment("front")]
    for name in ("one", "two", "three"):
        workload = deployment(name, {"image": dice.choice([IMAGE, "mongo:8"])})
        workload["spec"]["template"]["metadata"]["labels"]["acme.org/tier"] = dice.choice("ab")
        workloads.append(workload | {"kind": dice.choice(["Deployment", "StatefulSet"])})
    written = {each["metadata"]["name"]: labels.of(labels.template(each)) for each in workloads}
    selectors = [dict([dice.choice(sorted(own.items()))]) for own in written.values()]
    services = [leading_to(f"name-{number}", "", selector=each) for number, each in enumerate(selectors)]
    shop = service(tmp_path / "a", [*workloads, *services], {"main": "front"}, {"migrate": {"command": ["migrate"]}})
    other = service(tmp_path / "b", [deployment("front")], name="other", resources={"shop": {"type": "service"}})
    found = render(shop, other).definitions

    pods = [labels.of(labels.template(each)) for each in found if each["kind"] in ("Deployment", "StatefulSet", "Job")]
    for each in services:
        (made,) = [one["spec"] for one in found if parts.id_of(one) == parts.id_of(each)]
        wanted = [name for name, own in written.items() if each["spec"]["selector"].items() <= own.items()]
        assert sorted(own["app"] for own in pods if made["selector"].items() <= own.items()) == sorted(wanted)
    policies = [each["spec"] for each in found if each["kind"] == "NetworkPolicy"]
    for callee in (each for each in pods if labels.PROCESS in each):
        for caller in pods:
            assert allows(policies, "ingress", callee, caller) == (caller[labels.NAME] == "shop")
            assert allows(policies, "egress", caller, callee) == (caller[labels.NAME] == "shop")


def test_the_mesh_admits_the_own_pods_and_the_migration(tmp_path: Path) -> None:
    item = service(tmp_path, [deployment(), *database()], ours={"migrate": {"command": ["migrate"]}})
    rendered = render(item, mesh={"mode": "strict"})
    (rule,) = score.only(rendered, "AuthorizationPolicy", "shop.inside")["spec"]["rules"]
    assert rule == {"from": [{"source": {"serviceAccounts": ["hello/shop"]}}]}
    for kind in ("StatefulSet", "Job"):
        assert labels.of(labels.template(score.only(rendered, kind)))["istio.io/dataplane-mode"] == "ambient"


@pytest.mark.parametrize(
    ("written", "expected"),
    [
        ("db-0.db.prod.svc.cluster.local:27017", "db-0.db.hello.svc.cluster.local:27017"),
        ("mongodb://db.prod/shop", "mongodb://db.hello/shop"),
        ("db.prod.example.com", "db.prod.example.com"),
        ("other-db.prod.svc", "other-db.prod.svc"),
        ("db.shared.svc", "db.shared.svc"),
    ],
)
def test_an_address_follows_into_the_environments_namespace(tmp_path: Path, written: str, expected: str) -> None:
    container = {"args": [written], "envFrom": [{"configMapRef": {"name": "settings"}}]}
    objects = [deployment(container=container), thing("ConfigMap", "settings", data={"DB": written}), *database()]
    for each in objects:
        each["metadata"]["namespace"] = "prod"
    rendered = render(service(tmp_path, objects))
    assert pod(rendered)["containers"][0]["args"] == [expected]
    assert score.only(rendered, "ConfigMap")["data"] == {"DB": expected}
    assert ("in the namespace" in str(check({"source": str(tmp_path)}).warnings)) == ("shared" in written)


def test_another_image_gets_only_the_secrets_that_it_asks_for(tmp_path: Path) -> None:
    exporter = {"name": "exporter", "image": "exporter:1", "envFrom": [{"secretRef": {"name": "db"}}]}
    web = deployment(container={"env": [from_secret("DB_PASSWORD", "PASSWORD")]})
    web["spec"]["template"]["spec"]["containers"].append(exporter)
    secret = thing("Secret", "db", stringData={"PASSWORD": "", "SPARE": ""})
    item = service(tmp_path, [web, secret, *database({"env": [from_secret("ROOT", "PASSWORD")]})], **WITH_SECRETS)
    rendered = render(item)
    assert sources(pod(rendered)["containers"][1]) == {"PASSWORD": "shop-db-password"}
    assert sources(template(rendered)["spec"]["containers"][0]) == {"ROOT": "shop-db-password"}
    assert "stripe" not in json.dumps(template(rendered))
    assert "exporter does not get SPARE" in str(check(item).warnings)
    lacking = service(tmp_path, [web, *database({"env": [from_secret("ROOT", "other")]})], **WITH_SECRETS)
    assert "list ROOT under `metadata.slipway.secrets`" in refusal(lacking)


@pytest.mark.parametrize("in_files", [[], [thing("Secret", "shared")]], ids=["absent", "generated"])
def test_a_shared_secret_without_keys_stands_for_the_listed_secrets(tmp_path: Path, in_files: list[Any]) -> None:
    whole = {"envFrom": [{"secretRef": {"name": "shared"}}]}
    web = deployment(container=whole | {"env": [from_secret("STRIPE_KEY", "key")]})
    item = service(tmp_path, [web, *in_files, *database(whole)], **WITH_SECRETS)
    assert sources(template(render(item))["spec"]["containers"][0]) == {"DB_PASSWORD": "shop-db-password"}
    alone = service(tmp_path, [deployment(), *in_files, *database(whole)], **WITH_SECRETS)
    assert "shop-db-password" not in json.dumps(template(render(alone)))
    with pytest.raises(InvalidInput, match="would get nothing of the Secret shared"):
        dangers.settle(check(alone).warnings, restoring=False)


def test_a_file_of_score_yaml_stands_in_for_a_mounted_secret(tmp_path: Path) -> None:
    stateful, address = database({"volumeMounts": [{"name": "login", "mountPath": "/login"}]})
    stateful["spec"]["template"]["spec"]["volumes"] = [{"name": "login", "secret": {"secretName": "db"}}]
    files = {path: {"content": "${resources.password.value}"} for path in ("/login/password", "/login-of-app")}
    more = {"containers": {"app": {"image": ".", "files": files}}, "resources": {"password": {"type": "secret"}}}
    spec = template(render(service(tmp_path, [deployment(), stateful, address], {"omit": ["Secret"]}, **more)))["spec"]
    mounts = {each["mountPath"]: each["name"] for each in spec["containers"][0]["volumeMounts"]}
    assert set(mounts) == {"/tmp", "/login/password"}
    assert set(mounts.values()) == {each["name"] for each in spec["volumes"]}


def test_the_claim_of_a_further_deployment_limits_only_that_one(tmp_path: Path) -> None:
    volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": "index"}}]
    mounts = [{"name": "data", "mountPath": "/data"}]
    search = deployment("search", {"image": "search:1", "volumeMounts": mounts}, {"volumes": volumes})
    item = service(tmp_path, [deployment(replicas=3), search, claim("index"), leading_to("search", "search")])
    rendered = render(item)
    strategies = [score.only(rendered, "Deployment", name)["spec"]["strategy"] for name in ("shop", "shop-search")]
    assert [each["type"] for each in strategies] == ["RollingUpdate", "Recreate"]
    assert labels.of(score.only(rendered, "PersistentVolumeClaim"))[labels.COMPANION] == labels.WITH_DATA
    assert "only one pod can use the claim index" in refusal(item | {"processes": {"search": {"replicas": 2}}})


def test_nothing_exposes_a_further_workload(tmp_path: Path) -> None:
    exposed = leading_to("admin", "admin", type="NodePort", ports=[{"port": 80, "nodePort": 30080}])
    backend = {"service": {"name": "admin", "port": {"number": 80}}}
    ingress = thing("Ingress", "shop", spec={"rules": [{"http": {"paths": [{"path": "/admin", "backend": backend}]}}]})
    objects = [deployment(), deployment("admin"), exposed, ingress]
    assert "type: route" not in refusal(service(tmp_path, objects, {"main": "shop"}))
    item = service(tmp_path, objects, {"main": "shop", "omit": ["Ingress"]})
    spec = score.only(render(item), "Service", "admin")["spec"]
    assert (spec["type"], spec["ports"]) == ("ClusterIP", [{"port": 80, "protocol": "TCP", "targetPort": 80}])
    assert all(text in str(check(item).warnings) for text in ("becomes a ClusterIP", "sent /admin to the Service"))


def test_names_that_are_taken_are_refused(tmp_path: Path) -> None:
    first, second = (service(tmp_path / name, [deployment(), *database()], name=name) for name in ("one", "two"))
    assert "two services create the same" in refusal(first, second)
    named = service(tmp_path, [deployment(), database()[0], leading_to("shop", "db")])
    assert "has the name of Slipway's own Service" in refusal(named)


@pytest.mark.parametrize("key", ["istio.io/dataplane-mode", "slipway.platform/process", "pod-template-hash"])
def test_a_label_that_steers_the_platform_is_refused(tmp_path: Path, key: str) -> None:
    web = deployment()
    web["spec"]["template"]["metadata"]["labels"][key] = "none"
    assert key in refusal(service(tmp_path, [web]))


@pytest.mark.parametrize("hooks", ["pre-install", "post-install", "post-install,pre-upgrade"])
def test_only_a_hook_of_each_upgrade_is_the_migration(tmp_path: Path, hooks: str) -> None:
    job = thing("Job", "setup", "batch/v1", spec={"template": deployment("setup")["spec"]["template"]})
    job["metadata"]["annotations"] = {"helm.sh/hook": hooks}
    item = service(tmp_path, [deployment(), job])
    assert score.only(render(item), "Job") if "upgrade" in hooks else "only once" in refusal(item)


def shell(script: str) -> dict[str, Any]:
    return {"exec": {"command": ["/bin/sh", "-c", script]}}


def with_hook(folder: Path, hook: Any, **settings: Any) -> Any:
    web = deployment(container=hook and {"lifecycle": {"preStop": hook}}, pod={"terminationGracePeriodSeconds": 30})
    route = {"type": "route", "params": {"host": "${resources.dns.host}", "port": "http"}}
    return service(folder, [web], resources={"dns": {"type": "dns"}, "web": route}, **settings)


BALANCED = score.GATEWAY | {"cidrs": ["10.0.0.0/16"]}


@pytest.mark.parametrize(
    ("hook", "released"),
    [
        (None, {"sleep": {"seconds": 40}}),
        ({"sleep": {"seconds": 5}}, {"sleep": {"seconds": 40}}),
        (shell("sleep 5"), {"sleep": {"seconds": 40}}),
        ({"sleep": {"seconds": 50}}, {"sleep": {"seconds": 50}}),
        (shell("sleep 5; nginx -s quit"), shell("sleep 40; nginx -s quit")),
        (shell("/bin/sleep 15s\nkill -15 1\n"), shell("/bin/sleep 40s\nkill -15 1\n")),
        (shell("sleep 5 && get 'a&b' 2>&1"), shell("sleep 40 && get 'a&b' 2>&1")),
        (shell("sleep 60 && nginx -s quit"), shell("sleep 60 && nginx -s quit")),
    ],
)
def test_behind_a_load_balancer_the_pause_adds_to_the_grace(tmp_path: Path, hook: Any, released: Any) -> None:
    item = with_hook(tmp_path, hook)
    rendered = render(item, gateway=BALANCED)
    assert pod(rendered)["terminationGracePeriodSeconds"] == 70
    assert pod(rendered)["containers"][0]["lifecycle"]["preStop"] == released
    assert "replaces the pause" not in str(rendered.warnings)
    assert pod(render(item))["terminationGracePeriodSeconds"] == 30


def released_hook(item: Any) -> Any:
    rendered = render(item, gateway=BALANCED)
    dangers.settle(rendered.warnings, restoring=False)
    return pod(rendered)["containers"][0]["lifecycle"]["preStop"]


@pytest.mark.parametrize(
    "hook",
    [
        shell("stop; sleep 50"),
        shell("sleep 50 & stop"),
        shell("sleep 5 && stop &"),
        {"exec": {"command": ["sh", "-c", "sleep", "60"]}},
        {"exec": {"command": ["sleep 60"]}},
        {"httpGet": {"port": 80}},
    ],
)
def test_a_hook_that_would_lose_requests_is_refused_with_two_ways_out(tmp_path: Path, hook: Any) -> None:
    with pytest.raises(InvalidInput, match="replaces the pause") as refused:
        released_hook(with_hook(tmp_path, hook))
    (entry,) = re.findall(r'add "([^"]+)" to `omit`', str(refused.value))
    (container,) = re.findall(r"`missing_pause: \[(\w+)\]`", str(refused.value))
    assert released_hook(with_hook(tmp_path, hook, key={"omit": [entry]})) == {"sleep": {"seconds": 40}}
    assert released_hook(with_hook(tmp_path, hook, ours={"waivers": {"missing_pause": [container]}})) == hook
