# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find everything that is attached to an image: OCI referrers, their own referrers, and the tags that cosign sets.

OCI distribution specification 1.1, "Listing Referrers", "Referrers Tag Schema"; cosign, "Signature Specification" (tag-based discovery).
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from concurrent.futures import Future, wait
from dataclasses import dataclass
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import REFERRER_LEVELS
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import referrers as oci
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import refusals
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.lists import manifest_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Manifest, Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.copy import tree
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.session import Session
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.transfer import REMEDY
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.tree import Tree

_DEEPEST = REFERRER_LEVELS.most
_COSIGN = ("sig", "att", "sbom")


@dataclass(frozen=True)
class Overflow:
    """The further attachments of a manifest. The root of ``index`` lists them, and is stored nowhere."""

    subject: Digest
    index: Tree

    @property
    def tag(self) -> str:
        return oci.overflow_tag(self.subject)


@dataclass(frozen=True)
class Attached:
    """``referrers``: trees whose root has a subject; ``tags``: trees by the tag that cosign gave them."""

    referrers: tuple[Tree, ...] = ()
    tags: tuple[tuple[str, Tree], ...] = ()
    overflows: tuple[Overflow, ...] = ()

    @property
    def names(self) -> list[str]:
        tags = [*(tag for tag, _ in self.tags), *(overflow.tag for overflow in self.overflows)]
        return sorted([str(one.root.digest) for one in self.referrers] + tags)


@dataclass(frozen=True)
class Early:
    """Lookups for the image's own digest that start early: the result of the referrers API (None: not supported), and whether unlisted tags exist."""

    from_api: Future[list[Descriptor] | None]
    unlisted: tuple[Future[bool], ...]


@dataclass(frozen=True)
class _Listed:
    """The referrers of a manifest, from the API (None: not supported) and from the fallback tag."""

    from_api: list[Descriptor] | None
    from_tag: list[Descriptor]


def start(session: Session, registry: Registry, repository: str, digest: Digest) -> Early:
    """Start the first lookups while the image itself is still being read."""
    session.start(lambda: session.tags(registry.host, repository))
    from_api = session.start(lambda: _from_api(session, registry, repository, digest))
    beside = [oci.tag_of(digest), *_names(digest)]

    def exists_unlisted(name: str) -> bool:
        """Tell whether a tag exists although it is not listed. If the list has several tags of this image, assume that it is complete."""
        tags = session.tags(registry.host, repository)
        if tags is None or name in tags or len(tags & set(beside)) > 1 or (name == beside[0] and from_api.result() is not None):
            return False
        found = registry.find(repository, name)
        return found is not None and found.digest != digest  # some registries interpret the tag as the digest

    return Early(from_api, tuple(session.start(partial(exists_unlisted, name)) for name in beside))


def discover(session: Session, registry: Registry, repository: str, image: Tree, early: Early) -> Attached:
    """Find everything that is attached to an image, to its children, and to other attachments, without duplicates."""
    wait([early.from_api])
    wait(early.unlisted)
    # A pull-through cache lists only tags that were pulled through it. If it lacks one, it may lack others, so each tag is looked up by name.
    tags = None if any(future.result() for future in early.unlisted) else session.tags(registry.host, repository)
    own = [node.digest for node in image.nodes]
    frontier, seen = own, set(own)
    trees: list[Tree] = []
    signed: dict[str, Manifest] = {}
    for _ in range(_DEEPEST):
        # Look up these manifests in parallel, then fetch everything that the results list.
        finding = {name: session.start(partial(registry.find, repository, name)) for name in _cosign(tags, frontier, own)}
        lists = _lists(session, registry, repository, frontier, tags, {image.root.digest: early.from_api})
        found = _referring(session, registry, repository, lists, seen)
        signed |= {name: manifest for name, future in finding.items() if (manifest := future.result()) is not None}
        seen |= {manifest.digest for manifest in found}
        if not found:
            break
        more = tree.read(session, registry, repository, found)
        trees += more
        frontier = [node.digest for one in more for node in one.nodes]
    else:
        message = f"the referrers of {registry.host}/{repository}@{image.root.digest} are nested more than {_DEEPEST} levels deep"
        raise Conflict(message, host=registry.host, reason=refusals.UNSUPPORTED_MANIFEST)
    overflows = _overflows(session, registry, repository, image, tags, len(trees))
    names = sorted(signed.keys() - {oci.overflow_tag(digest) for digest in own})
    tagged = zip(names, tree.read(session, registry, repository, [signed[name] for name in names]), strict=True)
    return Attached(tuple(trees), tuple(tagged), overflows)


def _overflows(
    session: Session,
    registry: Registry,
    repository: str,
    image: Tree,
    tags: frozenset[str] | None,
    referrers: int,
) -> tuple[Overflow, ...]:
    subjects = {node.digest for node in image.nodes if oci.overflow_tag(node.digest) in (tags or ())}
    if referrers >= oci.CROWDED:
        subjects.add(image.root.digest)  # the list of tags may be late or incomplete
    entries = {subject: oci.further(registry, repository, subject).read(tags) for subject in sorted(subjects, key=str)}
    indexes = {subject: manifest_of(listed) for subject, listed in entries.items() if listed}
    return tuple(map(Overflow, indexes, tree.read(session, registry, repository, list(indexes.values()))))


def _lists(
    session: Session,
    registry: Registry,
    repository: str,
    digests: list[Digest],
    tags: frozenset[str] | None,
    early: Mapping[Digest, Future[list[Descriptor] | None]],
) -> dict[Digest, _Listed]:
    """List the referrers of each digest."""
    for future in early.values():
        future.result()  # sets registry.referrers_api
    if registry.referrers_api is False and tags is not None:
        digests = [digest for digest in digests if oci.tag_of(digest) in tags]

    def ask(digest: Digest) -> _Listed:
        from_api = early[digest].result() if digest in early else _from_api(session, registry, repository, digest)
        look = oci.tag_of(digest) in tags if tags is not None else from_api is None
        return _Listed(from_api, oci.fallback(registry, repository, digest).read(tags) if look else [])

    return dict(zip(digests, session.each(ask, digests), strict=True))


def _referring(session: Session, registry: Registry, repository: str, lists: Mapping[Digest, _Listed], seen: set[Digest]) -> list[Manifest]:
    """Fetch the listed manifests that are new. Keep those whose subject is the manifest that they are listed for."""
    wanted: dict[Digest, Descriptor] = {}
    subjects: dict[Digest, set[Digest]] = {}
    for subject, listed in lists.items():
        for described in (*(listed.from_api or ()), *listed.from_tag):
            if described.digest not in seen:
                wanted[described.digest] = described
                subjects.setdefault(described.digest, set()).add(subject)
    sure = {described.digest for listed in lists.values() for described in listed.from_api or ()}

    def fetch(described: Descriptor) -> Manifest | None:
        try:
            return tree.fetch(registry, repository, described)
        except NotFound:
            if described.digest in sure:
                raise
            return None  # the index under the fallback tag keeps entries of deleted manifests

    found = [manifest for manifest in session.each(fetch, list(wanted.values())) if manifest is not None]
    # Some registries list unrelated manifests, and any index may have the name of the fallback tag.
    return [manifest for manifest in found if _subject(manifest) in subjects[manifest.digest]]


def _subject(manifest: Manifest) -> Digest | None:
    try:
        return tree.parse(manifest).subject
    except InvalidInput as error:
        raise InvalidInput(f"{error.message}; it is attached to the image: {REMEDY}", **error.facts) from error


def _from_api(session: Session, registry: Registry, repository: str, digest: Digest) -> list[Descriptor] | None:
    if registry.referrers_api is None:
        # The first request tells whether the registry supports the API at all.
        with session.first(registry.host):
            return oci.from_api(registry, repository, digest)
    return oci.from_api(registry, repository, digest)


def _cosign(tags: frozenset[str] | None, digests: Iterable[Digest], image: list[Digest]) -> list[str]:
    """Return the cosign tags of these digests. If the registry does not list all tags, return the possible tags of the image itself."""
    if tags is None:
        return [name for digest in digests if digest in image for name in _names(digest)]
    prefixes = {oci.tag_of(digest) for digest in digests}
    return sorted(tag for tag in tags if tag.partition(".")[0] in prefixes and "." in tag)


def _names(digest: Digest) -> list[str]:
    return [f"{oci.tag_of(digest)}.{suffix}" for suffix in _COSIGN]
