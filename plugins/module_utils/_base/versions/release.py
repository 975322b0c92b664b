# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules that decide which digest may get which version.

A release vX.Y.Z needs the digest of the highest vX.Y.Z-rc.N that is verified, soaked and not rejected. A version belongs to the same digest for
ever. The version of an environment can only increase.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.versions.tags import Kind, Scheme, Tag, read, versions

KIND_TEXT: Mapping[Kind, str] = {"commit": "a commit", "rc": "a release candidate", "release": "a release"}


@dataclass(frozen=True)
class Refusal:
    """The reason for a refusal: ``code`` for programs, ``reason`` for people."""

    code: str
    reason: str


def form(text: str, scheme: Scheme, accept: Collection[Kind]) -> Tag | Refusal:
    """Parse a tag. Return a refusal if this environment does not accept it."""
    try:
        tag = read(text, scheme)
    except InvalidInput as error:
        return Refusal("not_a_version", error.message)
    if tag.kind not in accept:
        wanted = " or ".join(KIND_TEXT[kind] for kind in accept)
        return Refusal("not_accepted", f"{text} is {KIND_TEXT[tag.kind]}; this environment accepts {wanted}")
    return tag


def taken(tag: Tag, digest: str, scheme: Scheme, tags: Mapping[str, str]) -> Refusal | None:
    """Refuse a version that another digest has, also in another spelling (``v1.4.0``, ``1.4.0``, ``v1.4.0_build.2``), and an rc after its release."""
    if tag.version is None:
        other = tags.get(tag.text, digest)
        return Refusal("version_taken", f"{tag.text} points at {other}") if other != digest else None
    for known in versions(tags, scheme):
        if known.version is None or tags[known.text] == digest:
            continue
        if known.version.key == tag.version.key:
            return Refusal("version_taken", f"{known.text} is already released as {tags[known.text]}; a version can't be reused: choose the next one")
        if tag.kind == "rc" and known.kind == "release" and known.version.core == tag.version.core and tag.text not in tags:
            return Refusal("released_already", f"{known.text} is already released, so {tag.text} is too late: start the candidates of the next version")
    return None


def candidates(tag: Tag, scheme: Scheme, tags: Mapping[str, str]) -> list[Tag]:
    """Return the release candidates of a release, highest first."""
    return [
        known
        for known in reversed(versions(tags, scheme))
        if tag.version is not None and known.version is not None and known.version.rc is not None and known.version.core == tag.version.core
    ]


def rivals(tag: Tag, digest: str, scheme: Scheme, tags: Mapping[str, str]) -> list[Tag]:
    """Return the candidates above the highest one with this digest, highest first. If none has it, return all."""
    found: list[Tag] = []
    for known in candidates(tag, scheme, tags):
        if tags[known.text] == digest:
            break
        found.append(known)
    return found


def highest(tag: Tag, digest: str, scheme: Scheme, tags: Mapping[str, str], hindrance: Callable[[str], str]) -> Refusal | None:
    """Refuse a release unless it has the digest of the highest valid candidate.

    ``hindrance(digest)`` returns the reason why a candidate is not verified, not soaked or rejected; "" if it may be released. It is not called
    for the release's own digest: other gates decide about that, and "not yet" is not "no".
    """
    if tag.kind != "release":
        return None
    known = candidates(tag, scheme, tags)
    if not known:
        return Refusal("no_candidate", f"{tag.text} has no release candidate: tag the digest {tag.text}-rc.1 and promote it to the previous environment first")
    above = rivals(tag, digest, scheme, tags)
    better = next((rival for rival in above if not hindrance(tags[rival.text])), None)
    if better is not None:
        return Refusal("not_highest", f"{tag.text} must have the digest of {better.text}, the highest candidate that may be released: {tags[better.text]}")
    if len(above) == len(known):
        return Refusal("not_a_candidate", f"none of the candidates of {tag.text} ({', '.join(rival.text for rival in above)}) has this digest")
    return None


def order(tag: Tag, digest: str, scheme: Scheme, running: str, running_digest: str) -> Refusal | None:
    """Refuse an older version than the running one. Commits and versions of another scheme can't be compared."""
    try:
        before = read(running, scheme).version
    except InvalidInput:
        return None
    if before is None or tag.version is None:
        return None
    if tag.version.key < before.key:
        return Refusal("downgrade", f"{tag.text} is older than the running {running}: to return to a recorded release, request a rollback")
    if tag.version.key == before.key and digest != running_digest:
        return Refusal("version_taken", f"{running} is already running as {running_digest}; a version can't be reused: choose the next one")
    return None
