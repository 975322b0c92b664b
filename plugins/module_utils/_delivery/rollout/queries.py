# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Try and judge the queries in PromQL with which a team describes a good version of its service."""

from __future__ import annotations

import math

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotReady, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring import promql
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.metrics import Metrics
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.queries import GATEWAY
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import name_beside
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.judge import BAD, GOOD, HOLD, UNKNOWN, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Query, Strategy

_PODS = "$pods"
_NOBODY = "nothing can answer {}: set observability_profile to minimal, or queries: [] in the inventory"
_EMPTY = "{} has no series; correct its names, or append `or vector(0)` if its counter appears only with the first event"


def reads_gateway(monitoring: Metrics) -> bool:
    """Tell whether the figures of all pods of the gateway are read. Without any series, they are not."""
    selector = monitoring.own(f'job="{GATEWAY}"')
    # After a job was removed, Prometheus still returns its last samples for five minutes.
    found = monitoring.current(f"min(up{{{selector}}} and count_over_time(up{{{selector}}}[1m]))")
    return bool(found) and all(up for _, up in found)


def require(monitoring: Metrics, gateway: bool) -> None:
    """Begin no rollout that a team's Prometheus can't judge. ``gateway``: its figures decide, and not those of a load balancer."""
    way_out = "or give all users the new version without steps: -e rollout=full"
    try:
        read = reads_gateway(monitoring)
    except SlipwayError as error:
        raise NotReady(f"nothing was released, because the metrics can't be read: {error.message}. Repair that, {way_out}") from None
    if gateway and not read:
        cause = f"{monitoring.server.name} does not read the gateway of {monitoring.environment}"
        raise NotReady(f"nothing was released, because {cause}. Run `site.yml --tags observability` to see why, {way_out}")


def _ask(monitoring: Metrics, query: Query, deployment: str) -> list[tuple[dict[str, str], float]]:
    """In a team's Prometheus, other environments have pods with the same names."""
    text = query.query.replace(_PODS, f"{deployment}-.+")
    return monitoring.current(promql.scoped_loosely(text, monitoring.environment) if monitoring.environment else text)


def check(monitoring: Metrics | None, strategy: Strategy) -> list[str]:
    """Try the queries on the running pods. Raise ``InvalidInput`` if one is refused, and return warnings about those that may hold the rollout."""
    name, warnings = strategy.service, []
    for query in strategy.queries:
        try:
            if monitoring is None:
                warnings.append(_NOBODY.format(query.query))
            elif not _ask(monitoring, query, name):
                warnings.append(f"with the running version, {_EMPTY.format(query.query)}")
        except InvalidInput as error:
            raise InvalidInput(f"nothing was released: correct the query {query.query} in rollout.queries of {name}. {error.message}", service=name) from None
        except SlipwayError as error:
            warnings.append(f"{query.query} could not be tried: {error.message}")
    return [f"{name}: {each}" for each in warnings]


def verdict(monitoring: Metrics | None, query: Query, service: str, sampled: bool, over: bool) -> Verdict:
    """Judge every series of a query. ``sampled``: the step has its requests. ``over``: it has lasted its time.

    A share of a few requests may be too high by chance. A rate is too low until users have come, and until its range is filled.
    """
    if monitoring is None:
        return Verdict(UNKNOWN, _NOBODY.format(query.query))
    try:
        series = _ask(monitoring, query, name_beside(service))
    except SlipwayError as error:
        return Verdict(UNKNOWN, f"{query.query} can't be read: {error.message}")
    values = [(value, " for " + ", ".join(f"{key}={text}" for key, text in labels.items()) if labels else "") for labels, value in series]
    for value, where in values:
        if query.max is not None and value > query.max:
            return Verdict(BAD if sampled or over else HOLD, f"{query.query} is {value:g}{where}, but must be at most {query.max:g}")
    for value, where in values:
        if query.min is not None and value < query.min:
            return Verdict(BAD if sampled and over else HOLD, f"{query.query} is {value:g}{where}, but must be at least {query.min:g}")
    for value, where in values:
        if math.isnan(value):
            return Verdict(UNKNOWN, f"{query.query} has no value{where}")
    return Verdict(GOOD, "") if values else Verdict(UNKNOWN, _EMPTY.format(query.query))
