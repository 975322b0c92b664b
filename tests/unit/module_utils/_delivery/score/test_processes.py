# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Further processes and scheduled jobs: their manifests, their errors, and what releases and rollouts make of them."""

from __future__ import annotations

import random
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate import options as estimate
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import pod_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import running
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import shape, versions
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import measure
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import Share, compose
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import processes
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import Info, gather
from support.pod_security import violations
from support.score import DIGEST, Rendered, only, render, write

Object = dict[str, Any]
WORKER, TIDY = {"worker": {"command": ["work"]}}, {"tidy": {"schedule": "0 3 * * *", "args": ["tidy"]}}
NEW = {"hello": f"localhost:5001/hello@sha256:{'b' * 64}"}


def item(folder: Path, slipway: Object, name: str = "hello", web: Object | None = None, resources: Object | None = None, **containers: Object) -> Object:
    main = {"image": ".", "command": ["app"], "args": ["serve"], "readinessProbe": {"httpGet": {"path": "/", "port": 8080}}, **(web or {})}
    route = {"type": "route", "params": {"host": f"{name}.example.com", "port": "http"}}
    data = {
        "apiVersion": "score.dev/v1b1",
        "metadata": {"name": name, "slipway": slipway, "annotations": {"prometheus.io/scrape": "true"}},
        "containers": {"web": main, **containers},
        "service": {"ports": {"http": {"port": 80, "targetPort": 8080}}},
        "resources": {"web": route, **({"db": {"type": "postgres"}} if name == "hello" else {}), **(resources or {})},
    }
    return write(folder / name, yaml.safe_dump(data, sort_keys=False))


def info(*items: Object) -> Info:
    return gather(items, "hello", "localhost", Path("/"), [])


def pod(rendered: Rendered, name: str) -> Object:
    [found] = [each for m in rendered.definitions if m["metadata"]["name"] == name and (each := pod_of(m))]
    return found


def selects(selector: Object, template: Object) -> bool:
    return bool(selector.get("matchLabels", selector).items() <= template["metadata"]["labels"].items())


def reaches(rendered: Rendered, caller: str, called: str) -> bool:
    """Tell whether the network policies let one pod connect to port 8080 of another."""
    policies = [m["spec"] for m in rendered.definitions if m["kind"] == "NetworkPolicy"]

    def permits(own: str, way: str, peers: str, other: str) -> bool:
        rules = [rule for each in policies if selects(each["podSelector"], pod(rendered, own)) for rule in each.get(way, ())]
        near = [peer for rule in rules if {"port": 8080, "protocol": "TCP"} in rule["ports"] for peer in rule[peers] if parts.service_in(peer)]
        return any(selects(peer["podSelector"], pod(rendered, other)) for peer in near)

    return permits(caller, "egress", "to", called) and permits(called, "ingress", "from", caller)


def test_they_get_the_settings_of_the_main_container_but_no_requests(tmp_path: Path) -> None:
    web = {"variables": {"URL": "${resources.db.uri}", "LEVEL": "info"}, "files": {"/etc/a": {"content": "a"}}}
    rendered = render([item(tmp_path, {"processes": WORKER, "cron": TIDY}, web=web)])
    main = pod(rendered, "hello")["spec"]["containers"][0]
    for name, program in (("hello-worker", {"command": ["work"]}), ("hello-tidy", {"command": ["app"], "args": ["tidy"]})):
        shared = {key: value for key, value in main.items() if key not in ("command", "args", "ports", "readinessProbe", "lifecycle")}
        assert pod(rendered, name)["spec"]["containers"] == [shared | program]
        assert violations(pod(rendered, name)["spec"]) == []
        assert "prometheus.io/scrape" not in pod(rendered, name)["metadata"]["annotations"]
    assert only(rendered, "Deployment", "hello-worker")["spec"]["minReadySeconds"] == 15
    assert "slipway.platform/secret-versions" in pod(rendered, "hello-worker")["metadata"]["annotations"]
    job = only(rendered, "CronJob")["spec"]
    assert (job["concurrencyPolicy"], job["timeZone"], job["jobTemplate"]["spec"]["backoffLimit"]) == ("Forbid", "UTC", 0)
    assert pod(rendered, "hello") == pod(render([item(tmp_path, {}, web=web)]), "hello"), "a new process restarts nothing"


@pytest.mark.parametrize("seed", range(8))
def test_each_selector_finds_only_its_own_pods_and_each_pod_finds_what_it_mounts(tmp_path: Path, seed: int) -> None:
    dice = random.Random(seed)
    names = dice.sample(["service", "process", "cron", "migration", "worker", "hello", "a-b"], 4)

    def one(**more: Any) -> Object:
        return {"command": ["x"], "volumes": dice.random() < 0.5, **dice.choice([{}, {"variables": {"ROLE": dice.choice("ab")}}]), **more}

    slipway = {"processes": {name: one(replicas=dice.randrange(4)) for name in names[:2]}, "cron": {name: one(schedule="@daily") for name in names[2:]}}
    web, scratch = {"volumes": {"/data": {"source": "${resources.data}"}}}, {"data": {"type": "volume", "class": dice.choice(["shared", "ephemeral"])}}
    fill, proxy = {"image": ".", "before": {"web": {"ready": "complete"}}}, {"image": f"proxy@{DIGEST}"}
    rendered = render([item(tmp_path, slipway, web=web, resources=scratch, fill=fill, proxy=proxy)], settings={"shared_storage_class": "files"})
    pods = {m["metadata"]["name"]: each for m in rendered.definitions if (each := pod_of(m))}
    assert len(pods) == 5
    for m in rendered.definitions:
        if selector := m.get("spec", {}).get("podSelector") or m.get("spec", {}).get("selector"):
            assert [name for name, each in pods.items() if selects(selector, each)] == [m["metadata"]["name"]], m["kind"]
    maps = {m["metadata"]["name"] for m in rendered.definitions if m["kind"] == "ConfigMap"}
    for name, each in pods.items():
        containers = [*each["spec"]["initContainers"], *each["spec"]["containers"]]
        assert [one["name"] for one in containers] == ["fill", "web", *(["proxy"] if name == "hello" else [])]
        assert {mount["name"] for one in containers for mount in one["volumeMounts"]} == {volume["name"] for volume in each["spec"]["volumes"]}
        assert {source["configMapRef"]["name"] for one in containers for source in one.get("envFrom", ())} <= maps


def test_they_reach_their_service_and_those_that_it_calls(tmp_path: Path) -> None:
    rendered = render([item(tmp_path, {"processes": WORKER, "cron": TIDY}, resources={"herald": {"type": "service"}}), item(tmp_path, {}, "herald")])
    names = ("hello", "hello-worker", "hello-tidy", "herald")
    assert {(caller, called) for caller in names for called in names if reaches(rendered, caller, called)} == {
        *((caller, "herald") for caller in names[:3]),
        *((caller, "hello") for caller in names[1:3]),
    }


def test_the_inventory_sets_replicas_amounts_and_times(tmp_path: Path) -> None:
    big = {"worker": {"command": ["work"], "resources": {"requests": {"memory": "1Gi"}}}}
    service = item(tmp_path, {"processes": big, "cron": TIDY}, web={"resources": {"limits": {"memory": "512Mi"}}})
    service |= {"replicas": 5, "resources": {"requests": {"cpu": "200m"}}, "processes": {"worker": {"replicas": 3}, "wroker": {"replicas": 1}}}
    service["cron"] = {"tidy": {"schedule": "@hourly", "suspend": True, "resources": {"limits": {"cpu": 2}}}}
    rendered = render([service])
    amounts = {name: pod(rendered, f"hello-{name}")["spec"]["containers"][0]["resources"] for name in ("worker", "tidy")}
    assert amounts["worker"] == {"requests": {"cpu": "200m", "memory": "1Gi"}, "limits": {"cpu": "1", "memory": "1Gi"}}
    assert amounts["tidy"]["limits"] == {"cpu": "2", "memory": "512Mi"}
    assert only(rendered, "Deployment", "hello-worker")["spec"]["replicas"] == 3
    assert only(rendered, "CronJob")["spec"].items() >= {"schedule": "@hourly", "suspend": True}.items()
    found = info(service)
    assert found.services["hello"]["processes"] == {"worker": {"replicas": 3, "requests": {"cpu": 0.2, "memory": 2**30}}}
    assert [(each.name, each.count) for each in estimate._pods({"services": found.services, "pods": {}, "cluster": None})] == [
        ("hello", 5),
        ("hello-worker", 3),
    ]
    assert [text for text in found.warnings if "processes.wroker has no effect" in text and "did you mean `worker`" in text]
    with pytest.raises(InvalidInput, match=r"cron\.tidy\.schedule: the hour `25`"):
        info(service | {"cron": {"tidy": {"schedule": "0 25 * * *"}}})


@pytest.mark.parametrize(
    ("slipway", "expected"),
    [
        ({"processes": {"web": {"args": ["x"]}}}, "processes.web: `web` is the name of the process that"),
        ({"processes": WORKER, "cron": {"worker": TIDY["tidy"]}}, "cron.worker: `worker` is already the name of a process"),
        ({"cron": {"x" * 47: TIDY["tidy"]}}, "has more than 52 characters"),
        ({"processes": {"worker": {"args": ["${resources.db.host}"]}}}, "placeholders are not expanded here"),
        ({"processes": {"worker": {"args": ["x"], "variables": {"A": "${resources.bd.host}"}}}}, "did you mean `db`"),
        ({"processes": {"worker": {"args": ["x"], "resources": {"limits": {"memory": "512"}}}}}, "worker.resources.limits.memory"),
        ({"cron": {"tidy": {"args": ["x"], "schedule": "0 3 * * 7"}}}, "tidy.schedule: the day of the week `7` is not one of 0 to 6; write 0 for Sunday"),
        ({"cron": {"tidy": {**TIDY["tidy"], "timeZone": "Berlin"}}}, "tidy.timeZone: `Berlin` is not a time zone; did you mean `Europe/Berlin`"),
        ({"cron": {"tidy": {**TIDY["tidy"], "deadline": 5}}}, "as `timeoutSeconds`"),
    ],
)
def test_a_mistake_is_refused_with_its_line(tmp_path: Path, slipway: Object, expected: str) -> None:
    with pytest.raises(InvalidInput, match=r"score\.yaml:([5-9]|1\d):\d+: metadata\.slipway") as error:
        info(item(tmp_path, slipway))
    assert expected in error.value.message


def test_they_get_own_secrets_the_env_file_and_writable_paths(tmp_path: Path) -> None:
    service = item(tmp_path, {"processes": WORKER, "cron": TIDY, "secrets": ["API_KEY"], "envFile": ".env", "writable": {"/logs": "9Mi"}})
    (tmp_path / "hello/.env").write_text("LEVEL=info\n")
    rendered = render([service], stand_ins=True)
    seen = [
        [pod(rendered, name)["spec"]["containers"][0][key] for key in ("env", "envFrom", "volumeMounts")] for name in ("hello", "hello-worker", "hello-tidy")
    ]
    assert seen[0] == seen[1] == seen[2]
    assert pod(rendered, "hello")["spec"]["volumes"] == pod(rendered, "hello-tidy")["spec"]["volumes"]


def test_a_whole_line_as_the_program_gives_a_warning(tmp_path: Path) -> None:
    [warning] = info(item(tmp_path, {"cron": {"tidy": {"schedule": "@daily", "command": ["flask tidy"]}}})).warnings
    assert "has a space" in warning


def test_a_volume_for_one_pod_stays_with_the_main_container(tmp_path: Path) -> None:
    more: Object = {"web": {"volumes": {"/data": {"source": "${resources.data}"}}}, "resources": {"data": {"type": "volume"}}}
    with pytest.raises(InvalidInput, match=r"only one pod can use the volume `data`.*class: shared.*volumes: false"):
        info(item(tmp_path, {"cron": TIDY}, **more))
    rendered = render([item(tmp_path, {"processes": {"worker": {"args": ["x"], "volumes": False}}}, **more)])
    assert "persistentVolumeClaim" not in str(pod(rendered, "hello-worker"))


def test_a_process_with_the_name_of_another_service_is_refused(tmp_path: Path) -> None:
    with pytest.raises(InvalidInput, match=r"same \w+ hello-worker"):
        info(item(tmp_path, {"processes": WORKER}), item(tmp_path, {}, "hello-worker"))


def test_check_mode_shows_the_next_three_times(tmp_path: Path) -> None:
    found = info(item(tmp_path, {"cron": {"tidy": {**TIDY["tidy"], "timeZone": "Europe/Berlin"}}}))
    assert list(processes.next_runs(found.services, datetime(2027, 3, 26, 12, tzinfo=UTC))) == [
        "hello: the job tidy runs next on Sat 2027-03-27 03:00 CET, Sun 2027-03-28 03:00 CEST, Mon 2027-03-29 03:00 CEST"
    ]


def test_a_process_is_no_service(tmp_path: Path) -> None:
    service = item(tmp_path, {"processes": WORKER, "cron": TIDY})
    manifests = render([service]).definitions
    live = running.services([m for m in manifests if m["kind"] == "Deployment"], [])
    assert (list(versions(manifests)), list(live), list(live["hello"]["processes"])) == (["hello"], ["hello"], ["worker"])
    assert shape(render([service | {"processes": {"worker": {"replicas": 4}}}]).definitions, "hello") == shape(manifests, "hello")
    assert measure.to_blame({"object": "Pod hello/hello-worker-5d-x", "cause": "CrashLoop"}, manifests, ["hello"]) == ["hello"]


def test_they_switch_in_the_last_step_of_a_rollout(tmp_path: Path) -> None:
    service = item(tmp_path, {"processes": WORKER, "cron": TIDY})
    old, new = render([service]).definitions, render([service], images=NEW).definitions
    for last, expected in ((False, {"hello-next"}), (True, {"hello", "hello-next", "hello-worker", "hello-tidy"})):
        step = Rendered(compose(old, new, {"hello": Share(50, 1, last=last)}), {})
        assert {m["metadata"]["name"] for m in step.definitions if NEW["hello"] in str(m)} == expected
        assert reaches(step, "hello-worker", "hello")
