# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of falling asleep and of waking. Each may be repeated, and each direction may begin wherever the other has stopped."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep import busy, mute, switches
from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep.switches import ADDONS, DATABASES, JOBS, PULLER, SERVICES, Scope
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NOT_YET, Busy, InvalidInput, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import schedule, wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import matching
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import sleep_record
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.sleep_record import ASLEEP, AWAKE, FALLING, WAKING, Night, Switch

_POLL_SECONDS = 0.5
_POD_SECONDS = 600.0  # a cluster that has given up its nodes needs new ones first
_EARLIER = 30


@dataclass(frozen=True)
class Sleeper:
    """``done``: a line for each change. ``problems``: the causes of workloads that did not start."""

    store: Store
    scope: Scope
    progress: Progress
    alarms: mute.Alarms | None = None
    clock: Clock = field(default_factory=Clock)
    done: list[str] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)

    # --- falling asleep

    def planned(self, by: str, images: Sequence[str]) -> Night:
        """Return the record with all that there is to stop. Raise ``Busy`` for work that must end first."""
        client, night = self.store.client, sleep_record.read(self.store)
        if night.phase != ASLEEP and (reasons := list(busy.lasting(client, self.scope, self.clock.now()))):
            raise Busy(f"{self.store.environment} can't sleep yet, so nothing was changed: {'; '.join(reasons)}", **NOT_YET)
        if night.phase in (AWAKE, WAKING):  # an interrupted morning may have stated the end of its night
            night = replace(night, phase=FALLING, since=stamp(self.clock.now()), by=by, images=tuple(images), earlier=self._ended(night))
        # The first record of an object counts: later, its number of pods may be that of a start that was interrupted.
        found = {str(one): one for one in (*switches.find(client, self.scope), *night.switches)}
        alarms = sorted({*night.alarms, *(self.alarms.loud() if self.alarms else ())})
        return replace(night, switches=tuple(found[name] for name in sorted(found)), alarms=tuple(alarms))

    def begin(self, planned: Night, seconds: float) -> None:
        """Suspend the scheduled jobs, and wait for those that run. If one lasts too long, an environment that was awake is left as it was."""
        before = sleep_record.read(self.store)
        sleep_record.write(self.store, planned)
        self._down(planned, PULLER, JOBS)
        if running := self._until_none(lambda: busy.jobs(self.store.client, self.scope), "the jobs", seconds):
            if before.phase == AWAKE:
                self._up(planned, JOBS, PULLER)
                sleep_record.write(self.store, before)
            advice = "repeat this command later, or wait longer with -e deadline=SECONDS"
            raise Busy(f"{self.store.environment} can't sleep yet: the jobs {', '.join(running)} still run after {seconds:.0f} s; {advice}", **NOT_YET)

    def stop_services(self) -> None:
        night = self._begun()
        if mute.mark(self.store.client, self.scope.namespace):
            self.done.append("muted the alerts")
        if self.alarms and (loud := [name for name in self.alarms.loud() if name in night.alarms]):
            self.alarms.mute(loud)
            self.done.append(f"muted {len(loud)} alarms of CloudWatch")
        self._stop(night, SERVICES)

    def stop_databases(self) -> None:
        night = self._begun()
        self._stop(night, SERVICES)
        self._stop(night, DATABASES)
        self._down(night, ADDONS)
        if night.phase != ASLEEP:
            self.done.append(f"{self.store.environment} is asleep")
            sleep_record.write(self.store, replace(night, phase=ASLEEP))

    # --- waking

    def start_databases(self) -> None:
        """Start what the services need, so that a release can come before them."""
        night = sleep_record.read(self.store)
        if night.phase == AWAKE:
            return
        sleep_record.write(self.store, replace(night, phase=WAKING))
        self._up(night, ADDONS, DATABASES)
        self._until_ready(night, DATABASES)

    def start(self) -> None:
        """Start everything, also behind a workload that fails: the run that wakes the environment may be the one that repairs it."""
        night = sleep_record.read(self.store)
        if night.phase == AWAKE:
            return
        self.start_databases()
        down = switches.released_down(self.store.client, self.scope, datetime.fromisoformat(night.since))
        night = replace(night, switches=tuple(one for one in night.switches if (one.kind, one.namespace, one.name) not in down))
        self._up(night, SERVICES)
        self._until_ready(night, SERVICES)
        self._up(night, JOBS, PULLER)
        self.done.extend(self._missed(night))

    def end(self) -> None:
        night = sleep_record.read(self.store)
        if night.phase == AWAKE:
            return
        if night.phase != WAKING:
            raise InvalidInput(f"{self.store.environment} has not begun to wake: run the step start first")
        if self.alarms and night.alarms and (firing := self.alarms.unmute(night.alarms)):
            self.warnings.append(f"these alarms fired while they were muted, and send nothing until they change; see that they end: {', '.join(firing)}")
        mute.unmark(self.store.client, self.scope.namespace)
        sleep_record.write(self.store, Night(earlier=self._ended(night)))
        self.done.append(f"{self.store.environment} is awake")

    # --- parts

    def _ended(self, night: Night) -> tuple[tuple[str, str], ...]:
        return tuple((stamp(begin), stamp(end)) for begin, end in night.spans(self.clock.now())[-_EARLIER:])

    def _begun(self) -> Night:
        night = sleep_record.read(self.store)
        if night.phase not in (FALLING, ASLEEP):
            raise InvalidInput(f"{self.store.environment} has not begun to fall asleep: run the step begin first")
        return night

    def _down(self, night: Night, *turns: str) -> None:
        self.done.extend(stopped(one) for turn in turns for one in switches.turn_down(self.store.client, _of(night, turn)))

    def _up(self, night: Night, *turns: str) -> None:
        self.done.extend(started(one) for turn in turns for one in switches.turn_up(self.store.client, _of(night, turn)))

    def _stop(self, night: Night, turn: str) -> None:
        def pods() -> list[str]:
            # Each time, because an autoscaler may have been about to write its own number.
            self._down(night, turn)
            return sorted({pod for one in _of(night, turn) for pod in self._pods(one)})

        if left := self._until_none(pods, f"the {turn}", _POD_SECONDS):
            raise NotReady(f"the pods {', '.join(left)} have not ended after {_POD_SECONDS:.0f} s: kubectl describe tells why; then repeat this command")

    def _pods(self, switch: Switch) -> list[str]:
        live = switches.read(self.store.client, switch)
        labels = matching(live["spec"]["selector"].get("matchLabels", {})) if live else ""
        return [pod["metadata"]["name"] for pod in busy.living(self.store.client, switch.namespace, labels)] if labels else []

    def _until_none(self, look: Callable[[], list[str]], what: str, seconds: float) -> list[str]:
        said: list[str] = []
        for waited in self.store.client.poll(seconds, _POLL_SECONDS):
            if not (left := look()) or waited >= seconds:
                break
            if left != said:
                said = left
                self.progress(Passing(f"Waiting for the end of {what}: {', '.join(left)}"))
        return left

    def _until_ready(self, night: Night, turn: str) -> None:
        found = [live for one in _of(night, turn) if (live := switches.read(self.store.client, one))]
        try:
            wait.ready_within(self.store.client, _POD_SECONDS, found, "", self.progress)
        except NotReady as error:
            self.problems.append(error.message)

    def _missed(self, night: Night) -> Iterator[str]:
        """Name the jobs that were due in the night. A job without a deadline for its start, such as a backup, runs at once."""
        for one in _of(night, JOBS):
            spec = (switches.read(self.store.client, one) or {}).get("spec", {})
            try:
                due = next(schedule.runs(spec["schedule"], spec.get("timeZone") or "UTC", datetime.fromisoformat(night.since)))
                if (self.clock.now() - due).total_seconds() > spec["startingDeadlineSeconds"]:
                    yield f"the job {one.name} did not run at {schedule.shown(due)}, while {self.store.environment} slept; no run is made up for"
            except (KeyError, StopIteration, InvalidInput):
                continue


def stopped(switch: Switch) -> str:
    return f"{switch}: suspended" if switch.turn in (JOBS, PULLER) else f"{switch}: from {switch.awake} to {switch.asleep} pods"


def started(switch: Switch) -> str:
    return f"{switch}: resumed" if switch.turn in (JOBS, PULLER) else f"{switch}: from {switch.asleep} to {switch.awake} pods"


def _of(night: Night, turn: str) -> list[Switch]:
    return [one for one in night.switches if one.turn == turn]
