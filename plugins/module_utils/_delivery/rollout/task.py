# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the module ``rollout``."""

from __future__ import annotations

import json
import math
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotReady, Rejected
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.load import Load
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import apply as engine
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute, migrated, migrations, parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import plain
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.metrics import Metrics
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.queries import GATEWAY
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import refusals
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import guard, migrating
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import release as releases
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.guard import Baseline
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.task import observed, release_request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import begin, others, queries, sticky
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import changed_services, image_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.forecast import forecast
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.records import Records
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.run import Outcome, Rollout, World
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.shared import Shared
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Strategy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.traffic import Gateway, LoadBalancer, Traffic
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision

# Time until a changed route is in force. That of a load balancer is a guess: it was not measured on AWS.
_GATEWAY_SECONDS, _BALANCER_SECONDS = 2.0, 20.0
_WAITING = "{service}: {weight} % of its users get the new version, since {since}: {reason}"


@dataclass(frozen=True)
class Result(releases.Result):
    """``waits``: the rollout continues with a later run, not before ``next_time``. ``services``: those that do not have the new version completely.

    ``lines``: the same for people. ``tests``: the images that passed each kind of test. ``decided``: the decision of a person was stored.
    ``begun``, in check mode: an earlier run began the rollout of the same manifests. ``left``: the services in rollouts that the run left alone.
    ``verdicts``: on the services whose rollout ended in this run. ``sent``, in check mode: the manifests of the last release and of this one.
    """

    waits: bool = False
    next_time: str = ""
    services: list[dict[str, Any]] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)
    tests: list[dict[str, Any]] = field(default_factory=list)
    decided: bool = False
    begun: bool = False
    left: list[str] = field(default_factory=list)
    verdicts: list[dict[str, str]] = field(default_factory=list)
    sent: list[dict[str, str]] = field(default_factory=list)

    @property
    def changed(self) -> bool:
        return self.decided or bool(self.tests) or super().changed


def rollout(params: Mapping[str, Any], check: bool, progress: Progress) -> Result:
    """Release the manifests with the strategies of their services, or, without manifests, resume the rollouts that have begun."""
    params = plain(dict(params), "options")
    request = _request(params, check)
    if check and not Path(params["kubeconfig"]).exists():
        return replace(_plain(releases.nothing(request)), sent=_sent((), request.apply.manifests))
    return observed(params, request, progress, lambda watched: _rollout(watched, params, progress))


def _rollout(request: releases.Request, params: Mapping[str, Any], progress: Progress) -> Result:
    client, check = Client.open(params["kubeconfig"]), request.apply.check
    wanted, only = request.apply, params.get("only") or []
    place = (client, wanted.namespace, wanted.name)
    revisions = history.read(*place)
    wanted = replace(wanted, released=history.jobs(revisions))
    request = replace(request, apply=wanted)
    left, begun = others.untouched(revisions, only), others.concerned(history.rollouts(revisions), only)
    if wanted.manifests:
        history.refuse_secret_values(wanted.manifests)
        manifests = parts.take(wanted.manifests, history.standing(revisions), {*left, *map(parts.flags_of, left)})
        request = replace(request, apply=replace(wanted, manifests=manifests))
    elif params["word"] and not begun:
        raise InvalidInput(f"no rollout of {', '.join(only) or wanted.name} is in progress, so there is nothing to {params['word']}")
    if check and wanted.manifests:
        return replace(_preview(client, request, revisions, params, progress), left=left)
    world = _world(client, params, progress)
    released, numbers = _release(world, request, revisions, params) if wanted.manifests else (None, [r.number for r in begun])
    if not numbers:
        return replace(_plain(released or _standing(client, revisions, check)), left=left)
    shared = [Shared(*place, number) for number in sorted(numbers, reverse=True)]
    ways = [Rollout(world, request.apply, each) for each in shared]
    if check:
        return replace(_check_mode_result(world, ways, shared, params["word"]), left=left)
    first = Outcome([released], warnings=released.warnings, answers=released.answers) if released else Outcome([])
    outcomes = _go_on(client, ways, shared, params)
    done = _result(client, [first, *outcomes], max(each.serving for each in shared), decided=bool(params["word"]))
    return replace(done, left=left)


def _check_mode_result(world: World, ways: Sequence[Rollout], shared: Sequence[Shared], word: str | None) -> Result:
    """Return where the rollouts stand, and what a run would do."""
    ends = [forecast(each, word or "", world.refusals) for each in shared]
    summary = [line for each in ends for line in each.lines]
    outcomes, revision = [way.stand() for way in ways], max(each.revision for each in ends)
    return replace(_result(world.cluster.client, outcomes, revision, decided=bool(word)), summary=summary)


def _request(params: Mapping[str, Any], check: bool) -> releases.Request:
    request = release_request(params, check)
    if params["word"] == "abort" and request.apply.manifests:
        raise InvalidInput("a run can't release a version and abort it: to abort a rollout, run `playbooks/rollout.yml -e rollout=abort`")
    return request


def _standing(client: Client, revisions: Sequence[Revision], check: bool) -> releases.Result:
    """Return the result of a run that has nothing to release or resume. It warns of unfinished releases."""
    now = history.current(revisions)
    # A look takes no Lease.
    step = " or is still running, and may serve users: wait for it," if check else ", and may serve users:"
    advice = f"{step} repeat it, or end it with `playbooks/rollback.yml`"
    open_ends = [f"{each}{advice}" for each in history.unfinished(revisions)]
    open_ends += history.doubts(history.pending(revisions))
    number = now.number if now else 0
    stays = f", and revision {number} would stay" if now else ""
    summary = [f"no rollout waits, so nothing would change{stays}"] if check else []
    return releases.Result([], client.requests, 0.0, revision=number, warnings=open_ends, summary=summary)


def _preview(client: Client, request: releases.Request, revisions: Sequence[Revision], params: Mapping[str, Any], progress: Progress) -> Result:
    """Return the changes up to the end of all rollouts that the run would go on with."""
    manifests, only = request.apply.manifests, params.get("only") or []
    beside = others.surviving(revisions, manifests, params["strategies"])
    before = history.standing(revisions, beside)
    own = others.concerned(beside, only, parts.changed(before, manifests))
    warnings = _check_queries(partial(_monitoring, _cluster(client, params), params), before, manifests, params)
    foreign = [r for r in beside if r not in own]
    done = releases.release(client, request, progress, _beside(foreign))
    begun = bool(own) and not parts.changed(history.standing(revisions), manifests)
    last: Sequence[Object] = history.standing(revisions, foreign)
    # A lost Job alone must not turn a promotion that is done into one that waits for approvals.
    if any(map(migrated.is_migration, manifests)) and parts.changed(last, manifests):
        known = migrations.look(client, request.apply.namespace, request.apply.again, request.apply.released)
        last = known.baseline(last, manifests)
    return replace(_plain(done), begun=begun, warnings=[*done.warnings, *warnings], sent=_sent(last, manifests))


def _sent(before: Sequence[Object], after: Sequence[Object]) -> list[dict[str, str]]:
    """Return texts, which Ansible passes on much faster than objects."""
    return [{"before": json.dumps(before), "after": json.dumps(after)}]


def _check_queries(monitoring: Callable[[], Metrics | None], before: Sequence[Object], after: Sequence[Object], params: Mapping[str, Any]) -> list[str]:
    """Try the metrics that judge the services that get new pods, and return warnings. A first or an urgent release needs none of them."""
    given = map(Strategy.from_json, params["strategies"] if params["word"] != "full" else ())
    asking = {each.service: each for each in given if each.queries or each.has_users}
    if (names := [name for name, each in asking.items() if each.queries]) and params["load_balancer"].get("arn") and monitoring() is None:
        raise InvalidInput(
            f"nothing was released: CloudWatch can't answer rollout.queries of {', '.join(names)}; "
            "in the inventory, set queries: [], or observability_provider: local with observability_profile: minimal"
        )
    changed = [name for name in changed_services(before, after, asking) if image_of(before, name)]
    metrics = monitoring() if changed else None
    if metrics and metrics.environment:
        queries.require(metrics, gateway=_has_gateway(params))
    return [warning for name in changed for warning in queries.check(metrics, asking[name])]


def _release(world: World, request: releases.Request, revisions: Sequence[Revision], params: Mapping[str, Any]) -> tuple[releases.Result, list[int]]:
    """Release at once what needs no steps, or record its rollout. Return the result so far, and the numbers of the rollouts to go on with."""
    client, wanted = world.cluster.client, request.apply
    place = (client, wanted.namespace, wanted.name)
    beside = others.surviving(revisions, wanted.manifests, params["strategies"])
    before = history.standing(revisions, beside)
    warnings = _check_queries(lambda: world.monitoring, before, wanted.manifests, params)
    strategies = begin.strategies(client, wanted, before, params["strategies"], params["word"] == "full", world.say)
    delivered = _deliver(client, request, world.say) if strategies else None
    state = begin.first_state(world, wanted, before, strategies) if strategies else None
    known = {r.number: r for r in revisions}
    kept = {r.number if r == known[r.number] else history.follow(*place, known[r.number], r) for r in beside}
    revisions = history.read(*place) if kept - known.keys() else revisions
    beside = [r for r in revisions if r.number in kept]
    changes = parts.changed(before, wanted.manifests)
    numbers = [r.number for r in others.concerned(beside, params.get("only") or [], changes)]
    if state and delivered:
        state = replace(state, baseline=_baseline(world, before, changes, revisions))
        migrating.prepare(client, wanted, request.forcing, world.say)
        if not world.cookie and any(each.compares and each.sticky for each in strategies):
            warnings.append(sticky.UNABLE)
        warnings += history.doubts([history.current(revisions), *history.pending(revisions)])
        delivered = replace(delivered, warnings=[*delivered.warnings, *warnings])
        return delivered, [*numbers, history.begin(*place, revisions, wanted.manifests, 0, state.dump(), request.author, beside).number]
    if numbers and len(beside) == len(history.pending(revisions)) and not changes:
        migrating.prepare(client, wanted, request.forcing, world.say)
        return _deliver(client, request, world.say), numbers
    return releases.release(client, request, world.say, _beside(beside)), numbers


def _baseline(world: World, before: Sequence[Object], changes: frozenset[str], past: Sequence[Revision]) -> Baseline:
    return world.guard.baseline(before, changes, history.interrupted_parts(past)) if world.guard else {}


def _deliver(client: Client, request: releases.Request, progress: Progress) -> releases.Result:
    engine.ensure_namespace(client, request.apply)
    return releases.Result(**vars(releases.deliver(client, request, progress)))


def _beside(rollouts: Sequence[Revision]) -> releases.Beside:
    def admit(revisions: Sequence[Revision], going: Sequence[Revision], own: frozenset[str], manifests: Sequence[Object]) -> Sequence[Object]:
        return others.arrange(revisions, going, own, manifests, manifests, {})

    return releases.Beside(rollouts, admit)


def _go_on(client: Client, ways: Sequence[Rollout], shared: Sequence[Shared], params: Mapping[str, Any]) -> list[Outcome]:
    """Go on with one rollout after the other. Each gets a look, even if the time is up or an earlier one has failed."""
    for each in shared if params["word"] else ():
        each.tell(params["word"], params["by"], datetime.now(UTC).isoformat(timespec="seconds"))
    until, outcomes, failures = client.clock() + params["patience"], [], []
    for way in ways:
        try:
            outcomes.append(way.abort() if params["word"] == "abort" else way.run(until - client.clock()))
        except (Rejected, NotReady) as error:
            failures.append(error)
    if failures:
        raise type(failures[0])("\n".join(error.message for error in failures), **failures[0].facts)
    return outcomes


def _cluster(client: Client, params: Mapping[str, Any]) -> Cluster:
    return Cluster(client, execute.connect(Path(params["kubeconfig"])), time.monotonic, time.sleep)


def _monitoring(cluster: Cluster, params: Mapping[str, Any]) -> Metrics | None:
    return Metrics.of(params["monitoring"], cluster.client, Path(params["ca_file"]) if params["ca_file"] else None)


def _world(client: Client, params: Mapping[str, Any], progress: Progress) -> World:
    cluster, ca_file = _cluster(client, params), Path(params["ca_file"]) if params["ca_file"] else None
    monitoring = _monitoring(cluster, params)
    traffic = _traffic(client, params, monitoring, progress)
    records = Records(params["environment"], params["signer"], params["registry"]) if params["signer"] else None
    routed, cookie = (_BALANCER_SECONDS, sticky.balancer_api(client)) if isinstance(traffic, LoadBalancer) else (_GATEWAY_SECONDS, sticky.GATEWAY)
    routed = params.get("routed_seconds") or routed
    load, rejected = partial(_load, ca_file), partial(refusals, params["rejections"])
    asking = guard.Guard(client, params["namespace"], guard.Settings.of(params.get("ask")), progress)
    world = World(cluster, traffic, monitoring, records, ca_file, time.time, progress, load, routed, rejected, cookie)
    return replace(world, guard=asking)


def _traffic(client: Client, params: Mapping[str, Any], monitoring: Metrics | None, progress: Progress) -> Traffic | None:
    """Return the figures of the load balancer if there is one: then no gateway in the cluster divides the requests."""
    if arn := params["load_balancer"].get("arn"):
        access = Access(region=arn.split(":")[3], profile=params["load_balancer"].get("profile", ""))
        return LoadBalancer(Aws(access, progress), arn, client, params["namespace"])
    return Gateway(monitoring, params["namespace"]) if monitoring and _has_gateway(params) else None


def _has_gateway(params: Mapping[str, Any]) -> bool:
    """Tell whether the metrics should have the gateway's figures. AWS' load balancer, OpenShift's router and a team's own gateway give them none."""
    jobs = [target["job"] for target in params["monitoring"].get("targets") or ()]
    return GATEWAY in jobs or not (jobs or params["monitoring"].get("balanced"))  # without a list it is unknown, and a version must not pass unjudged


def _load(ca_file: Path | None, strategy: Strategy) -> AbstractContextManager[object]:
    """Send the requests that the strategy asks for, with ten a second from each client."""
    return Load(strategy.url, ca_file, math.ceil(strategy.load / 10), pause=0.1) if strategy.load else nullcontext()


def _plain(done: releases.Result) -> Result:
    return Result(**vars(done))


def _result(client: Client, outcomes: Sequence[Outcome], revision: int, decided: bool) -> Result:
    """Join the results of all steps."""
    applied = [step for each in outcomes for step in each.applied]
    services = [service for each in outcomes for service in each.services]
    warnings = [*(applied[-1].warnings if applied else []), *(text for each in outcomes for text in each.warnings)]
    return Result(
        _objects(applied),
        client.requests,
        round(sum(step.seconds for step in applied), 2),
        applied[-1].workloads if applied else [],
        [entry for step in applied for entry in step.diff],
        revision,
        waits=bool(services),
        next_time=min(filter(None, (each.next_time for each in outcomes)), default=""),
        services=services,
        lines=list(map(_WAITING.format_map, services)),
        tests=[test for each in outcomes for test in each.tests],
        decided=decided,
        verdicts=[verdict for each in outcomes for verdict in each.verdicts],
        warnings=list(dict.fromkeys(warnings)),
        answers=next((outcome.answers for outcome in reversed(outcomes) if outcome.answers), []),
    )


def _objects(steps: Sequence[engine.Result]) -> list[dict[str, str]]:
    """List each object once, with its first change."""
    objects: dict[tuple[str, ...], dict[str, str]] = {}
    for each in (entry for step in steps for entry in step.objects):
        key = (each["kind"], each["namespace"], each["name"])
        if key not in objects or objects[key]["action"] == "unchanged":
            objects[key] = each
    return list(objects.values())
