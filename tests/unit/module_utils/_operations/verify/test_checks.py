# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks against an API server in this process. Programs in pods are played by ``Pods``; time passes only when a check sleeps."""

from __future__ import annotations

import base64
import hashlib
import json
import random
import shlex
import socket
from collections.abc import Callable, Iterator, Sequence
from contextlib import nullcontext
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.load import Counts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.execute import Target
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BUILT_IN
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster, Subject
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import programs, readiness, run
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.busy import Strain
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN, Judgement
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.request import Request
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.run import Result
from support.clients import Clients
from support.kube_api import Fault, KubeApi, running

KINDS = {kind.plural: kind.kind for kind in BUILT_IN.values()}
SLICE = "/apis/discovery.k8s.io/v1/namespaces/hello/endpointslices/hello-x"
DATA = {"type": "redis", "host": "redis.redis.svc", "port": "6379", "password": "planted-password"}


class World:
    """A cluster with the service hello on two pods, whose Secret hello-cache is mounted; ``later`` happens when the clock gets there."""

    def __init__(self, api: KubeApi, folder: Path) -> None:
        self.api, self.folder = api, folder
        self.now = 0.0
        self.later: list[tuple[float, Callable[[], None]]] = []
        self.ran: list[tuple[str, str]] = []
        self.break_fails = self.pod_stays_ready = self.enforced = False
        self.outside_blocked = False
        self.held = dict(DATA)
        self.control_status, self.helper_state = {}, {"running": {}}
        self.populate()
        self.cluster = Cluster(Client(connect(api.kubeconfig(folder))), self.execute, lambda: self.now, self.sleep)

    def put(self, path: str, live: dict[str, Any]) -> None:
        parts = path.split("/")
        self.api.put(path, {"apiVersion": parts[2] if parts[1] == "api" else f"{parts[2]}/{parts[3]}", "kind": KINDS[parts[-2]]} | live)

    def populate(self) -> None:
        put = self.put
        for name in ("kube-system", "hello", "slipway-secrets"):
            put(f"/api/v1/namespaces/{name}", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}})
        put("/api/v1/nodes/n", {"metadata": {"name": "n"}, "status": {"addresses": [{"type": "InternalIP", "address": "127.0.0.1"}]}})
        container = {
            "name": "hello",
            "image": "registry/hello@sha256:1",
            "readinessProbe": {"tcpSocket": {"port": 8080}, "periodSeconds": 2, "failureThreshold": 3},
            "volumeMounts": [{"name": "cache", "mountPath": "/bindings/cache"}],
        }
        pod = {"containers": [container], "imagePullSecrets": [{"name": "pull"}], "volumes": [{"name": "cache", "secret": {"secretName": "hello-cache"}}]}
        spec = {"selector": {"matchLabels": {"app": "hello"}}, "template": {"spec": pod}}
        put("/apis/apps/v1/namespaces/hello/deployments/hello", {"metadata": {"name": "hello", "namespace": "hello"}, "spec": spec})
        for name in ("hello-1", "hello-2"):
            meta = {"name": name, "namespace": "hello", "labels": {"app": "hello"}}
            state = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}], "containerStatuses": [{"imageID": "registry/hello@sha256:1"}]}
            put(f"/api/v1/namespaces/hello/pods/{name}", {"metadata": meta, "status": state})
        self.endpoints({"hello-1", "hello-2"})
        for namespace in ("hello", "slipway-secrets"):
            self.secret(namespace, "hello-cache", DATA)
        self.secret("hello", "pull", {".dockerconfigjson": "planted-pull-credential"})

    def secret(self, namespace: str, name: str, data: dict[str, str]) -> None:
        encoded = {key: base64.b64encode(value.encode()).decode() for key, value in data.items()}
        self.put(f"/api/v1/namespaces/{namespace}/secrets/{name}", {"metadata": {"name": name, "namespace": namespace}, "type": "Opaque", "data": encoded})

    def endpoints(self, ready: set[str]) -> None:
        meta = {"name": "hello-x", "namespace": "hello", "labels": {"kubernetes.io/service-name": "hello"}}
        listed = [
            {"addresses": [f"192.0.2.{name[-1]}"], "conditions": {"ready": name in ready}, "targetRef": {"name": name}} for name in ("hello-1", "hello-2")
        ]
        self.put(SLICE, {"metadata": meta, "endpoints": listed})

    def sleep(self, seconds: float) -> None:
        self.now += seconds
        for moment, event in [entry for entry in self.later if entry[0] <= self.now]:
            self.later.remove((moment, event))
            event()

    # -- programs in pods

    def execute(self, target: Target, argv: Sequence[str], timeout: float, stdin: bytes = b"") -> str:
        self.ran.append((target.pod, argv[0]))
        if argv[0] == "break":
            if self.break_fails:
                raise CommandFailed("break in hello/hello-1[hello]: no such program")
            if not self.pod_stays_ready:
                self.later.append((self.now + 4.0, lambda: self.endpoints({"hello-2"})))
            return ""
        if argv[0] == "restore":
            self.later.append((self.now + 1.0, lambda: self.endpoints({"hello-1", "hello-2"})))
            return ""
        if stdin:
            assert stdin.decode().strip() not in " ".join(argv), "the API server's audit log keeps arguments"
            assert (target.container, argv[0]) == ("hello", "/proc/7/root/usr/bin/busybox")
            return self.digests(stdin.strip(), argv[6::2])
        if programs.CONNECT not in argv:
            return "7\n/usr/bin/busybox\n"
        probes = [argv[at : at + 3] for at in range(5, len(argv), 5)]
        return "".join(f"{number} {self.connection(target, host, port)}\n" for number, host, port in probes)

    def digests(self, salt: bytes, paths: Sequence[str]) -> str:
        held = {f"/bindings/cache/{key}": value for key, value in self.held.items()}
        return "".join(f"{hashlib.sha256(salt + held[path].encode()).hexdigest()}  -\n" for path in paths)

    def connection(self, target: Target, host: str, port: str) -> str:
        policies = [path for path in self.api.objects if "/networkpolicies/" in path]
        blocked = self.outside_blocked if target.pod != "free" else bool(policies) and self.enforced
        if host == DATA["host"]:
            return "0 0 answer -NOAUTH"
        if host == "127.0.0.1":
            with socket.socket() as connection:
                return "0 0 nc: refused" if connection.connect_ex((host, int(port))) else "0 0 answer connected"
        if blocked:
            return "0 5 nc: timed out"
        [pod] = [live for path, live in self.api.objects.items() if path.endswith("/pods/outside")]
        command = pod["spec"]["containers"][0]["command"]
        # The program needs a second to listen.
        listens = host == pod["status"]["podIP"] and port in command and self.now >= 1
        return f"0 0 answer {command[-1]}" if listens else "0 0 nc: refused"


@pytest.fixture
def world(tmp_path: Path) -> Iterator[World]:
    with running() as api:

        def started(_: KubeApi, path: str, live: dict[str, Any]) -> None:
            if path.endswith(("/pods/free", "/pods/outside")):
                ready = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
                live["status"] = ready | {"podIP": f"192.0.2.{len(live['metadata']['name'])}"}
                live["status"] |= made.control_status
            if added := live["kind"] == "Pod" and live["spec"].get("ephemeralContainers"):
                statuses = [{"name": helper["name"], "state": made.helper_state} for helper in added]
                live["status"]["ephemeralContainerStatuses"] = statuses

        made = World(api, tmp_path)
        api.on_write = started
        yield made


def request(world: World, *checks: str) -> Request:
    return Request(
        kubeconfig=world.folder / "kubeconfig",
        namespace="hello",
        service="hello",
        url="https://hello.localhost:8443/",
        ca_file=None,
        checks=checks,
        peers=(),
        store_namespace="slipway-secrets",
        break_command=("break",),
        restore_command=("restore",),
        folder=world.folder / "evidence",
    )


def verify(wanted, *others, **options):
    return run.verify([wanted], *others, image="tools@sha256:1", **options)


def only(result: Result) -> Any:
    (record,) = result.checks
    assert result.changed is False
    return record


CALM, FINE, HURT = Counts(50, 0, ()), Counts(900, 0, ()), Counts(900, 2, ("HTTP 503",))


def broken(world: World, *counts: Counts) -> Any:
    subject = Subject.of(world.cluster, "hello", "hello")
    return readiness.check(world.cluster, subject, lambda: Clients(*counts), ("break",), ("restore",), lambda _: None)  # type: ignore[arg-type, return-value]


def test_readiness_is_broken_measured_and_restored(world: World) -> None:
    judgement, seen = broken(world, CALM, FINE)
    assert judgement.verdict == PASS
    assert seen["left_after_seconds"] == pytest.approx(4.0, abs=0.2)
    assert seen["restored_after_seconds"] == pytest.approx(1.0, abs=0.2)
    assert seen["phase_while_out"] == "Running"
    assert world.ran == [("hello-1", "break"), ("hello-1", "restore")]


def test_a_readiness_is_unknown_if_a_load_balancer_refuses_the_clients(world: World) -> None:
    refused = Counts(900, 0, (), "the WAF answers 403")
    assert (broken(world, refused)[0].tried, world.ran) == (False, [])
    assert broken(world, CALM, refused)[0].verdict == UNKNOWN


def test_a_readiness_without_commands_was_not_tried_and_says_how_to_enable_it(world: World) -> None:
    record = only(verify(replace(request(world, "readiness"), break_command=()), world.cluster))
    assert (record.verdict, record.asked, record.replay, record.images) == (UNKNOWN, (), (), ("registry/hello@sha256:1",))
    assert record.reason.startswith("not tried")
    assert "metadata.slipway.verify" in record.reason
    assert world.ran == []


def test_a_readiness_is_not_broken_where_no_client_could_notice(world: World) -> None:
    record = only(verify(replace(request(world, "readiness"), url=""), world.cluster))
    assert (record.verdict, "no URL" in record.reason, world.ran) == (UNKNOWN, True, [])


def test_no_pod_is_replaced_for_a_service_without_a_url(world: World) -> None:
    record = only(verify(replace(request(world, "rollout"), url=""), world.cluster))
    assert (record.verdict, record.asked, record.replay, "no URL" in record.reason) == (UNKNOWN, (), (), True)
    assert world.api.writes() == []


def test_clients_that_suffer_are_a_failure(world: World) -> None:
    assert broken(world, CALM, HURT)[0].verdict == FAIL


def test_an_endpoint_that_stays_is_a_failure_and_the_pod_is_restored(world: World) -> None:
    world.pod_stays_ready = True
    world.cluster = replace(world.cluster, sleep=lambda seconds: world.sleep(max(seconds, 5.0)))
    assert broken(world, CALM, FINE)[0].verdict == FAIL
    assert world.ran[-1] == ("hello-1", "restore")


def test_no_delay_of_the_machine_is_a_failure(world: World) -> None:
    chance, execute = random.Random(16), world.execute
    for _ in range(8):
        command, late = chance.uniform(0, 30), chance.choice((0, 0, chance.uniform(5, 50)))

        def slowly(target: Target, argv: Sequence[str], timeout: float, stdin: bytes = b"", delays: tuple[float, float] = (command, late)) -> str:
            world.sleep(delays[0])
            answer = execute(target, argv, timeout, stdin)
            world.later[:] = [(moment + delays[1], event) for moment, event in world.later]
            return answer

        world.cluster = replace(world.cluster, execute=slowly, sleep=lambda seconds: world.sleep(max(seconds, 1.0)))
        assert broken(world, CALM, FINE)[0].verdict == (UNKNOWN if late else PASS), (command, late)


@pytest.mark.parametrize(
    ("failure", "strain", "verdict"),
    [
        ("TimeoutError: timed out", Strain(0.2, 0.3), FAIL),
        ("TimeoutError: timed out", Strain(0.2, 0.9), UNKNOWN),
        ("HTTP 503", Strain(1.5, 0.0), UNKNOWN),
        ("HTTP 502", Strain(1.5, 1.0), FAIL),
        ("HTTP 502", Strain(6.0, 0.0), UNKNOWN),
        ("the pod stays", Strain(6.0, 1.0), FAIL),
        ("the pod stays", Strain(40.0, 1.0), UNKNOWN),
    ],
)
def test_a_failure_stands_unless_the_machine_can_explain_it(world: World, monkeypatch: pytest.MonkeyPatch, failure: str, strain: Strain, verdict: str) -> None:
    world.pod_stays_ready = failure == "the pod stays"
    world.cluster = replace(world.cluster, sleep=lambda seconds: world.sleep(max(seconds, 5.0)))
    monkeypatch.setattr(run, "Load", lambda *_: Clients(CALM, Counts(900, 2, (failure,))))
    record = only(verify(request(world, "readiness"), world.cluster, watch=lambda: nullcontext(strain)))
    assert (record.verdict, record.seen["too_busy"], "less busy" in record.reason) == (verdict, verdict == UNKNOWN, verdict == UNKNOWN)


def test_nothing_is_broken_while_clients_suffer_already_or_where_one_pod_serves(world: World) -> None:
    assert broken(world, HURT, HURT)[0].verdict == UNKNOWN
    world.endpoints({"hello-1"})
    assert broken(world, CALM, FINE)[0].verdict == UNKNOWN
    world.endpoints({"hello-2", "hello-3"})
    assert "hello-1 is not a ready endpoint" in broken(world, CALM, FINE)[0].reason
    assert world.ran == []


def test_a_program_that_does_not_exist_is_unknown_and_is_undone_anyway(world: World) -> None:
    world.break_fails = True
    with pytest.raises(CommandFailed):
        broken(world, CALM, FINE)
    assert world.ran == [("hello-1", "break"), ("hello-1", "restore")]


@pytest.mark.parametrize(
    ("enforced", "blocked", "verdict"),
    [(True, True, PASS), (True, False, FAIL), (False, False, UNKNOWN), (False, True, UNKNOWN)],
)
def test_network(world: World, enforced: bool, blocked: bool, verdict: str) -> None:
    world.enforced, world.outside_blocked = enforced, blocked
    record = only(verify(request(world, "network"), world.cluster))
    assert record.verdict == verdict
    assert [result["name"] for result in record.seen["from_service"]] == ["redis", "outside"]
    left = [path for path in world.api.objects if path.startswith("/api/v1/namespaces/slipway-verify-") and path.count("/") == 4]
    assert left == [], "the namespace of the free pod was not removed"
    assert "planted" not in json.dumps(record.seen) + record.reason


@pytest.mark.parametrize("listens", [True, False])
def test_a_resource_of_the_inventory_has_to_accept_connections(world: World, listens: bool) -> None:
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        if not listens:
            server.close()
        deployment = world.api.objects["/apis/apps/v1/namespaces/hello/deployments/hello"]
        sources = [{"configMap": {"name": "hello-mail-binding"}}]
        deployment["spec"]["template"]["spec"]["volumes"].append({"name": "binding-mail", "projected": {"sources": sources}})
        world.put("/api/v1/namespaces/hello/configmaps/hello-mail-binding", {"data": {"type": "smtp", "host": "127.0.0.1", "port": str(port)}})
        world.enforced = True
        record = only(verify(request(world, "network"), world.cluster))
    answers = {result["name"]: result["answer"] for result in record.seen["from_service"]}
    assert answers["smtp"] == ("connected" if listens else "")
    assert ("smtp did not answer" in record.reason) is not listens


@pytest.mark.parametrize(
    ("held", "store", "verdict"),
    [(DATA, DATA, PASS), (DATA | {"password": "old"}, DATA, FAIL), (DATA, DATA | {"password": "new"}, FAIL), (DATA, {}, UNKNOWN)],
)
def test_secrets(world: World, held: dict[str, str], store: dict[str, str], verdict: str) -> None:
    world.held = dict(held)
    world.secret("slipway-secrets", "hello-cache", store)
    record = only(verify(request(world, "secrets"), world.cluster))
    assert record.verdict == verdict
    kept = (world.folder / "evidence" / record.file_name).read_text()
    assert "planted" not in kept
    assert hashlib.sha256(b"planted-password").hexdigest()[:12] not in kept


def test_a_mounted_secret_may_follow_a_minute_later(world: World) -> None:
    world.held = DATA | {"password": "old"}
    world.later.append((60.0, lambda: world.held.update(DATA)))
    assert only(verify(request(world, "secrets"), world.cluster)).verdict == PASS


def test_a_store_that_may_not_be_read_is_unknown(world: World) -> None:
    refusal = {"kind": "Status", "status": "Failure", "reason": "Forbidden", "message": "secrets is forbidden", "code": 403}
    world.api.faults.append(Fault("GET", "/namespaces/slipway-secrets/secrets/", 403, refusal, times=9))
    record = only(verify(request(world, "secrets"), world.cluster))
    assert record.verdict == UNKNOWN
    assert "forbidden" in record.reason


@pytest.mark.parametrize(("check", "verdict"), [("secrets", FAIL), ("network", UNKNOWN)])
def test_a_secret_that_the_pods_mounted_and_someone_deleted_is_never_a_pass(world: World, check: str, verdict: str) -> None:
    del world.api.objects["/api/v1/namespaces/hello/secrets/hello-cache"]
    record = only(verify(request(world, check), world.cluster))
    assert record.verdict == verdict
    assert "hello-cache" in record.reason
    assert "not exist" in record.reason


@pytest.mark.parametrize(("level", "verdict"), [("restricted", PASS), ("privileged", FAIL), ("baseline", FAIL)])
def test_admission(world: World, level: str, verdict: str) -> None:
    world.put("/api/v1/namespaces/hello", {"metadata": {"labels": {"pod-security.kubernetes.io/enforce": level}}})
    record = only(verify(request(world, "admission"), world.cluster))
    assert record.verdict == verdict, record.reason
    assert len(record.seen["attempts"]) == 9
    assert world.api.writes() == []


def test_a_service_that_is_not_there_is_unknown_and_every_check_leaves_a_record(world: World) -> None:
    said: list[str] = []
    result = verify(replace(request(world, "readiness", "network", "secrets"), service="gone"), world.cluster, said.append)
    assert [record.verdict for record in result.checks] == [UNKNOWN] * 3
    assert "Deployment gone does not exist" in result.checks[0].reason
    assert len(list((world.folder / "evidence").iterdir())) == len(said) == 3
    assert result.table[-1] == "0 passed, 0 failed, 3 unknown"


def test_a_synced_service_is_not_checked(world: World) -> None:
    world.api.objects["/api/v1/namespaces/hello/pods/hello-1"]["metadata"]["labels"]["slipway.platform/synced"] = "true"
    records = verify(request(world, "readiness", "network"), world.cluster).checks
    assert [(each.verdict, "has synced" in each.reason, each.asked) for each in records] == [(UNKNOWN, True, ())] * 2
    assert world.ran == []


def test_commands_to_repeat_a_check_can_be_pasted(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    command = ("break", "it's; $HOME")
    monkeypatch.setattr(run, "Load", lambda *_: Clients(CALM, FINE))
    asked = replace(request(world, "readiness"), kubeconfig=Path("/my files/kubeconfig"), break_command=command)
    words = shlex.split(only(verify(asked, world.cluster)).replay[1])
    assert words[:7] == ["kubectl", "--kubeconfig", "/my files/kubeconfig", "-n", "hello", "exec", "deploy/hello"]
    assert words[8:10] == list(command)


def second_service(world):
    deployment = world.api.objects["/apis/apps/v1/namespaces/hello/deployments/hello"]
    world.put("/apis/apps/v1/namespaces/hello/deployments/twin", {"spec": deployment["spec"]})
    return replace(request(world), service="twin")


def test_all_services_share_one_control_and_a_pod_gets_its_tools_once(world):
    world.enforced = world.outside_blocked = True
    wanted = [replace(own, checks=("network", "secrets")) for own in (request(world), second_service(world))]
    result = run.verify(wanted, world.cluster, image="tools@sha256:1")
    verdicts = [(record.subject, record.verdict) for record in result.checks]
    assert verdicts == [("hello/hello", PASS)] * 2 + [("hello/twin", PASS)] * 2
    writes = world.api.writes()
    assert sum(line.startswith("POST /api/v1/namespaces?") for line in writes) == 1
    assert sum("/ephemeralcontainers" in line for line in writes) == 1
    assert world.ran[-1] == ("hello-1", "busybox"), "the tools end with the verification"


@pytest.mark.parametrize("helper", [True, False])
def test_a_pod_that_can_not_start_ends_the_wait_with_its_cause(world, helper):
    state = {"terminated": {"reason": "StartError", "exitCode": 128, "message": "busybox: not found"}}
    if helper:
        world.helper_state = state
    else:
        world.control_status = {"conditions": [], "containerStatuses": [{"name": "free", "state": state}]}
    record = only(verify(request(world, "network"), world.cluster))
    assert (record.verdict, "StartError busybox: not found" in record.reason) == (UNKNOWN, True)
    assert world.now < 15


def test_a_readiness_that_fails_beside_another_is_repeated_alone(world, monkeypatch):
    judgements = {"hello": [PASS], "twin": [FAIL, PASS]}
    monkeypatch.setattr(
        readiness,
        "check",
        lambda _, subject, *__: (Judgement(judgements[subject.service].pop(0), ""), {}),
    )
    wanted = [replace(own, checks=("readiness",)) for own in (request(world), second_service(world))]
    assert [record.verdict for record in run.verify(wanted, world.cluster).checks] == [PASS, PASS]
    assert judgements == {"hello": [], "twin": []}


EPOCH = datetime(2027, 1, 1, tzinfo=UTC)


def at(seconds):
    return stamp(EPOCH + timedelta(seconds=seconds))


def lives(world, name, began, restarts=0, last=None, **state):
    """Set the state of a pod's container. ``last``: begin, end and exit status of its run before."""
    ended = {"terminated": {"startedAt": at(last[0]), "finishedAt": at(last[1]), "exitCode": last[2]}} if last else {}
    container = {"name": "hello", "imageID": "a", "restartCount": restarts, "lastState": ended}
    container["state"] = state or {"running": {"startedAt": at(began)}}
    world.api.objects[f"/api/v1/namespaces/hello/pods/{name}"]["status"]["containerStatuses"] = [container]


def with_worker(world):
    marks = {"app.kubernetes.io/name": "hello", "slipway.platform/process": "worker"}
    spec = {"selector": {"matchLabels": marks}}
    world.put("/apis/apps/v1/namespaces/hello/deployments/hello-worker", {"metadata": {"labels": marks}, "spec": spec})
    world.put("/api/v1/namespaces/hello/pods/worker", {"metadata": {"labels": marks}, "status": {"phase": "Running"}})


def watched(world):
    world.cluster = replace(world.cluster, sleep=lambda seconds: world.sleep(max(seconds, 3.0)))
    return verify(request(world, "uptime"), world.cluster, now=lambda: EPOCH + timedelta(seconds=world.now))


def test_each_crash_before_30_seconds_fails_and_none_is_made_up(world):
    with_worker(world)
    chance = random.Random(91)
    for _ in range(12):
        world.now, age, victim = 0.0, chance.randint(0, 25), chance.choice(["hello-2", "worker", ""])
        for name in ("hello-1", "hello-2", "worker"):
            lives(world, name, -age if name == victim or not victim else -500)
        end = chance.randint(age + 1, 29) - age
        crash = partial(lives, world, victim, end, 1, (-age, end, chance.choice([0, 1, 137])))
        world.later = [(end, crash)] if victim else []
        result = watched(world)
        assert only(result).verdict == (FAIL if victim else PASS), (age, end, victim)
        assert ("the process worker crashes" in only(result).reason) == (victim == "worker")
        assert victim or 30 - age <= world.now <= 33 - age
        assert result.verdicts[0].verdict == ("bad" if victim else "good")


@pytest.mark.parametrize(
    ("pod", "state", "verdict"),
    [
        ("hello-1", {"began": -5, "restarts": 2, "last": (-9, -8, 1)}, PASS),
        ("worker", {"began": -5, "restarts": 9, "last": (-3606, -6, 0)}, PASS),
        ("hello-1", {"began": -5, "restarts": 1, "last": (-51, -6, 1)}, FAIL),
        ("hello-1", {"began": 0, "restarts": 3, "last": (-9, -8, 1), "waiting": {"reason": "CrashLoopBackOff"}}, FAIL),
        ("hello-1", {"began": 0, "waiting": {"reason": "ContainerCreating"}}, UNKNOWN),
        ("hello-1", {"began": 3600}, PASS),
    ],
)
def test_a_false_start_and_a_worker_that_ends_on_purpose_are_no_crash(world, pod, state, verdict):
    with_worker(world)
    for name in ("hello-1", "hello-2", "worker"):
        lives(world, name, -500)
    lives(world, pod, **state)
    assert only(watched(world)).verdict == verdict


@pytest.mark.parametrize(
    ("message", "killed", "ends_in_the_check", "verdict"),
    [
        ("Container hello failed startup probe", -14, False, PASS),
        ("Container hello failed startup probe", -14, True, FAIL),
        ("Container hello failed startup probe", -80, False, FAIL),
        ("Container hello failed liveness probe", -14, False, FAIL),
        ("Container proxy failed startup probe", -14, False, FAIL),
    ],
)
def test_only_its_startup_probe_excuses_a_long_start(world, message, killed, ends_in_the_check, verdict):
    lives(world, "hello-2", -500)
    lives(world, "hello-1", -5, restarts=2, last=(-74, -6, 0))
    event = {"reason": "Killing", "message": f"{message}, will be restarted", "lastTimestamp": at(killed)}
    event["involvedObject"] = {"name": "hello-1", "namespace": "hello"}
    world.put("/api/v1/namespaces/hello/events/killing", {"metadata": {}, **event})
    if ends_in_the_check:
        world.later = [(12, partial(lives, world, "hello-1", 12, 3, (-5, 11, 0)))]
    assert only(watched(world)).verdict == verdict
