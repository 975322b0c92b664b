# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a migration has to run (docs/design/releases.md). Pure functions.

There are two reasons to leave one out, and each unknown makes it run:

    proof       the service's only Job has completed the same work, or with the same inputs if it names its files
    superseded  the service's record says that its work has completed, and that another one has started since

A record lists Jobs. Several of them may be one migration: see migration_work.py.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.migration_work import Identity, identify
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import MIGRATION_INPUTS, id_of, service_of

KEEP = 200
"""The most migrations in a record. An older one is unknown."""
_NAME = re.compile(r".+-migrate-[0-9a-f]+")  # the Job that only prints a migration's plan has the same labels

STATES = STARTED, COMPLETED, REPEATED = "started", "completed", "repeated"
"""A repeated migration has completed earlier, and has started once more."""
Record = tuple[tuple[str, str], ...]
"""The migrations that have started on a service's data, oldest first, each with its key and its state."""
Identities = Mapping[str, Identity]
"""The identity of migrations by their keys."""


def is_migration(found: Object) -> bool:
    ours = found["kind"] == "Job" and labels.of(found).get(labels.COMPONENT) == "migration"
    return bool(ours and service_of(found) and _NAME.fullmatch(found["metadata"]["name"]))


def inputs_of(manifest: Object) -> str:
    """Return the digest of a migration's inputs; "" for a migration that runs with each image, and for other objects."""
    template = ((manifest.get("spec") or {}).get("template") or {}) if manifest["kind"] == "Job" else {}
    return str(((template.get("metadata") or {}).get("annotations") or {}).get(MIGRATION_INPUTS, ""))


def key_of(job: Object) -> str:
    """Return a Job's key in a record: its name, which hashes its whole pod. Its inputs follow an @."""
    return "@".join(filter(None, (job["metadata"]["name"], inputs_of(job))))


def stands_for(earlier: Object, job: Object, earlier_identity: Identity) -> bool:
    """Tell whether the completion of an earlier Job makes this one needless."""
    if not inputs_of(job) and not inputs_of(earlier):
        return is_migration(job) and identify(job).has_work_of(earlier_identity)
    return inputs_of(earlier) == inputs_of(job) or identify(job).has_effect_of(earlier_identity)


def identified(known: Identities, manifests: Iterable[Object]) -> dict[str, Identity]:
    """Add the migrations among these manifests. A manifest without the effect does not erase a known one."""
    identities = dict(known)
    for job in filter(is_migration, manifests):
        if not identities.get(key_of(job), Identity()).effect:
            identities[key_of(job)] = identify(job)
    return identities


def left_out(service: str, command: str, check: bool = False) -> list[str]:
    """Return the lines for people about a superseded migration. ``command`` forces it, and has the word SERVICE."""
    verb, reason = "would be" if check else "is", "it has completed on this data, and another one has started since"
    forcing = service.join(command.rsplit("SERVICE", 1))
    return [
        f"The migration of {service} {verb} left out: {reason}",
        f"  to run it anyway, release this version with: {forcing}",
    ]


@dataclass(frozen=True)
class Known:
    """The live ``jobs`` of a namespace, and the ``stored`` record of each service.

    ``again``: the services whose migration a person wants to run. ``identities``: those that are ``noted`` beside the
    records, and those that the manifests of earlier releases add. A migration without one is known by its key alone.
    """

    jobs: Sequence[Object] = ()
    stored: Mapping[str, Record] = field(default_factory=dict)
    again: frozenset[str] = frozenset()
    identities: Identities = field(default_factory=dict)
    noted: Identities = field(default_factory=dict)

    @cached_property
    def records(self) -> dict[str, Record]:
        """The stored records, and what the Jobs add.

        A run may have ended before its Job did, and a Job may have no record at all.
        """
        found = dict(self.stored)
        for job in sorted(self._live, key=_age):
            found[service_of(job)] = _seen(found.get(service_of(job), ()), key_of(job), _is_complete(job))
        return found

    def starting(self, jobs: Iterable[Object]) -> dict[str, Record]:
        """Return the records to store before these Jobs are applied. A Job with a proof counts as completed."""
        found = dict(self.records)
        for job in (each for each in jobs if is_migration(each) and not self._has(each)):
            record, key = found.get(service_of(job), ()), key_of(job)
            if self.proof(job):
                found[service_of(job)] = _seen(record, key, True)
            else:
                found[service_of(job)] = _started(record, key, self._identities_with(job))
        return found

    def proof(self, job: Object) -> Object | None:
        """Return the Job of an earlier release that has done the work of this one.

        It must be the service's only Job: another one, such as that of an interrupted release, may have changed the schema since.
        """
        own = [each for each in self.jobs if service_of(each) == service_of(job)] if job["kind"] == "Job" else []
        if len(own) != 1 or self.forces(job):
            return None
        [earlier] = own
        if id_of(earlier) == id_of(job) or earlier["metadata"].get("deletionTimestamp") or not _is_complete(earlier):
            return None
        return earlier if stands_for(earlier, job, self.identities.get(key_of(earlier), Identity())) else None

    def superseded(self, job: Object) -> bool:
        """Tell whether a migration has completed on the data, and another one has started since."""
        if not is_migration(job):
            return False
        record, identities = self.records.get(service_of(job), ()), self._identities_with(job)
        place = _completion(record, key_of(job), identities)
        if place is None:
            return False
        completed_key, _ = record[place]
        return not all(_alike(completed_key, later, identities) for later, _ in record[place:])

    def leaves_out(self, job: Object) -> bool:
        """Tell whether a release would run a migration if it were not superseded."""
        return self.superseded(job) and not (self.forces(job) or self._has(job) or self.proof(job))

    def forces(self, job: Object) -> bool:
        return is_migration(job) and service_of(job) in self.again

    def baseline(self, before: Sequence[Object], after: Sequence[Object]) -> list[Object]:
        """Return ``before``, corrected so that a migration of ``after`` is new in comparison only if it has to run."""
        found = list(before)
        for job in filter(is_migration, after):
            if self.proof(job) or self.leaves_out(job):
                found = [*(each for each in found if (each["kind"], service_of(each)) != ("Job", service_of(job))), job]
            elif self.forces(job) or not self._has(job):
                found = [each for each in found if id_of(each) != id_of(job)]
        return found

    @property
    def _live(self) -> list[Object]:
        return [each for each in self.jobs if is_migration(each) and not each["metadata"].get("deletionTimestamp")]

    def _identities_with(self, job: Object) -> Identities:
        is_identified = key_of(job) in self.identities  # it may be a live Job
        return self.identities if is_identified else identified(self.identities, [job])

    def _has(self, job: Object) -> bool:
        """Tell whether this very Job runs or has completed, so that an apply starts nothing."""
        return any(id_of(each) == id_of(job) and ready.verdict(each).state != "failed" for each in self._live)


def _completion(record: Record, key: str, identities: Identities) -> int | None:
    """Return the place at which a migration has completed: under its own key, or else last under another one."""
    places = {name: place for place, (name, state) in enumerate(record) if state != STARTED}
    if key in places:
        return places[key]
    own = identities[key]
    with_same_work = [place for name, place in places.items() if own.has_work_of(identities.get(name, Identity()))]
    return max(with_same_work, default=None)


def _started(record: Record, key: str, identities: Identities) -> Record:
    place = _completion(record, key, identities)
    if place is None:
        return _last(record, key, STARTED)
    # An old migration that a person forces may undo the later ones.
    # It keeps its place until it completes, so that it is left out again if it fails.
    completed_key, _ = record[place]
    after = record[place + 1 :]
    since = [(later, state if _alike(completed_key, later, identities) else STARTED) for later, state in after]
    if completed_key != key:
        return _last((*record[: place + 1], *since), key, STARTED)
    return (*record[:place], (key, REPEATED), *since)


def _alike(key: str, other: str, identities: Identities) -> bool:
    """Tell whether two migrations do the same: they are one, or have the same inputs, work or effect."""
    if key.rpartition("@")[2] == other.rpartition("@")[2]:
        return True
    first, second = identities.get(key, Identity()), identities.get(other, Identity())
    return first.has_work_of(second) or first.has_effect_of(second)


def _seen(record: Record, key: str, complete: bool) -> Record:
    state = dict(record).get(key)
    if state is None or (complete and state == REPEATED):
        return _last(record, key, COMPLETED if complete else STARTED)
    return tuple((dict(record) | {key: COMPLETED}).items()) if complete else record


def _last(record: Record, key: str, state: str) -> Record:
    return (*(entry for entry in record if entry[0] != key), (key, state))[-KEEP:]


def _age(job: Object) -> tuple[str, bool]:
    """Of two Jobs from the same second, one that has completed is the older."""
    return job["metadata"].get("creationTimestamp", ""), not _is_complete(job)


def _is_complete(job: Object) -> bool:
    return ready.is_true(job, "Complete")
