# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``backup_jobs``: a CronJob for each target that restic saves."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import notes
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.context import context_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files import claims
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.kinds import Volume
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.manifests import SET, short
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import NAME, Bucket, Claim, Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import identity
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import INVENTORY_ROLE, BackupTarget, by_kind, declared
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import LeaseLost, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import apply as applying
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, patches
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import (
    CLAIM,
    CRON_JOB,
    NAMESPACE,
    STATEFUL_SET,
    Object,
)
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import flatten, plain
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results

_ABSENT = f"{NAME}.claims names {{}}, but there is no such claim: correct the name, restore the claim, or call it dispensable in an earlier entry"
_GONE = f"the claim {{}} has backups, but is gone: restore it, or call it dispensable in {NAME}.claims"


@dataclass(frozen=True)
class Result:
    """``backups``: the inventory's declarations, as entries of a role's result. ``scheduled``: the targets that have a CronJob.

    ``failures``: why targets lack their first restore point. The caller fails for them once it has saved its results.
    """

    backups: list[dict[str, Any]] = field(default_factory=list)
    scheduled: list[str] = field(default_factory=list)
    objects: list[dict[str, str]] = field(default_factory=list)
    changed: bool = False
    diff: list[dict[str, str]] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    failures: list[str] = field(default_factory=list)


def backup_jobs(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    option = plain(params["environment"], "environment")
    kubeconfig = Path(option["state"]["kubeconfig"])
    if check_mode and not kubeconfig.exists():
        return Result()
    client, granted = Client.open(kubeconfig), False
    objects, entries, warnings = list[Object](), list[Object](), list[str]()
    filed: list[tuple[Volume, BackupTarget]] = []
    if option["backups"]:
        given, results = Given.of(option["backups"]), dict(Results.among(option["results"]).by_role)
        entries, warnings = _entries(client, given.settings.claims, results, params.get("chart_namespaces") or ())
        results[INVENTORY_ROLE] = {"image": params["image"], "backups": entries}
        if params["image"]:
            context = replace(context_of(option | {"history": ""}, progress, check_mode=check_mode), results=results)
            for kind, targets in by_kind(declared(results), context):
                more, changed = kind.scheduled(targets, check_mode) if hasattr(kind, "scheduled") else ([], False)
                objects, granted = objects + more, granted or changed
                filed += [(kind, target) for target in targets if isinstance(kind, Volume)]
        granted |= _retire_roles(client, given, results, check_mode, progress)
    if not objects and not client.get(NAMESPACE, None, params["namespace"]):
        return Result(entries, changed=granted, warnings=warnings)
    manifests, of_patches = patches.for_set(params.get("patches"), SET, flatten(objects))
    warnings += of_patches
    request = Request(SET, params["namespace"], tuple(manifests), wait=False, check=check_mode)
    applied = applying.apply(client, request, progress)
    scheduled = sorted(labels.of(each)[claims.PART] for each in objects if each["kind"] == CRON_JOB.kind)
    cluster = Store.of(option["state"]) if filed else None
    # A rebuild saves all at its end.
    saved, failures = _first_points(client, filed, check_mode, progress) if not notes.read(cluster).plan else (False, [])
    changed = applied.changed or granted or saved
    return Result(entries, scheduled, applied.objects, changed, applied.diff, [*warnings, *failures], failures)


def _retire_roles(
    client: Client,
    given: Given,
    results: Mapping[str, Mapping[str, Any]],
    check_mode: bool,
    progress: Progress,
) -> bool:
    """Take the rights from outdated roles, now that the pods have their own. Return whether any had some."""
    store, postgres = given.settings.store, results.get("postgres", {}).get("namespace")
    if not (given.eks and isinstance(store, Bucket)) or store.credentials:
        return False
    pods = [labels.template(each)["spec"] for each in client.find(STATEFUL_SET, postgres)] if postgres else []
    in_use = any(each.get("serviceAccountName") == identity.SHARED_ACCOUNT for each in pods)
    return identity.retire(given, in_use, check_mode, progress)


def _first_points(
    client: Client,
    filed: Sequence[tuple[Volume, BackupTarget]],
    check_mode: bool,
    progress: Progress,
) -> tuple[bool, list[str]]:
    """Save each new target now: its CronJob may wait for half an hour. Return whether any was saved, and failures."""

    def is_new(kind: Volume, target: BackupTarget) -> bool:
        claim = client.get(CLAIM, target.namespace, target.claim) if kind.jobs.is_empty(target) else None
        return bool(claim and claim.get("status", {}).get("phase") == "Bound")

    def failure(each: tuple[Volume, BackupTarget]) -> str:
        try:
            each[0].save([each[1]], "")
        except LeaseLost:
            raise
        except SlipwayError as error:
            return f"{each[1].name} has no backup yet, because its first one failed: {error.message}"
        return ""

    new = [each for each in filed if is_new(*each)]
    if check_mode or not new:
        return bool(new), []
    with Ticker(progress).during(f"Saving a first restore point of {', '.join(target.name for _, target in new)}"):
        failures = client.map(failure, new)
    return not all(failures), list(filter(None, failures))


def _entries(
    client: Client, wishes: Sequence[Claim], results: Mapping[str, Mapping[str, Any]], of_charts: Sequence[str] = ()
) -> tuple[list[dict[str, Any]], list[str]]:
    """Return an entry for each claim that the inventory names, and warnings. The first wish that fits a claim holds.

    ``of_charts``: the namespaces in which each claim is saved that nobody names.
    """
    roles = declared({role: result for role, result in results.items() if role != INVENTORY_ROLE})
    # A claim that is lost stays a target, or nobody could restore it.
    saved = [target for target in declared({INVENTORY_ROLE: results.get(INVENTORY_ROLE, {})}) if not target.dispensable]
    found: dict[tuple[str, str], dict[str, Any]] = {}
    warnings = []
    for wish in wishes:
        present = {each["metadata"]["name"] for each in claims.lasting(client, wish.namespace)}
        names = _fitting(wish, present, [*roles, *saved])
        if not wish.dispensable:
            absent = [name for name in names or [wish.claim] if name not in present and (wish.namespace, name) not in found]
            warnings += [_ABSENT.format(f"{wish.namespace}/{name}") for name in absent]
        if any((target.role, target.namespace, target.claim) == ("postgres", wish.namespace, wish.claim) for target in roles):
            warnings.append(f"{NAME}.claims has no effect on {wish.namespace}/{wish.claim}: pgBackRest always saves PostgreSQL")
        for entry in _of(wish, [*names, wish.claim] if wish.dispensable or "*" not in wish.claim else names):
            found.setdefault((wish.namespace, entry["claim"]), entry)
    for namespace in of_charts:
        entries, gone = _of_charts(client, namespace, saved, [*roles, *wishes])
        found |= {(namespace, entry["claim"]): entry for entry in entries}
        warnings += gone
    return list(found.values()), warnings


def _of_charts(client: Client, namespace: str, saved: Sequence[BackupTarget], known: Sequence[BackupTarget | Claim]) -> tuple[list[dict[str, Any]], list[str]]:
    """Return an entry for each claim that no role declares and no wish names, and a warning for each that is gone."""
    present = {each["metadata"]["name"] for each in claims.lasting(client, namespace)}
    wish = Claim(namespace, "*")
    patterns = [each.claim for each in known if each.namespace == namespace]
    names = [name for name in _fitting(wish, present, saved) if not any(fnmatchcase(name, each) for each in patterns)]
    gone = [_GONE.format(f"{namespace}/{name}") for name in names if name not in present]
    return list(_of(wish, names)), gone


def _fitting(wish: Claim, present: set[str], targets: Sequence[BackupTarget]) -> list[str]:
    """Return the claims that fit a wish, among those that exist and those of targets."""
    of_targets = {target.claim for target in targets if target.namespace == wish.namespace and target.claim}
    known = present | {name for name in of_targets if "*" not in name}
    return sorted(name for name in known if fnmatchcase(name, wish.claim))


def _of(wish: Claim, names: Sequence[str]) -> Iterator[dict[str, Any]]:
    service = wish.service or ("" if wish.dispensable else wish.namespace)
    chosen: dict[str, Any] = {"dispensable": wish.dispensable, "user": wish.user, "may_be_empty": wish.may_be_empty}
    chosen |= {"may_change": list(wish.may_change)} if wish.may_change else {}
    for claim in names:
        name = short(f"{wish.namespace}-{claim}".replace("*", ".all"), 63)
        yield {"name": name, "kind": "volume", "namespace": wish.namespace, "claim": claim, "service": service, "resource": claim, **chosen}
