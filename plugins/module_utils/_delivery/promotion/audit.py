# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify that the ledger is complete, that every line is signed, and that the registry has the same records."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attached_records, attestations, ledger
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.ledger import Record
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import encode


@dataclass(frozen=True)
class Result:
    """``lines``: ``{sequence, time, service, version, digest, signer, plan}``, oldest first; ``registry``: whether the registry was checked, too."""

    environment: str
    head: str
    lines: tuple[Mapping[str, Any], ...]
    registry: bool
    changed: bool = False


def verify(path: Path, environment: str, trust: Trust, connect: Connect | None = None) -> Result:
    """Verify the ledger and, with ``connect``, the registry. Raise ``Conflict`` with all ``problems``, or the registry's error if it can't be read."""
    found = ledger.verify(path, trust, environment)
    if found.problem:
        message = f"{path}, line {found.line}: {found.problem}"
        raise Conflict(message, ledger=str(path), line=found.line, problems=[message], verified_lines=len(found.records))
    problems = list(_compare(found.records, environment, trust, connect)) if connect else []
    if problems:
        raise Conflict(f"the registry and {path} differ: {'; '.join(problems)}", ledger=str(path), problems=problems)
    return Result(environment, found.head, tuple(_line(record) for record in found.records), connect is not None)


def _compare(records: Iterable[Record], environment: str, trust: Trust, connect: Connect) -> Iterator[str]:
    """Verify that every record is attached to its digest, and that every attached record is in the ledger."""
    held = {encode(record.statement): record for record in records}
    places = {(place.registry, place.repository): place for place in (record.image for record in held.values())}
    seen: set[bytes] = set()
    for place in places.values():
        digests = {record.digest for record in held.values() if (at := record.image).repository == place.repository and at.registry == place.registry}
        for digest in sorted(digests | _tagged(connect, place)):
            for text, fact in _attached(connect, place, digest, environment, trust):
                if text not in held:
                    where = f"{place.registry}/{place.repository}@{digest}"
                    yield f"{fact} is attached to {where}, but missing in the ledger: lines were cut off, or it was created elsewhere"
                seen.add(text)
    for text, record in held.items():
        if text not in seen:
            yield f"line {record.sequence} is not attached to {record.image}"


def _attached(connect: Connect, place: Reference, digest: str, environment: str, trust: Trust) -> Iterator[tuple[bytes, str]]:
    at = connect(place.registry), place.repository, Digest.parse(digest)
    for one in attached.read(*at, trust, lambda kind: attestations.type_of(kind) == "promoted").statements:
        if one.code == "unreadable":
            raise SlipwayError(f"{one.reference} cannot be read, so its content is unknown: {one.problem}")
        statement = one.statement
        if statement is None or attestations.type_of(statement.predicate_type) != "promoted" or statement.predicate.get("environment") != environment:
            continue
        yield encode(statement), f"a record of {statement.predicate.get('time')} by {one.signer} ({one.reference})"


def _tagged(connect: Connect, place: Reference) -> set[str]:
    """Return the digests behind the tags, because the ledger no longer lists a digest if all of its lines were cut off."""
    registry = connect(place.registry)
    try:
        return attached_records.tagged(registry, place.repository, registry.tags(place.repository))
    except NotFound:
        return set()


def _line(record: Record) -> dict[str, Any]:
    said = record.statement.predicate
    after = said.get("after") or {}
    return {
        "sequence": record.sequence,
        "time": said.get("time"),
        "service": after.get("service", ""),
        "version": after.get("version", ""),
        "digest": record.digest,
        "signer": record.signer,
        "plan": said.get("plan", ""),
    }
