# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules backup_save, backup_info, backup_restore and backup_copy."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import notes, point_in_time
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.context import context_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import journal, save, side_by_side, tell, version
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.choose import chosen
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.journal import DONE, Swap
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore.swap import Swaps
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext, Kept, Point, declared, kept_of
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotReady, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import CheckModeMessage, Progress
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import migrations
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.migrated import Known, is_migration
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of
from ansible_collections.slipway.platform.plugins.module_utils._data.schema import record
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import aftermath, gitops_repository
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.migrating import refuse_unknown
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store


@dataclass(frozen=True)
class Saved:
    points: list[dict[str, Any]]
    changed: bool
    way_back: str = ""


@dataclass(frozen=True)
class Listed:
    parts: list[dict[str, Any]]
    lines: list[str]
    changed: bool = False


@dataclass(frozen=True)
class Prepared:
    change: str
    name: str = ""
    revision: str = ""
    changed: bool = True


@dataclass(frozen=True)
class Handled:
    changed: bool
    lines: list[str] = field(default_factory=list)


def backup_save(params: dict[str, Any], check_mode: bool, progress: Progress) -> Saved:
    if params["release"] is not None:
        refuse_unknown(params.get("migrate_again") or (), params["release"])
        return _before_migrations(params | {"environment": {**params["environment"], "history": ""}}, check_mode, progress)
    if params["environment"].get("history"):
        raise InvalidInput(
            "a new restore point belongs to the current backup chain: leave out `history`; "
            "`backup.yml -e list=true -e history=NAME` shows the restore points of another one"
        )
    context = context_of(params["environment"], progress)
    name = save.point_name(params["point"], context.clock.now())
    targets = [target for target in chosen(declared(context.results), params["service"], params["resource"]) if not target.dispensable]
    # With two points of one name, a restore could take the one that came after the damage.
    taken = [point for kept in (kept_of(targets, context) if params["point"] else {}).values() for point in kept.points if point.name == name]
    if taken:
        raise InvalidInput(f"{taken[0].target} has a restore point {name} already, of {tell.when(taken[0].at)}: choose another name")
    if check_mode or not targets:
        names = ", ".join(target.name for target in targets)
        planned = CheckModeMessage(f"Would save {names} as the restore point {name}")
        progress(planned if targets else "No service has data to save")
        return Saved([], bool(targets))
    context.store.check_room()
    points = save.save(context, targets, name, params["quick"])
    progress(f"Saved {', '.join(point.target for point in points)} as the restore point {name}")
    return Saved(list(map(_plain, points)), True)


def _before_migrations(params: dict[str, Any], check_mode: bool, progress: Progress) -> Saved:
    context = context_of(params["environment"], progress, with_store=False)
    revisions, known = _earlier(context, params)
    wanted = save.migrating(revisions, params["release"], declared(context.results), known)
    if check_mode or not wanted:
        return Saved([], bool(wanted))
    targets, serving = list({target.name: target for same in wanted.values() for target in same}.values()), history.current(revisions)
    prefix = f"migration-after-{serving.number if serving else 0}-"
    try:
        context = context_of(params["environment"], progress)
        points = save.save(context, targets, f"{prefix}{context.clock.now():%Y%m%d-%H%M%S}", quick=True, early=True)
        # An earlier attempt may have left half of its changes.
        tried = kept_of(targets, context) if revisions[-1] is not serving else {}
    except SlipwayError as error:
        step = "Fix that, or release without a restore point: add -e unsaved=true"
        raise type(error)(f"nothing was released, because the data can't be saved before its migration: {error.message}\n{step}") from None
    lines = []
    for service, same in wanted.items():
        if own := [point for point in points if any(point.target == target.name for target in same)]:
            progress(f"Set the restore point {own[0].name} before the migration of {service}")
            _note_point(context, params, service, own[0].name)
            earlier = [point.name for point in tried.get(own[0].target, Kept()).points if point.name.startswith(prefix) and point.name != own[0].name]
            for name, before in [(own[0].name, "this migration"), *((name, "the first attempt") for name in earlier[:1])]:
                command = tell.command(_commands(context), "restore", service=service, to=name)
                lines.append(aftermath.offer(service, before, command))
    return Saved(list(map(_plain, points)), bool(points), "\n  ".join(lines))


def _earlier(context: BackupContext, params: Mapping[str, Any]) -> tuple[list[history.Revision], Known | None]:
    """Return the earlier releases and their migrations. With GitOps, the files stand for the release that serves."""
    manifests = gitops_repository.services_in(Path(params["gitops"])) if params.get("gitops") else []
    if manifests:
        return [history.Revision(0, history.DEPLOYED, "", tuple(manifests))], None
    revisions = _revisions(context) if context.kubeconfig.is_file() else []
    return revisions, _known(context, params) if revisions else None


def _note_point(context: BackupContext, params: Mapping[str, Any], service: str, name: str) -> None:
    """Let a later rollback name this restore point."""
    client, namespace = Swaps.of(context).services.client, context.params["services_namespace"]
    for job in (each for each in params["release"] if is_migration(each) and service_of(each) == service):
        with suppress(InvalidInput, Conflict):  # the release tells of a record that it can't read
            record.note_point(client, namespace, service, job["metadata"]["name"], name)


def backup_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> Listed:
    context = context_of(params["environment"], progress)
    targets = chosen(declared(context.results), params["service"], params["resource"])
    kept = kept_of(targets, context, exact=True)
    swaps = [swap for swap in Swaps.of(context).journal.read() if not params["service"] or swap.touches(targets)]
    lines = _shown([*tell.points(targets, kept, whole=bool(params["service"])), *tell.kept_copies(swaps, _commands(context))], progress)
    return Listed([_listed(name, each) for name, each in kept.items()], lines)


def _listed(name: str, kept: Kept) -> dict[str, Any]:
    log = {"span": [*map(point_in_time.written, kept.span or ())], "ranges": [[*map(point_in_time.written, each)] for each in tell.ranges(kept)]}
    return {"name": name, **log, "points": [*map(_plain, kept.points)], "lost": list(kept.lost)}


def backup_restore(params: dict[str, Any], check_mode: bool, progress: Progress) -> Prepared:
    request = side_by_side.Request(params["service"], params["to"].strip(), params["resource"], params["environment"].get("history") or "")
    if not request.service:
        raise InvalidInput("service is empty: name the service whose data is to return. Leave the variable out only to rebuild the whole environment")
    if not request.to:
        raise InvalidInput(f"to is missing: add -e to=..., and {point_in_time.FORMS}. To see the restore points, run `backup.yml -e list=true`")
    swaps = Swaps.of(context_of(params["environment"], progress, with_store=False))
    if begun := swaps.interrupted(side_by_side.PLAYBOOK, asdict(request)):
        return _resumed(swaps, begun, check_mode)
    wanted = point_in_time.read(request.to, swaps.context.clock.now())
    swaps = swaps if request.returns else Swaps.of(context_of(params["environment"], progress))
    planned = side_by_side.plan(swaps, request, wanted)
    back = _version(swaps.context, request, planned, params)
    planned = replace(planned, action=planned.action + back.action)
    _shown([*planned.lines, *back.lines], progress)
    if check_mode:
        progress(CheckModeMessage(f"Would {planned.action}"))
        return Prepared(planned.action, revision=back.revision)
    return Prepared(planned.action, side_by_side.prepare(swaps, request, planned, params["damaged"]).name, back.revision)


def _version(
    context: BackupContext,
    request: side_by_side.Request,
    planned: side_by_side.Plan,
    params: Mapping[str, Any],
) -> version.Return:
    if params["gitops"]:
        command = tell.command(_commands(context), "promote", rollback="true", version="VERSION")
        line = f"With GitOps, the version stays. If another one served then, return to it first: {command}"
        return version.Return(lines=[] if params["keep_version"] else [line])
    assert planned.moment is not None  # only a rebuild plans without one
    restored = version.Restored(planned.targets, declared(context.results), planned.moment, request.to)
    return version.choose(_revisions(context), restored, params["keep_version"])


def _resumed(swaps: Swaps, begun: Swap, check_mode: bool) -> Prepared:
    swaps.context.progress(tell.resumed(begun.action, check_mode))
    if not (check_mode or begun.stopped):  # stopped services have written nothing since the comparison, and should not wait for another
        side_by_side.compare(swaps, begun, {})
    return Prepared(begun.action, begun.name)


def backup_copy(params: dict[str, Any], check_mode: bool, progress: Progress) -> Handled:
    if params["step"] == "list" and not Store.of(params["environment"]["state"]):
        return Handled(False)
    swaps = Swaps.of(context_of(params["environment"], progress, with_store=False))
    if params["step"] == "list":
        return Handled(False, _shown(tell.kept_copies(swaps.journal.read(), _commands(swaps.context)), progress))
    if params["step"] == "record":
        return Handled(True, [] if check_mode else _recorded(swaps, params["name"], params["database"]))
    swap = swaps.named(params["name"])
    if params["step"] == "delete":
        swaps.check_unused(swap)
    if check_mode:
        return Handled(True)
    if params["step"] == "version":
        services = swaps.services
        changed = version.go_back(services.client, services.namespace, params["revision"], params["author"], progress)
        return Handled(changed)
    if params["step"] == "swap":
        return Handled(True, _swapped(swaps, swap))
    with Ticker(progress).during(f"Deleting a copy of {swap.names}"):
        (swaps.delete if params["step"] == "delete" else swaps.drop)(swap)
    return Handled(True)


def _recorded(swaps: Swaps, name: str, database: str) -> list[str]:
    """Note the old data that a load has kept, as that of a finished restore."""
    targets = [target for target in declared(swaps.context.results) if (target.role, target.database) == ("postgres", database)]
    swap = Swap(name, journal.label_of_new(name), targets, f"load a dump into {database}", "load", {}, DONE)
    return _shown(tell.kept_copies([swaps.journal.write(swap)], _commands(swaps.context)), swaps.context.progress)


def _swapped(swaps: Swaps, swap: Swap) -> list[str]:
    with Ticker(swaps.context.progress).during(f"Swapping {swap.names}"):
        done = swaps.carry_out(swap)
    lines = _shown([f"Done: {done.action}", *tell.kept_copies([done], _commands(swaps.context))], swaps.context.progress)
    try:
        swaps.services.wait(done.stopped)
    except NotReady as error:
        raise NotReady(f"the data was replaced, but a service does not start with it: {error.message}", **error.facts) from None
    return lines


def _revisions(context: BackupContext) -> list[history.Revision]:
    namespace = context.params["services_namespace"]
    return list(history.read(Swaps.of(context).services.client, namespace, namespace))


def _known(context: BackupContext, params: Mapping[str, Any]) -> Known | None:
    """Return the migrations in the cluster, if they matter. A rebuild has just taken its data from the store, and must not wait for a point of it."""
    store = Store.of(context.params["state"]) if any(map(is_migration, params["release"])) else None
    if not store or notes.read(store).plan:
        return None
    namespace = context.params["services_namespace"]
    released = history.jobs(history.read(store.client, namespace, namespace))
    return migrations.look(store.client, namespace, params.get("migrate_again") or (), released)


def _commands(context: BackupContext) -> Mapping[str, str]:
    return context.params.get("commands") or {}


def _plain(point: Point) -> dict[str, Any]:
    return {"part": point.target, "at": point_in_time.written(point.at), "name": point.name, "size": point.size}


def _shown(lines: Iterable[str], progress: Progress) -> list[str]:
    for line in (shown := list(lines)):
        progress(line)
    return shown
