# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kinds of targets whose data is on a claim. A copy of each is another claim, and a swap exchanges their volumes."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files import claims, exchange
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.claims import COPY, PART, User
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.jobs import Jobs, changed_in, fingerprint_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.manifests import Source, short
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import (
    INVENTORY_ROLE,
    BackupContext,
    BackupTarget,
    Copy,
    Fingerprint,
    Kept,
    Point,
    RestoreTo,
    Survey,
    in_turn,
)
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, Conflict, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CLAIM, CONFIG_MAP, NAMESPACE, SECRET, STORAGE_CLASS, Object
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.store import ensure_namespace

_RESTORED = "slipway.platform/restored"
"""Annotation of a restored copy: its moment, the claim that it came from, and the fingerprint and the damage that the Job found."""
_ANNOTATION = 200_000  # characters
_NOBODY = 65532
_OLDER = "older"


class Volume:
    """The files of a claim."""

    stops_services = True
    method = "files"

    def __init__(self, context: BackupContext) -> None:
        self.context, self.jobs = context, Jobs(context)

    def source(self, target: BackupTarget) -> Source:
        """Describe the live data. The claim may be absent: then its CronJob can't succeed, which raises an alert."""
        claim, users = self.jobs.client.get(CLAIM, target.namespace, target.claim), self._users(target)
        if claim:
            claims.check_readable(claim)
        identity = self._identity(target, target.namespace, users, {})
        # With fsGroup, the kubelet changes the group of all files unless the root has it. That opens a volume that no container has mounted yet, but
        # it would harm a user with another group, and a foreign program that set the modes itself.
        group = identity.get("fsGroup")
        shared = {"runAsUser": identity["runAsUser"]} if "runAsUser" in identity else {}
        gentle = group is not None and target.role != INVENTORY_ROLE and all(user.identity.get("fsGroup") == group for user in users)
        if groups := sorted({each for user in users for each in (user.identity.get("fsGroup"), *user.identity.get("supplementalGroups", ()))} - {None}):
            shared |= {"supplementalGroups": groups}
        reading = identity if gentle else {key: value for key, value in identity.items() if not key.startswith("fsGroup")} | shared
        return Source(
            task={"method": self.method, "claim": {"shape": claims.shape(claim) if claim else None, "identity": identity}},
            identity=reading,
            volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": target.claim, **({} if gentle else {"readOnly": True})}}],
            mounts=[{"name": "data", "mountPath": "/data", "readOnly": True}],
            beside=() if claim and "ReadWriteMany" in claim["spec"]["accessModes"] else users,
        )

    def scheduled(self, targets: Sequence[BackupTarget], check_mode: bool) -> tuple[list[Object], bool]:
        made = [self.jobs.scheduled(target, self.source(target), check_mode) for target in targets]
        return [each for objects, _ in made for each in objects], any(changed for _, changed in made)

    def save(self, targets: Sequence[BackupTarget], name: str, *, quick: bool = False, prove: bool = False) -> list[Point]:
        """For a drill, which is quick and proves, return the newest point: it must test what the CronJob saved."""

        def one(target: BackupTarget) -> Point:
            if quick and prove and (saved := self.jobs.points(target)):
                point = saved[-1]
            else:
                self._claim(target.namespace, target.claim)
                point = self.jobs.save(target, self.source(target), name)
            if not prove:
                return point
            record = self.jobs.record(target, point)
            return replace(point, fingerprint=fingerprint_of(record["items"]), changed=changed_in(record))

        return [one(target) for target in targets]

    def kept(self, targets: Sequence[BackupTarget], **_of_a_log: bool) -> list[Kept]:
        """The newest point has the names of its changed files."""

        def one(target: BackupTarget) -> Kept:
            kept = self.jobs.kept(target)
            if not (kept.points and kept.points[-1].changed.count):
                return kept
            *older, newest = kept.points
            named = replace(newest, changed=changed_in(self.jobs.record(target, newest)))
            return replace(kept, points=[*older, named])

        return list(map(one, targets))

    def survey(self, targets: Sequence[BackupTarget], namespace: str) -> list[Survey]:
        def one(target: BackupTarget) -> Survey:
            found, kept = self.jobs.survey(target)
            if found.damage or len(kept.points) < 2:
                return found
            point = in_turn(kept.points[:-1], self.context.clock.now())
            said = f"the restore point of {stamp(point.at)}"
            try:
                self._restore(target, point, _OLDER, namespace)
                damage = _restored(self._claim(namespace, exchange.name_of(target, _OLDER)))["damage"]
            finally:
                self.discard(target, Copy(_OLDER, namespace))
            coverage = found.coverage + Coverage.of(f"a restore of {said}")
            return replace(found, coverage=coverage, damage=[f"{said}: {each}" for each in damage])

        return list(map(one, targets))

    def finish(self, _target: BackupTarget, copy: Copy) -> Copy:
        return copy

    def restore(self, targets: Sequence[BackupTarget], restore_to: RestoreTo, label: str, namespace: str = "") -> list[Copy]:
        return [self._restore(target, self._point(target, restore_to), label, namespace) for target in targets]

    def fingerprint(self, target: BackupTarget, copy: Copy | None = None) -> Fingerprint:
        """A restored copy has the fingerprint that its Job took. That leaves out the files that changed during the save, as the point's does."""
        if not copy:
            self._claim(target.namespace, target.claim)
            return self.jobs.fingerprint(target, self.source(target), "live")
        namespace = copy.namespace or target.namespace
        restored = _restored(self._claim(namespace, exchange.name_of(target, copy.label)))
        if "items" in restored:
            return fingerprint_of(restored["items"])
        return self.jobs.fingerprint(target, self.on_copy(target, copy.label, namespace, restored.get("identity", {})), copy.label, namespace)

    def check(self, target: BackupTarget, copy: Copy) -> list[str]:
        """Return the differences from the source that the restore found. A drill, whose copy is in another namespace, also asks whether saving works."""
        restored = _restored(self._claim(copy.namespace or target.namespace, exchange.name_of(target, copy.label)))
        damage = restored.get("damage", [])
        if not copy.namespace:  # a drill tells of unproven files in its check of the content
            return [*damage, *filter(None, [restored.get("doubt")])]
        failure = self.jobs.last_failure(target)
        return [*damage, *([f"its last backup failed: {failure}"] if failure else [])]

    def swap(self, target: BackupTarget, label: str, keep_as: str) -> None:
        copy = self.jobs.client.get(CLAIM, target.namespace, exchange.name_of(target, label))
        exchange.swap(self.jobs, target, label, keep_as, _restored(copy).get("shape") if copy else None)

    def copies(self, target: BackupTarget) -> list[Copy]:
        found = self.jobs.client.find(CLAIM, target.namespace, f"{COPY},{PART}={short(target.name, 63)}")
        return [_copy(each, "") for each in found]

    def discard(self, target: BackupTarget, copy: Copy) -> None:
        client, namespace = self.jobs.client, copy.namespace or target.namespace
        if namespace == target.namespace and (plan := exchange.pending(client, target)) and copy.label in (plan.label, plan.keep_as):
            raise Busy(f"a swap of {target.name} with the copy {plan.label} was interrupted: repeat that restore, which finishes it")
        self.jobs.stop(target, copy.label, namespace)
        if claim := client.get(CLAIM, namespace, exchange.name_of(target, copy.label)):
            if labels.of(claim).get(COPY) != copy.label:
                raise Conflict(f"the claim {namespace}/{claim['metadata']['name']} is no copy of {target.name}, but has the name of one: rename its resource")
            exchange.delete(self.jobs, namespace, claim["metadata"]["name"], claim["metadata"]["uid"])

    def _point(self, target: BackupTarget, restore_to: RestoreTo) -> Point:
        if isinstance(restore_to, Point) and restore_to.target == target.name:
            return restore_to
        if isinstance(restore_to, Point):  # targets share a point by its name
            fitting = [each for each in self.jobs.points(target) if (each.name == restore_to.name if restore_to.name else each.at <= restore_to.at)]
        else:
            fitting = [each for each in self.jobs.points(target) if restore_to is None or each.at <= restore_to]
        if not fitting:
            raise NotFound(f"the backup storage has no such restore point of {target.name}: `backup.yml -e list=true` shows them")
        return fitting[-1]

    def _restore(self, target: BackupTarget, point: Point, label: str, elsewhere: str) -> Copy:
        client, namespace, record = self.jobs.client, elsewhere or target.namespace, self.jobs.record(target, point)
        live, saved = client.get(CLAIM, target.namespace, target.claim), record["claim"]
        if not (shape := claims.shape(live) if live else saved["shape"]):
            raise NotFound(
                f"the claim {target.namespace}/{target.claim} does not exist, and the restore point does not know its size: create the claim, and try again"
            )
        spec = dict(shape["spec"])
        if not live and spec.get("storageClassName") and not client.get(STORAGE_CLASS, None, spec["storageClassName"]):
            self.context.progress(f"this cluster has no StorageClass {spec.pop('storageClassName')}, so {target.name} gets the default one")
        ensure_namespace(client, namespace, {})  # a rebuild restores the claims of a chart before that is installed
        self.discard(target, Copy(label, elsewhere))
        exchange.begin_copy(client, target, label, namespace, spec)
        found = self.jobs.fetch(target, self.on_copy(target, label, namespace, saved["identity"]), point, label, namespace)
        if record["moving"]:
            self.context.progress(f"{target.name}: restored, but not compared: {changed_in(record)}")
        restored = {"at": point.at.isoformat(), **saved, **(found if len(json.dumps(found)) < _ANNOTATION else {"damage": found["damage"]})}
        restored["doubt"] = target.doubt(changed_in(record))
        return _copy(exchange.end_copy(client, target, label, namespace, {_RESTORED: json.dumps(restored)}), elsewhere)

    def on_copy(self, target: BackupTarget, label: str, namespace: str, saved: Mapping[str, Any]) -> Source:
        identity = self._identity(target, namespace, self._users(target), saved)
        if identity.get("runAsUser"):  # a new volume belongs to root
            identity = {"fsGroup": identity.get("runAsGroup", identity["runAsUser"]), "fsGroupChangePolicy": "OnRootMismatch"} | identity
        volume = {"name": "data", "persistentVolumeClaim": {"claimName": exchange.name_of(target, label)}}
        return Source({"method": self.method}, identity, [volume], [{"name": "data", "mountPath": "/data"}])

    def _identity(self, target: BackupTarget, namespace: str, users: Sequence[User], saved: Mapping[str, Any]) -> Object:
        """Return user and groups for our pod: the declared ones, or the owner's. For a foreign claim root, if allowed: only root keeps all owners."""
        metadata = (self.jobs.client.get(NAMESPACE, None, namespace) or {}).get("metadata", {})
        if "openshift.io/sa.scc.uid-range" in (metadata.get("annotations") or {}):
            return {}
        restricted = (metadata.get("labels") or {}).get(labels.ENFORCE) == "restricted"
        identity = dict(users[0].identity if users else saved)
        if target.declared.get("user") is not None:
            identity["runAsUser"] = int(target.declared["user"])
        elif target.role == INVENTORY_ROLE and not restricted:
            return {"runAsUser": 0}
        if "runAsUser" not in identity or (restricted and not identity["runAsUser"]):
            identity["runAsUser"] = _NOBODY
        return identity | ({"fsGroupChangePolicy": "OnRootMismatch"} if "fsGroup" in identity else {})

    def _users(self, target: BackupTarget) -> list[User]:
        return claims.users(claims.workloads(self.jobs.client, target.namespace), target.claim)

    def _claim(self, namespace: str, name: str) -> Object:
        if not (found := self.jobs.client.get(CLAIM, namespace, name)):
            raise NotFound(f"the claim {namespace}/{name} does not exist: if it is lost, run `restore.yml`")
        return found


class Served(Volume):
    """The volume of a server, which a swap restarts. That of a bucket needs no more: its objects are files, with extended attributes."""

    stops_services = False

    def swap(self, target: BackupTarget, label: str, keep_as: str) -> None:
        super().swap(target, label, keep_as)
        for user in self._users(target):
            self.jobs.until_ready(user.workload)


class Redis(Served):
    """The append-only files of a Redis that keeps data."""

    method = "redis"


class Mysql(Served):
    """A dump of a MariaDB server. For a copy, the server's own container runs beside ours, on the copy's claim."""

    method = "mysql"

    def source(self, target: BackupTarget) -> Source:
        plain, server = super().source(target), self._server(target)
        login = {"database": target.database, "host": target.declared["host"], "port": str(target.declared["port"]), "users": "/users/users.sql"}
        return Source(
            task={**plain.task, "server": login},
            identity=plain.identity,
            volumes=[each for each in server.pod["volumes"] if each["name"] == "users"],
            mounts=[{"name": "users", "mountPath": "/users", "readOnly": True}],
            server=(server.labels, int(target.declared["port"])),
        )

    def on_copy(self, target: BackupTarget, label: str, namespace: str, saved: Mapping[str, Any]) -> Source:
        plain, server = super().on_copy(target, label, namespace, saved), self._server(target)
        others = [each for each in server.pod["volumes"] if each["name"] != server.volume]
        if namespace != target.namespace:
            others = [self._lend(each, target, label, namespace) for each in others]
        container = {key: value for key, value in server.pod["containers"][0].items() if key not in ("ports", "livenessProbe", "readinessProbe")}
        # The limit of a single container would hold for the whole pod, whose scratch folder has no size.
        limits = {name: each for name, each in container.get("resources", {}).get("limits", {}).items() if name != "ephemeral-storage"}
        container["resources"] = {**container.get("resources", {}), "limits": limits}
        return replace(
            plain,
            task={**plain.task, "server": {"database": target.database, "socket": "/socket/mysqld.sock"}},
            volumes=[*plain.volumes, *others],
            mounts=[{"name": "socket", "mountPath": "/socket"}],
            before=[container | {"restartPolicy": "Always"}],
        )

    def _lend(self, volume: Object, target: BackupTarget, label: str, namespace: str) -> Object:
        """Copy the ConfigMap or Secret of a volume into another namespace, where it is deleted with the claim of the copy."""
        for key, field, kind in (("configMap", "name", CONFIG_MAP), ("secret", "secretName", SECRET)):
            if key in volume and (found := self.jobs.client.get(kind, target.namespace, volume[key][field])):
                claim = self._claim(namespace, exchange.name_of(target, label))["metadata"]
                owner = {"apiVersion": "v1", "kind": CLAIM.kind, "name": claim["name"], "uid": claim["uid"]}
                metadata = {"name": f"{claim['name']}-{claim['uid'][:8]}", "namespace": namespace, "ownerReferences": [owner]}
                self.jobs.client.apply(kind, {"apiVersion": "v1", "kind": kind.kind, "metadata": metadata, "data": found["data"]})
                return volume | {key: volume[key] | {field: metadata["name"]}}
        return volume

    def _server(self, target: BackupTarget) -> User:
        if not (users := self._users(target)):
            raise NotFound(f"the namespace {target.namespace} has no server for {target.name}: run `site.yml --tags mysql` first")
        return users[0]


def _restored(claim: Object) -> Mapping[str, Any]:
    found: Mapping[str, Any] = read_json((claim["metadata"].get("annotations") or {}).get(_RESTORED, "{}"), f"the annotation {_RESTORED}")
    return found


def _copy(claim: Object, elsewhere: str) -> Copy:
    metadata, at = claim["metadata"], _restored(claim).get("at")
    where = f"the claim {metadata['namespace']}/{metadata['name']}"
    return Copy(metadata["labels"][COPY], elsewhere, where, datetime.fromisoformat(at) if at else None, {"claim": metadata["name"]} if elsewhere else {})
