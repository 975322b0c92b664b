# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the checks of all services side by side. Each produces a record of evidence, even if it could not be carried out.

Checks that would disturb each other keep an order: see ``_Run.all``.
"""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, closing, nullcontext
from dataclasses import asdict, dataclass, field, replace
from datetime import datetime
from functools import cache, partial
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, stamp, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import LeaseLost, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict, attention
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Failing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.load import Load
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute, labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster, Subject
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.tools import Tools
from ansible_collections.slipway.platform.plugins.module_utils._data.schema import record as schema_record
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.forecast import Trail
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import asking, requests
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import (
    admission,
    busy,
    cloudwatch,
    described,
    evidence,
    health_check,
    mesh,
    network,
    observed,
    readiness,
    rollout,
    scheduled,
    secret,
    uptime,
    verdict,
)
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS, UNKNOWN, Evidence, Judgement
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.request import Request
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.verdict import ANSWER, JOBS, UPTIME, Verification

Watch = Callable[[], AbstractContextManager[busy.Strain]]
Outcome = tuple[Judgement, dict[str, Any]]
"""A judgement, and the observations."""

_NOT_TRIED = {"readiness": readiness.NOT_TRIED, "observability": observed.NOT_TRIED, "rollout": rollout.NOT_TRIED}
_BY_URL = ("readiness", "observability", "rollout")
_AT_THE_LOGIN = "; the company's login answered, because the check has no account for the service behind it"
_SYNCED = "not tried: the pods run files that `watch` has synced, and their probes are off"
_FAILING = "not tried, because the service does not answer"
_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----[\sA-Za-z0-9+/=]+-----END CERTIFICATE-----\n?")
_LONGEST_CA = 8192
_AT_ONCE = 16
_UNDER_LOAD = 4
"""Services whose readiness is broken at the same time. The clients of each need a share of this machine."""


@dataclass(frozen=True)
class Result:
    """The records, a table of them for a terminal, and the number of each verdict.

    ``verdicts``: one for each service. ``changed`` is False, because all changes are undone.
    """

    checks: tuple[Evidence, ...]
    table: tuple[str, ...]
    counts: dict[str, int] = field(default_factory=dict)
    findings: list[dict[str, Any]] = field(default_factory=list)
    verdicts: tuple[Verification, ...] = ()

    @property
    def changed(self) -> bool:
        return False


@dataclass(frozen=True)
class _Checked:
    """``excused``: it has failed, but the machine was busy enough to cause that."""

    record: Evidence
    judgement: Judgement
    excused: bool


def connect(kubeconfig: Path) -> Cluster:
    """Connect to the cluster, with the real clock."""
    return Cluster(Client.open(kubeconfig), execute.connect(kubeconfig), time.monotonic, time.sleep)


def verify(
    wanted: Sequence[Request],
    cluster: Cluster,
    say: Progress = lambda _: None,
    now: Callable[[], datetime] = utc_now,
    watch: Watch = lambda: nullcontext(busy.Strain()),
    image: str = "",
) -> Result:
    """Run the checks. Write a record of each, and return them all.

    ``watch`` measures how busy the machine is. ``image``: one with BusyBox, or empty for that of PostgreSQL.
    """
    sees_processes = any("secrets" in request.checks for request in wanted)
    with closing(Tools(cluster, image, sees_processes)) as tools:
        run = _Run(wanted, cluster, tools, say, now, watch, image)
        run.all()
    records = [run.checked[request.service][name].record for request in wanted for name in request.checks]
    verdicts = tuple(run.verdict(request) for request in wanted if ANSWER in request.checks or UPTIME in request.checks)
    for doubt in (verification for verification in verdicts if verification.verdict is Verdict.UNKNOWN):
        say(f"{UNKNOWN:8}{doubt.service} is not verified, and gets no signed pass: {doubt.reason}")
    findings = attention(evidence.findings(records))
    return Result(tuple(records), tuple(evidence.table(records)), evidence.count(records), findings, verdicts)


def _own_ca(ca_file: Path | None) -> str:
    """Return the certificates of an environment's own CA, which the next one lacks. Leave out a whole bundle."""
    try:
        text = ca_file.read_text() if ca_file else ""
    except (OSError, ValueError):
        return ""
    certificates = "".join(_CERTIFICATE.findall(text))
    return certificates if len(certificates) <= _LONGEST_CA else ""


def _side_by_side(work: Sequence[Callable[[], object]], at_once: int = _AT_ONCE) -> None:
    with ThreadPoolExecutor(at_once) as pool:
        for future in [pool.submit(task) for task in work]:
            future.result()


class _Run:
    def __init__(
        self,
        wanted: Sequence[Request],
        cluster: Cluster,
        tools: Tools,
        say: Progress,
        now: Callable[[], datetime],
        watch: Watch,
        image: str,
    ) -> None:
        self._wanted, self._cluster, self._tools, self._image = wanted, cluster, tools, image
        self._say, self._now, self._watch = say, now, watch
        self._uid = cluster.uid
        self._control = network.Control(cluster, tools)
        self._routing = cache(partial(asking.routing_objects, cluster.client))
        self._admission = cache(partial(admission.check, cluster))
        self._requests: dict[str, list[requests.Request]] = {}
        self._images: dict[str, str] = {}
        self.checked: dict[str, dict[str, _Checked]] = {request.service: {} for request in wanted}

    def all(self) -> None:
        """The mesh's check adds policies, and the rollout's replaces pods, so they follow the others."""
        together = [partial(self._together, name) for name in (UPTIME, JOBS, "network", "secrets")]
        with closing(self._control):
            _side_by_side([*together, partial(self._together, "admission", 1), self._with_requests])
        self._together("mesh")
        self._together("rollout", 1)

    def _with_requests(self) -> None:
        """The clients of the readiness check would fill the counter for which the observability check waits."""
        self._together(ANSWER)
        self._together("observability")
        breaking = [request for request in self._wanted if "readiness" in request.checks]
        tried: dict[str, _Checked] = {}

        def try_once(request: Request) -> None:
            tried[request.service] = self._check("readiness", request)

        _side_by_side([partial(try_once, request) for request in breaking], _UNDER_LOAD)
        had_company = sum(checked.judgement.tried for checked in tried.values()) > 1
        for request in breaking:
            first = tried[request.service]
            # A service may have suffered from the broken pod of another one.
            is_in_doubt = had_company and first.judgement.tried and first.judgement.verdict != PASS
            self._keep(request, self._check("readiness", request) if is_in_doubt else first)

    def _together(self, name: str, at_once: int = _AT_ONCE) -> None:
        def check(request: Request) -> None:
            self._keep(request, self._check(name, request))

        _side_by_side([partial(check, request) for request in self._wanted if name in request.checks], at_once)

    def verdict(self, request: Request) -> Verification:
        service, checked = request.service, self.checked[request.service]
        judgements = {name: checked[name].judgement for name in request.checks}
        excused = [name for name in request.checks if checked[name].excused]
        image, sent = self._images.get(service, ""), self._requests.get(service, ())
        verification = verdict.of(service, image, judgements, excused, sent)
        if ANSWER in checked:
            verification = replace(verification, answers=tuple(checked[ANSWER].record.seen.get("visits", ())))
        verification = replace(verification, schema=self._schema(request, image))
        return replace(verification, ca=_own_ca(request.ca_file)) if sent else verification

    def _schema(self, request: Request, image: str) -> dict[str, Any] | None:
        """Return what the migrations have changed up to this image, for the plan of the next environment."""
        self._cluster.client.until = None
        try:
            recorded = schema_record.read(self._cluster.client, request.namespace, request.service)
        except LeaseLost:
            raise
        except SlipwayError as error:
            self._say(f"{UNKNOWN:8}schema of {request.service}: {error.message}")
            return None
        trail = Trail.of(recorded, image.rpartition("@")[2])
        return trail.to_json() if trail else None

    # -- a single check

    def _check(self, name: str, request: Request) -> _Checked:
        at, started = stamp(self._now()), self._cluster.clock()
        images: tuple[str, ...] = ()
        with self._watch() as strain:
            try:
                subject = None if name == "admission" else self._subject(request)
                images = subject.images if subject else ()
                request = self._addressed(request) if name in (ANSWER, *_BY_URL) else request
                first, seen = self._judge(name, request, subject, at) if subject else self._admission(request.namespace)
            except LeaseLost:
                raise
            except SlipwayError as error:  # it shows nothing about the service
                first = Judgement(UNKNOWN, f"the check could not be carried out: {error.message}", request.tries(name))
                seen = {"error": error.facts}
        judgement = busy.excuse(first, strain)
        record = Evidence(
            check=name,
            subject=f"{request.namespace}/{request.service}",
            claim=described.claim(name, request),
            verdict=judgement.verdict,
            reason=judgement.reason + (_AT_THE_LOGIN if request.guarded and judgement.tried and name in _BY_URL else ""),
            at=at,
            seconds=round(self._cluster.clock() - started, 2),
            cluster=self._uid,
            images=images,
            asked=described.asked(name, request) if judgement.tried else (),
            seen=seen | {"machine": asdict(strain), "too_busy": judgement != first},
            replay=described.replay(name, request, self._image) if judgement.tried else (),
        )
        return _Checked(record, judgement, judgement != first)

    def _keep(self, request: Request, checked: _Checked) -> None:
        record = checked.record
        self.checked[request.service][record.check] = checked
        evidence.write(request.folder, record)
        heading = f"{record.verdict:8}{record.check} of {request.service}: {record.reason}"
        log = [f"{'':10}{request.service} | {line}" for line in checked.judgement.log]
        for line in (heading, *log):
            self._say(Failing(line) if record.verdict == FAIL else line)

    def _subject(self, request: Request) -> Subject:
        subject = Subject.of(self._cluster, request.namespace, request.service)
        self._images.setdefault(request.service, subject.container["image"])
        return subject

    def _addressed(self, request: Request) -> Request:
        """Read the service's requests from the cluster. Without a URL, the first that should succeed gives one."""
        service = request.service
        if service not in self._requests and (ANSWER in request.checks or not request.url):
            deployment = self._cluster.need(DEPLOYMENT, request.namespace, service)
            self._requests[service] = requests.of(deployment, self._routing(request.namespace), request.https_port)
        served = [own for own in self._requests.get(service, ()) if not own.redirect]
        usable = [own.url for own in served if own.status < 400 and own.https_port]
        return request if request.url or not usable else replace(request, url=usable[0])

    def _judge(self, name: str, request: Request, subject: Subject, at: str) -> Outcome:
        if any(map(labels.is_synced, subject.pods)):
            return Judgement(UNKNOWN, _SYNCED, tried=False), {}
        if not request.tries(name):
            return Judgement(UNKNOWN, _NOT_TRIED[name], tried=False), {}
        answered = self.checked[request.service].get(ANSWER)
        if name in _BY_URL and answered and answered.judgement.verdict == FAIL:
            return Judgement(UNKNOWN, _FAILING, tried=False), {}
        if name in _BY_URL:
            return self._with_clients(name, request, subject, at)
        return self._in_pods(name, request, subject)

    def _in_pods(self, name: str, request: Request, subject: Subject) -> Outcome:
        cluster, tools = self._cluster, self._tools
        if name == ANSWER:
            clock = Clock(cluster.clock, cluster.sleep, self._now)
            asker = asking.Asker(cluster, request.namespace, request.ca_file, tools, clock, self._say)
            deployment = cluster.need(DEPLOYMENT, request.namespace, request.service)
            question = health_check.Question(deployment, self._requests[request.service], request.upstream, request.follow_links)
            return health_check.check(asker, question)
        if name == UPTIME:
            return uptime.check(cluster, subject, self._now, self._say)
        if name == JOBS:
            return scheduled.check(cluster, subject, self._now, self._say)
        if name == "mesh":
            return mesh.check(cluster, subject, tools.image)
        if name == "network":
            needed = [*network.bound(cluster, subject), *request.peers]
            return network.check(cluster, subject, needed, tools, self._control)
        return secret.check(cluster, subject, request.store_namespace, tools)

    def _with_clients(self, name: str, request: Request, subject: Subject, at: str) -> Outcome:
        cluster, url, ca_file = self._cluster, request.url, request.ca_file
        if name == "readiness":
            load = partial(Load, url, ca_file) if url else None
            return readiness.check(cluster, subject, load, request.break_command, request.restore_command, self._say)
        if name == "rollout":
            steady_load = partial(Load, url, ca_file, pause=rollout.PAUSE_SECONDS)
            return rollout.check(cluster, subject, steady_load, at, self._say)
        if request.asks_cloudwatch(name):
            watch = cloudwatch.CloudWatch.of(request.observability, request.aws_profile)
            return cloudwatch.check(cluster, subject, url, ca_file, watch, request.guarded)
        behind = () if request.guarded else (subject.service, *request.calls)
        return observed.check(cluster, subject, url, ca_file, request.observability, behind)
