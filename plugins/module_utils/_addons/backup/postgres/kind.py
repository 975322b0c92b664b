# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kind ``postgres``: each database is a target, and all of them share one server, one log and one restored copy of that server."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from functools import cached_property

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import mark, older, pods, recovery, server
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.catalog import Catalog
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.databases import Databases
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.wal import Row, Wal
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.access import grant
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import (
    BackupContext,
    BackupTarget,
    Copy,
    Fingerprint,
    Kept,
    Point,
    RestoreTo,
    Survey,
)
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Conflict, NotFound, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import execute
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CLAIM, POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.staging import name_of
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import InPod, Login, Pod
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.sql import literal

_DAMAGED = "slipway.platform/damaged-backup"
_OLDER = "older"
_LOG_BYTES = 512 * MIB  # max_wal_size
_SAVE_SECONDS, _LIST_SECONDS = 180, 20


class Postgres:
    stops_services = False

    def __init__(self, context: BackupContext) -> None:
        self._context, self._result, self._ticker = context, context.results["postgres"], Ticker(context.progress)
        self._namespace: str = self._result["namespace"]

    def save(self, targets: Sequence[BackupTarget], name: str, *, quick: bool = False, prove: bool = False) -> list[Point]:
        """A quick point with a proof serves only the drill that asks for it, and is not listed."""
        if not (server.serves(pod := self._pod()) and server.current_chain(pod)):
            raise NotReady(f"PostgreSQL can't be saved: the pod {self._namespace}/{server.POD} does not run with backups; run `site.yml`")
        live = self._live
        if not (quick and prove):  # a drill must not repair what it tests
            with self._ticker.during("Saving PostgreSQL"):
                older.save(live, self._context.progress, quick=quick)
        with self._ticker.during("Counting the rows of PostgreSQL" if prove else "Archiving the WAL of PostgreSQL"):
            point, prints = mark.mark(live.psql, name, [target.database for target in targets] if prove else ())
            live.flush(_SAVE_SECONDS)
        if name and not (quick and prove):
            live.record(point)
        newest = live.read().backups[-1]
        if newest.damaged and not quick:
            raise CommandFailed(f"PostgreSQL is saved, but {_damage(newest.label)}")
        return [Point(target.name, point.at, name, point.id, newest.size, prints[target.database] if prove else None) for target in targets]

    def kept(self, targets: Sequence[BackupTarget], *, flush: bool = True, exact: bool = False) -> list[Kept]:
        log = self._wal(flush=flush, exact=exact)
        return [log.kept(target.name) if exact else log.catalog.kept(target.name, log.end) for target in targets]

    def survey(self, targets: Sequence[BackupTarget], namespace: str) -> list[Survey]:
        def recover(moment: datetime) -> None:
            try:
                self._recover((), moment, _OLDER, namespace)
            finally:
                pods.remove(self._client, namespace, _OLDER, patient=False)

        found = older.survey(self._live, self._wal(flush=False, exact=True), recover, self._context.clock.now())
        return [found for _ in targets]

    def _wal(self, *, flush: bool, exact: bool) -> Wal:
        pod, end = self._pod(), None
        asks = server.serves(pod) and server.current_chain(pod) == self._context.store.history
        if asks and flush:
            try:
                self._live.flush(_LIST_SECONDS)
            except CommandFailed as error:
                self._context.progress(error.message.splitlines()[0])
        if not asks:
            return Wal(*self._catalog(exact))
        found = self._live.read()
        if found.backups:
            with suppress(CommandFailed):
                end = self._live.archived(found)
                if end is None:  # a heartbeat came after the listing
                    end = self._live.archived(found := self._live.read())
        return Wal(found, self._live.rows(found) if exact else [], end)

    def restore(self, targets: Sequence[BackupTarget], restore_to: RestoreTo, label: str, namespace: str = "") -> list[Copy]:
        if namespace:
            tls, authority = pods.certificate(self._result["host"])
            at = self._recover(targets, restore_to, label, namespace, tls)
            pod = self._client.get(POD, namespace, name := pods.name_of(label)) or {}
            access = {"pod": name, "host": pod["status"]["podIP"], "ca.crt": authority}
            return [Copy(label, namespace, f"the pod {namespace}/{name}", at, access) for _ in targets]
        self._need_server()
        at = self._recover(targets, restore_to, label, self._namespace)
        try:
            prints = [self._copy_back(target.database, label) for target in targets]
        except (CommandFailed, Conflict) as error:
            if availability.is_missing(error):
                raise
            raise type(error)(f"{error.message}\n{self._offer(targets, label, at)}", keeps_copy=True) from None
        pods.remove(self._client, self._namespace, label, patient=False)
        places = [f"the database {name_of(target.database, label)}" for target in targets]
        return [Copy(label, "", where, at, fingerprint=each) for where, each in zip(places, prints, strict=True)]

    def finish(self, target: BackupTarget, copy: Copy) -> Copy:
        loaded, warnings = self._databases(copy.namespace, pods.name_of(copy.label)).reload(target.database)
        for warning in warnings:
            self._context.progress(warning)
        return replace(copy, fingerprint=loaded)

    def fingerprint(self, target: BackupTarget, copy: Copy | None = None) -> Fingerprint:
        with self._ticker.during(f"Counting the rows of {target.database}"):
            if copy and copy.namespace:
                return self._databases(copy.namespace, pods.name_of(copy.label)).fingerprint(target.database)
            return self._beside.fingerprint(name_of(target.database, copy.label) if copy else target.database)

    def check(self, target: BackupTarget, copy: Copy) -> list[str]:
        """A copy beside the live data was just loaded, with new indexes."""
        if not copy.namespace:
            return []
        name = pods.name_of(copy.label)
        damaged = (self._client.get(POD, copy.namespace, name) or {}).get("metadata", {}).get("annotations", {}).get(_DAMAGED)
        with self._ticker.during(f"Checking the indexes of {target.database}"):
            scratch = self._databases(copy.namespace, name)
            found = server.damage(scratch.psql, scratch.as_recovered(target.database))
        return [*found, *([_damage(damaged)] if damaged else [])]

    def swap(self, target: BackupTarget, label: str, keep_as: str) -> None:
        self._beside.swap(target.database, label, keep_as)

    def copies(self, target: BackupTarget) -> list[Copy]:
        found = {label: Copy(label, where=f"the pod {self._namespace}/{pods.name_of(label)}") for label in pods.labels(self._client, self._namespace)}
        return list((found | {copy.label: copy for copy in self._beside.copies(target.database)}).values())

    def discard(self, target: BackupTarget, copy: Copy) -> None:
        pods.remove(self._client, copy.namespace or self._namespace, copy.label)
        if not copy.namespace:
            self._beside.discard(target.database, copy.label)

    def absent(self) -> bool:
        """Tell whether the server has no claim, or refuses to start because its volume is empty."""
        return self._client.get(CLAIM, self._namespace, server.CLAIM) is None or server.refused(self._pod())

    def _recover(self, targets: Sequence[BackupTarget], restore_to: RestoreTo, label: str, namespace: str, tls: bytes = b"") -> datetime:
        """Start a restored server, and return the moment that it shows."""
        # A drill first proves that a pod of its own can list the store.
        found, _ = self._pods(namespace).read(self._result["image"]) if tls else self._catalog()
        plan = found.plan(restore_to)
        image = self._result["image"] if str(plan.major) == self._result["engine_version"] else plan.backup.image
        damaged = {_DAMAGED: found.backups[-1].label} if found.backups[-1].damaged else {}
        size = plan.backup.size * (2 if tls else 1)  # a drill loads each database beside itself
        wish = pods.Wish(label, image, recovery.command(plan, "serve"), size=size, tls=tls, annotations=damaged)
        with self._ticker.during(plan.doing):
            at = recovery.reached(self._pods(namespace).recover(wish, plan), plan)
        names = self._databases(namespace, pods.name_of(label)).names()
        if lacking := [target.database for target in targets if target.database not in names]:
            pods.remove(self._client, namespace, label, patient=False)
            raise NotFound(f"the server had no database {lacking[0]} at {stamp(at)}; choose a moment at which it existed")
        return at

    def _offer(self, targets: Sequence[BackupTarget], label: str, at: datetime) -> str:
        kubectl = Kubectl.find(self._context.kubeconfig, self._namespace, self._context.progress)
        inside = shlex.join(kubectl.argv("exec", "-i", pods.name_of(label)))
        lines = [f"The restored server has all data of {stamp(at)}, and runs for a day, or until the next restore."]
        for name in (shlex.quote(target.database) for target in targets):
            lines.append(f"  to read it: {inside} -t -- psql {name}")
            lines.append(f"  to dump it, fix the dump, and load that: {inside} -- pg_dump {name} >{name}.sql")
        return "\n".join(lines)

    def _copy_back(self, database: str, label: str) -> Fingerprint:
        """Copy a database from the restored server to the live one, and compare the two."""
        origin, beside = self._databases(self._namespace, pods.name_of(label)), self._beside
        beside.discard(database, label)
        size, free = int(origin.psql(f"SELECT pg_database_size({literal(database)});\n")), self._live.free()
        if (needed := size + min(size, _LOG_BYTES)) > free:  # a full volume would stop all databases
            room = f"needs {needed // MIB:,} MiB with its WAL, but the volume has {free // MIB:,} MiB free"
            raise Conflict(f"a copy of {database} {room}: enlarge the claim {self._namespace}/{server.CLAIM}. Nothing was changed")
        with self._ticker.during(f"Copying {database} ({size // MIB:,} MiB) to the live server"):
            loaded, warnings = beside.take(database, label, origin)
        for warning in warnings:
            self._context.progress(warning)
        return loaded

    def _catalog(self, exact: bool = False) -> tuple[Catalog, list[Row]]:
        """The live pod saves the time for another one."""
        if server.current_chain(self._pod()) == self._context.store.history:
            return (found := self._live.read()), self._live.rows(found) if exact else []
        if server.REPOSITORY not in self._context.store.repositories():
            return Catalog(), []
        return self._pods(self._namespace).read(self._result["image"], exact)

    def _need_server(self) -> None:
        if not server.serves(self._pod()):
            step = "`restore.yml`, without a service, brings back the whole server" if self.absent() else "run `site.yml`"
            raise NotReady(f"the pod {self._namespace}/{server.POD} does not serve; {step}")

    def _pod(self) -> Object | None:
        return self._client.get(POD, self._namespace, server.POD)

    def _pods(self, namespace: str) -> pods.Pods:
        access = grant(self._context.store, namespace, server.REPOSITORY, "pgbackrest", read_only=True)
        context = self._context
        login_file, patches = context.results["registry"].get("pull_secret_file", ""), context.params.get("patches")
        return pods.Pods(self._client, self._run, namespace, access, login_file, context.progress, patches)

    def _psql(self, namespace: str, pod: str) -> InPod:
        return InPod(Pod(self._context.kubeconfig, namespace, pod), Login(), self._run, server.SECONDS)

    def _databases(self, namespace: str, pod: str) -> Databases:
        return Databases.in_pod(self._psql(namespace, pod), self._context.progress)

    @property
    def _beside(self) -> Databases:
        self._need_server()
        return self._databases(self._namespace, server.POD)

    @property
    def _live(self) -> server.Server:
        return server.Server(self._psql(self._namespace, server.POD))

    @cached_property
    def _client(self) -> Client:
        return Client.open(self._context.kubeconfig)

    @cached_property
    def _run(self) -> execute.Execute:
        return execute.connect(self._context.kubeconfig)


def _damage(label: str) -> str:
    return f"the backup {label} has damaged pages of the live server, so no older one expires; see docs/runbooks/BackupDamagedPage.md"
