# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An environment on an API server without nodes, whose pods follow their workloads at once."""

from __future__ import annotations

from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep.steps import Sleeper
from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep.switches import Scope
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import sleep_record
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from support.kube_api import KubeApi, whole

EVENING = datetime(2026, 12, 1, 19, 7, tzinfo=UTC)
OURS, OF_A_ROLE = {"app.kubernetes.io/managed-by": "slipway"}, {"applyset.kubernetes.io/part-of": "a-set"}
MARKER = f"/apis/apps/v1/namespaces/shop/deployments/{sleep_record.MARKER}"


class Cluster:
    """``events``: the names of the objects that were turned down or up, in order. ``broken``: workloads whose pods never become ready."""

    def __init__(self, api: KubeApi, folder: Path) -> None:
        self.api, self.now, self.seconds, self.scope = api, EVENING, 0.0, Scope("shop", ["postgres"], "backup-drill", addons=["metrics-server"])
        self.events: list[str] = []
        self.broken: set[str] = set()
        self.store = Store(Client(connect(api.kubeconfig(folder)), clock=lambda: self.seconds, sleep=self._pass), "kube-system", "dev")
        for name in ("shop", "postgres", "kube-system", "flux-system"):
            api.put(f"/api/v1/namespaces/{name}", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}})
        api.on_write = self._control
        self.workload("web", 3)
        self.workload("postgres", 1, "postgres", "StatefulSet", OF_A_ROLE)
        self.cron("report")

    def put(self, api_version: str, kind: str, namespace: str, name: str, labels: dict[str, str], **spec: Any) -> str:
        path = f"/{'apis' if '/' in api_version else 'api'}/{api_version}/namespaces/{namespace}/{kind.lower()}s/{name}"
        self.api.put(path, {"apiVersion": api_version, "kind": kind, "metadata": {"name": name, "namespace": namespace, "labels": labels}, "spec": spec})
        return path

    def workload(self, name: str, pods: int, namespace: str = "shop", kind: str = "Deployment", labels: dict[str, str] = OURS) -> None:
        self.put("apps/v1", kind, namespace, name, labels, replicas=pods, selector={"matchLabels": {"app": name}})

    def cron(self, name: str, suspend: bool = False) -> None:
        self.put("batch/v1", "CronJob", "shop", name, OURS, schedule="0 3 * * *", startingDeadlineSeconds=300, suspend=suspend)

    @property
    def levels(self) -> dict[str, int]:
        found = [each for each in self.api.objects.values() if each["kind"] in ("Deployment", "StatefulSet", "CronJob", "Kustomization")]
        return {each["metadata"]["name"]: each["spec"].get("replicas", int(not each["spec"].get("suspend"))) for each in found}

    def sleep(self) -> Sleeper:
        run = self._run()
        run.begin(run.planned("ada", []), 10)
        run.stop_services()
        run.stop_databases()
        return run

    def wake(self) -> Sleeper:
        run = self._run()
        run.start()
        run.end()
        return run

    def _run(self) -> Sleeper:
        self.events.clear()
        return Sleeper(self.store, self.scope, lambda _line: None, clock=Clock(now=lambda: self.now))

    def _pass(self, seconds: float) -> None:
        self.seconds += 100 * seconds

    def _control(self, api: KubeApi, path: str, live: dict[str, Any]) -> None:
        name, namespace = live["metadata"]["name"], live["metadata"].get("namespace")
        self.events += [name] if live["kind"] != "Secret" else []
        if "replicas" in live.get("spec", {}):
            pods, pod = live["spec"]["replicas"], f"/api/v1/namespaces/{namespace}/pods/{name}"
            counts = dict.fromkeys(("replicas", "updatedReplicas", "readyReplicas", "availableReplicas"), 0 if name in self.broken else pods)
            live["status"] = {"observedGeneration": live["metadata"]["generation"], **counts}
            api.objects.pop(pod, None)
            if pods:
                metadata = {"name": name, "namespace": namespace, "labels": {"app": name}}
                api.objects[pod] = whole({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "status": {"phase": "Running"}})
