# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring the file of a ledger and its two shared copies to the same state (docs/design/promotion.md).

Copies may only differ in length: the longest one counts, and completes the others. A damaged copy is an error, and is never overwritten. A new record goes
to the registry first, which every promoting machine reaches, then to the cluster, the file, and last to its image. So the next run can complete any rest.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attached_records, copies, ledger
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.copies import Copy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.ledger import Record, Verified
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached, dsse
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

_BUILD = "sha-"


@dataclass(frozen=True)
class Result:
    """``problem``: why an optional ledger is unknown."""

    head: str
    records: int
    warnings: list[str]
    changed: bool
    problem: str = ""


@dataclass
class Shared:
    """A ledger with its copies. ``repositories``: those of the services, with their registry. ``store``: returns the cluster's documents, if there are any.

    The methods note in ``warnings`` what they could not read, in ``repairs`` what they have completed, and in
    ``changed`` whether they wrote to cluster or registry.
    """

    environment: str
    path: Path
    trust: dsse.Trust
    repositories: Sequence[str]
    store: Callable[[], Store | None]
    connect: Connect
    warnings: list[str] = field(default_factory=list)
    repairs: list[str] = field(default_factory=list)
    changed: bool = False
    _cluster: Store | None = None
    _tags: dict[str, list[str]] = field(default_factory=dict)  # by repository, for those that answered
    _lost: list[str] = field(default_factory=list)  # the errors of places that did not answer

    def update(self, write: bool) -> Verified:
        """Update the file and, with ``write``, the shared copies. Raise ``Conflict`` for a damaged copy, and ``Unreachable`` if nothing is known."""
        content = ledger.read(self.path)
        file = Copy(content[: content.rfind(b"\n") + 1], str(self.path), "move the file away")
        cluster = self._from_cluster()
        registry = self._from_registry([file, *cluster])
        if self._lost and not (file.data or cluster or self._tags):
            raise Unreachable(f"the ledger of {self.environment} is unknown, because this machine has no copy and reaches none: {'; '.join(self._lost)}")
        self.warnings += [f"a copy of the ledger of {self.environment} can't be read, so newer records may exist: {error}" for error in self._lost]
        found = self._agree(file, [copy for copy in (*cluster, *registry) if copy.data], searching=not any(copy.data for copy in cluster))
        self.warnings += _short(cluster, registry, found)
        if write and found.records:
            self._complete(found.records[-1].image, found.data, cluster, registry)
        if content != found.data:
            self._replace(content, found.data)
        if write and found.records:
            self._attach(found.records)
        return found

    def publish(self, data: bytes, last: Record) -> None:
        """Share a ledger that has new lines. The cluster may be out of reach, because the next run that reaches it completes its copy."""
        copies.to_registry(self.connect(last.image.registry), last.image.repository, self.environment, data)
        self._to_cluster(data)

    def _from_cluster(self) -> list[Copy]:
        try:
            store = self.store()
            found = [copies.from_cluster(store)] if store else []
        except Conflict:
            raise
        except SlipwayError as error:  # also a login that fails
            self._lost.append(error.message)
            return []
        self._cluster = store
        return found

    def _from_registry(self, known: Sequence[Copy]) -> list[Copy]:
        """Return the newest copies. They may lie beside a service that this checkout lacks, so also look where the ledger points."""
        hosts, asked = {Reference.parse(name).registry for name in self.repositories}, set[str]()
        found: dict[tuple[str, str], Copy] = {}
        longest = max((copy.data for copy in known), key=len)
        wanted = {*self.repositories, *ledger.repositories(longest)}
        while fresh := sorted(wanted - asked):
            asked.update(fresh)
            self._list(fresh, hosts)
            for name, tag in copies.newest(self._tags, self.environment) - found.keys():
                place = Reference.parse(name)
                found[name, tag] = copies.from_registry(self.connect(place.registry), place.repository, tag, self.environment)
                wanted |= set() if longest.startswith(found[name, tag].data) else ledger.repositories(found[name, tag].data)
        return [found[key] for key in sorted(found)]

    def _list(self, repositories: Sequence[str], hosts: set[str]) -> None:
        """Note the tags of those repositories that are on these hosts, and drop the hosts that do not answer."""
        for name in repositories:
            place = Reference.parse(name)
            try:
                if place.registry in hosts:
                    self._tags[name] = self.connect(place.registry).tags(place.repository)
            except NotFound:
                self._tags[name] = []
            except SlipwayError as error:
                self._lost.append(error.message)
                hosts -= set() if isinstance(error, Denied) else {place.registry}

    def _agree(self, file: Copy, shared: Sequence[Copy], searching: bool) -> Verified:
        """Return the ledger that has the records of all copies. ``searching``: ask the attached records, too, because a witness is missing."""
        best = max([*shared, file], key=lambda copy: len(copy.data))
        alike = all(best.data.startswith(copy.data) and copy.data[-1:] in b"\n" for copy in (*shared, file))
        found = self._verify(best) if alike else self._join(file, shared)
        if not searching:
            return found
        if not shared:
            return self._adopt(found)
        named = {tag for record in found.records for tag in record.statement.predicate["after"].get("tags") or ()}
        attachments = self._attached(lambda tag: tag not in named and not tag.startswith(_BUILD))
        cut = attached_records.besides((), (record for record in attachments if record.place.get("sequence", 0) > len(found.records)))
        return self._with_attached(found, cut) if cut else found

    def _join(self, file: Copy, shared: Sequence[Copy]) -> Verified:
        """Return the ledger if only the file differs, as an unshared one does if another machine's came first."""
        verified = {copy: self._verify(copy) for copy in (*shared, file)}
        best = max(shared, key=lambda copy: len(copy.data))
        if other := next((copy for copy in shared if not best.data.startswith(copy.data)), None):
            raise Conflict(
                f"{best.where} and {other.where} have different records, because two runs recorded at once or a copy was replaced. To keep the first, "
                f"{other.remedy}; to keep the second, {best.remedy}. Then promote again what should run. All records stay attached to their images"
            )
        records = verified[best].records
        own = attached_records.besides(records, verified[file].records)
        joined = ledger.check(ledger.encode([*records, *own]), self.path, self.trust, self.environment) if own else verified[best]
        if joined.problem:
            raise Conflict(
                f"{self.path} is a separate ledger: the ledger of {self.environment} has no place for its records of {_listed(own)}. They stay attached "
                "to their images. Move the file away and keep it; then promote again what should run",
                ledger=str(self.path),
            )
        return joined

    def _adopt(self, found: Verified) -> Verified:
        """Take over a ledger that was never shared. Other machines may have had their own, and the images have the records of all."""
        others = attached_records.besides(found.records, self._attached(lambda _: True))
        merged = self._with_attached(found, others) if others else found
        if others and not attached_records.linked(merged.records):
            self.warnings.append(
                f"the records of {self.environment} do not follow each other: some were removed, or machines kept separate ledgers. They are now in the "
                "order of their times; check the versions with `status.yml`"
            )
        return merged

    def _with_attached(self, found: Verified, others: Sequence[Record]) -> Verified:
        merged = ledger.check(ledger.encode(attached_records.merge(found.records, others)), self.path, self.trust, self.environment)
        if merged.problem:
            raise Conflict(
                f"the ledger of {self.environment} can't be rebuilt from the records that are attached to its images: line {merged.line}: {merged.problem}. "
                f"Copy the file from a machine that has it to {self.path}",
                line=merged.line,
            )
        self.warnings.append(f"the ledger of {self.environment} lacked records that are attached to its images, and has them now: {_listed(others)}")
        return merged

    def _attached(self, wanted: Callable[[str], bool]) -> list[Record]:
        places = {name: Reference.parse(name) for name in self._tags} if self.trust.keys else {}
        return [
            record
            for name, place in places.items()
            for record in attached_records.records(
                self.connect(place.registry), place.repository, filter(wanted, self._tags[name]), self.environment, self.trust
            )
        ]

    def _verify(self, copy: Copy) -> Verified:
        found = ledger.check(copy.data, self.path, self.trust, self.environment)
        if found.problem:
            remedy = f"To restore it from the other copies, {copy.remedy}"
            if found.untrusted:
                remedy = f"Add the key to keys and records.by in the policy. If it has no right to sign records, {copy.remedy}"
            raise Conflict(f"{copy.where}, line {found.line}: {found.problem}. {remedy}", line=found.line)
        return found

    def _complete(self, image: Reference, data: bytes, cluster: Sequence[Copy], registry: Sequence[Copy]) -> None:
        if f"{image.registry}/{image.repository}" in self._tags and all(copy.data != data for copy in registry):
            with self._writing("the registry"):
                copies.to_registry(self.connect(image.registry), image.repository, self.environment, data)
        if cluster and cluster[0].data != data:
            self._to_cluster(data)

    def _to_cluster(self, data: bytes) -> None:
        if self._cluster:
            with self._writing("the cluster"):
                copies.to_cluster(self._cluster, data)

    @contextmanager
    def _writing(self, where: str) -> Iterator[None]:
        try:
            yield
            self.changed = True
        except (Unreachable, Denied, NotFound) as error:
            self.warnings.append(f"the ledger of {self.environment} could not be stored in {where}; the next run tries again: {error.message}")

    def _replace(self, content: bytes, data: bytes) -> None:
        files.make_private_folder(self.path.parent)
        if not data.startswith(content):
            aside = self.path.with_name(f"{self.path.name}.{hashlib.sha256(content).hexdigest()[:12]}")
            files.write(aside, content)
            self.warnings.append(f"{self.path} differed from the ledger of {self.environment}, which has all of its records; it is kept as {aside}")
        files.write(self.path, data)

    def _attach(self, records: Sequence[Record]) -> None:
        """Attach the records of the last promotion, in case its run was interrupted. Its image may have been deleted since."""
        plan = records[-1].statement.predicate["plan"]
        for record in (one for one in records if one.statement.predicate["plan"] == plan):
            image = record.image
            if f"{image.registry}/{image.repository}" in self._tags:
                with suppress(NotFound, Denied):
                    if attached.attach_envelope(self.connect(image.registry), image.repository, record.digest, record.envelope, self.trust)[1]:
                        self.changed = True
                        self.repairs.append(f"the record of {_listed([record])} was missing at its image, and is attached now")


def update(own: Shared, others: Sequence[Shared], check_mode: bool, optional: bool = False) -> Result:
    """Update the ledger of this environment, and only the files of the others. Gates know those by their signed statements, too."""
    warnings: list[str] = []
    for other in others:
        try:
            other.update(write=False)
        except SlipwayError as error:
            warnings.append(f"the ledger of {other.environment} was not updated: {error.message}")
        warnings += other.warnings
    try:
        found = own.update(write=not check_mode)
    except SlipwayError as error:
        if not optional:
            raise
        return Result("", 0, [error.message, *own.warnings, *warnings], own.changed, error.message)
    return Result(found.head, len(found.records), own.warnings + warnings, own.changed)


def _short(cluster: Sequence[Copy], registry: Sequence[Copy], found: Verified) -> list[str]:
    """Name the shared copies that have lost their end, or never got it."""
    longest = [max(place, key=lambda copy: len(copy.data)) for place in (cluster, registry) if place]
    lines = {copy.where: copy.data.count(b"\n") for copy in longest}
    cause = "a run was interrupted or did not reach it, or records were removed"
    return [f"{where} has {count} of {len(found.records)} records: {cause}" for where, count in lines.items() if 0 < count < len(found.records)]


def _listed(records: Sequence[Record]) -> str:
    names = [f"{record.service} {record.release['version']}" for record in records]
    return ", ".join(names[:5]) + (f" and {len(names) - 5} more" if len(names) > 5 else "")
