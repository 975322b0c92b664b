# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup targets, their restore points in the store, and the steps that each kind of target offers.

A target is one thing that is saved and restored, such as a database or a volume. Stored data, labels and results call it "part".
Playbooks know no kind: they take the targets from the roles' results and call the steps of ``Kind``.
"""

from __future__ import annotations

import importlib
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any, Protocol, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.may_change import is_accepted
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, Span
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable

KINDS = {
    "postgres": "postgres.kind:Postgres",
    "rds": "rds.kind:Rds",
    "volume": "files.kinds:Volume",
    "bucket": "files.kinds:Served",
    "mysql": "files.kinds:Mysql",
    "redis": "files.kinds:Redis",
}
"""The class of each kind, below this package. It takes a ``BackupContext``, and is imported when a target needs it."""

POINT_NAME = re.compile(r"[a-z][a-z0-9-]{0,62}")
"""A name begins with a letter, so that it is never a moment. PostgreSQL allows 63 bytes."""

_NAMED = 5
_T = TypeVar("_T")

INVENTORY_ROLE = "backup"
"""The role whose result lists the targets that the inventory declares, in ``slipway_backups.claims``."""

LABEL = re.compile(r"[a-z][a-z0-9]{0,15}")
"""The caller names each copy of a target, such as ``old261226123300``. A kind derives the names of databases, claims and folders from the label."""


@dataclass(frozen=True)
class BackupTarget:
    """A database, volume or bucket, as a role declares it in the list ``backups`` of its result.

    ``name``: unique in the environment; for a resource, the name of its binding. ``services``: all that use the target, from the key ``services`` or
    ``service``. ``dispensable``: the reason why nobody saves it. ``declared``: the whole declaration, with the keys that only its kind knows.
    """

    name: str
    kind: str
    namespace: str = ""
    claim: str = ""
    database: str = ""
    services: tuple[str, ...] = ()
    resource: str = ""
    dispensable: str = ""
    role: str = ""
    declared: Mapping[str, Any] = field(default_factory=dict, compare=False)

    @classmethod
    def of(cls, declared: Mapping[str, Any], role: str = "") -> BackupTarget:
        texts = {key: str(declared.get(key) or "") for key in ("name", "kind", "namespace", "claim", "database", "resource", "dispensable")}
        if not texts["name"] or not (texts["dispensable"] or texts["kind"] in KINDS):
            raise InvalidInput(
                f"the role {role} declares the backup target {texts['name']!r} for backups; give it a name, and one of the kinds {', '.join(KINDS)}"
            )
        services = tuple(sorted(filter(None, declared.get("services") or [declared.get("service")])))
        return cls(**texts, services=services, role=role, declared=declared)

    def doubt(self, changed: Changed) -> str:
        """Name the changed files of a point that the inventory does not accept; empty if there are none."""
        left = changed.beyond(self.declared.get("may_change") or ())
        step = "let the program write a dump to the volume, or accept them with may_change in slipway_backups.claims"
        return f"nothing proves the copies of {left}: {step}" if left.count else ""


def declared(results: Mapping[str, Mapping[str, Any]]) -> list[BackupTarget]:
    """Return the targets in the results of all roles, also the dispensable ones. A resource that services share is one target."""
    found: dict[tuple[str, str, str], BackupTarget] = {}
    for role, result in sorted(results.items()):
        for declaration in result.get("backups") or ():
            target = BackupTarget.of(declaration, role)
            if first := found.get(key := (target.kind, target.namespace, target.name)):
                target = BackupTarget.of({**first.declared, "services": {*first.services, *target.services}}, first.role)
            found[key] = target
    return _with_inventory_overrides(list(found.values()))


def _with_inventory_overrides(targets: Sequence[BackupTarget]) -> list[BackupTarget]:
    """Where a role and the inventory declare the same claim, keep one target: the role's, with the inventory's keys.

    The inventory can't override the role postgres, whose data is always saved.
    """
    from_inventory = [target for target in targets if target.role == INVENTORY_ROLE]
    overrides = {(target.namespace, target.claim): target for target in from_inventory if target.claim}
    claims_of_roles = {(target.namespace, target.claim) for target in targets if target.role != INVENTORY_ROLE}
    found = []
    for target in targets:
        claim = (target.namespace, target.claim)
        override = overrides.get(claim)
        if override and target.role != INVENTORY_ROLE and target.role != "postgres":
            changes = {key: override.declared.get(key) for key in ("dispensable", "user", "may_be_empty", "may_change")}
            changes |= {"kind": target.kind or override.kind, "services": target.services or override.services}
            found.append(BackupTarget.of({**target.declared, **changes}, target.role))
        elif target is not override or claim not in claims_of_roles:
            found.append(target)
    return found


@dataclass(frozen=True)
class Item:
    """A table, or a file or folder: its number of rows or files, and a hash of its content."""

    count: int
    hash: str


Fingerprint = Mapping[str, Item]


@dataclass(frozen=True)
class Changed:
    """The files that changed while a point was saved, so that nothing proves their copies. ``names``: the first of them.

    ``databases``: those of which SQLite gave no copy.
    """

    count: int = 0
    names: tuple[str, ...] = ()
    databases: tuple[str, ...] = ()

    def beyond(self, accepted: Sequence[str]) -> Changed:
        """Leave out the files that fit a pattern. Only * covers those whose names are unknown."""
        known = dict.fromkeys((*self.names, *self.databases))
        names = tuple(name for name in known if not is_accepted(name, accepted, name in self.databases))
        unknown = 0 if "*" in accepted else self.count - len(known)
        return Changed(unknown + len(names), names)

    def __str__(self) -> str:
        said = f"{self.count:,} {'file' if self.count == 1 else 'files'} that changed during the save"
        return f"{said} ({listed(self.names, self.count)})" if self.names else said


@dataclass(frozen=True)
class Point:
    """A state of a target in the store. ``name``: empty for a scheduled backup. ``id``: the kind's own. ``size``: bytes, 0 if unknown.

    ``fingerprint``: of exactly this state; ``save`` fills it if it is asked to prove.
    """

    target: str
    at: datetime
    name: str = ""
    id: str = ""
    size: int = 0
    fingerprint: Fingerprint | None = None
    changed: Changed = Changed()


@dataclass(frozen=True)
class Kept:
    """``points``: oldest first. ``span``: first and last moment of an archived log; None without a log.

    ``ranges``: the parts of the span in which every moment can be restored; None if nobody has looked for gaps.
    ``lost``: a sentence for each loss that this listing leaves out.
    """

    points: Sequence[Point] = ()
    span: Span | None = None
    ranges: Sequence[Span] | None = None
    lost: Sequence[str] = ()


@dataclass(frozen=True)
class Survey:
    """The state of a target's older backups.

    ``damage``: a sentence for each backup that is still listed, but can't be restored. ``lost``: see ``Kept``.
    """

    coverage: Coverage
    damage: Sequence[str] = ()
    lost: Sequence[str] = ()


RestoreTo = Point | datetime | None
"""The state to restore: a point of ``Kept.points``, a moment in ``Kept.span``, or None for the latest in the store.

``point_in_time.restore_to`` chooses it.
"""


@dataclass(frozen=True)
class Copy:
    """Data of a target that no service uses: restored, or kept by a swap.

    ``namespace``: empty beside the live data. ``where``: for people, such as "the database hello_db.old261226123300". ``at``: the moment that a restored
    copy shows. ``access``: in another namespace, the way to it: ``claim``, or the keys of the binding that differ, such as ``host``.
    ``fingerprint``: if the restore has taken it already.
    """

    label: str
    namespace: str = ""
    where: str = ""
    at: datetime | None = None
    access: Mapping[str, str] = field(default_factory=dict)
    fingerprint: Fingerprint | None = None


@dataclass(frozen=True)
class BackupContext:
    """The environment in which a kind works. ``results``: by role. ``store``: opened at the history to read. ``params``: the module's, for AWS."""

    environment: str
    kubeconfig: Path
    results: Mapping[str, Mapping[str, Any]]
    store: Any
    progress: Progress
    params: Mapping[str, Any] = field(default_factory=dict)
    clock: Clock = field(default_factory=Clock)


class Kind(Protocol):
    """Each step can be repeated after a kill. Steps take several targets where one server holds them, and answer in the same order."""

    stops_services: bool
    """Whether the target's services must be stopped during ``swap``. The caller stops and starts them; a kind restarts only its own server."""

    def save(self, targets: Sequence[BackupTarget], name: str, *, quick: bool = False, prove: bool = False) -> list[Point]:
        """Make a restore point called ``name`` for each target, and return once the store has them.

        A point depends only on files that this call wrote or checked, so damage in older backups can't spoil it.
        ``quick``: skip the check of older backups. ``prove``: give each point the fingerprint of its data.
        A drill sets both. Then no new backup is made, since the drill must test those that exist.
        """

    def kept(self, targets: Sequence[BackupTarget], *, flush: bool = True, exact: bool = False) -> list[Kept]:
        """Ask the store. A span ends as late as possible: if the live server answers, let it archive its log first, unless ``flush`` is off.

        ``exact``: look for gaps in the log, which takes a listing of all its segments.
        """

    def survey(self, targets: Sequence[BackupTarget], namespace: str, /) -> list[Survey]:
        """Read the older backups, and restore one of them into ``namespace``. Repair nothing, and leave nothing."""

    def restore(self, targets: Sequence[BackupTarget], restore_to: RestoreTo, label: str, namespace: str = "") -> list[Copy]:
        """Restore from the store alone, beside the live data or into ``namespace``, which exists. No service can read the copy, and it saves nothing.

        Replace a copy with this label. Fail unless ``restore_to`` is reached. Several targets come together only if they share it.
        """

    def finish(self, target: BackupTarget, copy: Copy, /) -> Copy:
        """Take a copy in another namespace through the further steps of a restore beside the live data."""

    def fingerprint(self, target: BackupTarget, copy: Copy | None = None) -> Fingerprint:
        """Count and hash a copy, or the live data. Raise NotFound if that does not exist."""

    def check(self, target: BackupTarget, copy: Copy) -> list[str]:
        """Return the damage that a fingerprint does not show, such as a broken index."""

    def swap(self, target: BackupTarget, label: str, keep_as: str) -> None:
        """Make the copy ``label`` the live data, for today's logins, and keep the live data as the copy ``keep_as``. Delete nothing.

        Called again with the same labels, finish the swap, or do nothing if it is done. A kept copy can be swapped in like a restored one.
        """

    def copies(self, target: BackupTarget) -> list[Copy]:
        """List the copies beside the live data, also unfinished ones."""

    def discard(self, target: BackupTarget, copy: Copy) -> None:
        """Delete a copy, if it exists, and all that ``restore`` made for it."""


def kind_of(name: str, context: BackupContext) -> Kind:
    module, _, attribute = KINDS[name].partition(":")
    kind: Kind = getattr(importlib.import_module(f"{__package__}.{module}"), attribute)(context)
    return kind


def by_kind(targets: Iterable[BackupTarget], context: BackupContext) -> list[tuple[Kind, list[BackupTarget]]]:
    """Group the targets that are saved, in the order of ``KINDS``."""
    saved = [target for target in targets if not target.dispensable]
    groups = {name: [target for target in saved if target.kind == name] for name in KINDS}
    return [(kind_of(name, context), group) for name, group in groups.items() if group]


def kept_of(targets: Iterable[BackupTarget], context: BackupContext, exact: bool = False) -> dict[str, Kept]:
    """Ask the store about each target that is saved, by its name."""
    asked = ((same, kind.kept(same, exact=exact)) for kind, same in by_kind(targets, context))
    return {target.name: kept for same, found in asked for target, kept in zip(same, found, strict=True)}


def fingerprint_of(kind: Kind, target: BackupTarget, copy: Copy) -> Fingerprint:
    """Read the data of a copy only once."""
    return kind.fingerprint(target, copy) if copy.fingerprint is None else copy.fingerprint


def listed(names: Sequence[str], count: int = 0) -> str:
    """Return the first few names. ``count``: that of all, if there are more than these."""
    shown, count = [printable(name) for name in names[:_NAMED]], count or len(names)
    return ", ".join(shown) + (f" and {count - len(shown):,} more" if count > len(shown) else "")


def in_turn(choices: Sequence[_T], now: datetime) -> _T:
    """Return another of the choices on each day."""
    return choices[now.toordinal() % len(choices)]


def differences(one: Fingerprint, other: Fingerprint) -> dict[str, tuple[Item | None, Item | None]]:
    """Return each item that differs, with its two sides; None where a side lacks it."""
    return {name: (one.get(name), other.get(name)) for name in sorted({*one, *other}) if one.get(name) != other.get(name)}
