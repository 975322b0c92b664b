# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that metrics, logs and traces show the requests of a service: send some, and search for them in the stores."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import FAILURES, HttpEndpoint
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster, Subject
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring import logs
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.metrics import Metrics
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.traces import Traces
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import judge
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import PASS, Judgement

CLAIM = "its metrics count every request, its logs can be searched, and its traces show the services behind it"
BALANCED_CLAIM = "its pods have metrics, and its logs can be searched"
NOT_TRIED = "not tried, because it needs a service with a route, and the role observability (observability_profile: minimal)"
_NO_JAEGER = "; traces were not searched, because observability_jaeger is not set"
_BALANCED = "; they were neither counted nor traced: Slipway gets no figures and no spans from a load balancer or a team's own gateway"
REQUESTS = 20
# Metrics are read every 15 seconds, and a query leaves out the last few.
COUNTED_SECONDS = 60.0
_REMEMBERED = "1h"
"""A failed scrape ends a series. If it returns within this time, its earlier requests are not taken for new ones."""
LOGGED_SECONDS = 30.0
TRACED_SECONDS = 30.0
_TAIL = 2000
_Logs = logs.VictoriaLogs | logs.Loki
# By default, SDKs of OpenTelemetry send spans every 5 seconds.
SPANS_SECONDS = 8.0
GATEWAY = "gateway"
"""Name of the gateway in traces (role ingress)."""


def check(
    cluster: Cluster, subject: Subject, url: str, ca_file: Path | None, result: Mapping[str, Any], behind: Sequence[str]
) -> tuple[Judgement, dict[str, Any]]:
    """Send requests to ``url`` that carry a random id, and search for them.

    ``result``: that of the role observability. ``behind``: the services that a request passes after the gateway.
    """
    place = (result, cluster.client, ca_file)
    metrics, lines, traces = Metrics.of(*place), logs.of(*place), Traces.of(*place)
    assert metrics is not None
    word, balanced = f"verify-{secrets.token_hex(12)}", is_balanced(result)
    counter = None if balanced else _counter(metrics, subject)
    # A gateway that traces only a share of the requests selects this one, because the second half of the id is low.
    trace = f"{secrets.token_hex(8)}{secrets.token_hex(4):0>16}"
    answered = send(HttpEndpoint(url, ca_file), {"X-Request-Id": word}, {"traceparent": f"00-{trace}-{secrets.token_hex(8)}-01"})
    pods = [pod["metadata"]["name"] for pod in subject.pods]
    used = f'count(container_memory_working_set_bytes{{namespace="{subject.namespace}",pod=~"{"|".join(pods)}"}})'
    counted = cluster.wait(lambda: counter() >= answered if counter else metrics.value(used) > 0, COUNTED_SECONDS, 1.0)
    written = own_output(cluster, subject) if lines else None
    logged = _logged(cluster, lines, word, written, pods) if lines else None
    seen = judge.Observed(
        requests=answered,
        counted_after=counted,
        logged_after=logged,
        has_logs=logged is not None or lines.has_pods(pods) if lines else None,
        invented=lines.has_word(f"verify-{secrets.token_hex(12)}") if lines else False,
        down=_down(cluster, metrics, subject, result["targets"]),
        balanced=balanced,
        quiet=written == b"",
    )
    judgement = judge.observed(seen)
    facts = {"request_id": word, "requests": answered, "counted_after_seconds": counted, "logged_after_seconds": logged, "down": seen.down}
    if judgement.verdict != PASS:
        return judgement, facts
    if traces is None or balanced:
        return replace(judgement, reason=judgement.reason + (_BALANCED if balanced else _NO_JAEGER if result.get("otlp") else "")), facts
    traced = _traced(cluster, traces, trace, set(behind))
    found = judge.traced(traced)
    return replace(found, reason=f"{judgement.reason}; {found.reason}"), {**facts, "trace_id": trace, **asdict(traced)}


def own_output(cluster: Cluster, subject: Subject) -> bytes | None:
    """Return the last lines that the service's containers have written; None if older ones may hide a request."""
    places = [(pod["metadata"]["name"], own["name"]) for pod in subject.pods for own in pod["spec"]["containers"]]
    try:
        tails = [cluster.client.output(subject.namespace, *place, MIB, {"tailLines": str(_TAIL)}) for place in places]
    except SlipwayError:
        return None
    is_whole = all(len(tail) < MIB and tail.count(b"\n") < _TAIL for tail in tails)
    return b"".join(tails) if is_whole else None


def _logged(cluster: Cluster, lines: _Logs, word: str, written: bytes | None, pods: Sequence[str]) -> float | None:
    """Wait for the word in the stored logs, but not for what the pods have never written."""
    if written is None or word.encode() in written:
        return cluster.wait(lambda: lines.has_word(word), LOGGED_SECONDS, 1.0)
    cluster.wait(lambda: not written or lines.has_pods(pods), LOGGED_SECONDS, 1.0)
    return 0.0 if lines.has_word(word) else None


def is_balanced(result: Mapping[str, Any]) -> bool:
    """Tell whether a load balancer outside the cluster, or a team's own gateway, passes the requests. ``result``: that of the role observability."""
    return bool(result.get("balanced"))


def _counter(metrics: Metrics, subject: Subject) -> Callable[[], float]:
    """Return a function that tells how many requests to the service the gateway has counted since this call.

    Each series is compared with its own last value, because their sum falls when a gateway is replaced. One that is new or has fallen began at zero.
    The query of rollouts does not fit: it leaves out a gateway that was not scraped before, and a new one may answer all of the check's requests.
    """
    selector = metrics.own(f'service="{subject.service}"')
    query = f"last_over_time(traefik_router_requests_total{{{selector}}}[{_REMEMBERED}])"

    def read() -> dict[str, float]:
        return {str(sorted(labels.items())): value for labels, value in metrics.current(query)}

    last, total = read(), 0.0

    def counted() -> float:
        nonlocal total
        for labels, value in read().items():
            earlier, last[labels] = last.get(labels, 0.0), value
            total += value - earlier if value >= earlier else value
        return total

    return counted


def _down(cluster: Cluster, metrics: Metrics, subject: Subject, targets: Sequence[Mapping[str, Any]]) -> tuple[str, ...]:
    """Return the ports of the service whose metrics can't be read. After a release, its new pods must first be discovered and scraped."""
    own = [target for target in targets if (target["job"], target["namespace"]) == (subject.service, subject.namespace)]

    def down() -> tuple[str, ...]:
        return tuple(f"port {target['port']}" for target in metrics.down(own))

    return down() if cluster.wait(lambda: not down(), COUNTED_SECONDS, 1.0) is None else ()


def _traced(cluster: Cluster, traces: Traces, trace: str, expected: set[str]) -> judge.Traced:
    """Wait for the gateway's span, and then for those of the services."""
    begun = cluster.wait(lambda: GATEWAY in traces.participants(trace), TRACED_SECONDS, 1.0)
    more = None if begun is None else cluster.wait(lambda: expected <= traces.participants(trace), SPANS_SECONDS, 1.0)
    found = traces.participants(trace)
    return judge.Traced(None if begun is None else begun + (SPANS_SECONDS if more is None else more), tuple(sorted(found)), tuple(sorted(expected - found)))


def send(site: HttpEndpoint, headers: Mapping[str, str], last: Mapping[str, str]) -> int:
    """Send the requests one after the other, the last one with more headers. Return the number of responses."""
    answered = 0
    for number in range(REQUESTS):
        try:
            site.get(site.path, {**headers, **(last if number == REQUESTS - 1 else {})})
        except FAILURES:
            continue
        answered += 1
    return answered
