# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Save a target with restic, on schedule or now; list its points; and run the Jobs that restore it."""

from __future__ import annotations

import secrets
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import timedelta
from functools import cached_property
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files import manifests
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.manifests import CONTAINER, Source, Work, short
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod import points, steps
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import access, health
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.restic import Restic
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import (
    BackupContext,
    BackupTarget,
    Changed,
    Fingerprint,
    Item,
    Kept,
    Point,
    Survey,
    in_turn,
    listed,
)
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.command import afterwards
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, CommandFailed, Conflict, NotFound, NotReady, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, MIB, read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, ready, wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CRON_JOB, JOB, POD, Object, kind_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.patches import placement_in_set
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.temporary import owned
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.programs import Programs
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import Pod
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import needs

_GONE_SECONDS = 600
_READ_WHOLE = 1024 * MIB


def repository(target: BackupTarget) -> str:
    """Return the name of a target's repository. Each has its own, so that no job waits for the lock of another, nor can read another's data."""
    return short(f"{target.kind}-{target.name}", 40)


def fingerprint_of(items: Mapping[str, Any]) -> Fingerprint:
    return {name: Item(*item) for name, item in items.items()}


def changed_in(record: Mapping[str, Any]) -> Changed:
    return Changed(record["moving"], tuple(record.get("changed", ())), tuple(record.get("databases", ())))


class Jobs:
    """The Jobs of an environment. Each runs in the namespace of its target, unless another is named."""

    def __init__(self, context: BackupContext) -> None:
        self.context = context

    @cached_property
    def client(self) -> Client:
        clock = self.context.clock
        return Client.open(self.context.kubeconfig, clock=clock.monotonic, sleep=clock.sleep)

    def scheduled(self, target: BackupTarget, source: Source, check_mode: bool = False, rpo: timedelta | None = None) -> tuple[list[Object], bool]:
        """Open the repository to the target's namespace. Return the CronJob with all that it needs, and whether the access changed."""
        work = self._work_to_save(_scheduled_name(target), target, source, "", check_mode)
        cron_job = manifests.cron_job(work, rpo or self.context.store.given.settings.objectives.files_rpo)
        return [*manifests.needed(work), cron_job], bool(work.access and work.access.changed)

    def save(self, target: BackupTarget, source: Source, name: str) -> Point:
        """Save now. Raise ``Conflict`` with the fact ``empty`` if the source has lost all its data."""
        work = self._work_to_save(f"{_scheduled_name(target)}-{secrets.token_hex(3)}", target, source, name)
        self.until_none(
            lambda: [each for each in needs.live(self.client, target.namespace, [POD], _saving(target)) if each["spec"].get("nodeName")], manifests.SECONDS
        )
        if name:
            self._restic(target).set_aside()
        # As a Job of the CronJob, it counts as its last success or failure.
        made = self._run(work, self.client.get(CRON_JOB, target.namespace, _scheduled_name(target)))
        kept = self.kept(target)
        if fault := made.get("repaired"):
            outcome = "; ".join(kept.lost) or "no restore point is lost"
            self.context.progress(f"{target.name}: its repository was damaged, and is repaired; {outcome} ({printable(fault)})")
        return next(point for point in kept.points if point.id == made["point"])

    def points(self, target: BackupTarget) -> Sequence[Point]:
        return self.kept(target).points

    def kept(self, target: BackupTarget) -> Kept:
        restic = self._restic(target)
        snapshots = restic.snapshots() if restic.exists() else []
        found = [
            Point(target.name, each.at, each.name, each.record, each.size, changed=Changed(each.moving))
            for each in points.among(snapshots)  # the record has the names of the changed files
        ]
        gone = [each.name or stamp(each.at) for each in points.lost(snapshots)]
        return Kept(found, lost=[f"damage in the backup storage has taken these restore points: {listed(gone)}"] if gone else [])

    def is_empty(self, target: BackupTarget) -> bool:
        """Tell whether no job has ever saved the target. This is quicker than restic."""
        store = self.context.store
        return not store.place.names(f"{store.path(repository(target))}/snapshots")

    def survey(self, target: BackupTarget) -> tuple[Survey, Kept]:
        """Read the repository: a large one in slices, another on each day."""
        kept, slices = self.kept(target), range(1, health.SLICES + 1)
        large = any(point.size > _READ_WHOLE for point in kept.points)
        number = in_turn(slices, self.context.clock.now()) if large else health.ALL
        points_ = f"{len(kept.points):,} {'point' if len(kept.points) == 1 else 'points'}"
        coverage = Coverage.of(f"the data of {points_}")
        if large:
            read = f"slice {number} of {health.SLICES} of their data"
            coverage = Coverage.of(f"the structure of {points_}", read, without=["the other slices of the older data"])
        fault = self._restic(target).fault(number)
        step = "Run `backup.yml`, which repairs it, and names the restore points that are lost"
        return Survey(coverage, [f"{fault}. {step}"] if fault else [], kept.lost), kept

    def record(self, target: BackupTarget, point: Point) -> Mapping[str, Any]:
        """Return the summary that the job wrote: ``items`` of the source's fingerprint, the ``claim``, and the number of ``moving`` files.

        ``changed`` has the first of their names, if the summary has that field.
        """
        text = self._restic(target).run("dump", "--no-lock", point.id, f"/{points.RECORD}/{steps.SUMMARY}").stdout
        found: Mapping[str, Any] = read_json(text, f"the record of {target.name}", KEPT)
        return found

    def last_failure(self, target: BackupTarget) -> str:
        """Return the error of the target's newest backup that has ended; empty if it succeeded."""
        ended = [(ready.verdict(each), each["metadata"]) for each in self.client.find(JOB, target.namespace, _saving(target))]
        ended = [(verdict, job) for verdict, job in ended if verdict.state != "waiting"]
        verdict, job = max(ended, key=lambda each: each[1]["creationTimestamp"], default=(ready.READY, Object()))
        if verdict.state != "failed":
            return ""
        said = self._result(target.namespace, job["name"]).get("error")
        return str(said or f"kubectl describe job --namespace={target.namespace} {job['name']} tells why")

    def fetch(self, target: BackupTarget, source: Source, point: Point, label: str, namespace: str = "") -> Mapping[str, Any]:
        """Restore a point, and compare it with the hashes from its source. Return ``items``, the fingerprint, and ``damage``."""
        granted = access.grant(self.context.store, namespace or target.namespace, repository(target), read_only=True)
        return self._run(self._work(_name(target, label), namespace or target.namespace, target, source, {"step": "restore", "point": point.id}, granted))

    def fingerprint(self, target: BackupTarget, source: Source, label: str, namespace: str = "") -> Fingerprint:
        return fingerprint_of(self._run(self._work(_name(target, label), namespace or target.namespace, target, source, {"step": "fingerprint"}))["items"])

    @contextmanager
    def holding(self, target: BackupTarget, source: Source, label: str) -> Iterator[Programs]:
        """Yield the way to run programs in a pod that has the data. The pod ends with the block, also after SIGKILL."""
        work = self._work(_name(target, label), target.namespace, target, source, {"step": "hold", **_may_change(target)})
        kubectl = Kubectl.find(self.context.kubeconfig, target.namespace, self.context.progress)
        delete = shlex.join(kubectl.argv("delete", "job", work.name, "--ignore-not-found", "--cascade=foreground", "--timeout=60s"))
        with afterwards(delete, lambda: self.context.progress(f"the Job {work.name} may still exist; delete it with: {delete}")):
            job = self._start(work)
            self.until_none(lambda: [] if self.client.find(POD, target.namespace, f"job-name={work.name}") else [job])
            self.until_ready(pod := self.client.find(POD, target.namespace, f"job-name={work.name}")[0])
            yield Programs.in_pod(kubectl, Pod(self.context.kubeconfig, target.namespace, pod["metadata"]["name"], CONTAINER))

    def stop(self, target: BackupTarget, label: str, namespace: str = "") -> None:
        """Delete the Job for a copy, which a killed run may have left."""
        self._remove(namespace or target.namespace, _name(target, label))

    def until_none(self, find: Callable[[], list[Object]], seconds: float = _GONE_SECONDS) -> None:
        """Wait until a function finds no more objects."""
        said = ""
        for _ in self.client.poll(seconds, 0.5):
            if not (found := find()):
                return
            what = "the {kind} {metadata[namespace]}/{metadata[name]}".format_map(found[0])
            if said != what:
                self.context.progress(Passing(f"waiting for {(said := what)} to end"))
        advice = "find out why with kubectl describe, and run the command again"
        raise Busy(f"{what} is still there after {seconds:.0f} s: {advice}")

    def until_ready(self, item: Object) -> None:
        wait.ready_within(self.client, manifests.SECONDS if item["kind"] == JOB.kind else _GONE_SECONDS, [item], "", self.context.progress)

    def _restic(self, target: BackupTarget) -> Restic:
        return Restic(self.context.store, repository(target))

    def _work_to_save(self, job: str, target: BackupTarget, source: Source, name: str, check_mode: bool = False) -> Work:
        keep = self.context.store.given.settings.keep.total_seconds()
        task: dict[str, Any] = {"step": "save", "name": name, "keep_seconds": keep, "may_be_empty": bool(target.declared.get("may_be_empty"))}
        task |= _may_change(target)
        return self._work(
            job, target.namespace, target, source, task, access.grant(self.context.store, target.namespace, repository(target), check_mode=check_mode)
        )

    def _work(self, name: str, namespace: str, target: BackupTarget, source: Source, task: Mapping[str, Any], granted: access.Access | None = None) -> Work:
        results = self.context.results
        if not (image := results.get("backup", {}).get("image")):
            raise NotFound(
                f"{self.context.environment} has no image with restic, which {target.name} needs: set slipway_backups, and run `site.yml`", early=True
            )
        file = Path(results.get("registry", {}).get("pull_secret_file") or "")
        login = file.read_bytes() if file.is_file() else b""
        placement = placement_in_set(self.context.params.get("patches"), manifests.SET, _scheduled_name(target))
        return Work(name, namespace, target.name, source, task, image, login, granted, placement)

    def _start(self, work: Work, cron_job: Object | None = None) -> Object:
        self._remove(work.namespace, work.name)
        job = manifests.job(work)
        created = self.client.create(JOB, owned(job, cron_job, controller=True) if cron_job else job)
        for each in manifests.needed(work):
            # The cluster would delete that of an earlier Job later.
            self.client.delete(kind_of(each), work.namespace, each["metadata"]["name"])
            self.client.create(kind_of(each), owned(each, created, controller=True))
        return self.client.merge(JOB, work.namespace, work.name, {"spec": {"suspend": False}})

    def _run(self, work: Work, cron_job: Object | None = None) -> Mapping[str, Any]:
        job = self._start(work, cron_job)
        try:
            self.until_ready(job)
        except NotReady:
            said = self._result(work.namespace, work.name)
            if not said:  # the pod is stuck, and must not start when nobody expects it
                self.client.delete(JOB, work.namespace, work.name)
            if "error" not in said:
                raise
            raise (Conflict if said["empty"] else CommandFailed)(f"{work.target}: {said['error']}", empty=said["empty"]) from None
        if not (result := self._result(work.namespace, work.name)):
            raise Unreachable(f"the Job {work.namespace}/{work.name} has ended, but its log is gone: run the command again")
        if not cron_job:
            self._remove(work.namespace, work.name)
        return result

    def _result(self, namespace: str, job: str) -> Mapping[str, Any]:
        for pod in self.client.find(POD, namespace, f"job-name={job}"):
            statuses = ready.container_statuses(pod)
            if any(each["name"] == CONTAINER and "terminated" in each["state"] for each in statuses):
                # The node splits long lines, and counts the pieces as lines.
                last = self.client.output(namespace, pod["metadata"]["name"], CONTAINER, KEPT.size).splitlines()[-1:]
                if last and last[0].startswith(b"{"):
                    found: Mapping[str, Any] = read_json(last[0], f"the result of {job}", KEPT)
                    return found
        return {}

    def _remove(self, namespace: str, name: str) -> None:
        self.client.delete(JOB, namespace, name)
        self.until_none(lambda: self.client.find(POD, namespace, f"{labels.INSTANCE}={name}"))


def _may_change(target: BackupTarget) -> dict[str, list[str]]:
    patterns = target.declared.get("may_change")
    return {"may_change": list(patterns)} if patterns else {}


def _scheduled_name(target: BackupTarget) -> str:
    return short(f"backup-{target.name}", 52)  # the limit for a CronJob


def _saving(target: BackupTarget) -> str:
    return labels.matching(manifests.saving(target.name))


def _name(target: BackupTarget, label: str) -> str:
    return short(f"copy-{target.name}-{label}", 63)
