# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry out a rollout: do what is due, look at the users' responses, and go on, wait or return to the old version.

The cluster keeps the state, and every step can be repeated, so a run may end at any moment. The next one goes on.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, NoReturn

from ansible_collections.slipway.platform.plugins.module_utils._base import findings
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, NotReady, Rejected
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import apply as engine
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts, plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import COMPONENT, NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.metrics import Metrics
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import Refusals, gaining
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import cutover
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.guard import Guard, HealthReport
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.release import runnable
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import measure, migration, others, smoke, smoke_pod, sticky
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import NEXT, SERVICE, Share, image_of, name_beside
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.counts import SLOW
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.judge import BAD, GOOD, HOLD, SUSPECT, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.records import Records
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.shared import Overtaken, Shared
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.state import Stage, State
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.strategy import Strategy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.traffic import Traffic, Window
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history

_PAUSE = 2.5
"""Seconds between two looks."""
_AGAIN = 30.0
"""Seconds between two looks for a rejection within a step."""
_RETURNED = 30.0
"""Seconds for which a run stays at least when users have returned to a suspect version."""
_SOON = 60.0
"""Seconds until a run can find something new if only requests are missing."""
_ENDED = ("Failed", "Succeeded")
"""Phases of pods that were evicted or shut down, and have a successor."""
_WARM_UP = "; if its pods only need longer to warm up, raise rollout.warmUpSeconds"


@dataclass(frozen=True)
class World:
    """``traffic`` counts the requests of users, ``monitoring`` answers queries, and ``records`` signs verdicts, unless nothing does.

    ``now``: the time in seconds since the epoch. ``say`` shows a line of progress. ``load`` sends requests to a service during a block.
    ``routed``: seconds until the gateway or load balancer follows a route that it has accepted. ``refusals`` asks whether images are rejected.
    ``cookie``: who keeps a user with one version, as in ``Share``. ``guard`` asks the services.
    """

    cluster: Cluster
    traffic: Traffic | None
    monitoring: Metrics | None
    records: Records | None
    ca_file: Path | None
    now: Callable[[], float]
    say: Callable[[str], None]
    load: Callable[[Strategy], AbstractContextManager[object]]
    routed: float
    refusals: Callable[[Iterable[str]], Refusals] = lambda _images: Refusals()
    cookie: str = sticky.GATEWAY
    guard: Guard | None = None


@dataclass(frozen=True)
class Outcome:
    """``services``: ``{service, weight, since, reason}`` of those that do not have the new version completely.

    ``tests``: the images that passed each kind of test, as ``{suite, images}``. ``verdicts``: ``{service, verdict, reason}`` of those whose rollout ended.
    """

    applied: list[engine.Result]
    next_time: str = ""
    services: list[dict[str, Any]] = field(default_factory=list)
    tests: list[dict[str, Any]] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    verdicts: list[dict[str, str]] = field(default_factory=list)
    answers: list[dict[str, Any]] = field(default_factory=list)


class Rollout:
    """The way from one release to the next. ``request``: the set that both belong to.

    It writes only the services that it changes. A run that was given the manifests also repairs the others on its way forward.
    """

    def __init__(self, world: World, request: plan.Request, shared: Shared) -> None:
        self._world, self._request, self._shared = world, request, shared
        self._client = world.cluster.client
        self._asking = world.guard or Guard(self._client, request.namespace, None, world.say)
        self._number = shared.new.number
        self._applied: list[engine.Result] = []
        self._reasons: dict[str, str] = {}
        self._asked = self._stay = -math.inf

    @property
    def _state(self) -> State:
        return self._shared.state

    @property
    def _old(self) -> Sequence[Object]:
        return self._shared.before

    @property
    def _new(self) -> Sequence[Object]:
        return self._shared.after

    def run(self, seconds: float) -> Outcome:
        """Go on until the rollout is complete, or for this time. Raise ``Rejected`` if the new version had to be rolled back."""
        until = self._client.clock() + seconds
        while True:
            with suppress(Overtaken):
                if self._state.returns:
                    self._roll_back_and_fail({})
                self._admitted()
                if not self._state.done and self._state.paused:
                    self._guard(until)
                elif not self._state.done:
                    self._watch(until)
                return self._complete() if self._state.done and self._admitted() else self.stand()

    def abort(self) -> Outcome:
        """Give up as a person has decided, whatever another run stores meanwhile, unless that is a new decision."""
        while self._state.returns:
            with suppress(Overtaken):
                return self._give_up()
        return self.run(0)

    def _give_up(self) -> Outcome:
        """Return all users to the old version, and remove the new one. Raise ``NotReady`` if the old version does not work either."""
        try:
            if self._shared.old:
                self._end()
        except NotReady:
            self._record_failure()
            raise
        self._record_failure()
        return Outcome(self._applied)

    def stand(self) -> Outcome:
        """Return where the rollout stands."""
        services, times = [], []
        for name, each in self._state.services.items():
            weight = each.weight if each.strategy.beside else 100
            services.append({"service": name, "weight": weight, "since": _moment(each.since), "reason": self._reason(name, each)})
            times.append(max(each.due if each.step > 0 and not each.doubt else 0.0, self._world.now() + _SOON))
        return Outcome(self._applied, _moment(max(times)), services)

    # -- steps

    def _watch(self, until: float) -> None:
        self._take_up()
        with ExitStack() as users:
            for each in self._state.services.values():
                users.enter_context(self._world.load(each.strategy))
            while not self._state.done:
                if any(self._look(name) for name in self._state.services):
                    continue
                if not self._wait(until):
                    return

    def _wait(self, until: float) -> bool:
        """Wait for the next look, unless the time of the run is over."""
        if self._client.clock() >= max(until, self._stay):
            return False
        self._client.sleep(_PAUSE)
        self._shared.confirm()
        if self._client.clock() >= self._asked + _AGAIN:
            self._admitted()
        return True

    def _admitted(self) -> bool:
        """Tell whether the new images may gain users, and roll them back if one is rejected. Without an old version that works, there is no choice."""
        if self._state.locked_out or self._state.replaced:
            return True
        found, self._asked = self._world.refusals(gaining(self._new, self._old)), self._client.clock()
        if found.rejected:
            self._reject([], found.rejected)
        if found.unknown:
            self._reasons |= dict.fromkeys(self._state.services, found.unknown)
        return not found.unknown

    def _guard(self, until: float) -> None:
        """Look at the services of a paused rollout once, or until a second look is over. It begins no step, but a bad version must not keep its users."""
        serving = [name for name, each in self._state.services.items() if each.step > 0]
        if serving:
            self._take_up()
        while serving:
            for name in serving:
                self._judge(name)
            doubted = any(each.doubt and (each.resting or self._world.now() < each.due) for each in self._state.services.values())
            if not doubted or not self._wait(until):
                return

    def _take_up(self) -> None:
        """Apply the current steps: the release may be new, or a run may have been killed before it applied them. Pods with users are judged, not awaited."""
        self._ask_old_versions()
        self._apply(self._shares(), wait=any(each.step == 0 and not each.done for each in self._state.services.values()))

    def _ask_old_versions(self) -> None:
        """Before a migration, store which requests of the smoke test the old version answers rightly."""
        services = dict(self._state.services)
        for name, each in services.items():
            if each.answered is None:
                migrates = each.strategy.beside and migration.coming(self._client, self._request, self._old, self._new, name)
                services[name] = replace(each, answered=smoke.answered(each.strategy.smoke, each.strategy.url, self._world.ca_file) if migrates else ())
        self._shared.store(replace(self._state, services=services))

    def _look(self, name: str) -> bool:
        """Look at a service, and begin its next step if it is due. Return whether the state changed."""
        each = self._state.services[name]
        if each.step == 0:
            return not each.done and self._has_baseline(name, each) and self._test(name, each)
        verdict = self._judge(name)
        if self._state.services[name] != each:
            return True
        unproven = verdict.outcome != GOOD and self._may_end_unproven(each, verdict)
        if verdict.outcome == GOOD or unproven:
            return not each.done and self._move(name, unproven)
        if each.done:  # it has waited for other services, and its verdict is no longer recent
            self._shared.store(self._state.having(name, replace(each, done=False)))
        return False

    def _may_end_unproven(self, each: Stage, verdict: Verdict) -> bool:
        """Blue/green also works without users or metrics, but a load test that measured nothing has not passed."""
        world, strategy = self._world, each.strategy
        if strategy.compares or strategy.load or each.resting or verdict.kind == measure.UNREADY or world.now() < each.due:
            return False
        return measure.idle(world.traffic, world.monitoring, each, world.now())

    def _judge(self, name: str) -> Verdict:
        """Return the verdict on a version that has users. Move them away if it is suspect, and back after its rest. Roll it back if it is bad."""
        each, now = self._state.services[name], self._world.now()
        measured = measure.verdict(self._world.traffic, self._world.monitoring, each, now)
        verdict = measure.with_pods(measured, each, self._pods(each.strategy), self._pods(each.strategy, old=True), now)
        after = each.after(verdict, self._world.now())
        if verdict.outcome == BAD or after.struck_out:
            again = f", also in a second look{_WARM_UP if verdict.kind == SLOW and each.cold else ''}" if verdict.outcome == SUSPECT else ""
            self._reject([] if verdict.kind == measure.UNREADY else [name], verdict.reason + again)
        if after != each and (after.resting or self._admitted()):
            self._shared.store(self._state.having(name, after))
            self._apply(self._shares(), wait=False)
            self._stay = self._stay if after.resting else self._client.clock() + _RETURNED
        self._show(name, self._state.services[name], verdict)
        return Verdict(HOLD, verdict.reason) if each.resting else verdict

    def _show(self, name: str, each: Stage, verdict: Verdict) -> None:
        if verdict.reason != self._reasons.get(name):
            self._reasons[name] = verdict.reason
            self._world.say(Passing(f"{name}: {each.weight} % of its users get release {self._number}: {verdict.reason}"))

    def _has_baseline(self, name: str, each: Stage) -> bool:
        """After the switch of blue/green, the old version gets no requests. So a load test first sends them to it."""
        if each.strategy.compares or not each.strategy.load:
            return True
        verdict = measure.baseline(self._world.traffic, each.strategy, Window(each.since, self._world.now()))
        self._show(name, each, verdict)
        return verdict.outcome == GOOD

    def _test(self, name: str, each: Stage) -> bool:
        """Test the new version. If its migration broke the old one, there is no way back: all users get it at once."""
        cluster, tests, place = self._world.cluster, each.strategy.smoke, (each.strategy.url, self._world.ca_file)
        if fault := smoke.fault(cluster, tests, self._pods(each.strategy), *place):
            self._fail_test(name, fault)
        if not each.strategy.tests_last:
            self._run_test_pods(name, name_beside(name) if each.strategy.beside else name)
        fault = smoke.lockout(cluster, tests, each.answered or (), *place)
        if fault and fault.unknown:
            self._world.say(f"it is unknown whether the migration of {name} breaks the old version: {fault.text}")
        elif fault:
            text = f"the migration of {name} breaks the old version: since it ran, {fault.text}"
            self._shared.store(replace(self._state.completed(), fault=text, rejected=(name,), locked_out=True))
            self._world.say(Passing(f"{text}; all users get release {self._number} now"))
            return True
        if each.strategy.beside:
            with self._rolling_back():
                self._asking.judge_beside(self._new, name, name_beside(name), self._state.baseline)
        return self._move(name)

    def _run_test_pods(self, name: str, deployment: str) -> None:
        world, tests = self._world, self._state.services[name].strategy.smoke
        tools = self._asking.settings.tools if self._asking.settings else ""
        namespace = self._request.namespace
        runner = smoke_pod.Runner(world.cluster, namespace, deployment, tests, world.ca_file, tools, world.say)
        if fault := runner.fault():
            self._fail_test(name, fault)

    def _move(self, name: str, unproven: bool = False) -> bool:
        """Begin the next step of a service. More pods start before they get more requests."""
        if not self._admitted():
            return False
        each = self._state.services[name]
        cold = each.step == 0
        if not each.last:
            shares, ahead = self._shares(), self._share(replace(each, step=each.step + 1, doubt=None))
            cold |= ahead.replicas > shares[name].replicas
            self._apply(shares | {name: replace(shares[name], replicas=ahead.replicas)})
        self._shared.store(self._state.moved(name, self._world.now(), unproven, cold))
        if not each.last:
            self._apply(self._shares())
        return True

    # -- ends. The revision gets its status last, so that the next run repeats all that a killed one may have missed.

    def _complete(self) -> Outcome:
        """Replace the pods of the old version, while the new ones beside them serve their share, and remove those."""
        if not self._state.replaced:
            self._apply({name: replace(share, last=True) for name, share in self._shares().items()})
        self._shared.store(replace(self._state, replaced=True))
        self._end()
        tests = [] if self._state.forced else self._passed()
        health = self._ask_services()
        self._record(tests)
        self._shared.confirm()
        self._shared.finish()
        if self._state.locked_out:
            advice = "Before you promote this change, split it: a migration may only remove things that the version before no longer uses."
            raise Rejected(f"{self._state.fault}\n  All users got release {self._number} at once. {advice}{self._now_rejected()}", **self._facts(0))
        unproven = [name for name, each in self._state.services.items() if each.unproven]
        text = "all users got the new version without a verdict, because there were no requests or no metrics; it is not signed for rollout"
        verdicts = [{"service": name, **self._verdict_at_end(name, each)} for name, each in self._state.services.items()]
        warnings = [*(f"{name}: {text}" for name in unproven), *health.warnings]
        return Outcome(self._applied, tests=tests, warnings=warnings, verdicts=verdicts, answers=health.answers)

    def _ask_services(self) -> HealthReport:
        """Ask through the final routes. After a migration that broke the old version, there is no way back."""
        baseline = {} if self._state.locked_out else self._state.baseline
        with self._rolling_back():
            return self._asking.judge(self._new, self._shared.parts, baseline)

    @contextmanager
    def _rolling_back(self) -> Iterator[None]:
        """Roll back if a service stops answering. Its settings here may be the cause, so no image is rejected."""
        try:
            yield
        except NotReady as error:
            self._reject([], error.message, error.facts)

    def _verdict_at_end(self, name: str, each: Stage) -> dict[str, str]:
        if self._state.forced or each.unproven:
            reason = "a person gave all users the new version at once" if self._state.forced else "there were no requests or no metrics"
            return {"verdict": str(findings.Verdict.UNKNOWN), "reason": reason}
        passed = f"release {self._number} passed its tests ({', '.join(each.passed)})"
        return {"verdict": str(findings.Verdict.GOOD), "reason": f"{passed}: {last}" if (last := self._reasons.get(name)) else passed}

    def _passed(self) -> list[dict[str, Any]]:
        """Send the requests of the smoke tests through the final routes, and return the images that passed each kind of test."""
        suites: dict[str, list[str]] = {}
        for name, each in self._state.services.items():
            if fault := smoke.fault(self._world.cluster, replace(each.strategy.smoke, command=()), (), each.strategy.url, self._world.ca_file):
                self._fail_test(name, fault)
            if each.strategy.tests_last:
                self._run_test_pods(name, name)
            for suite in each.passed:
                suites.setdefault(suite, []).append(self._image(name))
        return [{"suite": suite, "images": images} for suite, images in suites.items()]

    def _fail_test(self, name: str, fault: smoke.Fault) -> NoReturn:
        self._reject([name] if fault.blames else [], fault.text if fault.blames else f"{name}: {fault.text}")

    def _reject(self, services: Iterable[str], reason: str, facts: Mapping[str, Any] | None = None) -> NoReturn:
        self._shared.store(replace(self._state, fault=reason, rejected=tuple(services), locked_out=False))
        self._roll_back_and_fail(facts or {})

    def _roll_back_and_fail(self, facts: Mapping[str, Any]) -> NoReturn:
        """Roll the new version back, and say why."""
        old, blamed = self._shared.old, f", because of {', '.join(self._state.rejected)}" if self._state.rejected else ""
        text = f"release {self._number} of {self._request.name} {'was rolled back' if old else 'failed'}{blamed}: {self._state.fault}"
        end = self._now_rejected()
        if old is None:
            self._give_up()
            raise Rejected(f"{text}\n  There is no earlier release to restore; the objects of this one were not removed.{end}", **{**facts, **self._facts(0)})
        self._world.say(Passing(f"{self._state.fault.splitlines()[0]}; returning to release {old.number}"))
        try:
            self._give_up()
        except NotReady as error:
            raise Rejected(f"{text}\n  Returning to release {old.number} failed: {error.message}{end}", **{**facts, **self._facts(0)}) from None
        raise Rejected(f"{text}\n  All users get release {old.number} again.{end}", **{**facts, **self._facts(old.number)})

    def _now_rejected(self) -> str:
        """Return the end of a failure's message if the run signs a rejection: the same command would only be denied."""
        images = self._rejected().values() if self._world.records else ()
        told = "".join(f"\n  The image {image} is now rejected: it gets no users here, and the next environment refuses it." for image in images)
        step = "fix the service, and release a new image; if the verdict was wrong, lift the rejection"
        return f"{told}\n  next:  {step} (docs/deliver/promotion.md)" if told else ""

    def _record_failure(self) -> None:
        self._record([])
        self._shared.fail()

    def _record(self, tests: Iterable[Mapping[str, Any]]) -> None:
        if records := self._world.records:
            for each in tests:
                records.passed(each["suite"], each["images"])
            if rejected := self._rejected():
                records.reject(rejected.values(), self._state.fault.splitlines()[0])

    # -- the cluster

    def _apply(self, shares: Mapping[str, Share], wait: bool = True) -> None:
        self._shared.look_around()
        try:
            self._set(shares, wait=wait)
        except (NotReady, InvalidInput, Conflict, Denied) as error:  # after an outage of the API, the next run goes on instead
            blamed = measure.to_blame(error.facts, self._new, self._state.services)
            self._reject(blamed, self._asking.explained(error, self._new).message, error.facts)

    def _end(self) -> None:
        """Leave a single version. The pods beside it stay until the gateway sends them no more requests, also if another run has just changed the route."""
        self._shared.look_around()
        self._set({}, prune=False)
        if any(each.strategy.beside for each in self._state.services.values()):
            self._client.sleep(self._world.routed)
        self._shared.look_around()
        self._set({})

    def _set(self, shares: Mapping[str, Share], prune: bool = True, wait: bool = True) -> None:
        """Apply a step; without shares, the version that stays. Its time limit does not apply to later requests."""
        shared, back = self._shared, self._state.returns
        if not shared.open:
            return  # another run has done it, and a later release may have followed
        start, goal = (self._new, runnable(self._old, shared.old)) if back else (self._old, self._new)
        manifests = others.arrange(shared.revisions, shared.others, shared.parts, start, goal, shares)
        change = parts.Change(start, shared.parts, history.changes_of(shared.others), back or not self._request.manifests, back, shared.confirm)
        try:
            request = replace(self._request, manifests=tuple(manifests), prune=prune, wait=wait and self._request.wait, change=change)
            added = cutover.add(self._client, request, self._world.say)
            self._applied.append(cutover.remove(self._client, added, self._world.say) if prune and not shares else added.result)
        finally:
            self._client.until = None

    def _shares(self) -> dict[str, Share]:
        return {name: self._share(each) for name, each in self._state.services.items() if each.strategy.beside}

    def _share(self, each: Stage) -> Share:
        """Give the new version as many pods as its part of the requests needs. An autoscaler may have changed the number of old pods."""
        live = self._client.get(DEPLOYMENT, self._request.namespace, each.strategy.service)
        pods = (live or {"spec": {}})["spec"].get("replicas", 1)
        steps, cookie = each.strategy.steps, self._world.cookie if each.strategy.sticky else ""
        replicas = max(1, math.ceil(pods * steps[each.step if each.strategy.compares else -1] / 100))
        return Share(each.weight, replicas, pods, earlier=steps[max(0, each.step - 1)], cookie=cookie)

    def _pods(self, strategy: Strategy, old: bool = False) -> list[Object]:
        """Return the pods of the new version, or of the old one."""
        component = NEXT if strategy.beside and not old else SERVICE
        found = self._client.find(POD, self._request.namespace, f"{NAME}={strategy.service},{COMPONENT}={component}")
        return [pod for pod in found if not pod["metadata"].get("deletionTimestamp") and (pod.get("status") or {}).get("phase") not in _ENDED]

    # -- facts

    def _rejected(self) -> dict[str, str]:
        """Return the bad images by service. If the old version has the same image, the fault is in the configuration."""
        images = {name: self._image(name) for name in self._state.rejected}
        return {name: image for name, image in images.items() if image != image_of(self._old, name)}

    def _image(self, name: str) -> str:
        """Return the image that a verdict is signed for. The state is sealed only with this revision's manifests."""
        return image_of(self._shared.new.manifests, name)

    def _facts(self, restored: int) -> dict[str, Any]:
        return {"revision": self._number, "restored_revision": restored, "rejected": self._rejected()}

    def _reason(self, name: str, each: Stage) -> str:
        if self._state.returns:
            return f"returning to the old version: {self._state.fault.splitlines()[0]}"
        if self._state.paused:
            return f"paused by {self._state.words[-1]['by'] or 'a person'} at {self._state.words[-1]['at']}"
        if each.doubt and each.resting and name not in self._reasons:
            return f"waits for a second look: {each.doubt.reason}"
        return self._reasons.get(name, "has passed all steps" if each.done else f"step {each.step + 1} of {len(each.strategy.steps)}")


def _moment(seconds: float) -> str:
    return datetime.fromtimestamp(seconds, UTC).isoformat(timespec="seconds")
