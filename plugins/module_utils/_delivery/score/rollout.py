# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine how the new version of a service replaces the old one, from score.yaml and the inventory. The package ``_delivery/rollout`` carries it out."""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import covers
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import dangers, declaration, enforced
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Redirect
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway import feature

ROLLING = "rolling"
WEIGHTS, SECONDS, REQUESTS, KEEP_SECONDS, SMOKE_SECONDS = (5, 25, 50), 60, 500, 300, 60
_UNJUDGED = "the gateway's metrics do not tell a failed gRPC call from a good one"


def strategy(context: Context) -> dict[str, Any] | None:
    """Return the strategy of a service with all its settings, or None if Kubernetes replaces its pods one after the other, and nothing is tested."""
    wanted = {"strategy": ROLLING, **context.workload.rollout, **context.service.rollout}
    smoke, migration = context.workload.smoke, context.workload.migration
    tested = is_tested(smoke)
    if wanted["strategy"] == ROLLING:
        if not tested and not (migration and migration.plan):
            return None
        wanted = {"strategy": ROLLING}
    elif fault := _not_side_by_side(context) or _wrong_setting(context, wanted):
        raise InvalidInput(f"{context.workload.file}: metadata.slipway.rollout: {fault}", service=context.name)
    if fault := _out_of_reach(context, smoke.get("requests", ())):
        raise InvalidInput(f"{context.workload.file}: metadata.slipway.smoke.requests: {fault}", service=context.name)
    weights = [weight for weight in wanted.get("weights", WEIGHTS) if weight < 100]  # the end of every rollout
    return {
        "service": context.name,
        "strategy": wanted["strategy"],
        "beside": wanted["strategy"] != ROLLING or (tested and not _not_side_by_side(context)),
        "url": next(iter(context.addresses), ""),
        "migration": {"plan": list(migration.plan), "compatible": list(migration.compatible)} if migration else {},
        "weights": weights,
        "seconds": wanted.get("seconds", SECONDS),
        "requests": wanted.get("requests", REQUESTS),
        "keep_seconds": wanted.get("keepSeconds", KEEP_SECONDS),
        "warm_up": wanted.get("warmUpSeconds"),
        "sticky": wanted.get("sticky", True),
        "load": wanted.get("load", 0),
        "budget": _budget(context.workload.objectives) if wanted.get("load") else {},
        "queries": [dict(query) for query in wanted.get("queries", ())],
        "smoke": {
            "requests": [dict(request) for request in smoke.get("requests", ())],
            "command": list(smoke.get("command", ())),
            "timeout": smoke.get("timeoutSeconds", SMOKE_SECONDS),
            **({"helm_tests": True} if smoke.get("helmTests") else {}),
        },
    }


def is_tested(smoke: Mapping[str, Any]) -> bool:
    return any(smoke.get(key) for key in ("requests", "command", "helmTests"))


def warnings(context: Context) -> Iterator[str]:
    """Name the settings that rely on the gateway's count of failed requests, if that misses some."""
    if not any(route.grpc for route in context.routes):
        return
    where = f"{context.workload.file}: metadata.slipway"
    wanted = {**context.workload.rollout, **context.service.rollout}
    if wanted.get("strategy", ROLLING) != ROLLING and not wanted.get("queries"):
        text = f"{where}.rollout: {_UNJUDGED}, so failed calls stop no rollout; add queries on the service's own"
        yield dangers.of_files(text, declaration.UNJUDGED_CALLS, context.name, context.workload, ["rollout"])
    if "availability" in context.workload.objectives:
        text = f"{where}.objectives.availability: {_UNJUDGED}, so failed calls raise no alert; add a rule of your own"
        yield dangers.of_files(text, declaration.UNJUDGED_CALLS, context.name, context.workload, ["objectives"])


def _budget(objectives: Mapping[str, Any]) -> dict[str, float]:
    """Take the budget of a load test from the objectives of the service. Where users send the requests, these only create alerts."""
    found = {"failed": 1 - objectives["availability"] / 100} if "availability" in objectives else {}
    if latency := objectives.get("latency"):
        found |= {"slow": 1 - latency["quantile"], "seconds": latency["milliseconds"] / 1000}
    return {key: round(value, 6) for key, value in found.items()}


def _not_side_by_side(context: Context) -> str:
    """Return the reason why two versions of the service can't run side by side, or ""."""
    only_rolling = "set strategy: rolling, in the inventory if that holds for one environment"
    if context.redirects and not context.routes:
        return f"the gateway divides the requests, but all routes of this service redirect; {only_rolling}"
    if not context.routes:
        return f"the gateway divides the requests, but this service has no resource of type route; add one, or {only_rolling}"
    if context.on_openshift:
        return f"OpenShift's router can't do this yet; {only_rolling}"
    if reason := enforced.lack(context, feature.CORE):
        return f"{reason}; {only_rolling}"
    if context.exclusive:
        return f"only one pod can use the service's volume, so two versions can't run at the same time; use class: shared, or {only_rolling}"
    return ""


def _out_of_reach(context: Context, requests: Sequence[Mapping[str, Any]]) -> str:
    """Return the reason why the service can't answer these requests of its smoke test, or ""."""
    if requests and not context.routes:
        return "this service has no address; add a resource of type route, or test it with smoke.command"
    if redirected := _redirected(context, requests):
        return f"the gateway redirects {redirected}, so no version answers it; ask its target instead"
    if requests and _only_grpc(context):
        return "they are plain HTTP, but this service has only routes for gRPC; test it with smoke.command"
    if context.workload.login is not None and any(request.get("status", 200) < 300 for request in requests):
        return "they have no session, so the login would answer instead of the service; test it with smoke.command"
    return ""


def _redirected(context: Context, requests: Sequence[Mapping[str, Any]]) -> str:
    """Return the first path that a redirect takes. The requests go to the host of the first address."""
    host = next((route.host for route in context.routes if not route.grpc), "")
    for path in (str(request["path"]) for request in requests):
        takers = [entry for entry in context.entries if entry.host == host and covers(entry.path, path)]
        if isinstance(max(takers, key=lambda taker: len(taker.path), default=None), Redirect):
            return path
    return ""


def _only_grpc(context: Context) -> bool:
    return all(route.grpc for route in context.routes)


def _wrong_setting(context: Context, wanted: Mapping[str, Any]) -> str:
    if _only_grpc(context) and wanted.get("load"):
        return f"load: {_UNJUDGED}, so nothing would judge these calls; remove it"
    if _only_grpc(context) and wanted["strategy"] == "canary" and not wanted.get("queries"):
        return f"{_UNJUDGED}, so a canary needs queries on the service's own; add them, or set strategy: blueGreen"
    if context.workload.login is not None and wanted.get("load"):
        return "load: its requests have no session, so they would measure only the login; remove it"
    for query in wanted.get("queries", ()):
        if query.get("min", -math.inf) > query.get("max", math.inf):
            return f"queries: no value of {query['query']} can be at least {query['min']:g} and at most {query['max']:g}; swap min and max"
    weights = wanted.get("weights", WEIGHTS)
    if any(first >= second for first, second in itertools.pairwise(weights)):
        return f"weights: {list(weights)}: each step needs more than the one before, such as [5, 25, 50]"
    if wanted["strategy"] == "canary" and weights[0] == 100:
        return "weights: [100]: a canary needs a step in which both versions serve; write [5, 25, 50], or strategy: blueGreen"
    return ""
