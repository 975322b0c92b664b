# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect the records that are attached to images, and put them in order. For environments whose ledger has no shared copy, or only one."""

from __future__ import annotations

import heapq
from collections.abc import Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, Untrusted
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, copies, ledger
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.ledger import Record
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust

_NO_IMAGES = ("sha256-", copies.TAG)  # tags of signatures, of lists of referrers and of ledgers
_PARALLEL = 8


def tagged(registry: Registry, repository: str, tags: Iterable[str]) -> set[str]:
    """Return the digests of the images behind these tags."""
    with ThreadPoolExecutor(_PARALLEL) as pool:
        found = pool.map(lambda tag: registry.find(repository, tag), [tag for tag in tags if not tag.startswith(_NO_IMAGES)])
        return {str(manifest.digest) for manifest in found if manifest}


def records(registry: Registry, repository: str, tags: Iterable[str], environment: str, trust: Trust) -> list[Record]:
    """Return the environment's records at these tags. Anybody who may push can attach a statement, so those of other signers are left out."""
    found: list[Record] = []
    for digest in sorted(tagged(registry, repository, tags)):
        for envelope in attached.envelopes(registry, repository, Digest.parse(digest), attestations.predicate_type("promoted")):
            try:
                found.append(ledger.opened(ledger.Line(0, "", envelope), trust, environment))
            except (Conflict, InvalidInput, Untrusted):
                continue
    return found


def besides(known: Sequence[Record], others: Iterable[Record]) -> list[Record]:
    """Return each of the other records once, unless it is known. Compare statements: a record may be signed twice."""
    seen = {record.text for record in known}
    return list({record.text: record for record in others if record.text not in seen}.values())


def merge(known: Sequence[Record], others: Sequence[Record]) -> list[Record]:
    """Return all records in the order of their promotions; the known ones keep theirs."""
    by_time = sorted(others, key=lambda record: (record.time, record.service))
    merged = list(heapq.merge(known, linked(by_time) or by_time, key=lambda record: record.time))
    placed = sorted((record for record in merged if record.place), key=lambda record: int(record.place["sequence"]))
    ordered = [record for record in merged if not record.place]
    for record in placed:
        ordered.insert(int(record.place["sequence"]) - 1, record)
    return ordered


def linked(listed: Sequence[Record]) -> list[Record]:
    """Order records so that each replaces the release before it, whatever the clocks said. Return nothing if that is impossible."""
    left, ordered = list(listed), []
    releases: dict[str, dict[str, str]] = {}
    while left:
        at = next((index for index, record in enumerate(left) if record.replaced == releases.get(record.service, {})), None)
        if at is None:
            return []
        ordered.append(left.pop(at))
        releases[ordered[-1].service] = ordered[-1].release
    return ordered
