# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and extend an index of attachments that all writers keep under one tag. ``snapshots`` keep each addition."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFEST, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names, snapshots, tagging
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor, canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Manifest, Registry
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.snapshots import Lineage, Snapshot

_NO_LISTING = (400, 405, 501)


@dataclass(frozen=True)
class _Content:
    """``shown``: the digests under the shared tag. ``entries``: also those that only snapshots have.

    ``included``: the snapshots that the entries cover. ``highest``: the highest number that was read.
    """

    shown: frozenset[Digest]
    entries: Mapping[Digest, Descriptor]
    included: Sequence[Snapshot]
    highest: int


@dataclass(frozen=True)
class SharedList:
    """The list of the image ``subject`` under ``tag``. ``others_delete``: other tools remove attachments from it."""

    registry: Registry
    repository: str
    subject: Digest
    tag: str
    others_delete: bool = False

    def read(self, tags: Collection[str] | None = None) -> list[Descriptor]:
        """Return the attachments. ``tags``: those of the repository, if they are known, which saves a request."""
        return list(self._content(self.registry.find(self.repository, self.tag), tags).entries.values())

    def add(self, described: Sequence[Descriptor], outdated: Collection[Digest] = ()) -> None:
        """Add attachments, and take ``outdated`` ones off. Raise ``Conflict`` if the shared tag does not show that."""

        def added(current: Manifest | None) -> bytes | None:
            content = self._content(current, None)
            staying = {digest: entry for digest, entry in content.entries.items() if digest not in outdated}
            wanted = {**staying, **{entry.digest: entry for entry in described if entry.digest not in staying}}
            if wanted.keys() == content.shown:
                return None
            lineage = snapshots.following(content.included, content.highest)
            body = index_of(list(wanted.values()), lineage.annotations)
            self._store_snapshot(body, lineage.number)
            return body

        tagging.amend(self.registry, self.repository, self.tag, added, names.INDEX)

    def begin(self, described: Sequence[Descriptor]) -> None:
        """Write the first list of an image that is still being copied, which no other writer knows yet."""

        def added(current: Manifest | None) -> bytes | None:
            listed = self._in_index(current)
            known = {entry.digest for entry in listed}
            fresh = [entry for entry in described if entry.digest not in known]
            return index_of([*listed, *fresh]) if fresh else None

        tagging.amend(self.registry, self.repository, self.tag, added, names.INDEX, absent=True)

    def _store_snapshot(self, body: bytes, number: int) -> None:
        tag = Snapshot(self.tag, number, snapshots.mark_of(Digest.of(body))).tag
        try:
            self.registry.put_manifest(self.repository, tag, body, names.INDEX)
        except Conflict:  # some registries refuse a tag that has this very content
            if not self.registry.exists(self.repository, tag):
                raise

    def _content(self, current: Manifest | None, tags: Collection[str] | None) -> _Content:
        """A writer succeeds only after the shared tag exists, so without it no snapshot has to be searched."""
        if current is None or current.digest == self.subject:
            return _Content(frozenset(), {}, (), 0)
        entries = {entry.digest: entry for entry in self._in_index(current)}
        shown, lineage = frozenset(entries), self._lineage(current)
        highest, merged = lineage.number, {snapshots.mark_of(current.digest), *lineage.merged}
        included = snapshots.among(self._tags() if tags is None else tags, self.tag)
        for snapshot in snapshots.loose_ends(included):
            if snapshot.mark in merged:
                continue
            manifest = self.registry.find(self.repository, snapshot.tag)
            if manifest is None:  # a cleanup was quicker
                included.remove(snapshot)
                continue
            missed = (entry for entry in self._in_index(manifest) if entry.digest not in entries)
            entries |= {entry.digest: entry for entry in missed if not self._is_deleted(entry)}
            highest, merged = max(highest, snapshot.number), merged | self._lineage(manifest).merged
        return _Content(shown, entries, included, highest)

    def _is_deleted(self, entry: Descriptor) -> bool:
        return self.others_delete and not self.registry.exists(self.repository, str(entry.digest))

    def _tags(self) -> Collection[str]:
        """Where tags can't be listed, the shared tag alone counts. A registry that gives no answer is an error."""
        try:
            return self.registry.tags(self.repository)
        except SlipwayError as error:
            if isinstance(error, Denied | NotFound) or error.facts.get("status") in _NO_LISTING:
                return ()
            raise

    def _in_index(self, manifest: Manifest | None) -> list[Descriptor]:
        # Some registries interpret the tag as the digest and return the image itself.
        if manifest is None or manifest.digest == self.subject:
            return []
        index = parse_index(manifest.body)
        return descriptors(index, self.registry, self.repository, self.subject) if index is not None else []

    def _lineage(self, manifest: Manifest) -> Lineage:
        annotations = (parse_index(manifest.body) or {}).get("annotations")
        return Lineage.of(annotations, f"{self.registry.host}/{self.repository}:{self.tag}")


def manifest_of(listed: Sequence[Descriptor]) -> Manifest:
    body = index_of(listed)
    return Manifest(Descriptor(names.INDEX, Digest.of(body), len(body)), body)


def index_of(listed: Sequence[Descriptor], annotations: Mapping[str, str] | None = None) -> bytes:
    index = {"schemaVersion": 2, "mediaType": names.INDEX, "manifests": [entry.to_json() for entry in listed]}
    return canonical(index | ({"annotations": dict(annotations)} if annotations else {}))


def descriptors(index: Mapping[str, Any], registry: Registry, repository: str, digest: Digest) -> list[Descriptor]:
    try:
        return [Descriptor.from_json(one) for one in index["manifests"]]
    except (KeyError, TypeError, ValueError, InvalidInput) as error:
        # Do not treat an unreadable list as empty.
        message = f"{registry.host} returned an invalid entry in the list of referrers of {repository}@{digest}"
        raise Conflict(f"{message}: {type(error).__name__}", host=registry.host) from None


def parse_index(body: bytes) -> dict[str, Any] | None:
    try:
        value = read_json(body, "the list", MANIFEST)
    except ValueError:
        return None
    return value if isinstance(value, dict) and isinstance(value.get("manifests"), list) else None
