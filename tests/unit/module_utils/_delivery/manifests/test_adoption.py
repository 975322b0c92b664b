# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A team's objects join the release with all that they set, and with the fields that they lack."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import account
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import requests
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import served
from support import score
from support.own_manifests import BOARD, IMAGE, check, deployment, pod, put, refusal, render, repository, service, thing

BUILT = f"localhost:5001/shop@{score.DIGEST}"


def test_later_steps_find_the_service_in_plain_files() -> None:
    found = render({"source": str(BOARD / "score-plain.yaml")}).definitions
    assert served.versions(found) == {"board": served.Served(f"localhost:5001/board@{score.DIGEST}", "sha-1234567")}
    [request] = requests.of(parts.deployments(found)["board"], found)
    assert (request.host, request.port) == ("board.localhost", 8080)
    assert all(account.may_write(each, "hello") and parts.service_of(each) == "board" for each in found)


def test_the_digest_replaces_the_own_image_and_others_are_imported(tmp_path: Path) -> None:
    containers = [{"name": "proxy", "image": "nginx:1.27"}, {"name": "app", "image": f"{IMAGE}:"}]
    web = deployment(
        pod={"containers": containers, "initContainers": [{"name": "fill", "image": f"{IMAGE}@{score.DIGEST}"}]},
    )
    worker = deployment("shop-mail", pod={"initContainers": [{"name": "wait", "image": f"{IMAGE}-tools:2"}]})
    item = service(tmp_path, [web, worker], {"main": "shop"})
    assert [each["image"] for each in check(item).images] == ["docker.io/library/nginx:1.27", f"{IMAGE}-tools:2"]
    rendered = render(item)
    images = [each["image"] for each in (*pod(rendered)["containers"], *pod(rendered)["initContainers"])]
    assert images == [BUILT, f"localhost:5001/docker.io/library/nginx@{score.DIGEST}", BUILT]
    assert parts.process_of(score.only(rendered, "Deployment", "shop-mail")) == "mail"


def test_the_digest_replaces_a_placeholder_for_the_own_image_alone(tmp_path: Path) -> None:
    own, key = {"image": "${IMAGE}:${TAG}"}, {"image": "${IMAGE}"}
    assert pod(render(service(tmp_path, [deployment(container=own)], key)))["containers"][0]["image"] == BUILT
    other = {"initContainers": [{"name": "wait", "image": "${TOOLS}"}]}
    assert "has a placeholder" in refusal(service(tmp_path, [deployment(container=own, pod=other)], key))


def test_missing_fields_are_filled_in_and_written_ones_stay(tmp_path: Path) -> None:
    container = {
        "securityContext": {"capabilities": {"add": ["NET_BIND_SERVICE"]}},
        "resources": {"limits": {"memory": "1Gi"}},
    }
    written = deployment(container=container, pod={"securityContext": {"runAsUser": 7}, "tolerations": []}, replicas=4)
    rendered = render(service(tmp_path, [written]))
    security, [program] = pod(rendered)["securityContext"], pod(rendered)["containers"]
    assert (security["runAsUser"], security["fsGroup"], security["runAsNonRoot"]) == (7, 7, True)
    capabilities = {"add": ["NET_BIND_SERVICE"], "drop": ["ALL"]}
    assert program["securityContext"] == {"allowPrivilegeEscalation": False, "capabilities": capabilities}
    assert program["resources"]["limits"]["memory"] == "1Gi"
    assert program["readinessProbe"]["tcpSocket"] == {"port": 8080}
    assert score.only(rendered, "Deployment")["spec"]["replicas"] == 4


def test_the_inventory_and_patches_come_before_the_files(tmp_path: Path) -> None:
    item = service(tmp_path, [deployment(container={"env": [{"name": "MODE", "value": "files"}]}, replicas=4)])
    item |= {"replicas": 3, "variables": {"MODE": "inventory"}, "resources": {"limits": {"memory": "2Gi"}}}
    rendered = render(item, patches=[{"kind": "Pod", "merge": {"spec": {"priorityClassName": "high"}}}])
    [program] = pod(rendered)["containers"]
    assert "MODE" not in [each["name"] for each in program["env"]]
    assert score.only(rendered, "ConfigMap")["data"] == {"MODE": "inventory"}
    assert (program["resources"]["limits"]["memory"], pod(rendered)["priorityClassName"]) == ("2Gi", "high")
    assert score.only(rendered, "Deployment")["spec"]["replicas"] == 3


def test_a_changed_config_map_gets_another_name_and_new_pods(tmp_path: Path) -> None:
    def named(value: str) -> str:
        web = deployment(container={"envFrom": [{"configMapRef": {"name": "settings"}}]})
        rendered = render(service(tmp_path, [web, thing("ConfigMap", "settings", data={"A": value})]))
        name = score.only(rendered, "ConfigMap")["metadata"]["name"]
        assert pod(rendered)["containers"][0]["envFrom"] == [{"configMapRef": {"name": name}}]
        return name

    assert named("1") == named("1") != named("2")


def test_a_resource_replaces_the_teams_secret(tmp_path: Path) -> None:
    env = [{"name": "URL", "valueFrom": {"secretKeyRef": {"name": "db", "key": "url"}}}]
    container = {
        "env": env,
        "envFrom": [{"secretRef": {"name": "db"}}],
        "volumeMounts": [{"name": "db", "mountPath": "/db"}],
    }
    web = deployment(
        container=container,
        pod={"volumes": [{"name": "db", "projected": {"sources": [{"secret": {"name": "db"}}]}}]},
    )
    more = {
        "containers": {"app": {"image": ".", "variables": {"URL": "${resources.db.uri}"}}},
        "resources": {"db": {"type": "postgres"}},
    }
    spec = pod(render(service(tmp_path, [web], {"omit": ["Secret/db"]}, **more)))
    [program] = spec["containers"]
    sources = [each.get("valueFrom", {}).get("secretKeyRef") for each in program["env"]]
    assert {each["name"] for each in sources if each} == {"shop-db"}
    assert [each["name"] for each in program["env"]].count("URL") == 1
    assert "envFrom" not in program
    for listed in (spec["volumes"], program["volumeMounts"]):
        assert {each["name"] for each in listed} == {"writable-tmp", "binding-db"}


def test_a_claim_is_backed_up_and_kept_from_the_migration(tmp_path: Path) -> None:
    claim = thing(
        "PersistentVolumeClaim",
        "files",
        spec={"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "3Gi"}}},
    )
    volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": "files"}}]
    web = deployment(
        container={"args": ["serve"], "volumeMounts": [{"name": "data", "mountPath": "/data"}]},
        pod={"volumes": volumes},
    )
    rendered = render(service(tmp_path, [web, claim], ours={"migrate": {"command": ["migrate"]}}))
    assert [each["claim"] for each in rendered.volumes] == ["shop-files"]
    assert pod(rendered)["volumes"][0]["persistentVolumeClaim"] == {"claimName": "shop-files"}
    assert score.only(rendered, "Deployment")["spec"]["strategy"] == {"type": "Recreate"}
    job = score.only(rendered, "Job")["spec"]["template"]["spec"]
    assert (job["containers"][0]["command"], "args" in job["containers"][0]) == (["migrate"], False)
    assert [each["name"] for each in job["volumes"]] == ["writable-tmp"]


def test_autoscaler_budget_and_affinity_follow_the_new_name_and_labels(tmp_path: Path) -> None:
    selector = {"matchLabels": {"app": "front"}}
    apart = {
        "podAntiAffinity": {
            "requiredDuringSchedulingIgnoredDuringExecution": [{"labelSelector": selector, "topologyKey": "zone"}],
        },
    }
    target = {"scaleTargetRef": {"kind": "Deployment", "name": "front"}, "minReplicas": 3, "maxReplicas": 9}
    budget = thing("PodDisruptionBudget", "b", "policy/v1", spec={"selector": selector, "minAvailable": 2})
    objects = [
        deployment("front", pod={"affinity": apart}),
        thing("HorizontalPodAutoscaler", "h", "autoscaling/v2", spec=target),
        budget,
    ]
    rendered = render(service(tmp_path, objects))
    own, scaler = (score.only(rendered, kind)["spec"] for kind in ("Deployment", "HorizontalPodAutoscaler"))
    assert (scaler["scaleTargetRef"]["name"], scaler["minReplicas"], "replicas" in own) == ("shop", 3, False)
    [term] = pod(rendered)["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]
    kept = score.only(rendered, "PodDisruptionBudget")["spec"]
    assert (term["labelSelector"], kept["selector"], kept["minAvailable"]) == (own["selector"], own["selector"], 2)


def test_two_services_share_files_with_two_own_images(tmp_path: Path) -> None:
    repository(tmp_path)
    uses = {"envFrom": [{"configMapRef": {"name": "settings"}}]}
    port = thing("Service", "api", spec={"selector": {"app": "api"}, "ports": [{"port": 80, "targetPort": 8080}]})
    settings = thing("ConfigMap", "settings", data={"API": "http://api"})
    put(
        tmp_path,
        {
            "deploy/all.yaml": [
                deployment(container=uses),
                deployment("api", uses | {"image": "acme/api"}),
                port,
                settings,
            ],
        },
    )
    calls = {"api": {"type": "service"}}
    shop = service(tmp_path / "shop", key={"files": "../deploy", "omit": ["Deployment/api"]}, resources=calls)
    api = service(
        tmp_path / "api",
        key={"files": "../deploy", "image": "acme/api", "omit": ["Deployment/shop"]},
        name="api",
    )
    rendered = render(shop, api)
    images = {name: each.image for name, each in served.versions(rendered.definitions).items()}
    assert images == {"shop": BUILT, "api": f"localhost:5001/api@{score.DIGEST}"}
    assert sorted(parts.service_of(each) for each in rendered.definitions if each["kind"] == "ConfigMap") == [
        "api",
        "shop",
    ]
    assert not [text for text in check(shop, api).warnings if "no such Service" in text]
    alone = service(tmp_path / "shop", key={"files": "../deploy", "omit": ["Deployment/api"]})
    assert [text for text in check(alone).warnings if "Service/api: the files call this name" in text]


def test_every_variant_is_judged_and_the_inventory_chooses_one(tmp_path: Path) -> None:
    put(tmp_path, {"prod.yaml": [deployment(replicas=5)]})
    item = service(tmp_path, [deployment()], {"variants": {"prod": {"files": "prod.yaml"}}})
    assert [render(item | more).services["shop"]["replicas"] for more in ({}, {"variant": "prod"})] == [2, 5]
    assert "did you mean `prod`?" in refusal(item | {"variant": "prd"})
    put(tmp_path, {"prod.yaml": [deployment(pod={"hostPID": True})]})
    assert "hostPID: has a value that Slipway does not accept (variant prod)" in refusal(item)


@pytest.mark.parametrize(("port", "expected"), [(80, ["80"]), (1023, ["1023"]), (1024, [])])
def test_a_program_keeps_a_low_port_without_root(tmp_path: Path, port: int, expected: list[str]) -> None:
    rendered = render(service(tmp_path, [deployment(container={"ports": [{"containerPort": port}]})]))
    security = pod(rendered)["securityContext"]
    assert [each["value"] for each in security.get("sysctls", ())] == expected
    assert security["runAsNonRoot"]
