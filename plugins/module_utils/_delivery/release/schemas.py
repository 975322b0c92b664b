# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a service's catalogs before and after its migration, and record the edits.

Meanwhile, a guard watches its locks. If a catalog is out of reach, the release goes on, and says that the schema was
not examined.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import LeaseLost, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.execute import Execute
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import JOB, POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import deployments, service_of
from ansible_collections.slipway.platform.plugins.module_utils._data.schema import access, record, steps
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.changes import LOSES, Change, listed
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.record import Record
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.steps import Catalogs, State, Step
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import migration_output
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.lock_guard import LockGuard

POINT = re.compile(r"migration-after-[0-9-]{1,40}")
"""Developers can write a record, so only such a name of a restore point is printed."""


def digest_in(workload: Object) -> str:
    """Return the digest of the image of a Deployment or Job."""
    containers = workload["spec"]["template"].get("spec", {}).get("containers") or [{}]
    return str(containers[0].get("image", "")).rpartition("@")[2]


def cause_of(error: SlipwayError) -> str:
    """Return the cause in one line. A client in a pod names it last."""
    said = [line for line in error.facts.get("last_lines") or () if line.strip()]
    return printable(said[-1].strip() if said else error.message.partition("\n")[0])


@dataclass
class Watch:
    """The ``Observer`` of a release. ``client`` is its own, so that a release that is out of time can still be told.

    ``way``: ``psql`` in the result of the role postgres. ``begun``: the Jobs that this run has started.
    ``losses`` and ``remarks``: warnings about lost data, and about the output of migrations.
    """

    client: Client
    namespace: str
    way: Mapping[str, Any]
    progress: Progress
    run: Execute | None = None
    losses: list[str] = field(default_factory=list)
    remarks: list[str] = field(default_factory=list)
    begun: set[str] = field(default_factory=set)
    _done: set[str] = field(default_factory=set)
    _guarded: dict[str, ExitStack] = field(default_factory=dict)

    @cached_property
    def guard(self) -> LockGuard:
        return LockGuard(self.client, self.namespace, self.progress)

    def close(self) -> None:
        """Stop watching the locks of the migrations that have not completed."""
        while self._guarded:
            self._guarded.popitem()[1].close()

    def before(self, running: Sequence[Object], earlier: Sequence[Object]) -> None:
        for job in running:
            if job["metadata"]["name"] not in self.begun:
                self.begun.add(job["metadata"]["name"])
                self._guard(job)
                with self.observing(service_of(job)):
                    self._begin(job, deployments(earlier).get(service_of(job)))

    def after(self, applied: Sequence[Object], proven: Sequence[Object]) -> None:
        for job in (*applied, *proven):
            if job["metadata"]["name"] not in self._done:
                with self.observing(service_of(job)):
                    self._end(job, is_proven=job in proven)

    @contextmanager
    def observing(self, service: str) -> Iterator[None]:
        try:
            yield
        except LeaseLost:
            raise
        except SlipwayError as error:
            self.progress(f"The schema of {service} was not examined: {cause_of(error)}")

    def catalogs(self, workload: Object) -> Catalogs:
        databases = access.of_job(self.client, self.namespace, workload, self.way, self.run)
        return {database.name: database.catalog() for database in databases}

    def has_completed(self, job_name: str) -> bool:
        live = self.client.get(JOB, self.namespace, job_name)
        return live is not None and ready.is_true(live, "Complete")

    def settled(self, known: Record, now: Catalogs) -> Record:
        """End the step that a failed or interrupted release has left, and leave out those that were undone."""
        completed = known.open_step is not None and self.has_completed(known.open_step.job)
        return known.closed(now, completed).in_effect(now)

    def _guard(self, job: Object) -> None:
        with suppress(SlipwayError):  # the reading of the schema meets the same error, and tells it
            databases = access.of_job(self.client, self.namespace, job, self.way, self.run)
            stack = self._guarded[job["metadata"]["name"]] = ExitStack()
            stack.enter_context(self.guard.watching(job, databases))

    def _begin(self, job: Object, serving: Object | None) -> None:
        service, name = service_of(job), job["metadata"]["name"]
        known = record.read(self.client, self.namespace, service)
        live = self.client.get(JOB, self.namespace, name)
        if known.open_step and known.open_step.job == name and live and ready.verdict(live).state == "waiting":
            return  # an interrupted release has begun it, and it may be half done
        step = Step(digest_in(job), State.STARTED, job=name, point=known.points.get(name, ""), unread=True)
        with self.observing(service):
            if not (now := self.catalogs(job)):
                raise NotFound("it has no database of PostgreSQL or MariaDB that Slipway runs")
            known, step = self.settled(known, now), replace(step, unread=False)
        past = list(known.steps)
        if known.open_step:  # its edits can't be told from those to come
            past[-1] = replace(known.open_step, state=State.FAILED, unread=True)
        if serving and steps.count_for(past, digest_in(serving)) is None:
            past.append(Step(digest_in(serving)))  # a return to it must tell what this migration changes
        record.write(self.client, self.namespace, service, replace(known, steps=(*past, step), points={}))

    def _end(self, job: Object, is_proven: bool) -> None:
        service, name, known = service_of(job), job["metadata"]["name"], Record()
        with self.observing(service):
            known = record.read(self.client, self.namespace, service)
        if known.open_step and known.open_step.job == name:
            if not self.has_completed(name):
                return  # a step of a rollout may not wait
            record.write(self.client, self.namespace, service, self._completed(job, known))
        elif name in self.begun:
            self._show_output(job, known, is_idle=False)
        elif known.steps and not known.open_step and steps.count_for(known.steps, digest_in(job)) is None:
            # Either it had nothing to do, or it ran without a comparison of the schemas.
            steps_now = (*known.steps, Step(digest_in(job), unread=not is_proven))
            record.write(self.client, self.namespace, service, replace(known, steps=steps_now))
        self._done.add(name)
        if name in self._guarded and self.has_completed(name):
            self._guarded.pop(name).close()
            self.guard.remarks.pop(service, None)  # another attempt has succeeded

    def _completed(self, job: Object, known: Record) -> Record:
        """Return the record with the migration's edits. If they can't be read, a later release finds them."""
        service, is_idle = service_of(job), False
        with self.observing(service):
            known = known.closed(self.catalogs(job), completed=True)
            if known.catalogs and known.steps and known.steps[-1].is_known:
                changes = [each for own in steps.changes_by(known.steps[-1:], known.catalogs).values() for each in own]
                self._tell(service, changes, known.steps[-1].point)
                is_idle = not changes
        return self._show_output(job, known, is_idle)

    def _tell(self, service: str, changes: Sequence[Change], point: str) -> None:
        self.progress(f"The migration of {service} {listed(changes, past=True) or 'changed no schema'}")
        if lost := [change for change in changes if change.risk is LOSES]:
            # Only a plan and a trial ask the values, before they are converted.
            doubt = "; the new type may have cut or rounded values" if any(each.is_in_doubt for each in lost) else ""
            kept = f". The restore point {point} has the former values" if POINT.fullmatch(point) else ""
            self.losses.append(f"the migration of {service} {listed(lost, past=True)}{doubt}{kept}")

    def _show_output(self, job: Object, known: Record, is_idle: bool) -> Record:
        service, lines = service_of(job), migration_output.cleaned(self._log(job))
        for line in migration_output.shown(lines):
            self.progress(f"  {service} | {line}")
        if found := migration_output.warnings(lines, set(known.printed), is_idle):
            self.remarks.append("\n  ".join([f"the migration of {service} has succeeded, but printed:", *found]))
        # Lines that come with a warning must not become the usual ones.
        return known if found and is_idle else replace(known, printed=migration_output.remembered(known.printed, lines))

    def _log(self, job: Object) -> list[str]:
        selector = f"batch.kubernetes.io/job-name={job['metadata']['name']}"
        try:
            pods = self.client.find(POD, self.namespace, selector, "status.phase=Succeeded")
            if not pods:
                return ["[its pod is gone, so its output is unknown]"]
            name, container = pods[0]["metadata"]["name"], pods[0]["spec"]["containers"][0]["name"]
            return self.client.log(self.namespace, name, container, lines=migration_output.READ)
        except LeaseLost:
            raise
        except SlipwayError as error:
            return [f"[its output can't be read: {cause_of(error)}]"]
