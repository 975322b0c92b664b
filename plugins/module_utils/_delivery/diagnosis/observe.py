# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Observe the failing pods of a release. A fact that can't be read is named, and the others still count."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import LeaseLost, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import forward, labels, parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, POD, REPLICA_SET, SECRET, SERVICE, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_snapshot import PodSnapshot
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import last_end
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import container_statuses
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.tools import Tools
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import BINDING
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis import database, env_file, image, in_manifests, refusals, report, serving
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.sight import Fault, Folder, HostReplies, Sight
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import listeners, replies, requests
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.judge import Answer
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import TYPES

Fact = TypeVar("Fact")

_SERVING = labels.COMPONENTS[labels.WEB]
_OF_SERVICES = (*_SERVING, "migration", "process", "cron")
_POSTGRES = labels.matching({labels.NAME: "postgres", labels.COMPONENT: "database"})
_LOG_LINES = 500
_MOST_OTHERS = 5
_FIRST_SIGNAL = 128
_SECOND_LOOK = 1.0
"""A connection that is still not open after these seconds hangs."""


@dataclass(frozen=True)
class Diagnosis:
    """Without ``tools``, nothing is started in the cluster. ``manifests``: those of the release."""

    cluster: Cluster
    tools: Tools | None
    namespace: str
    manifests: Sequence[Object]
    _unseen: dict[str, list[str]] = field(default_factory=lambda: defaultdict(list))

    def of_failure(self, name: str, container: str, cause: str) -> list[str]:
        """Explain a pod that has not become ready, and the other pods of the release that have ended meanwhile."""
        pod = self.cluster.client.get(POD, self.namespace, name)
        if pod is None or not _is_of_service(pod):
            return []
        service = parts.service_of(pod)
        sight = self._with_requests(self._sight(pod, container or pod["spec"]["containers"][0]["name"], True))
        by_service: dict[str, list[Fault]] = defaultdict(list, {service: report.faults(sight, cause)})
        for other, ended in self._attempt(service, "other pods", partial(self._ended_beside, pod)) or ():
            beside = self._sight(other, ended, False)
            found = report.faults(beside)
            is_explained = any(fault.fixes for fault in found)
            by_service[parts.service_of(other)] += found if is_explained else [report.unexplained(beside), *found]
        return [line for own, faults in by_service.items() for line in self.lines(own, faults)]

    def of_answer(self, service: str, answer: Answer) -> list[str]:
        """Explain an answer that is bad, that may refuse the host name, or that leads astray."""
        pod = self._pod_of(service, answer) if answer.bad else None
        if pod is None:
            faults = self.of_serving(service, answer)
            return self.lines(service, faults) if faults or answer.bad else []
        sight = self._sight(pod, self._main(service), True)
        if answer.status in serving.REFUSALS:
            sight = self._with_replies(sight, answer.request)
        if answer.visit is None:  # otherwise, it surely listens
            sight = self._with_sockets(sight, [answer.request.port])
        return self.lines(service, [*serving.misleading_redirect(answer, self._main(service)), *report.faults(sight)])

    def of_serving(self, service: str, answer: Answer) -> list[Fault]:
        """Return the faults of a program that answers: it refuses its host name, or leads its users astray."""
        faults = list(serving.misleading_redirect(answer, self._main(service)))
        pod = self._pod_of(service, answer) if answer.status in serving.REFUSALS else None
        if pod:
            sight = self._plain_sight(pod, self._main(service), False)
            faults += serving.refused_host(self._with_replies(sight, answer.request))
        return faults

    def lines(self, service: str, faults: Sequence[Fault]) -> list[str]:
        own_file = in_manifests.file_of(service, self.manifests)
        return report.lines(service, faults, self._unseen.pop(service, []), own_file)

    def _pod_of(self, service: str, answer: Answer) -> Object | None:
        read = partial(self.cluster.client.get, POD, self.namespace, answer.pod)
        return self._attempt(service, "its pod", read) if answer.pod else None

    def _attempt(self, service: str, subject: str, read: Callable[[], Fact]) -> Fact | None:
        try:
            return read()
        except LeaseLost:
            raise
        except SlipwayError as error:
            self._unseen[service].append(f"{subject} ({error.message})")
            return None

    # -- the facts

    def _plain_sight(self, pod: Object, container: str, is_blamed: bool) -> Sight:
        service = parts.service_of(pod)
        is_copy = labels.of(pod).get(labels.COMPONENT) not in _SERVING and container == pod["spec"]["containers"][0]["name"]
        is_copy &= not parts.is_companion(pod)
        sight = Sight(pod, container, (is_copy and self._main(service)) or container, self.manifests, is_blamed=is_blamed)
        log = self._attempt(service, "its log", partial(self._log, pod, container))
        return replace(sight, log=log or (), variables=_variables(sight.spec, self.manifests))

    def _sight(self, pod: Object, container: str, is_blamed: bool) -> Sight:
        service, sight = parts.service_of(pod), self._plain_sight(pod, container, is_blamed)
        sight = replace(sight, resources=self._attempt(service, "its resources", partial(self._resources, pod)) or {})
        if sight.resource_of("postgres"):
            sent_plain_text = self._attempt(service, "the log of PostgreSQL", partial(self._sent_plain_text, pod))
            sight = replace(sight, sent_plain_text=sent_plain_text)
        paths = [*refusals.folders(sight.messages), *([env_file.WORKDIR] if env_file.is_missed(sight) else [])]
        if self.tools and paths:
            folders = self._attempt(service, "the folders of its image", partial(self._folders, sight, paths))
            sight = replace(sight, folders=folders or {})
        return sight

    def _with_requests(self, sight: Sight) -> Sight:
        """Add what a running container does with the ports of its routes and probes."""
        deployment = parts.deployments(self.manifests).get(parts.service_of(sight.pod))
        is_main = sight.component in _SERVING and sight.container == sight.pod["spec"]["containers"][0]["name"]
        own = requests.of(deployment, self.manifests) if deployment and is_main else []
        own = [request for request in own if not request.redirect]
        sight = self._with_sockets(sight, [*(request.port for request in own), *_probed_ports(sight.spec)])
        asked = [request for request in own if not request.off and not request.grpc]
        return self._with_replies(sight, asked[0]) if asked and _runs(sight) else sight

    def _with_sockets(self, sight: Sight, ports: Sequence[int]) -> Sight:
        if not (self.tools and _runs(sight)):
            return sight
        service = parts.service_of(sight.pod)
        sockets = self._attempt(service, "its sockets", partial(self._sockets, sight.pod))
        services = self._attempt(service, "the services", self._services) if sockets and sockets.connecting else None
        # A program that crashes has no sockets between its starts, and that is not the cause.
        is_silent_by_crash = sockets and not sockets.listening and _has_ended(sight.pod, sight.container, by_itself=True)
        asked = [] if is_silent_by_crash else list(dict.fromkeys(ports))
        return replace(sight, sockets=sockets, ports=asked, services=services or {})

    def _with_replies(self, sight: Sight, request: Request) -> Sight:
        name = sight.pod["metadata"]["name"]
        tunnel = partial(forward.to_pod, self.cluster.client, self.namespace, name, request.port)
        own = replies.of_pod(request, tunnel).status
        if own not in serving.REFUSALS:
            return sight
        local = replies.of_pod(replace(request, host="localhost", https_port=0), tunnel).status
        return replace(sight, replies=HostReplies(request.host, own, local))

    # -- the cluster

    def _main(self, service: str) -> str:
        deployment = parts.deployments(self.manifests).get(service)
        return str(deployment["spec"]["template"]["spec"]["containers"][0]["name"]) if deployment else ""

    def _log(self, pod: Object, container: str) -> list[str]:
        """A container that was just restarted has said little yet."""
        read = partial(self.cluster.client.log, self.namespace, pod["metadata"]["name"], container, lines=_LOG_LINES)
        earlier = read(previous=True) if _status(pod, container).get("restartCount") else []
        return [*earlier, *read()]

    def _resources(self, pod: Object) -> dict[str, str]:
        types = {f"{BINDING}{kind.binding}": name for name, kind in TYPES.items() if kind.binding}
        volumes = [volume for volume in pod["spec"].get("volumes") or () if "secret" in volume]
        resources = {}
        for volume in (volume for volume in volumes if volume["name"].startswith("binding-")):
            secret = self.cluster.client.get(SECRET, self.namespace, volume["secret"]["secretName"]) or {}
            resources[volume["name"].removeprefix("binding-")] = types.get(secret.get("type", ""), "")
        return resources

    def _sent_plain_text(self, pod: Object) -> bool:
        """Ask the server, since a program may hide the error. Another pod may have had the address before."""
        client, status = self.cluster.client, pod.get("status") or {}
        if not (status.get("podIP") and status.get("startTime")):
            return False
        for server in client.find(POD, None, _POSTGRES):
            place = (server["metadata"]["namespace"], server["metadata"]["name"], server["spec"]["containers"][0]["name"])
            if database.has_refused(client.log(*place, lines=_LOG_LINES, since=status["startTime"]), status["podIP"]):
                return True
        return False

    def _folders(self, sight: Sight, paths: Sequence[str]) -> Mapping[str, Folder]:
        assert self.tools
        return image.folders(self.cluster, sight.pod, sight.spec, paths, self.tools.image)

    def _sockets(self, pod: Object) -> listeners.Sockets:
        assert self.tools
        first = listeners.read(self.cluster, self.tools, pod)
        if not first.connecting:
            return first
        self.cluster.sleep(_SECOND_LOOK)
        second = listeners.read(self.cluster, self.tools, pod)
        return replace(second, connecting=[peer for peer in second.connecting if peer in first.connecting])

    def _services(self) -> dict[str, str]:
        services = self.cluster.client.find(SERVICE, self.namespace)
        return {service["spec"].get("clusterIP", ""): service["metadata"]["name"] for service in services}

    def _ended_beside(self, blamed: Object) -> list[tuple[Object, str]]:
        """Return a pod and its container for each other workload of the release whose current version has ended."""
        find = partial(self.cluster.client.find, namespace=self.namespace, labels=labels.OURS)
        snapshot = PodSnapshot(find(POD), find(REPLICA_SET), [], False)
        ended = []
        for deployment in find(DEPLOYMENT):
            pods = snapshot.pods_of(deployment)
            is_blamed = any(pod["metadata"]["name"] == blamed["metadata"]["name"] for pod in pods)
            ended += [] if is_blamed else list(_ended_containers(pods))[:1]
        return ended[:_MOST_OTHERS]


def _is_of_service(pod: Object) -> bool:
    own = labels.of(pod)
    return own.get(labels.MANAGED) == "slipway" and own.get(labels.COMPONENT) in _OF_SERVICES


def _status(pod: Object, container: str) -> Object:
    return next((status for status in container_statuses(pod) if status["name"] == container), {})


def _runs(sight: Sight) -> bool:
    return "running" in (_status(sight.pod, sight.container).get("state") or {})


def _has_ended(pod: Object, container: str, by_itself: bool = False) -> bool:
    """``by_itself``: not by a signal, as after a failed probe."""
    end = last_end(_status(pod, container))
    return 0 < end.get("exitCode", 0) < _FIRST_SIGNAL if by_itself else bool(end)


def _ended_containers(pods: Sequence[Object]) -> Iterator[tuple[Object, str]]:
    for pod in filter(_is_of_service, pods):
        failing = [status["name"] for status in container_statuses(pod) if not status.get("ready")]
        yield from ((pod, name) for name in failing if _has_ended(pod, name))


def _probed_ports(spec: Object) -> list[int]:
    probes = [spec.get(kind) or {} for kind in ("startupProbe", "readinessProbe", "livenessProbe")]
    ports = [probe[handler]["port"] for probe in probes for handler in ("httpGet", "tcpSocket") if handler in probe]
    return [port for port in ports if isinstance(port, int)]


def _variables(spec: Object, manifests: Sequence[Object]) -> dict[str, str]:
    maps = {item["metadata"]["name"]: item.get("data") or {} for item in manifests if item["kind"] == "ConfigMap"}
    variables: dict[str, str] = {}
    for source in spec.get("envFrom") or ():
        variables |= maps.get((source.get("configMapRef") or {}).get("name"), {})
    return variables | {variable["name"]: variable.get("value", "") for variable in spec.get("env") or ()}
