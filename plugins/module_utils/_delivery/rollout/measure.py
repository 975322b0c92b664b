# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the new version of a service by its requests, the service's own queries, and the state of the new pods."""

from __future__ import annotations

import math
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any, TypeVar
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import process_of, service_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import ended_with_its_node
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import is_ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.metrics import Metrics
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import queries
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.counts import Counts, total
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.judge import (
    BAD,
    GOOD,
    HOLD,
    SUSPECT,
    UNKNOWN,
    Interval,
    Verdict,
    bursts,
    calm,
    judge,
    worsened,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.state import LONGEST_REST, Doubt, Stage
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Strategy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.traffic import Gateway, Traffic, Window

T = TypeVar("T")
UNREADY = "unready"
"""The kind of a verdict on pods that are not ready. The cause may be the cluster."""
_OF_THE_PROGRAM = ("CrashLoop", "OOMKilled", "ContainerCannotRun", "StartupProbeFailed", "LivenessProbeFailed")
_NO_METRICS = "there are no metrics: set observability_profile to minimal where Slipway runs the monitoring, or decide with -e rollout=full"
_STALE = 90
"""Seconds after which a request says nothing about the present."""
_BEFORE = 300
"""Least seconds before a step in which the old version is measured."""
_UNREADY = 90
"""Seconds that a version without users has for getting a ready pod again."""
_FEW = 10
"""After so few requests to the old version, it is no surprise if the new one gets none."""


class _Reader:
    """Reads figures one by one, so that those that can't be read hide no harm in the others. ``unread``: the verdicts on them."""

    def __init__(self) -> None:
        self.unread: list[Verdict] = []

    def first(self, otherwise: T, *ways: Callable[[], T]) -> T:
        for way in ways:
            try:
                return way()
            except SlipwayError as error:
                self.unread.append(_unreadable(error))
        return otherwise


def worst(verdicts: Iterable[Verdict]) -> Verdict:
    """Return the verdict that decides. Harm from one source counts, whatever the others know."""
    return min(verdicts, key=lambda each: (BAD, SUSPECT, UNKNOWN, HOLD, GOOD).index(each.outcome))


def verdict(traffic: Traffic | None, monitoring: Metrics | None, stage: Stage, now: float) -> Verdict:
    """Judge the new version by its responses since its users came, and by the service's own queries. While it rests, ``good`` lets them return."""
    if stage.doubt and stage.resting:
        return _rest(traffic, stage, stage.doubt, now)
    measured, requests = _responses(traffic, stage, now) if traffic else _uncounted(monitoring, stage, now)
    sampled = requests >= stage.strategy.requests and now >= stage.warm
    return worst([measured, *(queries.verdict(monitoring, query, stage.strategy.service, sampled, now >= stage.due) for query in stage.strategy.queries)])


def _uncounted(monitoring: Metrics | None, stage: Stage, now: float) -> tuple[Verdict, float]:
    """Leave the verdict to the service's own queries where no gateway counts the requests. The time of a step then stands for its requests."""
    if monitoring is None or not stage.strategy.queries:
        return Verdict(UNKNOWN, _NO_METRICS), 0.0
    if now < stage.due:
        return Verdict(HOLD, "its own queries judge it at the end of the step"), 0.0
    return Verdict(GOOD, "its own queries kept their bounds; no gateway counts its requests"), math.inf


def _responses(traffic: Traffic, stage: Stage, now: float) -> tuple[Verdict, float]:
    """Return the verdict on the responses, and their number. A step has lasted its time when the metrics have, so late ones make it longer."""
    strategy, window, reader = stage.strategy, Window(stage.since, now), _Reader()
    spans = traffic.intervals(window)
    intervals = _intervals(traffic, reader, stage, window, spans)
    latest = max((span.end for span, each in zip(spans, intervals, strict=True) if each.new.requests), default=0.0)
    before = None if strategy.compares else reader.first(Counts(), lambda: _baseline(traffic, stage, now))
    needed = strategy.requests * (2 if stage.doubt else 1)  # or each further look would be another chance to be lucky
    found = judge(intervals, needed, strategy.budget if latest >= stage.due else None, before)
    if found.outcome == SUSPECT:
        found = replace(found, strikes=max(0, found.strikes - _excused(traffic, stage, found.kind, now)))
    elif found.outcome == GOOD and spans[-1].end - latest > _STALE:
        found = Verdict(UNKNOWN, f"no request to the new version was measured in the last {now - latest:.0f} s")
    elif found.outcome == GOOD and latest < stage.due:
        found = replace(found, outcome=HOLD)
    return worst([*reader.unread, found]), sum(each.new.requests for each in intervals)


def _intervals(traffic: Traffic, reader: _Reader, stage: Stage, window: Window, spans: Sequence[Window]) -> list[Interval]:
    """Return what the users got."""
    service, nothing, warm = stage.strategy.service, Counts(), stage.warm

    def requests(new: bool) -> dict[int, Counts]:
        return reader.first({}, lambda: traffic.requests(service, new, window), lambda: traffic.requests(service, new, window, timed=False))

    new, old = requests(True), requests(False) if stage.strategy.compares else {}
    unserved: dict[int, float] = reader.first({}, lambda: traffic.unserved(service, window))
    found = []
    for span in spans:
        theirs, ours = old.get(int(span.start), nothing), new.get(int(span.start), nothing)
        if lost := unserved.get(int(span.start)):  # they belong to the version that lacks requests
            own = min(lost, max(0.0, (theirs.requests + ours.requests + lost) * stage.weight / 100 - ours.requests))
            theirs, ours = total([theirs, Counts(lost - own, lost - own)]), total([ours, Counts(own, own)])
        found.append(Interval(theirs, ours, span.end - span.start, span.start < warm))
    return found


def _old(traffic: Traffic, stage: Stage, start: float, end: float) -> list[Counts]:
    return [counts for _, counts in sorted(traffic.requests(stage.strategy.service, False, Window(start, end)).items())]


def _before(traffic: Traffic, stage: Stage, now: float) -> Counts:
    """Return the usual responses of the old version before the step, in a time at least as long."""
    seconds = _BEFORE * 2 ** math.ceil(math.log2(max(1.0, (now - stage.began) / _BEFORE)))
    parts = _old(traffic, stage, stage.began - seconds, stage.began)
    return total(each for each, fine in zip(parts, calm(parts), strict=True) if fine)


def _rested(traffic: Traffic, stage: Stage, doubt: Doubt, end: float) -> Counts:
    """Return the responses of the old version at the end of a rest."""
    window = Window(doubt.left, end)
    spans, counts = traffic.intervals(window), traffic.requests(stage.strategy.service, False, window)
    latest = max((span.end for span in spans if counts.get(int(span.start), Counts()).requests), default=0.0)
    return total(counts.get(int(span.start), Counts()) for span in spans if span.end > latest - (doubt.back - doubt.left) / 2)


def _baseline(traffic: Traffic, stage: Stage, now: float) -> Counts:
    """Return the responses that blue/green compares with. If the old version stayed worse in a rest, the world has changed, and only that counts."""
    before = _before(traffic, stage, now)
    fresh = _rested(traffic, stage, stage.doubt, stage.since) if stage.doubt else Counts()
    return fresh if worsened(before, fresh) else total([before, fresh])


def _excused(traffic: Traffic, stage: Stage, kind: str, now: float) -> int:
    """Return the strikes that don't count, because the old version has such bursts, too. A canary has shown that this one was its own."""
    try:
        found = bursts(_old(traffic, stage, stage.began - 2 * _BEFORE, now), kind)
    except SlipwayError:
        return 0
    return min(1, found) if stage.strategy.compares else found


def _rest(traffic: Traffic | None, stage: Stage, doubt: Doubt, now: float) -> Verdict:
    """Tell whether the users may return. With blue/green, a dependency that fails shows only now, in the old version; wait until that is over."""
    if now < doubt.back:
        return Verdict(HOLD, f"{doubt.reason}; its users get the old version until a second look")
    if traffic and not stage.strategy.compares and now < doubt.left + LONGEST_REST:
        try:
            before, fresh = _before(traffic, stage, now), _rested(traffic, stage, doubt, now)
        except SlipwayError as error:
            return _unreadable(error)
        if not fresh.requests or worsened(before, fresh):
            cause = "has become worse, too" if fresh.requests else "has had no request since"
            return Verdict(HOLD, f"{doubt.reason}; the old version {cause}, so the second look waits")
    return Verdict(GOOD, "the second look begins")


def idle(traffic: Traffic | None, monitoring: Metrics | None, stage: Stage, now: float) -> bool:
    """Tell whether a version can't have a verdict however long it waits: there are no metrics, or its only requests are Slipway's own."""
    if traffic is None:
        return True
    try:
        window = Window(stage.began, now)
        new, old = total(traffic.requests(stage.strategy.service, True, window).values()), total(_old(traffic, stage, stage.began - _BEFORE, stage.began))
        spans, own = traffic.intervals(window), len(stage.strategy.smoke.requests)
        if not spans or new.failed or any(traffic.unserved(stage.strategy.service, window).values()):
            return False
        if isinstance(traffic, Gateway) and not queries.reads_gateway(traffic.monitoring):
            return False  # the gateway's figures are missing, which is not the same as none
        rate = _probes(monitoring, stage.strategy)
    except SlipwayError:
        return False
    return new.requests <= own + rate * (now - stage.began) + 2 * (rate > 0) and old.requests <= own + rate * _BEFORE + _FEW


def _probes(monitoring: Metrics | None, strategy: Strategy) -> float:
    """Return the requests a second that the monitoring itself sends to a service."""
    address = urlsplit(strategy.url)
    if monitoring is None or address.path not in ("", "/"):
        return 0.0
    selector = monitoring.own(f'instance="{address.hostname}"')
    return monitoring.value(f"sum(count_over_time(probe_success{{{selector}}}[60s]))") / 60


def baseline(traffic: Traffic | None, strategy: Strategy, window: Window) -> Verdict:
    """Tell whether the old version got enough requests within the window for a comparison with it."""
    if traffic is None:
        return Verdict(UNKNOWN, _NO_METRICS)
    try:
        requests = sum(each.requests for each in traffic.requests(strategy.service, False, window).values())
    except SlipwayError as error:
        return _unreadable(error)
    return Verdict(GOOD if requests >= strategy.requests else HOLD, f"{requests:.0f} of {strategy.requests} requests to the old version")


def _unreadable(error: SlipwayError) -> Verdict:
    return Verdict(UNKNOWN, f"the metrics can't be read: {error.message}")


def with_pods(measured: Verdict, stage: Stage, new: Sequence[Object], old: Sequence[Object], now: float) -> Verdict:
    """Add the state of the pods to a verdict. Users can't go back to an old version without a ready pod, and then the cause is in neither version."""
    if ended := _ended(new, stage.began):
        return Verdict(BAD, ended)
    ready, back = sum(map(is_ready, new)), any(map(is_ready, old))
    if not ready and back:
        late = stage.resting and now - stage.since >= _UNREADY
        return worst([Verdict(BAD if late else HOLD if stage.resting else SUSPECT, "no pod of the new version is ready", UNREADY), measured])
    if not back and measured.outcome == SUSPECT:
        return Verdict(HOLD, f"{measured.reason}; no pod of the old version is ready")
    if ready < max(1, len(new)):
        return worst([Verdict(HOLD, f"{ready} of {len(new)} pods of the new version are ready", UNREADY), measured])
    return measured


def _ended(pods: Iterable[Object], since: float) -> str:
    """Return the reason why a container of the new version ended, or "" if none did. Before ``since``, it may have waited for others as it started."""
    for pod in pods:
        for container in (pod.get("status") or {}).get("containerStatuses") or []:
            ended = (container.get("lastState") or {}).get("terminated") or {}
            if ended_with_its_node(ended):
                continue
            if container.get("restartCount") and ("finishedAt" not in ended or datetime.fromisoformat(ended["finishedAt"]).timestamp() >= since):
                status = f"{ended.get('reason', 'an error')} (exit status {ended.get('exitCode', 'unknown')})"
                return f"{pod['metadata']['name']} ended with {status} and was restarted"
    return ""


def to_blame(facts: Mapping[str, Any], manifests: Iterable[Object], services: Container[str]) -> list[str]:
    """Return the one of the services whose program did not start. A rejection lasts, so a full cluster or an unreachable registry blames none."""
    pod = str(facts.get("object", "")).rpartition("/")[2]
    lasting = [m for m in manifests if m["kind"] in ("Deployment", "StatefulSet")]
    owners = {m["metadata"]["name"]: m for m in lasting if pod.startswith(f"{m['metadata']['name']}-")}
    name = max(owners, key=len, default="")
    owner = service_of(owners[name]) if name and process_of(owners[name]) else name
    return [owner] if owner in services and facts.get("cause") in _OF_THE_PROGRAM else []
