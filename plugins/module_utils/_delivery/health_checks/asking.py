# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Repeat the requests of services until they answer, or have had a fair time for it."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import LeaseLost, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.files import in_full
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute, forward, tools
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import HTTP_ROUTE, OPENSHIFT_ROUTE, SECRET, SERVICE, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import START_SECONDS, identity
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import is_ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster, Subject
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import judge, listeners, redirecting, replies
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.judge import Answer, Round
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.replies import Reply
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request

Answers = dict[str, list[Answer]]
"""By service."""

_PAUSE, _GOOD_PAUSE = 0.5, 0.1
_MOST_PODS = 10
_AT_ONCE = 16
_LOG_LINES = 15


@dataclass(frozen=True)
class Patience:
    """``start``: the age up to which a pod may fail. ``least``: seconds for which failures must last in any case.

    ``rounds``: the least number of requests for a verdict.
    """

    start: float
    least: float
    rounds: int


THOROUGH = Patience(START_SECONDS, 10.0, judge.REPEATS)
SETTLED = Patience(0.0, 5.0, judge.REPEATS)
GLANCE = Patience(0.0, 1.0, 1)


@dataclass(frozen=True)
class Gateway:
    """``https_port`` is 0 if the gateway is unknown."""

    https_port: int = 0
    ca_file: Path | None = None

    @classmethod
    def of(cls, ingress_result: Mapping[str, Any] | None) -> Gateway:
        given = ingress_result or {}
        ca_file = Path(in_full(given["ca_file"])) if given.get("ca_file") else None
        return cls(int(given.get("https_port") or 0), ca_file)


@dataclass(frozen=True)
class Asker:
    """Without ``cluster``, only the addresses are asked. Without ``tools``, nothing is added to a pod.

    ``ca``: further CAs in PEM. ``subject_of``: finds the pods of a name.
    ``routes``: stand in for the ``routing_objects`` of the namespace. ``coming``: the objects of a release whose pods
    are asked before its routes are in force.
    ``secrets_in``: the namespace of a test account's Secrets, if it is another.
    """

    cluster: Cluster | None
    namespace: str
    ca_file: Path | None
    tools: tools.Tools | None = None
    clock: Clock = field(default_factory=Clock)
    progress: Progress = lambda _line: None
    ca: str = ""
    subject_of: Callable[[Cluster, str, str], Subject] = Subject.of
    routes: Sequence[Object] = ()
    coming: Sequence[Object] = ()
    secrets_in: str = ""

    def ask(self, requests: Mapping[str, Sequence[Request]], patience: Patience) -> Answers:
        """Ask all services at the same time. ``requests``: by the name of the Deployment."""
        return side_by_side(requests, partial(self.ask_one, patience=patience))

    def ask_one(self, name: str, request: Request, patience: Patience) -> Answer:
        return _Inquiry(self, name, request, patience).run()

    def read_secret(self, name: str) -> Object:
        if self.cluster is None:
            raise NotFound("this run has no access to the cluster")
        return self.cluster.need(SECRET, self.secrets_in or self.namespace, name)

    def tunnel(self, pod: Object, request: Request, is_exact: bool) -> replies.Tunnel:
        """``is_exact``: lead to the pod's own address, and not to its loopback address."""
        assert self.cluster
        if not (is_exact and self.tools):
            return partial(forward.to_pod, self.cluster.client, self.namespace, pod["metadata"]["name"], request.port)
        # The login's proxy runs in the same pod.
        host = "127.0.0.1" if request.guarded else pod["status"]["podIP"]
        return partial(tools.connect, self.cluster, self.tools.beside(pod).target, host, request.port)


def side_by_side(requests: Mapping[str, Sequence[Request]], ask: Callable[[str, Request], Answer]) -> Answers:
    with ThreadPoolExecutor(_AT_ONCE) as pool:
        futures = {name: [pool.submit(ask, name, request) for request in own] for name, own in requests.items()}
        return {name: [future.result() for future in own] for name, own in futures.items()}


def cluster_of(client: Client) -> Cluster:
    return Cluster(client, execute.with_access(client.access), client.clock, client.sleep)


@contextmanager
def equipped(client: Client, namespace: str, gateway: Gateway, image: str, progress: Progress) -> Iterator[Asker]:
    """Yield an asker that may add BusyBox from this image to pods."""
    cluster = cluster_of(client)
    with closing(tools.Tools(cluster, image)) as brought:
        yield Asker(cluster, namespace, gateway.ca_file, brought, Clock(client.clock, client.sleep), progress)


def routing_objects(client: Client, namespace: str) -> list[Object]:
    """Read the routes of a namespace, and the Services to which they lead."""
    routes = client.find(HTTP_ROUTE, namespace, optional=True) or client.find(OPENSHIFT_ROUTE, namespace, optional=True)
    return [*routes, *client.find(SERVICE, namespace)] if routes else []


class _Inquiry:
    """The rounds of one request. They take turns among the pods, until one pod has to be asked from within."""

    def __init__(self, asker: Asker, name: str, request: Request, patience: Patience) -> None:
        self.name, self._asker, self._request, self._patience = name, asker, request, patience
        self._address = replies.Address(request, asker.ca_file, asker.ca)
        self._subject: Subject | None = None
        self._pod: Object | None = None
        self._is_exact = False
        self._deadline = 0.0
        self._may_add_tools = asker.tools is not None

    def run(self) -> Answer:
        if self._request.off:
            return judge.switched_off(self._request)
        if self._request.redirect:
            return self._redirected()
        try:
            answer = self._repeat()
            pod = self._last_pod["metadata"]["name"] if self._last_pod else ""
            answer = replace(answer, pod=pod, is_exact=self._is_exact, deadline=self._deadline)
            return self._explained(answer) if answer.bad else answer
        except LeaseLost:
            raise
        except SlipwayError as error:
            return judge.unasked(self._request, error.message)

    def _redirected(self) -> Answer:
        """Ask only the address. The gateway needs as long to learn a new redirect as pods need to start."""
        clock, patience = self._asker.clock, self._patience
        deadline = clock.monotonic() + max(patience.least, patience.start)
        answers: list[Answer] = []
        while True:
            answers.append(redirecting.of_reply(self._request, self._address.ask()))
            if answers[-1].good or answers[-1].is_out_of_reach or clock.monotonic() >= deadline:
                return answers[-1]
            self._tell(answers, deadline)
            clock.sleep(_PAUSE)

    def _repeat(self) -> Answer:
        clock, patience = self._asker.clock, self._patience
        self._look()
        if self._subject and not self._subject.deployment["spec"].get("replicas", 1):
            return judge.unasked(self._request, "the service is scaled to 0 pods")
        deadline = self._deadline = clock.monotonic() + max(patience.least, patience.start - self._age(clock.now()))
        needed = max(patience.rounds, min(len(self._ready), _MOST_PODS)) if patience.rounds > 1 else 1
        answers: list[Answer] = []
        while True:
            seen = self._round(len(answers))
            answers.append(judge.of_round(self._request, seen))
            if len(answers) >= needed and all(answer.good for answer in answers[-needed:]):
                return answers[-1]
            if not answers[-1].good:
                is_over = clock.monotonic() >= deadline and len(answers) >= patience.rounds
                if is_over or self._is_out_of_reach(seen):
                    return judge.of_rounds(answers)
                self._tell(answers, deadline)
            clock.sleep(_GOOD_PAUSE if answers[-1].good else _PAUSE)
            self._look()

    def _is_out_of_reach(self, seen: Round) -> bool:
        """Tell whether no later round can decide."""
        has_address = seen.address.sent and not self._request.guarded
        return not has_address and judge.needs_exact_reply(self._request, seen)

    def _tell(self, answers: Sequence[Answer], deadline: float) -> None:
        if self._patience.start and (len(answers) == 1 or answers[-2].reason != answers[-1].reason):
            left = max(0.0, deadline - self._asker.clock.monotonic())
            self._asker.progress(Passing(f"{answers[-1].line}; asking for another {left:.0f} s"))

    # -- pods

    def _look(self) -> None:
        if self._asker.cluster:
            self._subject = self._asker.subject_of(self._asker.cluster, self._asker.namespace, self.name)

    @property
    def _ready(self) -> list[Object]:
        return [pod for pod in self._subject.pods if is_ready(pod)] if self._subject else []

    @property
    def _last_pod(self) -> Object | None:
        """The pod that was asked last, or else any."""
        return self._pod or next(iter(self._subject.pods if self._subject else ()), None)

    def _age(self, now: datetime) -> float:
        """Return the seconds since the youngest program has started. A restart gives it no new time."""
        starts = []
        for pod in self._subject.pods if self._subject else ():
            statuses = (pod.get("status") or {}).get("containerStatuses") or ()
            first_runs = [status["state"].get("running") or {} for status in statuses if not status.get("restartCount")]
            times = [run["startedAt"] for run in first_runs if run.get("startedAt")]
            starts += times or [pod["metadata"].get("creationTimestamp")]
        known = [timestamps.parse(start) for start in starts if start]
        return max(0.0, (now - max(known)).total_seconds()) if known else self._patience.start

    # -- rounds

    def _round(self, number: int) -> Round:
        self._choose_pod(number)
        with ThreadPoolExecutor(1) as pool:
            at_address = pool.submit(self._address.ask)
            seen = self._with_pod(at_address.result)
        if self._pod and self._may_add_tools and judge.needs_exact_reply(self._request, seen):
            self._is_exact = self._has_tools(self._pod)
            return self._with_pod(lambda: seen.address) if self._is_exact else seen
        return seen

    def _choose_pod(self, number: int) -> None:
        ready = self._ready
        same = [pod for pod in ready if self._pod and identity(pod) == identity(self._pod)]
        self._is_exact = self._is_exact and bool(same)
        if self._is_exact:
            self._pod = same[0]
        else:
            self._pod = ready[number % len(ready)] if ready else None

    def _with_pod(self, address: Callable[[], Reply]) -> Round:
        cluster, pod = self._asker.cluster, self._pod
        if cluster is None or self._subject is None:
            return Round(address(), replies.unsent("this run has no access to the cluster"))
        if pod is None:
            is_known = not (self._subject.deployment.get("status") or {}).get("readyReplicas")
            return Round(address(), Reply(problem="no pod is ready", sent=is_known), exact=is_known)
        reply = replies.of_pod(self._request, self._asker.tunnel(pod, self._request, self._is_exact))
        return Round(address(), reply, self._is_exact and reply.sent, _is_probed(pod, self._request.port))

    def _has_tools(self, pod: Object) -> bool:
        assert self._asker.tools
        try:
            self._asker.tools.beside(pod)
        except LeaseLost:
            raise
        except SlipwayError as error:
            self._may_add_tools = False
            self._asker.progress(f"{self.name} can't be asked from within its pod: {error.message}")
        return self._may_add_tools

    def _explained(self, answer: Answer) -> Answer:
        """Add the cause and the log. If the tools are gone, the silence was theirs, and the error says so."""
        cluster, pod = self._asker.cluster, self._last_pod
        if cluster is None or pod is None:
            return answer
        if self._is_exact and self._asker.tools and not answer.status:
            listening = listeners.read(cluster, self._asker.tools, pod).listening
            if cause := listeners.cause(listening, self._request.port, pod):
                answer = replace(answer, reason=f"gives no answer: {cause}")
        return replace(answer, log=last_lines(cluster.client, self._asker.namespace, pod))


def last_lines(client: Client, namespace: str, pod: Object) -> tuple[str, ...]:
    with suppress(SlipwayError):
        container = pod["spec"]["containers"][0]["name"]
        return tuple(client.log(namespace, pod["metadata"]["name"], container, lines=_LOG_LINES))
    return ()


def _is_probed(pod: Object, port: int) -> bool:
    probes = [container.get("readinessProbe") or {} for container in pod["spec"]["containers"]]
    handlers = [probe.get(kind) or {} for probe in probes for kind in ("httpGet", "tcpSocket", "grpc")]
    return any(handler.get("port") == port for handler in handlers)
