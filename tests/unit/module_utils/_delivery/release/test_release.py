# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import base64
import gzip
import random
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotReady, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import flatten
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import release
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from support.kube_api import Fault, KubeApi, whole

ROOT = "/api/v1/namespaces/x"
NAMESPACE = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "x"}}
PULL = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "pull", "namespace": "x"}, "data": {"key": "aHVudGVyMg=="}}


def deployment(image: str) -> dict[str, Any]:
    pod = {"containers": [{"name": "app", "image": image}]}
    return whole({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {"replicas": 1, "template": {"spec": pod}}})


def job(name: str) -> dict[str, Any]:
    return whole({"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name}})


def controller(api: KubeApi, path: str, live: dict[str, Any]) -> None:
    """Every image but "bad" becomes ready at once; "bad" can't be pulled. Jobs complete."""
    if live["kind"] == "Job":
        live["status"] = {"conditions": [{"type": "Complete", "status": "True"}]}
    if live["kind"] == "Deployment":
        good = live["spec"]["template"]["spec"]["containers"][0]["image"] != "bad"
        counts = {"replicas": 1, "updatedReplicas": 1, "readyReplicas": 1, "availableReplicas": 1} if good else {"replicas": 1, "updatedReplicas": 1}
        live["status"] = {"observedGeneration": live["metadata"]["generation"], **counts}
        owner, version = [{"uid": live["metadata"]["uid"]}], str(live["metadata"]["generation"])
        live["metadata"].setdefault("annotations", {})["deployment.kubernetes.io/revision"] = version
        if not good:
            replica_set = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "metadata": {"name": "web-1", "namespace": "x", "ownerReferences": owner}}
            replica_set["metadata"]["annotations"] = {"deployment.kubernetes.io/revision": version}
            stored = api.put("/apis/apps/v1/namespaces/x/replicasets/web-1", replica_set)
            waiting = {"reason": "ErrImagePull", "message": "manifest unknown"}
            pod = {
                "apiVersion": "v1",
                "kind": "Pod",
                "metadata": {"name": "web-1-a", "namespace": "x", "ownerReferences": [{"uid": stored["metadata"]["uid"]}]},
                "spec": {"containers": [{"name": "app", "image": "bad"}]},
                "status": {"containerStatuses": [{"name": "app", "state": {"waiting": waiting}}]},
            }
            api.put(f"{ROOT}/pods/web-1-a", pod)


@pytest.fixture(autouse=True)
def _controller(api: KubeApi) -> None:
    api.on_write = controller


def go(client: Client, *manifests: dict[str, Any], lines: list[str] | None = None, **options: Any) -> release.Result:
    revision, secrets = options.pop("revision", ""), options.pop("secrets", ())
    wanted = plan.Request("web", "x", tuple(flatten(manifests)), **options)
    return release.release(client, release.Request(wanted, secrets, revision), (lines if lines is not None else []).append)


def statuses(client: Client) -> dict[int, str]:
    return {r.number: r.status for r in history.read(client, "x", "web")}


def image(api: KubeApi) -> str:
    found: str = api.objects["/apis/apps/v1/namespaces/x/deployments/web"]["spec"]["template"]["spec"]["containers"][0]["image"]
    return found


def test_releases_become_revisions(api: KubeApi, client: Client) -> None:
    first = go(client, NAMESPACE, deployment("one"))
    assert (first.revision, first.changed) == (1, True)
    assert {entry["name"]: entry["action"] for entry in first.objects} == {"x": "created", "web": "created"}
    again = go(client, NAMESPACE, deployment("one"))
    assert (again.revision, again.changed) == (1, False)
    assert go(client, NAMESPACE, deployment("two")).revision == 2
    assert statuses(client) == {1: "superseded", 2: "deployed"}
    assert api.objects[f"{ROOT}/secrets/release-web-v1"]["type"] == "slipway.platform/release.v1"
    assert api.objects[f"{ROOT}/secrets/release-web-v1"]["immutable"] is True


def test_what_somebody_changed_is_repaired_without_a_revision(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"))
    live = api.objects["/apis/apps/v1/namespaces/x/deployments/web"]
    hand = {k: v for k, v in live.items() if k != "metadata"} | {"metadata": {"name": "web", "labels": live["metadata"]["labels"]}}
    hand["spec"] = deployment("theirs")["spec"]
    api.put("/apis/apps/v1/namespaces/x/deployments/web", hand, "kubectl-edit")
    repaired = go(client, NAMESPACE, deployment("one"), force=True)
    assert (repaired.revision, repaired.changed) == (1, True)
    assert image(api) == "one"


def test_a_failed_release_is_taken_back(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"))
    lines: list[str] = []
    with pytest.raises(NotReady) as caught:
        go(client, NAMESPACE, deployment("bad"), lines=lines)
    assert image(api) == "one"
    assert statuses(client) == {1: "deployed", 2: "failed"}
    assert caught.value.facts["cause"] == "ImageNotFound"
    assert caught.value.facts["restored_revision"] == 1
    assert caught.value.message.startswith("release 2 of web in x failed: Pod x/web-1-a (container app): image bad cannot be pulled")
    assert "Release 1 was restored and is ready" in caught.value.message
    assert any(line.startswith("release 2 failed (ImageNotFound); restoring 1") for line in lines)
    assert go(client, NAMESPACE, deployment("three")).revision == 3


def test_a_release_that_the_server_refuses_is_taken_back_too(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"))
    api.faults.append(Fault("PATCH", "deployments", 422, {"message": "no"}))
    with pytest.raises(InvalidInput, match="Release 1 was restored"):
        go(client, NAMESPACE, deployment("two"))
    assert statuses(client) == {1: "deployed", 2: "failed"}


def test_without_a_release_before_it_is_left_to_be_looked_at(api: KubeApi, client: Client) -> None:
    with pytest.raises(NotReady, match="There is no earlier release to restore"):
        go(client, NAMESPACE, deployment("bad"))
    assert image(api) == "bad"


def test_both_failures_are_told(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"))
    api.faults.append(Fault("PATCH", "deployments", 422, {"message": "no"}))
    api.objects["/apis/apps/v1/namespaces/x/deployments/web"]["spec"]["replicas"] = 7
    api.faults.append(Fault("PATCH", "deployments", 422, {"message": "never"}))
    with pytest.raises(InvalidInput) as caught:
        go(client, NAMESPACE, deployment("two"))
    assert "Restoring release 1 failed too" in caught.value.message
    assert caught.value.facts["restored_revision"] == 0


def test_going_back_and_further_back(api: KubeApi, client: Client) -> None:
    for name in ("one", "two", "three"):
        go(client, NAMESPACE, deployment(name))
    assert (go(client, revision="previous").restores, image(api)) == (2, "two")
    assert (go(client, revision="previous").restores, image(api)) == (1, "one")
    with pytest.raises(InvalidInput, match="no release before"):
        go(client, revision="previous")
    assert (go(client, revision="3").revision, image(api)) == (6, "three")
    again = go(client, revision="3")
    assert (again.revision, again.changed) == (6, False)
    with pytest.raises(InvalidInput, match="choose one of"):
        go(client, revision="99")


def test_going_back_never_lands_on_a_failed_release(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"))
    with pytest.raises(SlipwayError):
        go(client, NAMESPACE, deployment("bad"))
    go(client, NAMESPACE, deployment("three"))
    assert (go(client, revision="previous").restores, image(api)) == (1, "one")
    with pytest.raises(InvalidInput, match="revision 2 is not available"):
        go(client, revision="2")


def test_going_back_runs_no_jobs(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"), job("migrate-1"))
    go(client, NAMESPACE, deployment("two"), job("migrate-2"))
    go(client, revision="previous")
    assert not [path for path in api.objects if "/jobs/" in path]


def test_check_mode_records_nothing(api: KubeApi, client: Client) -> None:
    assert go(client, NAMESPACE, deployment("one"), check=True).revision == 1
    go(client, NAMESPACE, deployment("one"))
    writes = len(api.writes())
    assert go(client, NAMESPACE, deployment("two"), check=True).revision == 2
    assert go(client, NAMESPACE, deployment("one"), check=True).revision == 1
    assert len(api.writes()) == writes


@pytest.mark.slow
def test_the_history_is_bounded_and_failures_do_not_push_out_what_was_good(api: KubeApi, client: Client) -> None:
    for number in range(12):
        go(client, NAMESPACE, deployment(f"good-{number}"))
    for _ in range(5):
        with pytest.raises(NotReady):
            go(client, NAMESPACE, deployment("bad"))
    kept = list(statuses(client).values())
    assert (kept.count("superseded"), kept.count("deployed"), kept.count("failed")) == (9, 1, 3)


def test_a_release_that_was_killed_is_closed_by_the_next(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"))
    history.begin(client, "x", "web", history.read(client, "x", "web"), [deployment("two")], 0)
    assert go(client, NAMESPACE, deployment("three")).revision == 3
    assert statuses(client) == {1: "superseded", 2: "failed", 3: "deployed"}


def test_two_releases_at_once(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"))
    earlier = history.read(client, "x", "web")
    history.begin(client, "x", "web", earlier, [deployment("two")], 0)
    with pytest.raises(Conflict, match="another run is releasing web in x"):
        history.begin(client, "x", "web", earlier, [deployment("three")], 0)


def test_no_secret_enters_the_history(api: KubeApi, client: Client) -> None:
    with pytest.raises(InvalidInput, match="Secret pull contains data") as caught:
        go(client, NAMESPACE, deployment("one"), PULL)
    assert "hunter2" not in caught.value.message
    go(client, NAMESPACE, deployment("one"), secrets=(PULL,))
    go(client, NAMESPACE, deployment("two"), secrets=(PULL,))
    go(client, revision="previous")
    assert api.objects[f"{ROOT}/secrets/pull"]["data"] == PULL["data"]
    kept = [item for path, item in api.objects.items() if "/secrets/release-" in path]
    assert len(kept) == 3
    for item in kept:
        text = gzip.decompress(base64.b64decode(item["data"]["release"])).decode() + str(item["metadata"])
        assert "pull" not in text
        assert "aHVudGVyMg" not in text


def test_a_cluster_that_does_not_exist_yet(tmp_path: Path) -> None:
    from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.running import read
    from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.task import release as release_task

    options = {"kubeconfig": str(tmp_path / "none"), "name": "web", "namespace": "x"}
    files = [{"name": "pull", "key": "k", "type": "Opaque", "path": str(tmp_path / "none"), "namespace": None}]
    more = {"definitions": [NAMESPACE, deployment("one")], "src": [], "secret_files": files, "timeout": 1, "force": False, "revision": None}
    planned = release_task({**options, **more}, True, lambda line: None)
    assert [entry["action"] for entry in planned.objects] == ["created"] * 3
    assert read(options).services == {}
    with pytest.raises(InvalidInput, match="create the cluster first"):
        release_task({**options, **more, "secret_files": []}, False, lambda line: None)


def large(seed: int) -> list[dict[str, Any]]:
    """Three files that no compression makes much smaller: together more than two Secrets hold."""
    made = random.Random(seed)
    texts = [base64.b64encode(made.randbytes(660_000)).decode() for _ in range(4)]
    return [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": f"file-{n}"}, "data": {"file": text}} for n, text in enumerate(texts)]


def kept(api: KubeApi) -> dict[str, int]:
    """The Secrets of the history, and how many bytes of data each holds."""
    found = {path.rpartition("/")[2]: item for path, item in api.objects.items() if "/secrets/release-" in path}
    return {name: sum(len(base64.b64decode(value)) for value in item["data"].values()) for name, item in found.items()}


@pytest.mark.slow
def test_a_release_that_one_secret_cannot_hold_lies_in_several(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"), *large(1))
    go(client, NAMESPACE, deployment("two"))
    assert kept(api).keys() == {"release-web-v1", "release-web-v1-2", "release-web-v1-3", "release-web-v2"}
    assert max(kept(api).values()) <= 1 << 20  # MaxSecretSize of Kubernetes
    assert f"{ROOT}/configmaps/file-3" not in api.objects
    go(client, revision="previous")
    assert image(api) == "one"
    assert api.objects[f"{ROOT}/configmaps/file-3"]["data"] == large(1)[3]["data"]
    assert statuses(client) == {1: "superseded", 2: "superseded", 3: "deployed"}


@pytest.mark.slow
def test_all_pieces_of_an_old_release_are_dropped(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("0"), *large(1))
    for number in range(1, history.KEEP + 1):
        go(client, NAMESPACE, deployment(str(number)))
    assert kept(api).keys() == {f"release-web-v{number}" for number in range(2, history.KEEP + 2)}


@pytest.mark.slow
def test_nobody_goes_back_to_a_part_of_a_release(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"), *large(1))
    go(client, NAMESPACE, deployment("two"))
    del api.objects[f"{ROOT}/secrets/release-web-v1-2"]
    assert statuses(client) == {1: "failed", 2: "deployed"}
    with pytest.raises(InvalidInput, match="revision 1 is not available to go back to"):
        go(client, revision="1")


@pytest.mark.parametrize("typed", ["01", "1.0", " 1", "-1", "1h", "last", "Previous", "v1.0.0", "\u0661"])
def test_no_text_becomes_a_revision(client: Client, typed: str) -> None:
    go(client, NAMESPACE, config_map("one"))
    go(client, NAMESPACE, config_map("two"))
    with pytest.raises(InvalidInput) as caught:
        go(client, revision=typed)
    assert caught.value.message.startswith(f"revision is {typed!r}: write previous, or the number of a revision to go back to (1)")
    assert statuses(client) == {1: "superseded", 2: "deployed"}


@pytest.mark.parametrize("typed", ["0", "7", "none"])
def test_a_history_of_one_release_offers_no_revision(client: Client, typed: str) -> None:
    go(client, NAMESPACE, config_map("one"))
    with pytest.raises(InvalidInput, match=r"the history has no other successful release$"):
        go(client, revision=typed)


def config_map(value: str) -> dict[str, Any]:
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "flags"}, "data": {"flags.json": value}}


def pod(api: KubeApi, name: str, config: str, phase: str = "Running") -> None:
    spec = {"volumes": [{"name": "tmp", "emptyDir": {}}, {"name": "flags", "configMap": {"name": config}}]}
    api.put(f"{ROOT}/pods/{name}", {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": spec, "status": {"phase": phase}})


def told(api: KubeApi, name: str) -> str:
    return str((api.objects[f"{ROOT}/pods/{name}"]["metadata"].get("annotations") or {}).get("slipway.platform/files", ""))


def test_running_pods_are_told_of_a_changed_file(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"), config_map("off"))
    for name, config, phase in (("a", "flags", "Running"), ("other", "another", "Running"), ("done", "flags", "Succeeded")):
        pod(api, name, config, phase)
    go(client, NAMESPACE, deployment("one"), config_map("on"), check=True)
    go(client, NAMESPACE, deployment("one"), config_map("off"))
    assert told(api, "a") == "", "nothing has changed yet"
    assert go(client, NAMESPACE, deployment("one"), config_map("on")).revision == 2
    first = told(api, "a")
    assert first == f"flags={api.objects[f'{ROOT}/configmaps/flags']['metadata']['resourceVersion']}"
    assert told(api, "other") == told(api, "done") == ""
    go(client, NAMESPACE, revision="previous")
    assert told(api, "a") not in ("", first)


def test_a_release_that_is_taken_back_tells_them_again(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"), config_map("off"))
    pod(api, "a", "flags")
    with pytest.raises(NotReady):
        go(client, NAMESPACE, deployment("bad"), config_map("on"))
    assert api.objects[f"{ROOT}/configmaps/flags"]["data"] == {"flags.json": "off"}
    assert told(api, "a") == f"flags={api.objects[f'{ROOT}/configmaps/flags']['metadata']['resourceVersion']}"


def test_pods_that_may_not_be_told_are_no_failure(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"), config_map("off"))
    pod(api, "a", "flags")
    api.faults.append(Fault("PATCH", "pods/a", 403, {"message": "no"}))
    lines: list[str] = []
    assert go(client, NAMESPACE, deployment("one"), config_map("on"), lines=lines).changed
    assert any("see the changed configuration only within two minutes" in line for line in lines)


def service(name: str, image: str) -> dict[str, Any]:
    return deployment(image) | {"metadata": {"name": name, "labels": {"app.kubernetes.io/name": name}}}


def test_a_broken_neighbour_gives_a_warning(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, service("web", "one"), service("jobs", "one"))
    api.objects["/apis/apps/v1/namespaces/x/deployments/jobs"]["status"]["availableReplicas"] = 0
    runs = [go(client, NAMESPACE, service("web", "two"), service("jobs", "one"), check=check) for check in (True, False, False)]
    with pytest.raises(NotReady, match="Release 2 was restored and is ready"):
        go(client, NAMESPACE, service("web", "bad"), service("jobs", "one"))
    runs.append(go(client, revision="previous"))
    assert [(run.changed, run.warnings[0].partition(" (")[0]) for run in runs] == [
        (each, "Deployment x/jobs is not ready") for each in (True, True, False, True)
    ]
    assert image(api) == "one"


def test_a_neighbour_that_was_stopped_by_hand_gives_a_warning(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, service("web", "one"), service("jobs", "one"))
    api.objects["/apis/apps/v1/namespaces/x/deployments/jobs"]["spec"]["replicas"] = 0
    api.faults.append(Fault("PATCH", "deployments/jobs", 409, {"message": "conflict"}))
    assert "Deployment x/jobs was not repaired" in go(client, NAMESPACE, service("web", "two"), service("jobs", "one")).warnings[0]
    assert image(api) == "two"


def test_the_migration_of_a_neighbour_does_not_run_again(api: KubeApi, client: Client) -> None:
    go(client, NAMESPACE, deployment("one"), job("migrate"))
    go(client, NAMESPACE, deployment("two"), job("migrate"))
    with pytest.raises(NotReady):
        go(client, NAMESPACE, deployment("bad"), job("migrate"))
    go(client, revision="previous")
    assert not go(client, NAMESPACE, deployment("one"), job("migrate")).changed


def at_first_pause(client: Client, work: Any) -> None:
    sleep = client.sleep

    def first(seconds: float) -> None:
        client.sleep = sleep
        work()

    client.sleep = first


@pytest.mark.parametrize("newer", ["one", "fix"])
@pytest.mark.parametrize("slow", [[deployment("bad")], [deployment("two"), job("slow")]], ids=["fails", "migrates"])
def test_a_run_writes_nothing_over_a_newer_release(api: KubeApi, client: Client, slow: list[dict[str, Any]], newer: str) -> None:
    def other() -> None:
        go(client, NAMESPACE, deployment(newer))
        api.put("/apis/batch/v1/namespaces/x/jobs/slow", finished | {"status": {"conditions": [{"type": "Complete", "status": "True"}]}})

    go(client, NAMESPACE, deployment("one"))
    finished = job("slow") | {"metadata": {"name": "slow", "namespace": "x", "labels": {"applyset.kubernetes.io/part-of": ApplySet("web", "x").id}}}
    api.on_write = lambda api, path, live: live["kind"] == "Job" or controller(api, path, live)
    at_first_pause(client, other)
    with pytest.raises(Conflict, match="another run released something else"):
        go(client, NAMESPACE, *slow)
    assert image(api) == newer
    assert statuses(client) == ({1: "deployed", 2: "failed"} if newer == "one" else {1: "superseded", 2: "failed", 3: "deployed"})


def test_a_run_that_must_stop_restores_nothing_and_previous_undoes_it(api: KubeApi, client: Client) -> None:
    class Stop(SlipwayError):
        pass

    def stop() -> None:
        raise Stop("the Lease is lost")

    for name in ("one", "two"):
        go(client, NAMESPACE, deployment(name))
    at_first_pause(client, stop)
    with pytest.raises(Stop, match=r"^the Lease is lost$"):
        go(client, NAMESPACE, deployment("bad"))
    assert (image(api), statuses(client)[3]) == ("bad", "pending")
    assert (go(client, revision="previous").revision, image(api), statuses(client)[3]) == (2, "two", "failed")
