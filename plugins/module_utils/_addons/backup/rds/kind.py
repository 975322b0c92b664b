# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kind ``rds``: each database is a target. Its points are RDS's log and snapshots, which all databases share, and its own dumps in the store.

RDS restores only whole instances. So a database comes back through a temporary instance, and takes the place of the live one on the live instance.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from functools import cached_property

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.jobs import Jobs
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.databases import Databases
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.rds import dumps, indexes, mark, states
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.rds.instances import SECONDS, Instance, Instances
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.rds.states import MOMENT, SNAPSHOT
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import (
    BackupContext,
    BackupTarget,
    Copy,
    Fingerprint,
    Kept,
    Point,
    RestoreTo,
    Survey,
    differences,
)
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Conflict, NotFound, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags, wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CONFIG_MAP, NETWORK_POLICY, Object
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import connection
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.staging import name_of
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import InPod, Pod
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds import backups, settle
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.options import Request

_NAMED = "rds-points"
"""The ConfigMap with the moments that have a name, as "<resource id of the instance> <moment>"."""


class Rds:
    stops_services = False

    def __init__(self, context: BackupContext) -> None:
        self._context, self._result, self._ticker, self._jobs = context, context.results["postgres"], Ticker(context.progress), Jobs(context)
        self._name: str = self._result["instance_arn"].rpartition(":")[2]
        self._namespace: str = self._result["psql"]["namespace"]

    def scheduled(self, targets: Sequence[BackupTarget], check_mode: bool) -> tuple[list[Object], bool]:
        """Return the CronJobs of the dumps, and whether anything changed for them."""
        objects, changed, objective = list[Object](), False, self._context.store.given.settings.objectives.dumps_rpo
        for target in targets:
            try:
                changed |= dumps.ensure_login(self._jobs.client, self._live.psql, target, check_mode)
            except (NotFound, NotReady, CommandFailed):
                if not check_mode:  # there, the server may not exist yet
                    raise
            more, granted = self._jobs.scheduled(target, dumps.source(target, self._result), check_mode, objective)
            objects, changed = objects + more, changed or granted
        return objects, changed

    def save(self, targets: Sequence[BackupTarget], name: str, *, quick: bool = False, prove: bool = False) -> list[Point]:
        """Take a snapshot and dumps. A quick point is a moment of the log; with a proof it serves only the drill that asks, and is not listed."""
        if not (quick and (log := self._log()) and log.live):
            if not quick:
                self._snapshot(name)
            made = [self._dump(target, name) for target in targets]
            return (
                [replace(each, fingerprint=dumps.Dump(self._context, target, each).rows()[1]) for target, each in zip(targets, made, strict=True)]
                if prove
                else made
            )
        if not prove:
            at = mark.passed(self._live.psql)
            self._remember(name, log, at)
            return [Point(target.name, at, name, f"{MOMENT}{at}") for target in targets]
        with self._ticker.during("Counting the rows of RDS"):
            at, prints = mark.mark(self._live.psql, [target.database for target in targets])
        self._instances.until_restorable(log, at)
        return [Point(target.name, at, name, f"{MOMENT}{at}", fingerprint=each) for target, each in zip(targets, prints, strict=True)]

    def save_last(self, targets: Sequence[BackupTarget], name: str) -> list[Point]:
        """Dump before a teardown: a purge, now or later, deletes the WAL, the snapshots and their key."""
        return [self._dump(target, name) for target in targets]

    def kept(self, targets: Sequence[BackupTarget], *, flush: bool = True, **_gaps: bool) -> list[Kept]:
        """Nothing makes RDS upload its log sooner. With ``flush``, the span of a live instance ends now, and ``restore`` waits for the upload."""
        log = self._log()
        span = (log.first, self._end(log) if flush else log.last) if log else None
        snapshots, named = self._snapshots(log), self._named(log)

        def one(target: BackupTarget) -> Kept:
            moments, saved = [Point(target.name, at, name, f"{MOMENT}{at}") for name, at in named.items()], self._jobs.kept(target)
            points = [*(states.of_snapshot(target.name, each) for each in snapshots), *moments, *saved.points]
            return Kept(sorted(points, key=lambda each: each.at), span, lost=saved.lost)

        return list(map(one, targets))

    def survey(self, targets: Sequence[BackupTarget], _namespace: str) -> list[Survey]:
        """Only AWS can read its log and snapshots, and each restore of them costs another instance."""
        of_aws = Coverage.of(without=["the older moments and snapshots of RDS"])
        # ``check`` fails for a database without a dump.
        found = [Survey(Coverage.of("the backup storage")) if self._jobs.is_empty(each) else self._jobs.survey(each)[0] for each in targets]
        return [replace(each, coverage=each.coverage + of_aws) for each in found]

    def restore(self, targets: Sequence[BackupTarget], restore_to: RestoreTo, label: str, namespace: str = "") -> list[Copy]:
        """A dump needs no instance of its own, except for another namespace."""
        if restore_to is None:
            return [copy for same, each in self._latest(targets) for copy in self.restore(same, each, label, namespace)]
        if isinstance(restore_to, Point) and not restore_to.id.startswith((SNAPSHOT, MOMENT)):
            if namespace:
                raise Conflict(f"RDS keeps no WAL of {self._name}, so it can't make a copy for {namespace}: set postgres_backup_days to 1 or more")
            return [self._load(target, restore_to, label, self._live) for target in targets]
        instance, at = self._instance(restore_to, label)
        origin = self._entered(instance, targets, label, at)
        if namespace:
            access = self._open(namespace, label, instance)
            return [Copy(label, namespace, f"the RDS instance {instance['DBInstanceIdentifier']}", at, access) for _ in targets]
        copies = [self._copy_back(target, label, origin, instance, at) for target in targets]
        self._instances.remove(label)
        return copies

    def finish(self, target: BackupTarget, copy: Copy) -> Copy:
        loaded, warnings = self._on(copy).reload(target.database)
        self._warn(warnings)
        return replace(copy, fingerprint=loaded)

    def fingerprint(self, target: BackupTarget, copy: Copy | None = None) -> Fingerprint:
        with self._ticker.during(f"Counting the rows of {target.database}"):
            if copy and copy.namespace:
                return self._on(copy).fingerprint(target.database)
            return self._live.fingerprint(name_of(target.database, copy.label) if copy else target.database)

    def check(self, target: BackupTarget, copy: Copy) -> list[str]:
        """A copy beside the live data was just loaded and compared. On an instance of its own, also load the newest dump, for the loss of the account."""
        if not copy.namespace:
            return []
        server, saved = self._on(copy), self._jobs.points(target)
        with self._ticker.during(f"Checking the indexes of {target.database}"):
            found = indexes.damage(server.psql, server.as_recovered(target.database), self._context.progress)
        if not saved:
            return [*found, f"the backup storage has no dump of {target.database}; run `backup.yml`"]
        try:
            at = self._load(target, saved[-1], "dump", server).at
        except (CommandFailed, Conflict) as error:
            if availability.is_missing(error):
                raise
            return [*found, f"the newest dump of {target.database} can't be restored: {error.message}"]
        late = at and self._context.clock.now() - at > self._context.store.given.settings.objectives.dumps_rpo
        return [*found, *([f"the newest dump of {target.database} is of {at:%Y-%m-%dT%H:%MZ}, older than dumps_rpo allows; see its CronJob"] if late else [])]

    def swap(self, target: BackupTarget, label: str, keep_as: str) -> None:
        self._live.swap(target.database, label, keep_as)

    def copies(self, target: BackupTarget) -> list[Copy]:
        found = {label: Copy(label, where=f"the RDS instance {each['DBInstanceIdentifier']}") for label, each in self._instances.copies()}
        return list((found | {copy.label: copy for copy in self._live.copies(target.database)}).values())

    def discard(self, target: BackupTarget, copy: Copy) -> None:
        self._instances.remove(copy.label)
        if not copy.namespace:
            self._live.discard(target.database, copy.label)

    # --- points

    def _snapshot(self, name: str) -> None:
        """Only a snapshot that is complete lets older ones expire."""
        live = settle.settled(self._aws, Request(self._name))
        its_tags = tags.mapping(live.get("TagList")) | {states.POINT_TAG: name}
        made = backups.take_snapshot(self._aws, self._name, states.snapshot_name(self._name, name, self._context.clock.now()), its_tags, SECONDS)
        for each in states.expired(self._name, backups.snapshots(self._aws, self._name), made, self._context.store.given.settings.keep):
            backups.delete_snapshot(self._aws, each.id)

    def _dump(self, target: BackupTarget, name: str) -> Point:
        dumps.ensure_login(self._jobs.client, self._live.psql, target, False)
        return self._jobs.save(target, dumps.source(target, self._result), name)

    def _remember(self, name: str, log: backups.Log, at: datetime) -> None:
        data = {key: f"{log.origin} {moment.isoformat()}" for key, moment in (self._named(log) | {name: at}).items()}
        self._jobs.client.apply(CONFIG_MAP, CONFIG_MAP.manifest(_NAMED, self._namespace, data=data), force=True)

    def _named(self, log: backups.Log | None) -> dict[str, datetime]:
        data = (self._jobs.client.get(CONFIG_MAP, self._namespace, _NAMED) or {}).get("data") or {}
        moments = {name: datetime.fromisoformat(text.split()[1]) for name, text in data.items() if log and text.split()[0] == log.origin}
        return {name: at for name, at in moments.items() if log and at >= log.first}

    def _log(self) -> backups.Log | None:
        return self._period.log(backups.logs(self._aws, self._name))

    def _snapshots(self, log: backups.Log | None) -> list[backups.Snapshot]:
        return self._period.snapshots(backups.snapshots(self._aws, self._name), log)

    def _end(self, log: backups.Log) -> datetime:
        """An instance that does not serve may never upload the rest of its log."""
        return max(log.last, self._context.clock.now()) if log.live and settle.status(self._instances.live()) in settle.SETTLED else log.last

    def _latest(self, targets: Sequence[BackupTarget]) -> list[tuple[list[BackupTarget], Point | datetime]]:
        """Group the targets by their latest state. A dump shows the moment at which it began, long before it was saved."""
        log, groups = self._log(), dict[Point | datetime, list[BackupTarget]]()
        log = replace(log, last=self._end(log)) if log else None
        snapshots = [states.of_snapshot("", each) for each in self._snapshots(log)]
        for target in targets:
            newest = [replace(each, at=dumps.Dump(self._context, target, each).rows()[0]) for each in self._jobs.points(target)[-1:]]
            if (state := states.latest(log, [*snapshots, *newest])) is None:
                raise NotFound(f"neither RDS nor the backup storage has a backup of {target.database}")
            groups.setdefault(state, []).append(target)
        return [(same, state) for state, same in groups.items()]

    # --- copies

    def _copy_back(self, target: BackupTarget, label: str, origin: Databases, instance: Instance, at: datetime) -> Copy:
        try:
            with self._ticker.during(f"Copying {target.database} to the live instance"):
                loaded, warnings = self._live.take(target.database, label, origin)
        except (CommandFailed, Conflict) as error:
            if availability.is_missing(error):
                raise
            host, secret = instance["Endpoint"]["Address"], instance["MasterUserSecret"]["SecretArn"]
            offer = f"The restored instance {host} has all data of {stamp(at)}; its password is in {secret}."
            raise type(error)(f"{error.message}\n{offer} AWS bills it until you delete it.", keeps_copy=True) from None
        self._warn(warnings)
        return Copy(label, "", f"the database {name_of(target.database, label)}", at, fingerprint=loaded)

    def _instance(self, restore_to: Point | datetime, label: str) -> tuple[Instance, datetime]:
        log = self._log()
        if isinstance(restore_to, Point) and restore_to.id.startswith(SNAPSHOT):
            if snapshot := next((each for each in self._snapshots(log) if SNAPSHOT + each.id == restore_to.id), None):
                return self._instances.from_snapshot(label, snapshot), snapshot.at
        elif log:
            at = (restore_to.at if isinstance(restore_to, Point) else restore_to).replace(microsecond=0)
            return self._instances.from_log(label, log, at), at
        raise NotFound(f"RDS no longer has this backup of {self._name}: `backup.yml -e list=true` shows the others")

    def _entered(self, instance: Instance, targets: Sequence[BackupTarget], label: str, at: datetime) -> Databases:
        """Log in with the managed password: RDS calls an instance available before it has set that."""
        server = self._at(instance["Endpoint"]["Address"], instance["MasterUserSecret"]["SecretArn"])
        names = wait.eventually(self._aws, server.names, lambda error: isinstance(error, CommandFailed), 300)
        if lacking := [target.database for target in targets if target.database not in names]:
            self._instances.remove(label)
            raise NotFound(f"{self._name} had no database {lacking[0]} at {stamp(at)}; choose a moment at which it existed")
        return server

    def _load(self, target: BackupTarget, point: Point, label: str, server: Databases) -> Copy:
        dump = dumps.Dump(self._context, target, point)
        at, saved = dump.rows()
        with self._ticker.during(f"Loading the dump of {target.database}"), dump.stream() as stream:
            self._warn(server.receive(target.database, label, stream))
        loaded = server.fingerprint(name := name_of(target.database, label))
        if different := differences(saved, loaded):
            server.discard(target.database, label)
            raise Conflict(f"the dump of {target.database} differs from its source in {', '.join(list(different)[:5])}; choose another restore point")
        return Copy(label, "", f"the database {name}", at, fingerprint=loaded)

    def _open(self, namespace: str, label: str, instance: Instance) -> dict[str, str]:
        """Let the pods of a closed namespace reach the copy, and no other address of the network: the live instance is among them."""
        host, port, pod = instance["Endpoint"]["Address"], instance["Endpoint"]["Port"], self._live.psql.pod
        address = self._run(execute.Target(pod.namespace, pod.name, pod.container), ["getent", "ahostsv4", host], 30).split()[0]
        egress = [{"ports": [{"port": port, "protocol": "TCP"}], "to": [{"ipBlock": {"cidr": f"{address}/32"}}]}]
        spec = {"podSelector": {}, "policyTypes": ["Egress"], "egress": egress}
        policy = NETWORK_POLICY.manifest(f"rds-{label}", namespace, spec=spec)
        self._jobs.client.apply(NETWORK_POLICY, policy, force=True)
        return {"host": host, "address": address, "secret_arn": instance["MasterUserSecret"]["SecretArn"]}

    def _warn(self, warnings: Sequence[str]) -> None:
        for each in warnings:
            self._context.progress(each)

    # --- servers

    def _on(self, copy: Copy) -> Databases:
        return self._at(copy.access["host"], copy.access["secret_arn"])

    def _at(self, host: str, secret_arn: str) -> Databases:
        """SQL runs in the client pod, for the live instance and for its copies."""
        given, kubeconfig = self._result["psql"], self._context.kubeconfig
        login = connection.administrator({**given["administrator"], "host": host, "secret_arn": secret_arn}, self._aws)
        psql = InPod(Pod(kubeconfig, self._namespace, given["pod"]), login, self._run, 24 * 3600)
        return Databases.in_pod(psql, self._context.progress)

    @cached_property
    def _live(self) -> Databases:
        if not self._result["secret_arn"].startswith("arn:"):
            raise NotReady(f"the instance {self._name} does not exist yet; run `site.yml`")
        return self._at(self._result["host"], self._result["secret_arn"])

    @cached_property
    def _period(self) -> states.Period:
        histories = self._context.store.chains()
        at = next(index for index, each in enumerate(histories) if each.name == self._context.store.history)
        return states.Period(*(each.began for each in histories[at : at + 2]))

    @cached_property
    def _instances(self) -> Instances:
        return Instances(self._aws, self._name)

    @cached_property
    def _aws(self) -> Aws:
        return connect(dict(self._context.params), self._context.progress)

    @cached_property
    def _run(self) -> execute.Execute:
        return execute.connect(self._context.kubeconfig)
