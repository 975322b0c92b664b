# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.apply import Result, apply
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Request
from support.kube_api import Fault, KubeApi, whole

ROOT = "/api/v1/namespaces/default"
SET = "/apis/apps/v1/namespaces/default/statefulsets/db"


def stateful_set() -> dict[str, Any]:
    return whole({"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "db"}, "spec": {"replicas": 1}})


def pod(api: KubeApi, state: dict[str, Any], revision: str = "db-2", **status: Any) -> str:
    owner = [{"uid": api.objects[SET]["metadata"]["uid"]}]
    metadata = {"name": "db-0", "namespace": "default", "ownerReferences": owner, "labels": {"controller-revision-hash": revision}}
    container = {"name": "db", "restartCount": 0, "state": state, **status}
    spec = {"containers": [{"name": "db", "image": "i"}]}
    live = {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec, "status": {"containerStatuses": [container]}}
    return str(api.put(f"{ROOT}/pods/db-0", live)["metadata"]["uid"])


def status(api: KubeApi, ready: int) -> None:
    api.objects[SET]["status"] = {"observedGeneration": 1, "readyReplicas": ready, "updateRevision": "db-2", "currentRevision": "db-2"}


def event(api: KubeApi, uid: str, reason: str, message: str) -> None:
    body = {"apiVersion": "v1", "kind": "Event", "metadata": {"name": reason.lower(), "namespace": "default"}, "reason": reason, "message": message}
    api.put(f"{ROOT}/events/{reason.lower()}", body | {"involvedObject": {"uid": uid, "namespace": "default"}, "lastTimestamp": "2026-11-21T12:00:00Z"})


def bring(client: Client, lines: list[str] | None = None, timeout: float = 60) -> Result:
    return apply(client, Request("db", "default", (stateful_set(),), timeout=timeout), (lines if lines is not None else []).append)


def test_it_waits_says_so_and_returns(api: KubeApi, client: Client, time: Any) -> None:
    def play(now: float) -> None:
        if now < 2:
            uid = pod(api, {"waiting": {"reason": "ContainerCreating"}})
            event(api, uid, "Pulling", "Pulling image")
        else:
            status(api, 1)

    time.on_sleep = play
    lines: list[str] = []
    result = bring(client, lines)
    assert lines == ["db starting (db-0 pulling)"]
    assert result.workloads == [{"kind": "StatefulSet", "namespace": "default", "name": "db", "ready": 1, "replicas": 1}]
    assert 2 <= time.now < 3


def test_it_says_that_a_new_node_takes_its_time(api: KubeApi, client: Client, time: Any) -> None:
    def play(now: float) -> None:
        if now < 2:
            event(api, pod(api, {"waiting": {}}), "Nominated", "Pod should schedule on: nodeclaim/x")
        else:
            status(api, 1)

    time.on_sleep = play
    lines: list[str] = []
    bring(client, lines)
    assert lines == ["db starting (db-0 waiting for a new node) · a new node takes about a minute"]


def test_pods_that_are_no_longer_wanted_do_not_count(api: KubeApi, client: Client, time: Any) -> None:
    time.on_sleep = lambda now: status(api, 1)
    bring(client)
    status(api, 3)
    api.objects[SET]["status"]["replicas"] = 3
    (workload,) = bring(client).workloads
    assert (workload["ready"], workload["replicas"]) == (1, 1)


def test_nothing_is_said_about_what_is_ready(api: KubeApi, client: Client, time: Any) -> None:
    time.on_sleep = lambda now: status(api, 1)
    bring(client)
    lines: list[str] = []
    before = client.requests
    assert not bring(client, lines).changed
    assert lines == []
    assert client.requests - before == 3


def test_a_cause_must_stand_for_its_grace(api: KubeApi, client: Client, time: Any) -> None:
    def play(now: float) -> None:
        status(api, 0)
        missing = {"waiting": {"reason": "CreateContainerConfigError", "message": 'secret "s" not found'}}
        pod(api, missing if now < 3 else {"running": {}})
        if now > 6:
            status(api, 1)

    time.on_sleep = play
    bring(client)


@pytest.mark.parametrize("adds_nodes", [False, True])
def test_a_pod_without_a_node_waits_only_if_karpenter_may_add_one(api: KubeApi, client: Client, time: Any, adds_nodes: bool) -> None:
    if adds_nodes:
        api.define("karpenter.sh", "NodePool", "nodepools")

    def play(now: float) -> None:
        status(api, 0)
        pod(api, {})
        no_node = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "0/1 nodes are available"}
        api.objects[f"{ROOT}/pods/db-0"]["status"] = {"phase": "Pending", "conditions": [no_node]}
        if now > 20:
            status(api, 1)

    time.on_sleep = play
    if adds_nodes:
        bring(client)
        return
    with pytest.raises(NotReady, match="no node can run it"):
        bring(client)
    assert time.now < 10


def test_a_busy_node_has_time_to_read_the_configuration(api: KubeApi, client: Client, time: Any) -> None:
    def play(now: float) -> None:
        status(api, 0)
        unread = {"waiting": {"reason": "CreateContainerConfigError", "message": "failed to sync configmap cache: timed out waiting for the condition"}}
        pod(api, unread if now < 40 else {"running": {}})
        if now > 45:
            status(api, 1)

    time.on_sleep = play
    bring(client)


def test_the_cause_comes_with_event_and_log(api: KubeApi, client: Client, time: Any) -> None:
    def play(now: float) -> None:
        status(api, 0)
        ended = {"terminated": {"exitCode": 3, "reason": "Error"}}
        uid = pod(api, {"waiting": {"reason": "CrashLoopBackOff"}}, restartCount=1, lastState=ended)
        event(api, uid, "BackOff", "Back-off restarting failed container")
        api.objects[f"{ROOT}/events/backoff"]["involvedObject"]["fieldPath"] = "spec.containers{db}"

    time.on_sleep = play
    api.logs[f"{ROOT}/pods/db-0/log"] = "starting\nKeyError: DATABASE_URL\n"
    with pytest.raises(NotReady) as caught:
        bring(client)
    assert time.now < 15
    assert caught.value.message.splitlines() == [
        "Pod default/db-0 (container db): ended twice, last with exit code 3",
        "  cause: CrashLoop",
        "  event: BackOff: Back-off restarting failed container",
        "  last log lines:",
        "    starting",
        "    KeyError: DATABASE_URL",
        "  next:  read the log lines; to reproduce the failure, run the image alone with the same configuration",
    ]
    assert caught.value.facts["log"] == ["starting", "KeyError: DATABASE_URL"]
    assert caught.value.facts["waiting"] == [{"object": "StatefulSet default/db", "reason": "replicas ready: 0 of 1"}]


def test_time_is_up(api: KubeApi, client: Client, time: Any) -> None:
    time.on_sleep = lambda now: status(api, 0)
    with pytest.raises(NotReady) as caught:
        bring(client, timeout=20)
    assert "not ready in time" in caught.value.message
    assert "StatefulSet default/db: replicas ready: 0 of 1" in caught.value.message
    assert "raise the timeout" in caught.value.message


@pytest.mark.parametrize("is_sidecar", [False, True])
def test_a_timeout_shows_an_init_containers_log(api: KubeApi, client: Client, time: Any, is_sidecar: bool) -> None:
    def play(now: float) -> None:
        status(api, 0)
        pod(api, {"waiting": {"reason": "PodInitializing"}})
        live = api.objects[f"{ROOT}/pods/db-0"]
        live["spec"]["initContainers"] = [{"name": "await", **({"restartPolicy": "Always"} if is_sidecar else {})}]
        live["status"]["initContainerStatuses"] = [{"name": "await", "state": {"running": {}}, "ready": False}]

    time.on_sleep = play
    api.logs[f"{ROOT}/pods/db-0/log"] = "Waiting for postgres\n"
    with pytest.raises(NotReady) as caught:
        bring(client, timeout=20)
    shown = "(container await): init container has not ended yet", "    Waiting for postgres"
    assert [text in caught.value.message for text in shown] == [not is_sidecar] * 2
    assert caught.value.facts["expired"]


def test_the_line_beats_while_nothing_changes(api: KubeApi, client: Client, time: Any) -> None:
    time.on_sleep = lambda now: status(api, 0)
    lines: list[str] = []
    with pytest.raises(NotReady):
        bring(client, lines, timeout=40)
    assert lines == ["db 0/1 ready"] * 3


def test_what_vanishes_is_said(api: KubeApi, client: Client, time: Any) -> None:
    time.on_sleep = lambda now: api.objects.pop(SET, None) and None
    with pytest.raises(NotReady, match=r"StatefulSet default/db at .* was deleted by someone else"):
        bring(client)


def test_a_short_outage_is_waited_through_a_long_one_is_not(api: KubeApi, client: Client, time: Any) -> None:
    def play(now: float) -> None:
        if 1 < now < 2:
            api.faults[:] = [Fault("GET", "/apis/apps", 503, times=10)]
        if now > 12:
            status(api, 1)

    time.on_sleep = play
    bring(client)
    api.faults[:] = [Fault("GET", "/apis/apps/v1/namespaces/default/statefulsets?labelSelector", 503, times=1000)]
    with pytest.raises(Unreachable):
        bring(client)


def test_a_request_that_stays_unanswered_for_long_does_not_end_the_wait(api, client, time, monkeypatch):
    find, stalls = client.find, [20.0, 20.0]

    def stalling(*arguments, **more):
        if time.now > 1 and stalls:
            time.now += stalls.pop()
            raise Unreachable("no answer (The handshake operation timed out)")
        return find(*arguments, **more)

    monkeypatch.setattr(client, "find", stalling)
    time.on_sleep = lambda now: status(api, int(not stalls))
    lines: list[str] = []
    assert bring(client, lines).workloads[0]["ready"] == 1
    assert "the API server does not answer; waiting for it" in lines


def test_a_broken_pod_of_the_version_before_is_put_out_of_the_way(api: KubeApi, client: Client, time: Any) -> None:
    def play(now: float) -> None:
        if now < 1:
            status(api, 0)
            pod(api, {"waiting": {"reason": "ImagePullBackOff", "message": "not found"}}, revision="db-1")
        if f"{ROOT}/pods/db-0" not in api.objects:
            status(api, 1)

    time.on_sleep = play
    lines: list[str] = []
    bring(client, lines)
    assert "deleted db-0: it has the previous version, is broken and blocks the update" in lines


def test_a_claim_that_nobody_mounts_holds_nothing_up(api: KubeApi, client: Client, time: Any) -> None:
    claim = whole({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "c"}})

    def play(now: float) -> None:
        uid = api.objects[f"{ROOT}/persistentvolumeclaims/c"]["metadata"]["uid"]
        event(api, uid, "WaitForFirstConsumer", "waiting for first consumer to be created before binding")

    time.on_sleep = play
    apply(client, Request("c", "default", (claim,)), lambda line: None)
    assert time.now < 1
