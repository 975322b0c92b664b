# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stop services while their data is replaced, and start them again."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, primaries, wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BY_NAME, CRON_JOB, DEPLOYMENT, POD, STATEFUL_SET, Kind, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import OURS
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of

_SECONDS, _POLL_SECONDS = 300.0, 0.5
_ALIVE = "status.phase!=Succeeded,status.phase!=Failed"
_LASTING = (DEPLOYMENT, STATEFUL_SET)
_SERVING = ("service", labels.NEXT, "process")


@dataclass(frozen=True)
class Services:
    """Workloads are named ``<kind>/<name>``, and have their number of pods; a CronJob has 1."""

    client: Client
    namespace: str
    progress: Progress

    def running(self, names: Collection[str]) -> dict[str, int]:
        """Return the workloads of these services, without those that somebody has stopped."""
        found = {_title(each): each["spec"].get("replicas", 1) for kind in _LASTING for each in self._of(names, kind)}
        found |= {f"CronJob/{_name(each)}": int(not each["spec"].get("suspend")) for each in self._of(names, CRON_JOB)}
        return {workload: pods for workload, pods in found.items() if pods}

    def replacing(self, names: Collection[str]) -> set[str]:
        """Return those of these services that still have a pod of another version than they are to run."""
        wanted = {_image(each["spec"]["template"]) for kind in _LASTING for each in self._of(names, kind)}
        pods = [pod for pod in self._of(names, POD, _ALIVE) if labels.of(pod).get(labels.COMPONENT) in _SERVING]
        return {service_of(pod) for pod in pods if _image(pod) not in wanted}

    def stop(self, names: Collection[str], workloads: Mapping[str, int]) -> None:
        """Return when no pod of these services runs. An autoscaler leaves a workload without pods alone."""
        self._scale(dict.fromkeys(workloads, 0))
        self.progress(Passing(f"Stopping {', '.join(names)}"))
        for _ in self.client.poll(_SECONDS, _POLL_SECONDS):
            if not (pods := self._of(names, POD, _ALIVE)):
                return
        step = "wait for their end, or delete them, and repeat this command"
        raise NotReady(f"the pods {', '.join(map(_name, pods))} still use the data: {step}")

    def remove(self, names: Collection[str]) -> None:
        """Delete the workloads of these services, which the next release creates again. Return when no pod of them runs."""
        for kind in (*_LASTING, CRON_JOB):
            for each in self._of(names, kind):
                self.client.delete(kind, self.namespace, _name(each))
        self.stop(names, {})

    def start(self, workloads: Mapping[str, int]) -> None:
        self._scale(workloads)

    def wait(self, workloads: Collection[str]) -> None:
        """Raise ``NotReady`` with the cause if a workload does not start."""
        found = [each for kind in _LASTING for each in self._find(kind) if _title(each) in workloads]
        wait.ready_within(self.client, _SECONDS, found, OURS, self.progress)

    def _of(self, names: Collection[str], kind: Kind, fields: str = "") -> list[Object]:
        return [each for each in self._find(kind, fields) if service_of(each) in names]

    def _find(self, kind: Kind, fields: str = "") -> list[Object]:
        found = self.client.find(kind, self.namespace, OURS, fields)
        return primaries.with_primaries(found, primaries.lookup(self.client, self.namespace)) if kind == DEPLOYMENT else found

    def _scale(self, workloads: Mapping[str, int]) -> None:
        for workload, pods in workloads.items():
            kind, name = workload.split("/")
            if kind == CRON_JOB.kind and self.client.get(CRON_JOB, self.namespace, name):
                self.client.merge(CRON_JOB, self.namespace, name, {"spec": {"suspend": None if pods else True}})
            elif BY_NAME[kind] in _LASTING and self.client.get(BY_NAME[kind], self.namespace, name):
                self.client.merge(BY_NAME[kind], self.namespace, f"{name}/scale", {"spec": {"replicas": pods}})


def _image(pod: Object) -> str:
    return str(pod["spec"]["containers"][0]["image"])


def _name(found: Object) -> str:
    return str(found["metadata"]["name"])


def _title(workload: Object) -> str:
    return f"{workload['kind']}/{_name(workload)}"
