# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Apply a set of manifests: read the live objects, apply in waves, wait, and delete objects that left the set.

The second apply of the same set costs one list request for each kind and no write.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import (
    autoscalers,
    disruption,
    labels,
    migrations,
    node_ports,
    parts,
    ready,
    unchanged,
)
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import ApplySet, Scope
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import MANAGER, Applied, Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import (
    AUTOSCALER,
    BUILT_IN,
    COMPANIONS,
    DATA_KINDS,
    DEFINITION,
    FOUNDATIONS,
    JOBS,
    NAMESPACE,
    WORKLOADS,
    Key,
    Object,
    split_api_version,
    wave,
)
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.migrated import is_migration
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import comparable, diff
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ownership import settled
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Item, Plan, Request, group_of, obsolete, plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.wait import Target, after_settings, until_ready

KEEP_ANNOTATION = "slipway.platform/prune"


@dataclass(frozen=True)
class Outcome:
    """An object before and after the apply; in check mode, as it would be. ``refused``: why an object of an unchanged service was not repaired."""

    key: Key
    before: Object | None
    after: Object | None
    kept: bool = False
    refused: str = ""

    @property
    def action(self) -> str:
        if self.kept:
            return "kept"
        if comparable(self.before) == comparable(self.after):
            return "unchanged"
        return "created" if self.before is None else "deleted" if self.after is None else "updated"

    def to_json(self) -> dict[str, str]:
        return {"kind": self.key.kind, "namespace": self.key.namespace, "name": self.key.name, "action": self.action}


@dataclass(frozen=True)
class Result:
    """Result of an apply. ``objects``: ``{kind, namespace, name, action}``; ``requests`` sent to the API server; ``seconds`` for all of it;
    ``workloads``: objects that run pods, ``{kind, namespace, name, ready, replicas}``, as last seen. ``warnings``: about unchanged objects.
    """

    objects: list[dict[str, str]]
    requests: int
    seconds: float
    workloads: list[dict[str, Any]] = field(default_factory=list)
    diff: list[dict[str, str]] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list, kw_only=True)

    @property
    def changed(self) -> bool:
        return any(entry["action"] not in ("unchanged", "kept") for entry in self.objects)


def apply(client: Client, request: Request, progress: Progress, planned: Plan | None = None) -> Result:
    """Apply the manifests to the cluster. In check mode the server reports what would change, and nothing is written.

    Raise ``NotReady`` with the cause if an object fails or is not ready in time; nothing has been pruned then.
    """
    started, sent = client.clock(), client.requests
    client.until = started + request.timeout
    planned = planned or plan(client, request)
    group = group_of(request)
    if not request.check:
        _open(client, group, planned, request)
    outcomes, awaited = _apply_waves(client, planned, request, progress)
    seen = _targets(planned.items, outcomes, awaited)
    if request.wait and not request.check:
        seen = after_settings(client, seen, _updated(outcomes), group.selector)
        seen = until_ready(client, seen, group.selector, progress)
    others, warnings = unchanged.look(client, request, planned, awaited, progress)
    warnings += [outcome.refused for outcome in outcomes if outcome.refused]
    _confirm(request)
    if request.change and request.prune and not request.check:
        migrations.drop_records(client, request.namespace, _leaving(planned, request))
    outcomes += _prune(client, planned, request)
    outcomes += [Outcome(key, live, live) for key, live in planned.left.items()]
    if not request.check:
        _close(client, group, planned, request)
    diffs = [diff(_title(o), o.before, o.after) for o in outcomes if o.action not in ("unchanged", "kept")]
    after = {o.key: o.after for o in outcomes if o.after and not o.kept} | {target.key: target.live for target in (*seen, *others)}
    seconds = round(client.clock() - started, 2)
    return Result([o.to_json() for o in outcomes], client.requests - sent, seconds, _workloads(after), diffs, warnings=warnings)


def apply_to_nothing(request: Request) -> Result:
    """Return the result of check mode for a cluster that does not exist yet: everything would be created."""
    group = group_of(request)
    outcomes = []
    for m in request.manifests:
        kind = BUILT_IN.get((*split_api_version(m["apiVersion"]), m["kind"]))
        namespace = "" if kind and not kind.namespaced else m["metadata"].get("namespace") or (request.namespace if kind else "")
        outcomes.append(Outcome(Key(split_api_version(m["apiVersion"])[0], m["kind"], namespace, m["metadata"]["name"]), None, group.member(m)))
    return Result([o.to_json() for o in outcomes], 0, 0.0, [], [diff(_title(o), None, o.after) for o in outcomes])


def ensure_namespace(client: Client, request: Request) -> bool:
    """Create the namespace of the set's parent if it does not exist, from the set's own manifest if there is one. Return True if it was created."""
    if client.get(NAMESPACE, None, request.namespace) is not None:
        return False
    own = (m for m in request.manifests if m["kind"] == "Namespace" and m["metadata"]["name"] == request.namespace)
    client.apply(NAMESPACE, next(own, NAMESPACE.manifest(request.namespace)))
    return True


def _apply_waves(client: Client, planned: Plan, request: Request, say: Progress) -> tuple[list[Outcome], set[Key]]:
    """Apply one wave after the other. Return the outcomes, and the objects that decide whether the apply succeeds."""
    outcomes: list[Outcome] = []
    awaited: set[Key] = set()
    for number in range(WORKLOADS + 1):
        part = [item for item in planned.items if _wave(item) == number]
        if number == JOBS:
            _note_starts(client, planned, request, part)
        if number == COMPANIONS and part:
            _confirm(request)
        if number == WORKLOADS and not request.check:
            _confirm(request)
            _pass_replicas(client, planned, request)
        done = client.map(lambda item: _try(client, item, planned, request, say), part)
        outcomes += done
        awaited |= _awaited(request, done)
        if request.check:
            continue
        if number == FOUNDATIONS and any(o.key.kind == DEFINITION.kind and o.action != "unchanged" for o in done):
            client.forget_kinds()
        if needed := _needed_next(number, part, request):
            until_ready(client, _targets(needed, done, awaited), group_of(request).selector, say)
        if number == JOBS:
            _note_ends(client, request, _targets(part, done, awaited))
            _tell_ends(planned, request, part)
    return outcomes, awaited


def _note_starts(client: Client, planned: Plan, request: Request, jobs: list[Item]) -> None:
    """Record the Jobs that start, after those with a proof. The old version's Job may have no record."""
    if request.change and not request.check:
        proven = filter(planned.migrated.proof, (*request.change.before, *request.manifests))
        migrations.note(client, request.namespace, planned.migrated, [*proven, *(item.manifest for item in jobs)])
        if request.observer:
            running = [item.manifest for item in jobs if not ready.is_true(item.live or {}, "Complete")]
            request.observer.before(list(filter(is_migration, running)), request.change.before)


def _note_ends(client: Client, request: Request, awaited: list[Target]) -> None:
    if request.change and any(target.live and is_migration(target.live) for target in awaited):
        migrations.note(client, request.namespace, migrations.look(client, request.namespace))


def _tell_ends(planned: Plan, request: Request, jobs: list[Item]) -> None:
    if request.change and request.observer:
        applied = [item.manifest for item in jobs if is_migration(item.manifest)]
        request.observer.after(applied, list(filter(planned.migrated.proof, request.manifests)))


def _wave(item: Item) -> int:
    if parts.is_companion(item.manifest) and item.key.kind in ("Deployment", "StatefulSet"):
        return COMPANIONS
    return wave(item.kind) if item.kind else WORKLOADS


def _needed_next(number: int, part: list[Item], request: Request) -> list[Item]:
    """Return the items that the next wave waits for. A companion without data may be a proxy for the service."""
    if number == COMPANIONS and request.wait:
        return [item for item in part if labels.of(item.manifest).get(labels.COMPANION) == labels.WITH_DATA]
    return part if number == FOUNDATIONS or (number == JOBS and request.wait) else []


def _open(client: Client, group: ApplySet, planned: Plan, request: Request) -> None:
    """Extend the set's parent to old and new members before the first of them is written."""
    if group.namespace in planned.absent:
        ensure_namespace(client, request)
    union = planned.scope | planned.recorded if planned.recorded else planned.scope
    if union != planned.recorded:
        group.write(client, union)


def _confirm(request: Request) -> None:
    """Stop if another run has taken over during a wait."""
    if request.change and not request.check:
        request.change.confirm()


def _updated(outcomes: list[Outcome]) -> Iterator[Key]:
    return (outcome.key for outcome in outcomes if outcome.action == "updated")


def _awaited(request: Request, outcomes: list[Outcome]) -> set[Key]:
    """Return the objects that decide whether the apply succeeds."""
    change = request.change
    if change is None:
        return {o.key for o in outcomes}
    renewed = {(m["kind"], m["metadata"]["name"]) for m in request.manifests if change.renews(m)}
    renewed |= {parts.id_of(m) for m in request.manifests if is_migration(m) and parts.service_of(m) in request.again}
    return {o.key for o in outcomes if (o.key.kind, o.key.name) in renewed or (o.after and change.owns(o.after) and parts.differs(o.before, o.after))}


def _try(client: Client, item: Item, planned: Plan, request: Request, say: Progress) -> Outcome:
    """Apply an object. If somebody has changed another service by hand, for example to stop it, that must not undo this release."""
    send = partial(_apply_one, client, item, planned, request)
    try:
        outcome = node_ports.when_free(client, item.manifest, send, say, wait=not request.check)
    except (Conflict, Denied, InvalidInput) as error:
        if request.change is None or request.change.owns(item.manifest) or item.key.kind == "NetworkPolicy":
            raise
        return Outcome(item.key, item.live, item.live, refused=f"{item.key} was not repaired, and this release does not change it: {error.message}")
    return outcome or Outcome(item.key, item.live, item.manifest)


def _apply_one(client: Client, item: Item, planned: Plan, request: Request) -> Outcome:
    item = _with_account(item)
    if item.live is not None and not _failed_job(item.live):
        item = replace(item, manifest=disruption.as_started(item.manifest, [item.live]))
    if item.live is not None and settled(item.manifest, item.live, MANAGER) and not _failed_job(item.live):
        return Outcome(item.key, item.live, item.live)
    if item.kind is None or (request.check and item.key.namespace in planned.absent):
        return Outcome(item.key, None, item.manifest)
    if item.live is not None and _failed_job(item.live):
        return Outcome(item.key, item.live, _replace(client, item, request))
    try:
        applied = _send(client, item, planned, request)
        after = applied.object
        if applied.created and not request.check:
            autoscalers.scale_first(client, item, planned)
        if request.check and (pods := autoscalers.handed_over(item, planned)) is not None:
            after["spec"]["replicas"] = pods  # a real run holds the number
    except NotFound:
        if not request.check:  # in check mode, the kind's definition may be part of this set and not exist yet
            raise
        after = item.manifest
    except InvalidInput as error:
        after = _replace_or_raise(client, item, request, error)
    return Outcome(item.key, item.live, after)


def _replace_or_raise(client: Client, item: Item, request: Request, error: InvalidInput) -> Object:
    """Replace an object whose immutable field has changed, if that is allowed. Raise any other error."""
    causes = [cause["message"] for cause in error.facts.get("causes", [])]
    if _replaceable(item, causes):
        return _replace(client, item, request)
    now, wanted = _claim_sizes(item.live or {}), _claim_sizes(item.manifest)
    if now and wanted and now != wanted:
        where = f"kubectl --namespace {item.key.namespace}"
        raise InvalidInput(
            f"{item.key} has volumes of {now}, and Kubernetes can't change that to {wanted}. Write {now} again, or:\n"
            f"  enlarge its claims: {where} edit pvc\n"
            f"  remove only the StatefulSet: {where} delete statefulset {item.key.name} --cascade=orphan\n"
            "  and repeat this run",
            **error.facts,
        )
    raise error


def _claim_sizes(stateful: Object) -> str:
    try:
        templates = stateful["spec"]["volumeClaimTemplates"]
        return ", ".join(each["spec"]["resources"]["requests"]["storage"] for each in templates)
    except (KeyError, TypeError):  # another kind, or a manifest that the API server has just refused
        return ""


def _send(client: Client, item: Item, planned: Plan, request: Request) -> Applied:
    assert item.kind is not None
    try:
        return client.apply(item.kind, item.manifest, force=request.force, dry_run=request.check)
    except Conflict as conflict:
        if not (_of_a_new_secret(conflict) or _of_a_pause(conflict) or autoscalers.left_behind(client, item, planned, conflict)):
            raise
        return client.apply(item.kind, item.manifest, force=True, dry_run=request.check)


def _of_a_pause(conflict: Conflict) -> bool:
    """Tell whether a conflict is only about a CronJob that a sleep or a restore has suspended and resumed."""
    return set(conflict.facts.get("fields", ())) == {".spec.suspend"} and set(conflict.facts["managers"]) == {MANAGER}


def _of_a_new_secret(conflict: Conflict) -> bool:
    """Tell whether a conflict is only about the versions that ``own_secret_restart`` wrote between two releases."""
    return set(conflict.facts.get("fields", ())) == {f".spec.template.metadata.annotations.{parts.SECRET_VERSIONS}"}


def _pass_replicas(client: Client, planned: Plan, request: Request) -> None:
    """Prepare the workloads that gain or lose an autoscaler. A lost one goes before the rest is ready, or it would undo the manifest's number."""
    autoscalers.hold(client, planned)
    for key, live in autoscalers.replaced(planned).items():
        if request.prune and not _stays(key, live):
            client.delete(AUTOSCALER, key.namespace, key.name, uid=live["metadata"]["uid"])


def _with_account(item: Item) -> Item:
    """Set the default ServiceAccount in a pod template that no longer names one.

    The API server keeps a deprecated copy of the field (``serviceAccount``), which has no owner and would restore the old name.
    """
    old, new = (((o or {}).get("spec") or {}).get("template") or {} for o in (item.live, item.manifest))
    if not isinstance(new, dict) or "spec" not in new or "spec" not in old or new["spec"].get("serviceAccountName"):
        return item
    if old["spec"].get("serviceAccountName", "default") == "default":
        return item
    template = new | {"spec": new["spec"] | {"serviceAccountName": "default"}}
    return replace(item, manifest=item.manifest | {"spec": item.manifest["spec"] | {"template": template}})


def _replaceable(item: Item, causes: Sequence[str]) -> bool:
    """Tell whether the server has refused to change an immutable field of an object that may be deleted for that."""
    if item.live is None:
        return False
    versions = (item.live, item.manifest)
    is_immutable = any("immutable" in cause for cause in causes)
    if item.key.kind == "StorageClass":
        # Its parameters can't change, but the tags among them do. Its volumes outlive the class.
        has_tags = any("tagSpecification_1" in (version.get("parameters") or {}) for version in versions)
        return has_tags and (is_immutable or any("forbidden" in cause for cause in causes))
    if item.key.kind == "StatefulSet" and parts.process_of(item.live):  # its claims outlive it
        return is_immutable or any("updates to statefulset spec" in cause for cause in causes)
    if item.key.kind == "Service" and labels.of(item.live).get(labels.COMPONENT) == labels.INSIDE:
        return any("may not change once set" in cause for cause in causes)  # it becomes headless
    # The service shop-worker may have become the process worker of shop.
    return is_immutable and (item.key.kind == "Job" or any(map(parts.process_of, versions)))


def _failed_job(live: Object) -> bool:
    """Return whether a Job has failed. It never runs again by itself, so the next apply replaces it."""
    return bool(live["kind"] == "Job" and ready.verdict(live).state == "failed")


def _replace(client: Client, item: Item, request: Request) -> Object:
    """Delete an object and create it again: the template of a Job is immutable, and a finished Job does not run again."""
    assert item.kind is not None
    assert item.live is not None
    if request.check:
        return item.manifest
    client.delete(item.kind, item.key.namespace, item.key.name, uid=item.live["metadata"]["uid"])
    while client.get(item.kind, item.key.namespace, item.key.name) is not None:
        if client.until is not None and client.clock() > client.until:
            raise Conflict(f"{item.key} at {client.host} is still being deleted: find out why its finalizers are not removed", object=str(item.key))
        client.sleep(0.2)
    return client.apply(item.kind, item.manifest, force=request.force).object


def _targets(items: list[Item], outcomes: list[Outcome], awaited: set[Key]) -> list[Target]:
    after = {o.key: o.after for o in outcomes}
    return [Target(i.key, i.kind, after[i.key] or {}) for i in items if i.kind is not None and i.key in awaited]


def _workloads(seen: dict[Key, Object]) -> list[dict[str, Any]]:
    found = []
    for key, live in seen.items():
        if key.kind not in ("Deployment", "StatefulSet", "DaemonSet") or not live:
            continue
        status = live.get("status") or {}
        # Pods that a smaller release no longer wants may still run, and count in the status.
        wanted = status.get("desiredNumberScheduled", 0) if key.kind == "DaemonSet" else live["spec"].get("replicas", 1)
        ready_now = min(wanted, status.get("readyReplicas", status.get("numberReady", 0)))
        found.append({"kind": key.kind, "namespace": key.namespace, "name": key.name, "ready": ready_now, "replicas": wanted})
    return found


def _stays(key: Key, live: Object) -> bool:
    return key.kind in DATA_KINDS or (live["metadata"].get("annotations") or {}).get(KEEP_ANNOTATION) == "never"


def _leaving(planned: Plan, request: Request) -> list[str]:
    """Return the services that leave the release. Nothing would clear their records after a later restore."""
    pruned = [live for key, live in obsolete(planned).items() if key not in request.keep]
    going = [live for live in pruned if live["kind"] in ("Deployment", "CronJob")]
    return sorted(set(map(parts.service_of, going)) - set(map(parts.service_of, request.manifests)) - {""})


def _prune(client: Client, planned: Plan, request: Request) -> list[Outcome]:
    if not request.prune:
        return []

    def remove(entry: tuple[Key, Object]) -> Outcome:
        key, live = entry
        if _stays(key, live) or key in request.keep:
            return Outcome(key, live, live, kept=True)
        kind = client.kind(live["apiVersion"], live["kind"])
        if kind is not None:
            client.delete(kind, key.namespace or None, key.name, uid=live["metadata"]["uid"], dry_run=request.check)
        return Outcome(key, live, None)

    return client.map(remove, sorted(obsolete(planned).items(), key=lambda entry: entry[0]))


def _close(client: Client, group: ApplySet, planned: Plan, request: Request) -> None:
    """Reduce the parent to the remaining members, after everything else was deleted."""
    left = obsolete(planned) if not request.prune else {k: v for k, v in obsolete(planned).items() if _stays(k, v) or k in request.keep}
    left |= planned.left
    kept = Scope(
        frozenset(f"{k.kind}.{k.group}" if k.group else k.kind for k in left),
        frozenset(k.namespace for k in left if k.namespace),
    )
    if planned.recorded and planned.scope | planned.recorded != planned.scope | kept:
        group.write(client, planned.scope | kept)


def _title(outcome: Outcome) -> str:
    return f"{outcome.key} ({outcome.action})"
