# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a rebuild, between which playbooks/rebuild.yml runs the roles. Each can be repeated, and none writes to the history that it reads."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from functools import cache, cached_property
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import notes, point_in_time
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.notes import Plan
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import journal, side_by_side, tell
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.services import Services
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.swap import Swaps
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import choose, images, live, losses, save
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.cluster_access import ClusterAccess
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.contents import State, moved
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.saved import Saved
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.store import Store, opened, remembered
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget, kept_of
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import migrations
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import checkout
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.choose import Chosen, as_released
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.release_state import ReleaseState
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import spec_store
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import images_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import versions
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import documents, history


@dataclass(frozen=True)
class Result:
    """``plan``: for the later steps; empty if there is nothing to do. ``change``: a phrase for the question.

    ``serving``: the saved release, as ``deployed_info`` describes one. ``results_of_roles``: the saved results of the roles that a rebuild does not run first.
    """

    changed: bool = True
    plan: dict[str, Any] = field(default_factory=dict)
    change: str = ""
    serving: Chosen = field(default_factory=Chosen)
    results_of_roles: dict[str, Any] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Accepted:
    """The person's consent to targets without any backup, and to copies with damage."""

    empty: bool = False
    damaged: bool = False


def plan(place: ClusterAccess, to: str, name: str) -> Result:
    """Choose what comes back, and show it. This only reads."""
    asked = {"to": "" if to == point_in_time.LATEST else to, "history": name}
    wanted, cluster = point_in_time.read(to or point_in_time.LATEST, utc_now()), _cluster_if_any(place)
    store, noted = opened(place.given, place.progress), notes.read(cluster)
    if name:
        store.at(name)
    lost = losses.lost(noted.holders, losses.holders(place, cluster.client)) if cluster and noted.holders and not noted.unfinished else []
    begun = noted.plan
    if begun and not lost and (asked == begun.asked or not any(asked.values())):
        place.progress(f"A rebuild from the backup chain {begun.history} has not ended; this run finishes it")
        return Result(False, asdict(begun), f"finish the rebuild of {place.backend.environment}")
    saved = cache(lambda each: Saved(store.at(each)))
    empty = _had_no_data(place, noted, store)
    catalog = choose.RecoveryCatalog([each.name for each in store.chains()], store.history, lambda each: saved(each).snapshots(), noted, empty, lost)
    source = choose.source(catalog, name, wanted)
    if source is None:
        place.progress("No data is absent. To return to earlier data, add -e to=... or -e history=NAME; for one service, use them with -e service=NAME")
        return Result(False)
    state, to = saved(source.history).load(source.snapshot.id), wanted if isinstance(wanted, str) else point_in_time.written(wanted)
    made = Plan(source.history, source.snapshot.id, to, asked, over=source.over, fresh=empty)
    made = _with_targets(place, made, _returning(place, made, state, source.only))
    if not empty:  # the services run, so a wrong moment must be known before they stop
        Rebuild(place, made).restore_to(False)
    for line in _described(place, made, source, state, catalog):
        place.progress(line)
    what = "the whole environment" if source.only is None else ", ".join(source.only)
    return Result(False, asdict(made), f"bring back {what} from the backup chain {made.history}")


def _had_no_data(place: ClusterAccess, noted: notes.Notes, store: Store) -> bool:
    """Tell whether the cluster was empty before the rebuild. Raise if it has data that the store lacks."""
    if noted.plan and noted.unfinished:
        return noted.plan.fresh
    empty = losses.is_empty(place, noted)
    if not empty and not store.history:
        unsaved = f"{place.backend.environment} has data that was never saved to this backup storage"
        raise Conflict(f"{unsaved}, and a rebuild would replace it: first run {place.command('site')}")
    return empty


def _cluster_if_any(place: ClusterAccess) -> documents.Store | None:
    try:
        return place.cluster
    except Unreachable as error:
        remove = f"remove it with {place.command('teardown', save='false')}" if place.backend.provider != "existing" else "name a new one in cluster_kubeconfig"
        raise Unreachable(f"{error.message}\nSo it is unknown which data is lost. Bring the cluster back, or {remove}; then repeat this command.") from None


def _returning(place: ClusterAccess, made: Plan, state: State, only: Sequence[str] | None) -> list[BackupTarget]:
    targets = [target for target in state.targets if only is None or target.name in only]
    if made.fresh and not any(made.asked.values()) and place.rds_name and losses.has_instance(place):
        # RDS has outlived the cluster, and is newer than any backup.
        return [target for target in targets if target.kind != "rds"]
    return targets


def _with_targets(place: ClusterAccess, made: Plan, targets: Sequence[BackupTarget]) -> Plan:
    server = [target for target in targets if target.kind == "postgres"]
    absent = server and (place.cluster is None or losses.lacks_server(place.cluster.client, server[0]))
    # An attempt with another moment may have left all or half of a server in a new cluster. Its databases are then swapped, too.
    recovers = bool(absent or (server and made.fresh))
    keeps = not made.fresh or any(losses.exists(place, target) for target in targets)
    return replace(made, parts=[target.name for target in targets], server=[target.name for target in server if absent], recovers=recovers, keeps=keeps)


def _described(place: ClusterAccess, made: Plan, source: choose.Source, state: State, catalog: choose.RecoveryCatalog) -> list[str]:
    goal = "the last backup" if made.to == point_in_time.LATEST else made.to
    serving = history.current(state.revisions)
    lines = [f"From the backup chain {made.history} in {place.given.settings.store.location}:"]
    lines += [f"  {target.name} ({target.kind}) {f'returns to {goal}' if target.name in made.parts else 'stays as it is'}" for target in state.targets]
    if made.over:
        lines.append(f"  the secrets, the records and the CA return to {tell.when(source.snapshot.at)}")
        lines += [f"  {name} runs {each.label}" for name, each in versions(serving.manifests if serving else ()).items()]
    lines.append("Changes after that backup are lost." if made.to == point_in_time.LATEST else "Changes after that are lost.")
    if not made.fresh:
        lines.append("The services stop when the copies are checked, until their data is back.")
        lines.append("Data that exists now is kept as a copy, and today's secrets stay in the backup storage.")
    if others := [name for name in reversed(catalog.histories) if name not in (made.history, catalog.current)]:
        lines.append(f"Other backup chains, for -e history=NAME: {', '.join(others[:5])}")
    return lines


@dataclass(frozen=True)
class Rebuild:
    place: ClusterAccess
    plan: Plan

    @cached_property
    def _store(self) -> Store:
        return opened(self.place.given, self.place.progress).at(self.plan.history)

    @cached_property
    def _saved(self) -> Saved:
        return Saved(self._store)

    @cached_property
    def _state(self) -> State:
        state, newest = self._saved.load(self.plan.snapshot), self._saved.snapshots()[-1].id
        state = state if newest == self.plan.snapshot else live.with_records_of(state, self._saved.load(newest))
        return moved(state, self.place.context(None).results.get("registry", {}).get("host", ""))

    @property
    def _cluster(self) -> documents.Store:
        if self.place.cluster is None:
            raise Unreachable(f"the cluster of {self.place.backend.environment} is gone: repeat this command")
        return self.place.cluster

    @property
    def _swapped(self) -> list[BackupTarget]:
        """The targets that come back beside the live data, as the roles declare them now."""
        now = {(target.kind, target.name): target for target in self.place.targets}
        return [now.get((target.kind, target.name), target) for target in self._state.targets if target.name in {*self.plan.parts} - {*self.plan.server}]

    def _note(self, **changes: Any) -> None:
        begun = self._begun() or self.plan
        notes.write(self._cluster, replace(notes.read(self._cluster), plan=replace(begun, **changes)))

    def _begun(self) -> Plan | None:
        """Return the cluster's note of this rebuild."""
        noted = notes.read(self._cluster).plan
        same = noted and replace(noted, swap=self.plan.swap, early=self.plan.early, restored=self.plan.restored) == self.plan
        return noted if same else None

    @property
    def _swaps(self) -> Swaps:
        place, cluster = self.place, self._cluster
        services = Services(cluster.client, place.backend.services_namespace, place.progress)
        return Swaps(place.context(self._store), journal.Journal(cluster), services)

    def files(
        self,
        request: save.Request,
        scope: Mapping[str, Any],
        services: Sequence[Mapping[str, Any]],
        registry_dir: str,
        accepted: Accepted,
    ) -> Result:
        """Bring back the files of this machine, which the registry and the cluster need to start.

        In an environment that runs, first make and check the copies. If that fails, the rebuild has not begun.
        """
        warnings, runs = [], bool(self.place.cluster and not self.plan.fresh)
        if runs and self.plan.over and not notes.read(self._cluster).plan:
            warnings += save.save(self.place, request, False).warnings
        if registry_dir and self.plan.over and not self.plan.restored:
            self._saved.restore_images(Path(registry_dir))
        if runs and not self._begun():
            # Only the roles can make a server or a login that is gone.
            standing = [target for target in self._swapped if target in self.place.targets and losses.exists(self.place, target)]
            early = self._prepare(standing, accepted)[0]
            self._note(early=early.name if early else "")
        elif self.place.cluster:
            self._note()
        if not self.plan.restored:
            warnings += live.put_files(self.place, self._state, request.key_files, Path(scope["ledger"]), self.plan.over)
        return replace(self._released(scope, services), warnings=warnings)

    def records(self) -> Result:
        """Bring back secrets and records, before any role would make new ones."""
        if self.plan.restored:
            return Result(False)
        self._note()
        # A shared cluster outlives its environments. And the log of the empty instance that replaces a lost one would be the newest of the history.
        anew = self.plan.fresh or any(target.kind == "rds" and not losses.exists(self.place, target) for target in self._swapped)
        if anew and remembered(self.place.given).history == self.plan.history:
            self._store.begin_chain()
        client, namespace = self._cluster.client, self.place.backend.services_namespace
        migrations.forget(client, namespace)
        running = versions(history.standing(history.read(client, namespace, namespace)))
        with_swapped_data = {name for target in self._swapped for name in target.services}
        names = sorted(with_swapped_data.union(running if self.plan.over else ()))
        if names and not self.plan.fresh:
            Services(client, namespace, self.place.progress).remove(names)
        return Result(warnings=list(live.put_state(self.place, self._cluster, self._state, self.plan.over)))

    def restore_to(self, strict: bool) -> dict[str, Any]:
        """Return the state to restore of each target. Without ``strict``, leave out the targets that have no backup at all."""
        context, wanted = self.place.context(self._store), point_in_time.read(self.plan.to, utc_now())
        found = kept_of(self._swapped, context)
        if not (self.plan.fresh or any(self.plan.asked.values())):
            found = {target.name: losses.before(self._cluster.client, target, found[target.name]) for target in self._swapped}
        unsaved = [name for name, each in found.items() if not each.points and not each.span]
        if unsaved and strict:
            again = self.place.command("restore", **self.plan.asked, start="empty")
            raise InvalidInput(f"the backup chain {self.plan.history} has no backup of {', '.join(unsaved)}\n  next:  {again}  # go on without that data")
        return {name: point_in_time.restore_to(wanted, each, name) for name, each in found.items() if name not in unsaved}

    def _prepare(self, targets: Sequence[BackupTarget], accepted: Accepted) -> tuple[journal.Swap | None, list[str]]:
        """Make and check the copies. Return their swap, if any target has a backup, and warnings."""
        found = self.restore_to(not accepted.empty) if targets else {}
        warnings = [f"{target.name} has no backup, and is left as it is" for target in targets if target.name not in found]
        if not (saved := [target for target in targets if target.name in found]):
            return None, warnings
        action = f"bring back {', '.join(target.name for target in saved)} from the backup chain {self.plan.history}"
        request = side_by_side.Request("", self.plan.asked["to"], history=self.plan.asked["history"])
        return side_by_side.prepare(self._swaps, request, side_by_side.Plan(saved, action, found, []), accepted.damaged), warnings

    def data(self, accepted: Accepted) -> Result:
        """Swap the copies in, and restore the targets that had none yet. Their services do not run."""
        if self.plan.restored:
            return Result(False)
        swaps, begun, warnings = self._swaps, notes.read(self._cluster).plan or self.plan, list[str]()
        done = [
            swap if swap.state == journal.DONE else swaps.carry_out(swap)
            for swap in swaps.journal.read()
            if swap.name in (begun.early, begun.swap)  # of this rebuild
        ]
        if not any(swap.name == begun.swap for swap in done):
            rest = [target for target in self._swapped if not any(swap.touches([target]) for swap in done)]
            late, warnings = self._prepare(rest, accepted)
            if late:
                self._note(swap=late.name)
                done.append(swaps.carry_out(late))
        noted = notes.read(self._cluster)
        notes.write(self._cluster, replace(noted, holders={}, plan=replace(self.plan, restored=True)))
        for swap in done:
            self._tidy(swaps, swap)
        return Result(warnings=warnings)

    def _tidy(self, swaps: Swaps, swap: journal.Swap) -> None:
        # A lost claim leaves no old data. Without ``keeps``, the roles have just made the servers, and no service has written to them.
        labels = (copy.label for kind, target in swaps.each(swap.targets) for copy in kind.copies(target))
        if not (self.plan.keeps and swap.name in labels):
            swaps.delete(swap)
            return
        for line in tell.kept_copies([swap], self.place.option["commands"]):
            self.place.progress(line)

    def images(self, request: save.Request, scope: Mapping[str, Any], services: Sequence[Mapping[str, Any]]) -> Result:
        """Make sure that the registry has the released images."""
        revisions = self._revisions()
        serving = history.current(revisions)
        try:
            running = images_of(serving.manifests if serving else ())
            warnings = images.fetch(images.released(revisions, request.hosts), running, self.place.given.settings.registry, request.access)
        except SlipwayError as error:
            step = "The data is back. Push the image again and repeat this command, or release another version with site.yml or promote.yml."
            raise type(error)(f"{error.message}\n{step}") from None
        return replace(self._released(scope, services), warnings=warnings)

    def finish(self, request: save.Request) -> Result:
        """Save all into the cluster's own history. The state comes last, because it makes that history the one for the next rebuild."""
        done = save.save(self.place, request, False, f"rebuilt-{utc_now():%Y%m%d-%H%M%S}")
        noted = notes.read(self._cluster)
        other = self.plan.history != noted.history
        notes.write(self._cluster, replace(noted, plan=None, rebuilt=True, emptied=() if other else noted.emptied))
        if other:
            self.place.progress(f"Backups now go to the backup chain {noted.history}. For a moment before now, add -e history={self.plan.history} to a restore")
        return Result(warnings=done.warnings)

    def _revisions(self) -> Sequence[history.Revision]:
        namespace, cluster = self.place.backend.services_namespace, self.place.cluster
        here = history.read(cluster.client, namespace, namespace) if cluster and (self.plan.restored or not self.plan.over) else []
        return [each for each in here if each.status != history.PENDING] or self._state.revisions

    def _released(self, scope: Mapping[str, Any], services: Sequence[Mapping[str, Any]]) -> Result:
        own = self.place.cluster if self.plan.restored or not self.plan.over else None
        state = ReleaseState(scope, None, spec_store.Kept(own, self.place.backend.state_dir), self._revisions())
        results = {f"{role}_result": self._state.results[role] for role in ("image", "release") if role in self._state.results and self.plan.over}
        return Result(serving=as_released(state, checkout.listed(services, Path(scope["project_dir"]))), results_of_roles=results)
