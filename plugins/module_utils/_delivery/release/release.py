# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Release the whole set of an environment as one revision, and restore the services that it changes if it fails.

A new release, the return after a failure and the return on demand all use the same ``apply``.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, NotFound, NotReady, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress, check_mode_message_if
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import apply as engine
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts, plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import cutover, guard, migrating, provided, served
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision

_FAILURES = (Conflict, Denied, InvalidInput, NotFound, NotReady, Unreachable)
"""Errors after which a run restores. A run that has lost the environment's Lease, for example, has no failed release: it must only stop."""


@dataclass(frozen=True)
class Request:
    """``apply`` contains the set. ``secrets`` are delivered separately and never stored in the history.

    ``revision``: empty to release these manifests; ``previous`` or a number to go back, and then the set's manifests are ignored.
    ``forcing``: the command that runs a migration which the release leaves out. ``asking``: None to ask no service.
    """

    apply: plan.Request
    secrets: tuple[Object, ...] = ()
    revision: str = ""
    author: str = ""
    forcing: str = migrating.COMMAND
    asking: guard.Settings | None = None


@dataclass(frozen=True)
class Result(engine.Result):
    """``revision``: the one that serves now (or would, in check mode). ``restores``: the revision whose manifests it restored, 0 if none.

    ``summary``: the last lines of a rollback, or of a look at rollouts. ``answers``: those of each address.
    """

    revision: int = 0
    restores: int = 0
    summary: list[str] = field(default_factory=list)
    answers: list[dict[str, Any]] = field(default_factory=list)


@dataclass(frozen=True)
class _Served:
    """``number``: the revision that serves. ``fresh``: it is a new one."""

    applied: engine.Result
    number: int
    fresh: bool
    health: guard.HealthReport = field(default_factory=guard.HealthReport)


@dataclass(frozen=True)
class Beside:
    """The ``rollouts`` that go on beside a release.

    ``admit(revisions, rollouts, parts of the release, manifests)`` returns the manifests with the NetworkPolicies that these rollouts need.
    """

    rollouts: Sequence[Revision] = ()
    admit: Callable[[Sequence[Revision], Sequence[Revision], frozenset[str], Sequence[Object]], Sequence[Object]] = lambda _r, _o, _p, manifests: manifests


def release(client: Client, request: Request, progress: Progress, beside: Beside | None = None) -> Result:
    """Release the manifests or an earlier revision. A release identical to the current one creates no new revision. Rollouts end, unless they are ``beside``.

    If the apply fails, restore the services that it changes and raise the apply's own error. Its text says whether the restore succeeded.
    """
    started, sent = client.clock(), client.requests
    wanted = request.apply
    client.until = started + wanted.timeout
    history.refuse_secret_values(wanted.manifests)
    revisions = history.read(client, wanted.namespace, wanted.name)
    wanted = replace(wanted, released=history.jobs(revisions))
    back = history.chosen(revisions, request.revision) if request.revision else None
    if back:
        provided.refuse_lacking(client, wanted.namespace, back, history.current(revisions), progress)
        wanted = replace(wanted, manifests=back.manifests)
        for line in served.moves(history.standing(revisions, history.pending(revisions)), back.manifests, wanted.check):
            progress(check_mode_message_if(wanted.check, line))
    made = not wanted.check and engine.ensure_namespace(client, wanted)
    delivered = deliver(client, request, progress)
    migrating.prepare(client, wanted, request.forcing, progress)
    for each in history.unfinished(revisions):
        progress(f"{each}; this run replaces what it left")
    outcome = _serve(client, replace(request, apply=wanted), revisions, back, beside or Beside(), progress)
    done, number, fresh, health = outcome.applied, outcome.number, outcome.fresh, outcome.health
    if fresh and not wanted.check and any(entry["action"] == "kept" for entry in delivered.objects):  # the revision that needed a Secret may be too old now
        delivered = cutover.joined(delivered, deliver(client, request, progress))
    seconds = round(client.clock() - started, 2)
    doubts = history.doubts([back, history.current(revisions), *history.pending(revisions)])
    return Result(
        objects=[*delivered.objects, *(_created(entry, wanted.namespace) if made else entry for entry in done.objects)],
        requests=client.requests - sent,
        seconds=seconds,
        workloads=done.workloads,
        diff=[*delivered.diff, *done.diff],
        revision=number,
        restores=back.origin if back and fresh else 0,
        summary=[*_summary(wanted, revisions, back, number, seconds), *health.lines] if back else [],
        warnings=[*doubts, *done.warnings, *health.warnings],
        answers=health.answers,
    )


def _summary(request: plan.Request, past: Sequence[Revision], back: Revision, number: int, seconds: float) -> list[str]:
    """Say which revision and versions serve after a rollback, or would."""
    now = history.current(past)
    versions = served.lines(now.manifests if now else (), back.manifests, request.check)
    if not request.check:
        return [f"{request.name} serves revision {number}, after {seconds} s", *versions]
    ended = [f"release {each.number} has not ended, and would be given up" for each in history.pending(past)]
    if now and number == now.number:
        head = f"would {'return to' if ended else 'stay at'} revision {number}"
    else:
        head = f"would return to revision {back.number}, as the new revision {number}"
    return [*ended, f"{request.name} {head}", *versions]


def _serve(
    client: Client,
    request: Request,
    revisions: Sequence[Revision],
    back: Revision | None,
    beside: Beside,
    progress: Progress,
) -> _Served:
    """Apply the manifests, and ask the services."""
    wanted, now = request.apply, history.current(revisions)
    place, spared = (client, wanted.namespace, wanted.name), {r.number for r in beside.rollouts}
    before, changes = history.standing(revisions, beside.rollouts), history.changes_to(revisions, wanted.manifests, beside.rollouts)
    fresh = bool(parts.changed(before, wanted.manifests)) or not (now or spared)
    change = parts.Change(before, changes, history.changes_of(beside.rollouts), back=back is not None)
    applied = replace(wanted, manifests=tuple(beside.admit(revisions, beside.rollouts, changes, runnable(wanted.manifests, back))), change=change)
    number = now.number if now else max((r.number for r in revisions), default=0)
    if wanted.check:
        number = history.next_number(revisions) if fresh else number
        return _Served(cutover.apply(client, applied, progress), number, fresh)
    asking = replace(request.asking, undo=False) if request.asking and back else request.asking
    asked = guard.Guard(client, wanted.namespace, asking, progress)
    if not fresh:
        # A rollout ends only after its users have returned. Until then, a repeated rollback means the same revision.
        history.interrupt(*place, revisions, {r.number for r in history.rollouts(revisions)})
        done = cutover.apply(client, applied, progress)
        history.interrupt(*place, history.rollouts(revisions), spared, f"revision {number} was released again during the rollout")
        if now and not back and not beside.rollouts:
            history.adopt(*place, now, wanted.manifests)
        return _Served(done, number, False, asked.judge(wanted.manifests, changes, {}))
    baseline = asked.baseline(before, changes, history.interrupted_parts(revisions))
    restores, author = back.origin if back else 0, request.author
    revision = history.begin(*place, revisions, wanted.manifests, restores, "", author, beside.rollouts, back)
    applied = replace(applied, change=replace(change, confirm=partial(history.confirm, *place, revision)))
    try:
        added = cutover.add(client, applied, progress)
        health = asked.judge(wanted.manifests, changes, baseline)
    except _FAILURES as error:
        raise _put_back(client, applied, revision, beside, asked.explained(error, wanted.manifests), progress) from None
    return _finish(client, wanted, revision, added, health, progress)


def _finish(
    client: Client,
    wanted: plan.Request,
    revision: Revision,
    added: cutover.Added,
    health: guard.HealthReport,
    progress: Progress,
) -> _Served:
    """Record that a revision serves, and remove what only the one before needed."""
    place = (client, wanted.namespace, wanted.name)
    history.confirm(*place, revision)
    number = history.finish(*place, revision)
    done = cutover.remove(client, added, progress, lambda: history.read(*place)[-1].number > number)
    return _Served(done, number, True, health)


def nothing(request: Request) -> Result:
    """Return the result of check mode for a cluster that does not exist yet."""
    made = engine.apply_to_nothing(replace(request.apply, manifests=(*request.secrets, *request.apply.manifests)))
    return Result(made.objects, 0, 0.0, [], made.diff, revision=1)


def _created(entry: dict[str, str], namespace: str) -> dict[str, str]:
    """Report the namespace as created: it had to exist before the first revision could be recorded in it."""
    return entry | {"action": "created"} if (entry["kind"], entry["name"]) == ("Namespace", namespace) else entry


def deliver(client: Client, request: Request, progress: Progress) -> engine.Result:
    """Apply the Secrets from files as a separate set: going back to a release that did not know them must not prune them."""
    if request.revision and not request.secrets:
        return engine.Result([], 0, 0.0)
    beside = replace(request.apply, name=f"{request.apply.name}-files", manifests=request.secrets)
    planned = plan.plan(client, beside)
    return engine.apply(client, replace(beside, keep=provided.needed_secrets(client, plan.obsolete(planned))), progress, planned)


def _put_back(client: Client, wanted: plan.Request, revision: Revision, beside: Beside, error: SlipwayError, progress: Progress) -> SlipwayError:
    """Restore the parts that a failed release changes, unless another run has taken over. Return the error to raise."""
    assert wanted.change is not None
    client.until = None  # the cause may be the network, so the record and the restore have time limits of their own
    place = (client, wanted.namespace, wanted.name)
    revisions = history.read(*place)
    now, others = history.current(revisions), history.rollouts(revisions)

    def failed(end: str, restored: int = 0) -> SlipwayError:
        facts = {**error.facts, "revision": revision.number, "restored_revision": restored}
        end = "\n  ".join([end, *history.doubts([now])])
        return type(error)(f"release {revision.number} of {wanted.name} in {wanted.namespace} failed: {error.message}\n  {end}", **facts)

    if revision.number not in {r.number for r in history.pending(revisions)}:
        return failed("Another run has released something else meanwhile, so this one restored nothing: see `playbooks/status.yml`.")
    progress(Passing(f"release {revision.number} failed ({error.facts.get('cause', type(error).__name__)})" + (f"; restoring {now.number}" if now else "")))
    result = failed("There is no earlier release to restore; the objects of this one were not removed.")
    if now:
        began = client.clock()
        change = replace(wanted.change, before=revision.manifests, held=history.changes_of(others), alone=True)
        manifests = beside.admit(revisions, others, change.parts, runnable(history.standing(revisions), now))
        try:
            cutover.apply(client, replace(wanted, manifests=tuple(manifests), change=change), progress)
            result = failed(f"Release {now.number} was restored and is ready, after {client.clock() - began:.1f} s.", now.number)
        except _FAILURES as second:
            result = failed(f"Restoring release {now.number} failed too: {second.message}")
        client.until = None
    history.fail(*place, revision, error.message)  # last: while the revision is pending, the restore notices another run that takes over
    return result


def runnable(manifests: Sequence[Object], back: Revision | None) -> tuple[Object, ...]:
    """Remove Jobs when going back: migrations are backward compatible, and an old one does not know the newer schema."""
    return tuple(m for m in manifests if back is None or m["kind"] != "Job")
