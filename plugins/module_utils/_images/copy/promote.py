# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Promote images: set tags of a destination to the digest of a source, and copy the image with its attachments. Nothing is ever deleted.

Order: children, blobs, the root by digest, attachments, and the tag last, so that the image is complete when its tag appears. Attachments are looked
up while the image is being stored.
"""

from __future__ import annotations

import contextvars
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor, wait
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import refusals
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Manifest, Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.copy import attached as attachments
from ansible_collections.slipway.platform.plugins.module_utils._images.copy import carry, plan, selecting, tags, tree
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.attached import Attached
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.model import (
    CHANGED,
    FAILED,
    IGNORE,
    REQUIRE,
    UNCHANGED,
    Done,
    Image,
    Promoted,
    Request,
    Result,
)
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.session import Session, Tally, counted, groups
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.transfer import Transfer
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.tree import Tree


def promote(request: Request, clock: Callable[[], float] = time.monotonic, sleep: Callable[[float], None] = time.sleep) -> Result:
    """Promote all images at the same time. An error is part of that image's result and does not stop the others."""
    started = clock()
    with Session(request.access, clock, sleep) as session:
        _expect(session, request)
        selected = selecting.expand(session, request.images)
        with ThreadPoolExecutor(request.access.concurrency, "image") as threads:
            jobs = [threads.submit(contextvars.copy_context().run, _promote, session, request, image) for image in selected]
            images = tuple(job.result() for job in jobs)
        warnings = [image.msg for image in images if image.msg and image.state != FAILED] + [plan.doubt(session, image) for image in request.images]
        return Result(images, session.requests, round(clock() - started, 3), list(dict.fromkeys(filter(None, warnings))))


def _expect(session: Session, request: Request) -> None:
    """Announce all actions of the promotion, so that few tokens cover them."""
    actions = ("pull",) if request.check_mode else ("pull", "push")
    hosts = {reference.registry for image in request.images for reference in (image.source, image.destination)}
    for host in sorted(hosts):
        inside = [(i.source.repository, i.destination.repository) for i in request.images if i.source.registry == i.destination.registry == host]
        read = [i.source.repository for i in request.images if i.source.registry == host != i.destination.registry]
        written = [i.destination.repository for i in request.images if i.destination.registry == host != i.source.registry]
        registry = session.registry(host)
        for repository in {*read} - {*written}:
            registry.expect({repository: ("pull",)})
        for repository in written:
            registry.expect({repository: actions})
        for sources, destinations in groups(inside):
            registry.expect({name: actions if name in destinations or name in written else ("pull",) for name in sources | destinations})


def _promote(session: Session, request: Request, image: Image | selecting.Unselected) -> Promoted:
    if isinstance(image, selecting.Unselected):
        nothing = _Work(session, request, image.image, Tally())
        return nothing.result(FAILED, refusals.reason_of(image.error), image.error.message)
    with counted() as tally:
        work = _Work(session, request, image, tally)
        try:
            state = work.run()
            return work.result(state, msg=session.registry(image.destination.registry).absence(image.destination.repository) if request.check_mode else "")
        except SlipwayError as error:
            return work.result(FAILED, refusals.reason_of(error), error.message)


@dataclass
class _Work:
    """The promotion of an image. Its fields are part of the result, also after an error."""

    session: Session
    request: Request
    image: Image
    tally: Tally
    digest: str = ""
    before: dict[str, str] = field(default_factory=dict)
    after: dict[str, str] = field(default_factory=dict)
    done: Done = field(default_factory=Done)
    stored: bool = False

    def run(self) -> str:
        source = self._look()
        wanted = tags.to_set(self.request, self.image, source.digest, self.before)
        if len(wanted) < len(self.image.tags):
            self._note_present(source)
        catches_up = self.request.catches_up and self._needs_referrers
        if not wanted and self.request.referrers != REQUIRE and not catches_up:
            return UNCHANGED
        early = attachments.start(self.session, self._source, self.image.source.repository, source.digest) if self._needs_referrers else None
        whole = self._tree(source, is_there=not wanted)
        finding = self._find(whole, early)
        transfer = Transfer(self.session, self._source, self.image.source.repository, self._destination, self.image.destination.repository, self.done)
        if twin := transfer.arrivals.origin(source.digest):
            transfer.arrivals.note(twin, (blob.digest for node in whole.nodes for blob in node.blobs))
        if self.request.check_mode:
            attached = finding.result()
            plan.fill(transfer, self.image, whole, Attached() if self._same_repository else attached, wanted, self.before)
            self.after |= dict.fromkeys(wanted, self.digest)
            return CHANGED if self.done.operations else UNCHANGED
        if not self._same_repository:
            self._store(transfer, whole, finding, wanted)
        tags.set_and_read(self.session, self.image, self.before, wanted, source.digest, lambda tag: self._put(transfer, whole, tag))
        self.after |= dict.fromkeys(wanted, self.digest)
        return CHANGED if wanted or self.done.manifests else UNCHANGED

    @property
    def _source(self) -> Registry:
        return self.session.registry(self.image.source.registry)

    @property
    def _destination(self) -> Registry:
        return self.session.registry(self.image.destination.registry)

    @property
    def _same_repository(self) -> bool:
        source, destination = self.image.source, self.image.destination
        return (source.registry, source.repository) == (destination.registry, destination.repository)

    @property
    def _needs_referrers(self) -> bool:
        """Tell whether attachments matter. Within one repository there is nothing to copy."""
        return self.request.referrers == REQUIRE or (self.request.referrers != IGNORE and not self._same_repository)

    def _look(self) -> Manifest:
        """Read the source and the destination's tags in parallel. From here on the digest identifies the image."""
        repository = self.image.destination.repository
        found: list[Manifest] = []

        def look(tag: str | None) -> None:
            if tag is None:
                found.append(self._source.manifest(self.image.source.repository, str(self.image.source.digest or self.image.source.tag)))
            else:
                self.before[tag] = self.after[tag] = tags.read(self.session, self._destination, repository, tag, self.request.check_mode)

        self.session.each(look, [None, *self.image.tags])
        self.before = {tag: self.before[tag] for tag in self.image.tags}
        self.after = dict(self.before)
        tree.parse(found[0])
        self.digest = str(found[0].digest)
        return found[0]

    def _note_present(self, source: Manifest) -> None:
        """Let other repositories mount from this destination, which has the image already."""
        digests = [source.digest, *(blob.digest for blob in tree.parse(source).blobs)]
        self.session.arrivals(self.image.destination.registry).note(self.image.destination.repository, digests)

    def _tree(self, source: Manifest, is_there: bool) -> Tree:
        """Read an image that is there already from the destination: a source may count each manifest as a pull."""
        if self._same_repository and not self._needs_referrers:
            return Tree(((tree.parse(source),),))
        if is_there and self.request.referrers != REQUIRE:
            repository = self.image.destination.repository
            return tree.read(self.session, self._destination, repository, [source], partly=True)[0]
        return self._read(source)

    def _read(self, source: Manifest) -> Tree:
        """Read the whole image. Within one repository, missing parts do not matter."""
        try:
            return tree.read(self.session, self._source, self.image.source.repository, [source], partly=self._same_repository)[0]
        except NotFound as error:
            message = f"{error.message}; only complete images can be promoted: copy the missing part to the source, or promote a single platform by its digest"
            raise NotFound(message, **error.facts) from error

    def _find(self, whole: Tree, early: attachments.Early | None) -> Future[Attached]:
        """Look up the attachments while the image is being stored. With ``require``, wait for the first before anything is stored."""
        if early is None:
            nothing: Future[Attached] = Future()
            nothing.set_result(Attached())
            return nothing
        finding = self.session.coordinate(lambda: attachments.discover(self.session, self._source, self.image.source.repository, whole, early))
        if self.request.referrers == REQUIRE and not finding.result().names and not whole.attestations:
            message = f"{self.image.source} ({self.digest}) has no signature, SBOM or attestation, but referrers is 'require'"
            raise SlipwayError(message, reason=refusals.POLICY_REFUSED)
        return finding

    def _store(self, transfer: Transfer, whole: Tree, finding: Future[Attached], wanted: list[str]) -> None:
        """Store everything but the tags: children, the root if it has attachments, then the attachments."""
        if not wanted:
            attached = finding.result()
            attached = replace(attached, referrers=carry.unlisted(transfer, attached.referrers))
        else:
            try:
                transfer.store_in_order(node for node in whole.nodes if node is not whole.root)
            finally:
                wait([finding])  # so that its requests are counted for this image
            attached = finding.result()
            if attached.names and not whole.root.blobs:
                rooting = self.session.start(lambda: self._put(transfer, whole, self.digest))
                carry.prepare(transfer, attached)
                rooting.result()
            elif attached.names:
                self._put(transfer, whole, self.digest)
        if attached.names:
            self.done.referrers = carry.carry(transfer, attached)

    def _put(self, transfer: Transfer, whole: Tree, target: str) -> None:
        """Store the root. The first time, store its blobs as well, unless they already exist."""
        root = whole.root
        if self.stored or not root.blobs or self._same_repository:
            transfer.put(root, target)
        elif target == self.digest:
            transfer.store([root])
        else:
            transfer.store_as(root, target)
        self.stored = True

    def result(self, state: str, reason: str = "", msg: str = "") -> Promoted:
        done = self.done
        return Promoted(
            source=str(self.image.source),
            destination=str(self.image.destination),
            digest=self.digest,
            state=state,
            reason=reason,
            msg=msg,
            before=self.before,
            after=self.after,
            manifests=done.manifests,
            blobs_mounted=done.mounted,
            blobs_copied=done.copied,
            bytes=done.bytes,
            requests=self.tally.requests,
            referrers=done.referrers,
            operations=done.operations,
        )
