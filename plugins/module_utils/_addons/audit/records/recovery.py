# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge backups and drills, with the verdicts of status.yml."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, passed_over, proven, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.stores import DATABASE, stores
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records.sources import Records
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import NAME, Folder, Given, Settings
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.status import judge, task
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import declared
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import restored
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import drills

_DRILL = "run `playbooks/drill.yml`"


def _drill(records: Records, settings: Settings) -> tuple[Fact, dict[str, str]]:
    """Judge the last drill. Also return its figures that miss their objectives."""
    found = records.context.once("drills", lambda: drills.read(records.store, records.trust))
    if not found:
        return failed(records, "no drill has restored its backups", _DRILL), {}
    verdict, text = judge.drill(found[-1], settings.objectives, None, records.now)
    goals = {key: (time, getattr(settings.objectives, key)) for key, time in restored.measured(found[-1]).items()}
    missed = {restored.MEASURES[key]: f"{exact(time)}, above its goal of {exact(goal)}" for key, (time, goal) in goals.items() if time > goal}
    if verdict is not Verdict.GOOD:
        return failed(records, f"last drill: {text}", _DRILL, found[-1].time), missed
    parts = [f"the restore of {part['name']}" for part in found[-1].predicate.get("parts") or ()]
    coverage = Coverage.of("the record of the last drill", *parts) + restored.coverage(found[-1])
    passed = proven(records, f"last drill: {text}", coverage, found[-1].time)
    return passed, missed | ({} if "rto" in goals else {"RTO": "not measured"})


def backups(records: Records, settings: Settings) -> Iterator[Fact]:
    """A backup that exists is configured. It is proven once a drill has restored it."""
    drill, _ = _drill(records, settings)
    checks = task.backup_status({"environment": records.environment}, True, lambda _line: None).checks
    tried = any((check["check"], check["verdict"]) == (task.DRILL, Verdict.GOOD) for check in checks)
    for check in checks:
        subject, verdict = f"backup of {check['subject']}", Verdict(check["verdict"])
        if check["check"] == task.DRILL:
            untried = passed_over(records, f"not proven by a drill: {check['reason']}")
            yield drill if verdict in (Verdict.GOOD, Verdict.BAD) else untried
            continue
        restored_by, points = f"the restore of {check['subject']}", f"the restore points of {check['subject']}"
        if verdict is Verdict.GOOD and restored_by in drill.coverage.examined and tried:
            yield proven(subject, check["reason"], Coverage.of(points, restored_by))
        elif verdict is Verdict.GOOD:
            gaps = [restored_by, *drill.coverage.unexamined]
            yield configured(subject, check["reason"], Coverage.of(points, without=gaps))
        else:
            yield (failed if verdict is Verdict.BAD else unknown)(subject, check["reason"], "run `playbooks/backup.yml`")
    yield from _unsaved(records)


def _unsaved(records: Records) -> Iterator[Fact]:
    """Find the data of other workloads that is no part of the backups."""
    parts = declared(records.environment["results"]) if records.other_workloads else []
    known = {(part.namespace, part.claim) for part in parts}
    for one in records.other_workloads:
        claims = {name for each in (one, *map(Workload, one.pods)) for name in each.claims}
        database = any(store.kind == DATABASE for _, store in stores(one))
        if any((one.namespace, name) not in known for name in claims) or (database and not claims):
            fix = "save it, and sign an attestation on that"
            yield unknown(one, "keeps data that is no part of Slipway's backups", fix)


def plan(records: Records, settings: Settings) -> Iterator[Fact]:
    """The plan is rebuild.yml. It needs a store and a key that outlive the cluster and this machine. A drill rehearses only its part with the data."""
    if isinstance(settings.store, Folder):
        yield failed(records, "its backups are in a folder of this machine, and are lost with it", f"set {NAME}.store.bucket")
    if not settings.recipients:
        yield failed(records, "no person has a key to its backups", f"fill in {NAME}.recipients")
    drill, _ = _drill(records, settings)
    standby = f", and a failover does so in {settings.standby_region}" if settings.standby_region else ""
    text = f"a restore builds it again from its backups{standby}; {drill.text}"
    coverage = Coverage.of("the backup storage and the keys of the backups", without=["a rebuild itself"]) + drill.coverage
    yield drill if drill.fix else configured(records, text, coverage, drill.at)


def goals(records: Records, settings: Settings) -> Iterator[Fact]:
    drill, missed = _drill(records, settings)
    yield from (
        failed(records, f"the {name} of the last drill was {text}", "see docs/operate/backups.md, then " + _DRILL, drill.at) for name, text in missed.items()
    )
    wanted = f"the goals are RPO {exact(settings.objectives.rpo)} and RTO {exact(settings.objectives.rto)}"
    if drill.fix or not missed:
        yield drill if drill.fix else proven(records, f"{wanted}; {drill.text}", drill.coverage, drill.at)


def facts(records: Records, topic: str) -> Iterator[Fact]:
    """Judge an environment that has backups."""
    of_topic = {"backups": backups, "plan": plan, "goals": goals}[topic]
    return of_topic(records, Given.of(records.environment["backups"]).settings)
