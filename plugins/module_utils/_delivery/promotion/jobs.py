# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell how the scheduled jobs of services are doing. The alerts CronJobFailed and CronJobMissed have the same rules."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts, ready, schedule
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CRON_JOB, JOB, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import COMPONENT
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import running

_REASONS = {"DeadlineExceeded": "it took longer than timeoutSeconds", "BackoffLimitExceeded": "its command ended with an error"}


@dataclass(frozen=True)
class Job:
    """``last``: the newest run and its result. ``next_run``: empty if it is suspended. ``problem``: a failed or missed run. ``digest``: that of its image."""

    service: str
    name: str
    schedule: str
    last: str
    next_run: str
    problem: str
    digest: str
    is_companion: bool = False


def read(client: Client, namespace: str, now: datetime) -> list[Job]:
    cron_jobs, runs = (client.find(kind, namespace, labels=f"{COMPONENT}=cron") for kind in (CRON_JOB, JOB))
    return [judge(each, [run for run in runs if _name(run) == _name(each)], now) for each in sorted(cron_jobs, key=_name) if parts.process_of(each)]


def judge(cron_job: Object, runs: Sequence[Object], now: datetime) -> Job:
    spec, newest = cron_job["spec"], sorted(runs, key=lambda run: run["metadata"]["creationTimestamp"], reverse=True)
    times = (spec["schedule"], spec.get("timeZone") or "UTC")
    try:
        next_run, due = (next(schedule.runs(*times, after), None) for after in (now, _seen_to(cron_job)))
        missed = f"missed its run of {schedule.shown(due)}" if due and now > due + timedelta(seconds=schedule.LATE_SECONDS) else ""
    except InvalidInput as error:  # somebody has changed it by hand
        next_run, missed = None, f"has a schedule that can't be checked: {error.message}"
    ended = next((run for run in newest if ready.verdict(run).state != "waiting"), None)
    failed = f"failed in its run {ended['metadata']['name']}: {why_failed(ended)}" if ended and ready.verdict(ended).state == "failed" else ""
    results = {"ready": "succeeded", "failed": "failed", "waiting": "runs"}
    last = f"{newest[0]['metadata']['creationTimestamp']} {results[ready.verdict(newest[0]).state]}" if newest else "none yet"
    image = spec["jobTemplate"]["spec"]["template"]["spec"]["containers"][0]["image"]
    ahead, problem = ("", "") if spec.get("suspend") else (schedule.shown(next_run) if next_run else "unknown", ", and ".join(filter(None, (failed, missed))))
    digest = running.digest_of(image)
    return Job(*_name(cron_job), " ".join(times), last, ahead, problem, digest, parts.is_companion(cron_job))


def _name(each: Object) -> tuple[str, str]:
    return parts.service_of(each), parts.process_of(each)


def _seen_to(cron_job: Object) -> datetime:
    """Return the time until which no run is owed: that of the last run, or of the last change, before which the schedule may have been another."""
    metadata, status = cron_job["metadata"], cron_job.get("status") or {}
    changes = [each.get("time") for each in metadata.get("managedFields") or () if not each.get("subresource")]
    return max(map(timestamps.parse, filter(None, (metadata["creationTimestamp"], status.get("lastScheduleTime"), status.get("lastSuccessfulTime"), *changes))))


def why_failed(run: Object) -> str:
    reason = str(ready.conditions(run)["Failed"].get("reason", "no reason is given"))
    return _REASONS.get(reason, reason)
