# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy manifests and their blobs into a repository with as few requests as possible.

The registry itself knows best which blobs it lacks. So try to store a manifest first, and copy only the blobs that the error lists. If it lists nearly
all blobs of the first manifest, the repository is empty, and the blobs of all others are copied first. The same applies to registries that accept
manifests without checking their blobs.
"""

from __future__ import annotations

import threading
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.messages import Response
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names, refusals
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import LACKING, Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.model import Done
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.session import RepositoryCache, Session
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.tree import Node, rising

_Answers = dict[Digest, Response]
_Lacking = dict[Digest, list[Descriptor]]
_UNKNOWN = ("MANIFEST_BLOB_UNKNOWN", "BLOB_UNKNOWN")
NO_SUCH_TYPE = (400, 404, 405, 406, 415, 422)
REMEDY = "attach it again with a current client, or promote the image without its attachments (referrers: ignore)"


@dataclass
class Transfer:
    """A copy from one repository to another. ``made`` contains generated blobs, which the source does not have."""

    session: Session
    source: Registry
    source_repository: str
    destination: Registry
    repository: str
    done: Done
    made: dict[Digest, bytes] = field(default_factory=dict)
    _lock: threading.Lock = field(default_factory=threading.Lock)

    @property
    def same_registry(self) -> bool:
        return self.source is self.destination

    @property
    def place(self) -> RepositoryCache:
        return self.session.place(self.destination.host, self.repository)

    @property
    def is_atomic(self) -> bool:
        """Tell whether ``store`` makes a manifest visible only after its blobs exist."""
        host = self.destination.host
        return self.session.validates.get(host) is not None or self.place.empty

    def put(self, node: Node, target: str, complete: bool = True) -> Response:
        """Store a manifest under a tag or its digest. ``complete``: everything that it names was stored, or is known to exist."""
        media_type = node.manifest.descriptor.media_type
        try:
            response = self.destination.put_manifest(self.repository, target, node.manifest.body, media_type, complete)
        except SlipwayError as error:
            if media_type != names.ARTIFACT or error.facts.get("status") not in NO_SUCH_TYPE or set(_UNKNOWN) & set(error.facts.get("codes", ())):
                raise
            message = f"{error.message}; {node.digest} is an OCI artifact manifest, which most registries have rejected since 2023: {REMEDY}"
            raise SlipwayError(message, **error.facts, reason=refusals.UNSUPPORTED_MANIFEST) from error
        with self._lock:
            self.done.manifests += 1
        return response

    def store_in_order(self, nodes: Iterable[Node], targets: Mapping[Digest, str] | None = None) -> dict[Digest, Response]:
        """Store manifests and their blobs, each after its children and its subject. ``targets``: tags by digest; default: the digest itself."""
        answers: dict[Digest, Response] = {}

        def target(node: Node) -> str:
            return (targets or {}).get(node.digest, str(node.digest))

        for together in rising(nodes):
            full, bare = [node for node in together if node.blobs], [node for node in together if not node.blobs]
            answers |= dict(zip((node.digest for node in full), self.store(full, [target(node) for node in full]), strict=True))
            answers |= dict(zip((node.digest for node in bare), self.session.each(lambda node: self.put(node, target(node)), bare), strict=True))
        return answers

    def store(self, nodes: Sequence[Node], targets: Sequence[str] = ()) -> list[Response]:
        """Store manifests and their blobs under their digests or these targets, and return the responses. None may depend on another."""
        named = dict(zip((node.digest for node in nodes), targets, strict=True)) if targets else {node.digest: str(node.digest) for node in nodes}
        place = self.place
        answers, missing = self._offer(nodes, named)
        self._detect_unchecked_blobs([node for node in nodes if node.digest in answers], missing)
        self.copy_blobs(blob for blobs in missing.values() for blob in blobs)
        late = [node for node in nodes if node.digest in missing]
        answers |= dict(zip((node.digest for node in late), self.session.each(lambda one: self._store_after_copy(one, named[one.digest]), late), strict=True))
        for node in nodes:
            place.blobs |= {blob.digest for blob in node.blobs}
        return [answers[node.digest] for node in nodes]

    def _offer(self, nodes: Sequence[Node], named: Mapping[Digest, str]) -> tuple[_Answers, _Lacking]:
        """Offer manifests before their blobs. Return the responses to stored ones, and the blobs that others lack."""
        answers: _Answers = {}
        missing: _Lacking = {}
        rest = list(nodes)
        place = self.place
        # Try the first one alone: the response decides how to store the others.
        while rest:
            if place.empty or self.session.validates.get(self.destination.host) is False:
                missing |= {node.digest: list(node.blobs) for node in rest}
                break
            offered, rest = (rest[:1], rest[1:]) if not answers and not missing else (rest, [])
            for node, answer in zip(offered, self.session.each(lambda one: self._try_to_store(one, named[one.digest]), offered), strict=True):
                if isinstance(answer, Response):
                    answers[node.digest] = answer
                else:
                    missing[node.digest] = answer
                    # Most registries always have the empty configuration, so do not count it.
                    place.empty = len(node.blobs) > 1 and len(answer) >= len(node.blobs) - 1
        return answers, missing

    def copy_blobs(self, blobs: Iterable[Descriptor]) -> None:
        """Ensure that the destination has these blobs."""
        place = self.place
        wanted = {blob.digest: blob for blob in blobs if blob.digest not in place.blobs}
        self.session.each(self._copy_blob, list(wanted.values()))
        place.blobs |= set(wanted)

    def _try_to_store(self, node: Node, target: str) -> Response | list[Descriptor]:
        """Store a manifest, or return the blobs that the destination lacks."""
        try:
            return self.put(node, target, complete=False)
        except SlipwayError as error:
            lacking = self._missing_blobs(node, error)
            if lacking is None:
                raise
            return lacking

    def _store_after_copy(self, node: Node, target: str) -> Response:
        """Store a manifest after its blobs were copied. If the registry still lacks some, copy those again."""
        try:
            return self.put(node, target)
        except SlipwayError as error:
            lacking = self._missing_blobs(node, error)
            if lacking is None:
                raise
        place = self.place
        for blob in node.blobs if lacking == list(node.blobs) else lacking:
            place.blobs.discard(blob.digest)
            if not self.destination.has_blob(self.repository, blob.digest):
                self._copy_blob(blob)
        return self.put(node, target)

    def _missing_blobs(self, node: Node, error: SlipwayError) -> list[Descriptor] | None:
        """Return the missing blobs that an error lists, all blobs if it lists none, or None if it has another cause."""
        codes = error.facts.get("codes", [])
        if isinstance(error, Conflict):
            return None
        listed = set(error.facts.get("missing", ()))
        if listed == {str(node.subject)} and not self.destination.just_wrote(self.repository, str(node.subject)):
            message = f"{error.message}; {node.digest} refers to {node.subject}, which {self.destination.host} requires first: promote that image first"
            raise SlipwayError(message, **error.facts, reason=refusals.NOT_FOUND) from error
        if any(code in _UNKNOWN for code in codes):
            self.session.validates[self.destination.host] = True
        elif error.facts.get("status") not in LACKING or not node.blobs or "reason" in error.facts:
            return None
        return [blob for blob in node.blobs if str(blob.digest) in listed] or list(node.blobs)

    def _detect_unchecked_blobs(self, accepted: Sequence[Node], missing: dict[Digest, list[Descriptor]]) -> None:
        """Detect registries that accept manifests without their blobs. Check for the first blob, which only this image has."""
        host = self.destination.host
        place = self.place
        doubtful = [node for node in accepted if node.blobs and node.blobs[0].digest not in place.blobs]
        if self.session.validates.get(host) or not doubtful:
            return
        found = self.session.each(lambda node: self.destination.has_blob(self.repository, node.blobs[0].digest), doubtful)
        if not all(found):
            self.session.validates[host] = False
            missing |= {node.digest: list(node.blobs) for node in doubtful}

    def _copy_blob(self, blob: Descriptor) -> None:
        location = ""
        if blob.digest in self.made:
            self.destination.upload_blob(self.repository, blob.digest, self.made[blob.digest])
            self._count(copied=1, size=blob.size)
            return
        if self.same_registry:
            way = (self.source.host, self.source_repository, self.repository)
            if way not in self.session.no_mounts:
                answer = self.destination.mount_or_begin(self.repository, blob.digest, self.source_repository)
                if answer is None:
                    self._count(mounted=1)
                    return
                location = answer
                if not location:
                    self.session.no_mounts.add(way)
        elif self.session.validates.get(self.destination.host) is False and self.destination.has_blob(self.repository, blob.digest):
            return
        self.destination.copy_blob(self.source, self.source_repository, self.repository, blob, location)
        self._count(copied=1, size=blob.size)

    def _count(self, mounted: int = 0, copied: int = 0, size: int = 0) -> None:
        with self._lock:
            self.done.mounted += mounted
            self.done.copied += copied
            self.done.bytes += size
