# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program kubestate of the role observability, compiled, against an API server in this process."""

from __future__ import annotations

import json
import queue
import subprocess
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base import command
from support.acme import free_ports
from support.go import program
from support.serving import serving
from support.tree import CHECKOUT
from support.waiting import until

SOURCE = CHECKOUT / "roles/observability/files/kubestate"
KINDS = {
    "/api/v1/pods": "Pod",
    "/api/v1/nodes": "Node",
    "/api/v1/persistentvolumeclaims": "PersistentVolumeClaim",
    "/apis/apps/v1/deployments": "Deployment",
    "/apis/apps/v1/statefulsets": "StatefulSet",
    "/apis/apps/v1/daemonsets": "DaemonSet",
    "/apis/batch/v1/jobs": "Job",
    "/apis/batch/v1/cronjobs": "CronJob",
    "/apis/autoscaling/v2/horizontalpodautoscalers": "HorizontalPodAutoscaler",
}
OWNER = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web-5c", "uid": "r", "controller": True}
POD = {
    "metadata": {"name": "web-1", "namespace": "store", "uid": "u1", "resourceVersion": "1", "ownerReferences": [OWNER]},
    "spec": {"nodeName": "n1", "containers": [{"name": "web", "image": "web", "resources": {"requests": {"cpu": "250m", "memory": "64Mi"}}}]},
    "status": {
        "phase": "Running",
        "conditions": [{"type": "Ready", "status": "False"}, {"type": "PodScheduled", "status": "True"}],
        "containerStatuses": [
            {
                "name": "web",
                "image": "web",
                "imageID": "",
                "ready": False,
                "restartCount": 7,
                "state": {"waiting": {"reason": "CrashLoopBackOff"}},
                "lastState": {"terminated": {"exitCode": 137, "reason": "OOMKilled"}},
            }
        ],
    },
}
UNSCHEDULABLE = {
    "metadata": {"name": "late", "namespace": "store", "uid": "u2", "resourceVersion": "1"},
    "spec": {"containers": []},
    "status": {"phase": "Pending", "conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}]},
}


def named(name: str, spec: dict[str, Any], status: dict[str, Any], **metadata: Any) -> dict[str, Any]:
    return {"metadata": {"name": name, "namespace": "store", "resourceVersion": "1", "generation": 3, **metadata}, "spec": spec, "status": status}


BACKUP = {"app.kubernetes.io/name": "backup", "slipway.platform/part": "uploads"}


def saved(name: str, message: str) -> dict[str, Any]:
    ended = {"name": "backup", "state": {"terminated": {"reason": "Completed", "message": message}}}
    return named(name, {"containers": []}, {"phase": "Succeeded", "containerStatuses": [ended]}, labels=BACKUP)


CONDITION = {"type": "Progressing", "status": "False", "reason": "ProgressDeadlineExceeded"}
WORKLOAD: dict[str, Any] = {"selector": {}, "template": {"spec": {"containers": []}}}
OBJECTS: dict[str, list[dict[str, Any]]] = {
    "/api/v1/pods": [POD, UNSCHEDULABLE, saved("a", '{"bytes": 4, "previous_bytes": 9, "entries": 1}'), saved("b", "no JSON")],
    "/api/v1/nodes": [
        named("n1", {"unschedulable": True}, {"conditions": [{"type": "Ready", "status": "Unknown"}], "allocatable": {"cpu": "2", "pods": "110"}}, namespace="")
    ],
    "/api/v1/persistentvolumeclaims": [named("data", {"resources": {"requests": {"storage": "1Gi"}}}, {"phase": "Pending"})],
    "/apis/apps/v1/deployments": [
        named("web", {"replicas": 3, **WORKLOAD}, {"observedGeneration": 2, "availableReplicas": 1, "updatedReplicas": 2, "conditions": [CONDITION]}),
        named("shop", WORKLOAD, {}, labels={"app.kubernetes.io/name": "shop", "app.kubernetes.io/version": "v2"}),
    ],
    "/apis/apps/v1/statefulsets": [named("db", {"replicas": 2, "serviceName": "db", **WORKLOAD}, {"replicas": 2, "readyReplicas": 1})],
    "/apis/apps/v1/daemonsets": [
        named("agent", WORKLOAD, {"currentNumberScheduled": 1, "numberMisscheduled": 0, "desiredNumberScheduled": 3, "numberReady": 1, "numberAvailable": 1})
    ],
    "/apis/batch/v1/jobs": [named("backup", WORKLOAD, {"failed": 4, "conditions": [{"type": "Failed", "status": "True", "reason": "BackoffLimitExceeded"}]})],
    "/apis/batch/v1/cronjobs": [
        named("tidy", {"schedule": "0 3 * * *", "timeZone": "Europe/Berlin"}, {"lastScheduleTime": "2027-01-01T02:00:00Z"}),
        named("changed", {"schedule": "@daily"}, {"lastScheduleTime": "2026-01-01T00:00:00Z"}, managedFields=[{"time": "2027-01-01T12:00:00Z"}]),
        named("paused", {"schedule": "@hourly", "suspend": True}, {"lastSuccessfulTime": "2027-01-01T00:01:00Z"}, labels=BACKUP),
        named("new", {"schedule": "@daily"}, {}, labels=BACKUP | {"slipway.platform/part": "new"}, creationTimestamp="2027-01-01T12:00:00Z"),
    ],
    "/apis/autoscaling/v2/horizontalpodautoscalers": [
        named("web", {"maxReplicas": 5, "scaleTargetRef": {"kind": "Deployment", "name": "web"}}, {"currentReplicas": 5, "desiredReplicas": 5})
    ],
}
EXPECTED = """
slipway_backup_size_bytes{namespace="store",part="uploads",pod="a"} 4
slipway_backup_previous_size_bytes{namespace="store",part="uploads",pod="a"} 9
slipway_backup_saved_timestamp_seconds{namespace="store",part="uploads"} 1798761660
slipway_backup_due_timestamp_seconds{namespace="store",part="uploads"} 1798768800
slipway_backup_saved_timestamp_seconds{namespace="store",part="new"} 0
slipway_backup_due_timestamp_seconds{namespace="store",part="new"} 1798934400
kube_pod_owner{namespace="store",pod="web-1",uid="u1",owner_kind="ReplicaSet",owner_name="web-5c",owner_is_controller="true"} 1
kube_pod_owner{namespace="store",pod="late",uid="u2",owner_kind="<none>",owner_name="<none>",owner_is_controller="<none>"} 1
kube_pod_status_phase{namespace="store",pod="web-1",uid="u1",phase="Running"} 1
kube_pod_status_phase{namespace="store",pod="web-1",uid="u1",phase="Failed"} 0
kube_pod_status_ready{namespace="store",pod="web-1",uid="u1",condition="false"} 1
kube_pod_status_unschedulable{namespace="store",pod="late",uid="u2"} 1
kube_pod_container_status_restarts_total{namespace="store",pod="web-1",uid="u1",container="web"} 7
kube_pod_container_status_waiting_reason{namespace="store",pod="web-1",uid="u1",container="web",reason="CrashLoopBackOff"} 1
kube_pod_container_status_last_terminated_reason{namespace="store",pod="web-1",uid="u1",container="web",reason="OOMKilled"} 1
kube_pod_container_resource_requests{namespace="store",pod="web-1",uid="u1",container="web",node="n1",resource="cpu",unit="core"} 0.25
kube_pod_container_resource_requests{namespace="store",pod="web-1",uid="u1",container="web",node="n1",resource="memory",unit="byte"} 67108864
kube_node_spec_unschedulable{node="n1"} 1
kube_node_status_condition{node="n1",condition="Ready",status="true"} 0
kube_node_status_condition{node="n1",condition="Ready",status="unknown"} 1
kube_node_status_allocatable{node="n1",resource="pods",unit="integer"} 110
kube_persistentvolumeclaim_status_phase{namespace="store",persistentvolumeclaim="data",phase="Pending"} 1
kube_persistentvolumeclaim_resource_requests_storage_bytes{namespace="store",persistentvolumeclaim="data"} 1073741824
kube_deployment_spec_replicas{namespace="store",deployment="web"} 3
kube_deployment_status_replicas_available{namespace="store",deployment="web"} 1
kube_deployment_status_replicas_updated{namespace="store",deployment="web"} 2
kube_deployment_metadata_generation{namespace="store",deployment="web"} 3
kube_deployment_status_observed_generation{namespace="store",deployment="web"} 2
kube_deployment_status_condition{namespace="store",deployment="web",reason="ProgressDeadlineExceeded",condition="Progressing",status="false"} 1
kube_statefulset_replicas{namespace="store",statefulset="db"} 2
kube_statefulset_status_replicas_ready{namespace="store",statefulset="db"} 1
kube_daemonset_status_desired_number_scheduled{namespace="store",daemonset="agent"} 3
kube_daemonset_status_number_available{namespace="store",daemonset="agent"} 1
kube_job_failed{namespace="store",job_name="backup",condition="true"} 1
kube_job_status_failed{namespace="store",job_name="backup",reason="BackoffLimitExceeded"} 4
kube_cronjob_next_schedule_time{namespace="store",cronjob="tidy"} 1798855200
kube_cronjob_next_schedule_time{namespace="store",cronjob="changed"} 1798848000
kube_horizontalpodautoscaler_spec_max_replicas{namespace="store",horizontalpodautoscaler="web"} 5
kube_horizontalpodautoscaler_status_desired_replicas{namespace="store",horizontalpodautoscaler="web"} 5
""".strip().splitlines()


class Api:
    """Lists and watches. ``events`` are sent to those who watch the path; ``forbidden`` paths are refused."""

    def __init__(self) -> None:
        self.events: dict[str, queue.Queue[dict[str, Any] | None]] = {path: queue.Queue() for path in KINDS}
        self.forbidden: set[str] = set()

    def refuse(self) -> None:
        """Refuse all further requests, and end the watches."""
        self.forbidden |= KINDS.keys()
        for events in self.events.values():
            events.put(None)

    def send(self, path: str, kind: str, one: dict[str, Any]) -> None:
        self.events[path].put({"type": kind, "object": {"apiVersion": path.strip("/").partition("/")[2].rpartition("/")[0], "kind": KINDS[path], **one}})


@contextmanager
def serve(api: Api) -> Iterator[str]:
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            url = urlsplit(self.path)
            if url.path in api.forbidden:
                self._answer(403, {"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": 403, "reason": "Forbidden", "message": "not allowed"})
            elif "watch=" in url.query:
                self._answer(200)
                while event := api.events[url.path].get():
                    self.wfile.write(json.dumps(event).encode())
            else:
                version = url.path.strip("/").partition("/")[2].rpartition("/")[0]
                items = OBJECTS[url.path]
                self._answer(200, {"kind": f"{KINDS[url.path]}List", "apiVersion": version, "metadata": {"resourceVersion": "1"}, "items": items})

        def _answer(self, status: int, content: dict[str, Any] | None = None) -> None:
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps(content).encode() if content else b"")

        def log_message(self, format: str, *args: Any) -> None:
            pass

    with serving(Handler) as url:
        yield url


@contextmanager
def running(api: Api, files: Path | str = "") -> Iterator[Callable[[str], tuple[int, str]]]:
    """Gives a function that asks the program for a path: status and text."""
    with serve(api) as url:
        (port,) = free_ports(1)
        argv = [str(program(SOURCE, "kubestate")), "-listen", f"127.0.0.1:{port}", "-server", url, "-patience", "0s", f"-files={files}"]
        process = subprocess.Popen(command.tethered(argv))

        def ask(path: str) -> tuple[int, str]:
            try:
                with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}", timeout=10) as answer:
                    return answer.status, answer.read().decode()
            except urllib.error.HTTPError as error:
                return error.code, error.read().decode()
            except urllib.error.URLError:
                return 0, "it does not listen yet"

        try:
            yield ask
        finally:
            process.terminate()
            process.wait(timeout=10)


def answered(ask: Callable[[str], tuple[int, str]], path: str, fits: Callable[[int, str], bool]) -> str:
    """Wait for an answer that fits, and return its text."""
    return until(lambda: [text for status, text in [ask(path)] if fits(status, text)], 30, lambda: ask(path))[0]


def test_the_state_of_a_cluster_has_the_names_that_rules_and_dashboards_use() -> None:
    api = Api()
    with running(api) as ask:
        answered(ask, "/health", lambda status, _: status == 200)
        status, text = ask("/metrics")
        assert status == 200
        lines = text.splitlines()
        assert [line for line in EXPECTED if line not in lines] == []
        (info,) = [line for line in lines if line.startswith('kube_pod_info{namespace="store",pod="web-1",uid="u1",')]
        assert 'node="n1",created_by_kind="ReplicaSet",created_by_name="web-5c"' in info
        (shop,) = [line for line in lines if line.startswith('kube_deployment_labels{namespace="store",deployment="shop",')]
        assert 'label_app_kubernetes_io_name="shop",label_app_kubernetes_io_component="",label_app_kubernetes_io_version="v2"' in shop
        assert "# TYPE kube_pod_container_status_restarts_total counter" in lines
        assert len(lines) == len(set(lines))

        api.send("/api/v1/pods", "DELETED", UNSCHEDULABLE | {"metadata": UNSCHEDULABLE["metadata"] | {"resourceVersion": "2"}})
        answered(ask, "/metrics", lambda status, text: status == 200 and 'pod="late"' not in text and 'pod="web-1"' in text)


def test_metrics_of_others_are_read_from_files(tmp_path: Path) -> None:
    with running(Api(), tmp_path / "absent") as ask:
        answered(ask, "/metrics", lambda status, _: status == 200)
    (tmp_path / "a.prom").write_text("a 1")
    (tmp_path / "b.prom").write_text("b 2\n")
    with running(Api(), tmp_path) as ask:
        text = answered(ask, "/metrics", lambda status, _: status == 200)
        assert {"a 1", "b 2"} <= set(text.splitlines())


def test_an_incomplete_state_is_an_error() -> None:
    api = Api()
    api.forbidden.add("/apis/batch/v1/jobs")
    with running(api) as ask:
        text = answered(ask, "/metrics", lambda status, text: status == 503 and len(text.splitlines()) == 1 and "can't be loaded" in text)
        assert text == "jobs can't be loaded: not allowed\n"
        assert ask("/health") == (503, text)


def test_an_old_state_is_an_error() -> None:
    api = Api()
    with running(api) as ask:
        answered(ask, "/metrics", lambda status, _: status == 200)
        api.refuse()
        text = answered(ask, "/metrics", lambda status, text: status == 503 and len(text.splitlines()) == len(KINDS))
        assert text.startswith("pods are unknown since 20")
