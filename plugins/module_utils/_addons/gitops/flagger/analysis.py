# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translate a strategy into the analysis of a Canary: its steps, its metrics, and the commands for Flagger's load tester.

Flagger makes one move in each interval: it runs the hooks and asks the metrics, and then takes the next step, or counts a failed check.
Source: advanceCanary in pkg/controller/scheduler.go of Flagger 1.43.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from string import punctuation
from typing import Any
from urllib.parse import quote, urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.declaration import TESTER
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.flagger_settings import FlaggerSettings
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring import promql, queries
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import HEADER, NEXT
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Query, Request, Strategy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.rollout import REQUESTS

LOGIN = "flagger-metrics"
"""The Secret with Flagger's login for a team's Prometheus."""
AVAILABILITY = 99
"""Per cent of the requests that must succeed if the service has no such objective."""
_THRESHOLD = 2  # failed checks: a burst gets a second look, as in our own rollouts
_LEAST_SECONDS = 10  # Flagger takes no shorter interval
_LEAST_WINDOW = 20  # four readings of the gateway
_WATCH_SECONDS = 30
_CLIENTS = 10
_TEXT_OR_COMMENT = re.compile(r"""("(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`[^`]*`)|#[^\n]*""")


@dataclass(frozen=True)
class Metric:
    name: str
    query: str
    bounds: Mapping[str, float]


@dataclass(frozen=True)
class Analysis:
    """``objectives``: as in score.yaml."""

    strategy: Strategy
    objectives: Mapping[str, Any]
    namespace: str
    place: FlaggerSettings

    @property
    def seconds(self) -> int:
        """The interval. With blue/green all users are at risk, so the checks come more often than the single step ends."""
        strategy = self.strategy
        return max(_LEAST_SECONDS, strategy.seconds if strategy.compares else min(strategy.keep_seconds, _WATCH_SECONDS))

    def spec(self) -> Object:
        """Return ``analysis`` of the Canary. Flagger's own blue/green judges a version before it has users, so ours is a single step with all of them."""
        service = self.strategy.service
        cookies = {"cookieName": f"{service}-new", "primaryCookieName": f"{service}-old", "path": "/", "secure": True, "httpOnly": True, "sameSite": "Lax"}
        optional = {
            "metrics": [{"name": each.name, "templateRef": {"name": f"{service}-{each.name}"}, "thresholdRange": dict(each.bounds)} for each in self.metrics()],
            "sessionAffinity": cookies if self._sticky and self.place.gateway_cookies else None,
            "webhooks": list(self._hooks()),
        }
        steps = {"interval": f"{self.seconds}s", "stepWeights": list(self.strategy.steps[1:]), "threshold": _THRESHOLD}
        return steps | {key: value for key, value in optional.items() if value}

    def template(self, metric: Metric) -> Object:
        """Return the specification of a MetricTemplate. Flagger reads its query as a Go template."""
        place = self.place
        tenant = {"headers": {"X-Scope-OrgID": [place.metrics_tenant]}} if place.metrics_tenant else {}
        login = {"secretRef": {"name": LOGIN}} if place.metrics_login else {}
        return {"provider": {"type": "prometheus", "address": place.metrics_url, **tenant, **login}, "query": metric.query.replace("{{", '{{"{{"}}')}

    def metrics(self) -> list[Metric]:
        if not self.place.metrics_url:
            return []
        own = [metric for number, query in enumerate(self.strategy.queries, 1) for metric in self._own(number, query)]
        return [*(self._of_objectives() if self.place.gateway_measured else ()), *own]

    def losses(self) -> Iterator[str]:
        """Name each check that Flagger can't make."""
        strategy, place = self.strategy, self.place
        if not place.metrics_url:
            yield "Flagger can't judge a version, because there is no Prometheus for it (observability_profile)"
        elif not (place.gateway_measured or strategy.queries):
            yield "Flagger can't judge a version, because this gateway has no metrics for it: write rollout.queries"
        if strategy.requests != REQUESTS:
            yield "Flagger ignores rollout.requests, so a step ends after its time, however few requests it had"

    def differences(self) -> Iterator[str]:
        if self.strategy.warm_up is not None:
            yield "Flagger ignores rollout.warmUpSeconds, so the first requests of new pods count, too"
        if self._sticky and not self.place.gateway_cookies:
            yield "Flagger can't set this gateway's cookie for rollout.sticky, so a user may get both versions"

    @property
    def _sticky(self) -> bool:
        return self.strategy.sticky and self.strategy.compares

    def _of_objectives(self) -> Iterator[Metric]:
        """Without any request, these have no value, which Flagger counts as a failed check."""
        chosen = queries.backend(self.namespace, f"{self.strategy.service}-canary")
        chosen += f',environment="{self.place.metrics_environment}"' if self.place.metrics_environment else ""
        window = f"[{max(self.seconds, _LEAST_WINDOW)}s]"
        failed, every = (f"sum(increase(traefik_service_requests_total{{{chosen}{more}}}{window}))" for more in (',code=~"5.."', ""))
        yield Metric("availability", f"100 * (1 - ({failed} or vector(0)) / {every})", {"min": self.objectives.get("availability", AVAILABILITY)})
        if latency := self.objectives.get("latency"):
            buckets = f'sum by (le) (increase(traefik_service_request_duration_seconds_bucket{{{chosen},protocol!~"websocket|sse"}}{window}))'
            yield Metric("latency", f"1000 * histogram_quantile({latency['quantile']}, {buckets})", {"max": latency["milliseconds"]})

    def _own(self, number: int, query: Query) -> Iterator[Metric]:
        """Flagger reads only the last series of a query, and joins its lines. The hash in the name of a pod has no vowels, unlike the word primary."""
        text = _TEXT_OR_COMMENT.sub(lambda found: found[1] or "", query.query).strip()
        text = text.replace("$pods", f"{self.strategy.service}-[b-df-hj-np-tv-xz0-9]+(-[a-z0-9]+)?")
        text = promql.scoped_loosely(text, self.place.metrics_environment) if self.place.metrics_environment else text
        for bound, value in (("min", query.min), ("max", query.max)):
            if value is not None:
                yield Metric(f"query-{number}-{bound}", f"{bound}({text})", {bound: value})

    def _hooks(self) -> Iterator[Object]:
        """Hooks of the type rollout first run at the end of a step, so the load also begins before it."""
        strategy = self.strategy
        for number, request in enumerate(strategy.smoke.requests, 1):
            yield self._hook(f"smoke-{number}", "pre-rollout", self._request(request), strategy.smoke.timeout + _LEAST_SECONDS)
        if strategy.load:
            yield from (self._hook(name, kind, self._load(), kind_of_task="cmd") for name, kind in (("first-load", "pre-rollout"), ("load", "rollout")))
        if not strategy.compares and strategy.keep_seconds > self.seconds:
            # Flagger has no setting for the length of a step. If the load tester loses the file, the time begins again.
            file = f"/tmp/{self.namespace}.{strategy.service}"
            note = f"echo $EPOCHSECONDS > {file}"
            yield self._hook("note-time", "pre-rollout", note)
            yield self._hook("keep-seconds", "confirm-promotion", f"[[ -s {file} ]] || {note}; (( EPOCHSECONDS - $(< {file}) >= {strategy.keep_seconds} ))")

    def _hook(self, name: str, kind: str, command: str, seconds: int = _LEAST_SECONDS, kind_of_task: str = "bash") -> Object:
        """The load tester waits for a task of the kind bash, and runs one of the kind cmd in the background."""
        url = f"http://{TESTER}.{self.place.tester_namespace}.svc/"
        return {"name": name, "type": kind, "url": url, "timeout": f"{seconds}s", "metadata": {"type": kind_of_task, "cmd": command}}

    def _request(self, request: Request) -> str:
        """Return a command that sends a request as a tester, through the gateway. The load tester does not know the environment's authority."""
        host = urlsplit(self.strategy.url).hostname
        way = ["--connect-to", f"::{self.place.gateway_address}"] if self.place.gateway_address else []
        options = ["--silent", "--show-error", "--insecure", "--globoff", "--max-time", str(self.strategy.smoke.timeout), "--write-out", "%{http_code}"]
        curl = shlex.join(["curl", *options, *way, "--header", f"{HEADER}: {NEXT}", f"https://{host}{quote(request.path, safe=punctuation)}"])
        wanted = f"*{shlex.quote(request.contains)}*{request.status}" if request.contains else f"*{request.status}"
        return f'answer=$({curl}) && [[ $answer == {wanted} ]] || {{ tail -c 300 <<< "$answer"; false; }}'

    def _load(self) -> str:
        """Return a command that ends just before the next one begins: the load tester skips a command that still runs."""
        url, clients = urlsplit(self.strategy.url), min(self.strategy.load, _CLIENTS)
        rate = ["-z", f"{self.seconds - 2}s", "-c", str(clients), "-q", f"{self.strategy.load / clients:g}", "-disable-redirects"]
        return shlex.join(["hey", *rate, "-host", str(url.hostname), f"https://{self.place.gateway_address or url.hostname}{url.path}"])
