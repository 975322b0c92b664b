# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``environment_sleep``."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep import steps, switches, timetable
from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep.mute import Alarms
from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep.setting import Setting
from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep.steps import Sleeper
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import CheckModeMessage, Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import running
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import sleep_record as nights
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.sleep_record import ASLEEP, AWAKE, Night
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.task import caller


@dataclass(frozen=True)
class Result:
    """``due``: "sleep", "wake" or "", by the inventory's hours. ``nights``: for the module ``promotion_statement``."""

    phase: str
    due: str = ""
    nights: list[dict[str, Any]] = field(default_factory=list)
    lines: list[str] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)

    @property
    def changed(self) -> bool:
        return bool(self.lines)


def environment_sleep(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    backend, step = StateBackend.of(params["state_backend"]), params["step"]
    if params["deadline"] < 0:
        raise InvalidInput(f"deadline is {params['deadline']}: write the seconds to wait for running jobs, such as 600")
    sleeper = _sleeper(backend, params, progress)
    night, due = nights.read(sleeper.store), ""
    if step == "look":
        due, reason = timetable.due(Setting.read(params["setting"]), night, sleeper.clock.now())
        progress(f"{backend.environment} {reason}")
    elif step == "begin":
        night = _begin(backend, sleeper, params, check_mode)
    elif check_mode:
        sleeper.done.extend(map(steps.started, night.switches if step == "start" else ()))
    else:
        stops = {"stop_services": sleeper.stop_services, "stop_databases": sleeper.stop_databases}
        {**stops, "start_databases": sleeper.start_databases, "start": sleeper.start, "end": sleeper.end}[step]()
    for line in sleeper.done:
        progress(CheckModeMessage(f"would change {printable(line)}") if check_mode else printable(line))
    stated = _stated(backend.environment, night, sleeper.clock.now() if step == "start" else None) if step in ("begin", "start") else []
    phase = night.phase if check_mode else nights.read(sleeper.store).phase
    return Result(phase, due, stated, sleeper.done, sleeper.problems, [*sleeper.warnings, *filter(None, params["notes"])])


def _sleeper(backend: StateBackend, params: Mapping[str, Any], progress: Progress) -> Sleeper:
    store = backend.store()
    if store is None:
        raise Unreachable(f"{backend.kubeconfig} is missing: does the environment {backend.environment} exist?")
    scope = switches.Scope(backend.services_namespace, params["servers"], params["drill"], params["puller"], params["addons"])
    alarms = Alarms(Aws(Access(backend.aws["region"], backend.aws["profile"]), progress), params["alarms"]) if params["alarms"] else None
    return Sleeper(store, scope, progress, alarms)


def _begin(backend: StateBackend, sleeper: Sleeper, params: Mapping[str, Any], check_mode: bool) -> Night:
    Setting.read(params["setting"]).check_allowed(backend.environment)
    namespace, registries = backend.services_namespace, tuple(f"{each}/" for each in params["registries"] if each)
    services = running.read({"kubeconfig": str(backend.kubeconfig), "name": namespace, "namespace": namespace}).services
    images = sorted({str(each["image"]) for each in services.values() if each["digest"] and str(each["image"]).startswith(registries)})
    planned = sleeper.planned(caller(params["by"]), images)
    if check_mode:
        sleeper.done.extend(map(steps.stopped, switches.find(sleeper.store.client, sleeper.scope)))
    else:
        sleeper.begin(planned, params["deadline"])
    return planned


def _stated(environment: str, night: Night, end: datetime | None) -> list[dict[str, Any]]:
    """State the night at the images, where the next environment's soak reads it. An environment that is fully asleep has stated its begin."""
    if night.phase == AWAKE or (night.phase == ASLEEP and end is None) or not night.images:
        return []
    return [{"images": list(night.images), "environment": environment, "since": night.since, **({"until": stamp(end)} if end else {})}]
