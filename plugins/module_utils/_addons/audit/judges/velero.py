# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge whether Velero saves each workload, and the contents of each claim."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import each_namespace, labels_of, matches, name_of, notes_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.storage import lasting_mount
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.stores import DATABASE, stores
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.tools import OLDEST
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload, dig, named
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BY_NAME, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects

_SHORT = {"PersistentVolumeClaim": "pvc", "Deployment": "deploy", "StatefulSet": "sts", "DaemonSet": "ds", "Pod": "po"}
_SNAPSHOTS = ("volumeSnapshotsCompleted", "csiVolumeSnapshotsCompleted", "backupItemOperationsCompleted")
_CLAIM = "PersistentVolumeClaim"


@dataclass(frozen=True)
class _Item:
    """A workload or a claim. ``mounts``: the pods that mount a claim, each with the name of its volume."""

    object: Object
    mounts: Sequence[tuple[Object, str]] = ()

    @property
    def is_claim(self) -> bool:
        return bool(self.object["kind"] == _CLAIM)


def backups(context: AuditContext) -> Iterator[Fact]:
    return each_namespace(context, _namespace)


def _items(context: AuditContext, namespace: str) -> list[_Item]:
    workloads, mounts = context.cluster.workloads(namespace), dict[str, list[tuple[Object, str]]]()
    for pod in (pod for one in workloads for pod in one.pods or [one.template]):
        for volume in dig(pod, "spec").get("volumes") or []:
            claim = dig(volume, "persistentVolumeClaim").get("claimName", "")
            mounts.setdefault(claim, []).append((pod, volume["name"]))
    claims = [_Item(one, mounts.get(name_of(one), ())) for one in context.cluster.of(_CLAIM, namespace)]
    return [*claims, *(_Item(one.object) for one in workloads if one.lasting or one.kind == "CronJob")]


def _namespace(context: AuditContext, namespace: str) -> Iterator[Fact]:
    subject, items = f"Namespace {namespace}", _items(context, namespace)
    if gaps := context.cluster.gaps(namespace):
        raise gaps[0]
    if items and "velero.io" not in context.cluster.groups:
        claims = [named(one.object) for one in items if one.is_claim]
        yield from (unknown(one, "no backup was seen: Velero is not installed") for one in claims or [subject])
        return
    yield from _scheduled(context, namespace, items)
    yield from (fact for one in context.cluster.workloads(namespace) for fact in _beside_claims(one))


def _is_active(schedule: Object) -> bool:
    return not schedule["spec"].get("paused") and dig(schedule, "status").get("phase") != "FailedValidation"


def _scheduled(context: AuditContext, namespace: str, items: Sequence[_Item]) -> Iterator[Fact]:
    subject = f"Namespace {namespace}"
    active = list(filter(_is_active, context.cluster.everywhere("Schedule.velero.io")))
    covering = [[one for one in active if _selects(dig(one, "spec", "template"), item)] for item in items]
    create = f"velero schedule create {namespace} --schedule=@daily --include-namespaces={namespace}"
    if items and not any(covering):
        yield failed(subject, "no active Schedule of Velero selects its workloads or claims", create)
        return
    every = context.cluster.everywhere("Backup.velero.io")
    made = [one for one in every if dig(one, "status").get("completionTimestamp")]
    made.sort(key=lambda one: str(one["status"]["completionTimestamp"]), reverse=True)
    for item, schedules in zip(items, covering, strict=True):
        if schedules:
            yield _saved(context, item, schedules, made)
        else:
            verdict = failed if item.is_claim else unknown
            yield verdict(named(item.object), "no active Schedule of Velero selects it", create)


def _selects(backup: Object, item: _Item) -> bool:
    """A claim also comes with a pod that mounts it."""
    namespace, one = item.object["metadata"]["namespace"], item.object
    included, excluded = backup.get("includedNamespaces") or ["*"], backup.get("excludedNamespaces") or []
    if not matches(namespace, included) or matches(namespace, excluded) or not _has_kind(backup, one["kind"]):
        return False
    selectors = backup.get("orLabelSelectors") or [dig(backup, "labelSelector")]
    candidates = [one, *(pod for pod, _ in item.mounts)] if item.is_claim else [one, Workload(one).template]
    left_out = labels_of(one).get("velero.io/exclude-from-backup") == "true"
    return not left_out and any(selects(selector, labels_of(each)) for selector in selectors for each in candidates)


def _has_kind(backup: Object, kind: str) -> bool:
    def listed(*keys: str) -> set[str]:
        return {name.lower().partition(".")[0] for key in keys for name in backup.get(key) or []}

    names = {"*", kind.lower(), BY_NAME[kind].plural, _SHORT.get(kind, "*")}
    included = listed("includedResources", "includedNamespaceScopedResources") or {"*"}
    return bool(names & included) and not names & listed("excludedResources", "excludedNamespaceScopedResources")


def _copies(backup: Object, item: _Item) -> bool:
    """Tell whether a backup is set to save the contents of a claim, as a snapshot or as files."""

    def as_files(pod: Object, volume: str) -> bool:
        key = "backup.velero.io/backup-volumes"
        opted, left = (notes_of(pod).get(each, "").split(",") for each in (key, f"{key}-excludes"))
        return volume in opted or (backup.get("defaultVolumesToFsBackup") is not False and volume not in left)

    # Without a word on it, the server's own default decides.
    snapshots = backup.get("snapshotVolumes") is not False
    return not item.is_claim or snapshots or any(as_files(*each) for each in item.mounts)


def _saved(context: AuditContext, item: _Item, schedules: Sequence[Object], made: Sequence[Object]) -> Fact:
    subject, name = f"Namespace {item.object['metadata']['namespace']}", named(item.object)
    copying = [name_of(one) for one in schedules if _copies(dig(one, "spec", "template"), item)]
    if not copying and name_of(schedules[0]).startswith("slipway-"):
        return unknown(name, "Velero leaves its contents to Slipway's own backups", "audit it with its inventory")
    if not copying:
        text = f"the Schedule {name_of(schedules[0])} saves the claim, but not its contents"
        return failed(name, text, "set snapshotVolumes or defaultVolumesToFsBackup to true in its template")
    last = next((one for one in made if _selects(one["spec"], item) and _copies(one["spec"], item)), None)
    again = f"velero backup create --from-schedule {copying[0]}"
    if last is None:
        return unknown(subject, f"the Schedule {copying[0]} has made no backup yet", again)
    at, phase = datetime.fromisoformat(last["status"]["completionTimestamp"]), last["status"].get("phase")
    text, look = f"its last backup, {name_of(last)}, is {phase}", f"velero backup describe --details {name_of(last)}"
    if phase != "Completed" or context.now - at > OLDEST:
        return failed(subject, f"{text}, and {(context.now - at).days} days old", look, at)
    created = item.object["metadata"].get("creationTimestamp")
    if item.is_claim and created and datetime.fromisoformat(created) > at:
        return unknown(name, f"is newer than the last backup, {name_of(last)}", again, at)
    gaps = ["a restore"]
    if item.is_claim and not _has_files(context, last, item):
        if not any(last["status"].get(key) for key in _SNAPSHOTS):
            return unknown(name, f"{text}, but shows no snapshot and no copy of its files", look, at)
        gaps.append("which claims the snapshots belong to")
    return configured(name, text, Coverage.of(f"the filters and the status of {named(last)}", without=gaps), at)


def _has_files(context: AuditContext, backup: Object, item: _Item) -> bool:
    def read() -> set[tuple[str | None, ...]]:
        every = context.cluster.everywhere("PodVolumeBackup.velero.io")
        done = (one for one in every if dig(one, "status").get("phase") == "Completed")
        return {(labels_of(one).get("velero.io/backup-uid"), labels_of(one).get("velero.io/pvc-uid")) for one in done}

    return (backup["metadata"].get("uid", ""), item.object["metadata"].get("uid", "")) in context.once("copies", read)


def _beside_claims(workload: Workload) -> Iterator[Fact]:
    """Snapshots miss the data that is in no claim."""
    for container, store in stores(workload):
        claimed = (workload.claims or workload.claim_templates) and lasting_mount(workload, container, store)
        if store.kind == DATABASE and not claimed:
            yield unknown(workload, "runs a database whose data was not seen on a claim, so no backup may have it")
