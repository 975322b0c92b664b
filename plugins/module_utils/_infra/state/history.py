# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store releases as revisions: Secrets of type ``slipway.platform/release.v1`` in the namespace, each with the manifests of one release.

A release that does not fit into one Secret has version 2: its Secret contains the first piece and the number of pieces, and further Secrets contain
the others. A reader of version 1 finds truncated content, and stops before it changes anything.

Several releases may be on their way at once, each with parts of its own (``parts.py``). One that ends after a later one is merged into a new revision.

Manifests refer to Secrets by name only, and a release that contains a Secret's data is rejected: no value ever enters the history.

Developers can write these Secrets. So ``read`` compares each revision with its seals (``seals.py``), and returns only
what an administrator's run may act on (``confined.py``).
"""

from __future__ import annotations

import base64
import hashlib
import json
import re
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SECRET, Object
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import confined
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.packing import pack, unpack
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.seals import Seals

TYPE = "slipway.platform/release.v1"
TYPE_IN_PIECES = "slipway.platform/release.v2"
FORMAT = stored.Format("release history", (lambda secret: secret,))  # version 1 is a release in one piece
KEEP = 10
KEEP_FAILED = 3
PENDING, DEPLOYED, SUPERSEDED, FAILED, MERGED = "pending", "deployed", "superseded", "failed", "merged"
SEALED, FOUND, FOREIGN = "sealed", "found", "foreign"
_PREFIX = "slipway.platform/"
_RELEASE, _REVISION, _STATUS = f"{_PREFIX}release", f"{_PREFIX}revision", f"{_PREFIX}status"
_DIGEST, _RESTORES, _MESSAGE = f"{_PREFIX}digest", f"{_PREFIX}restores", f"{_PREFIX}message"
_ROLLOUT, _AUTHOR, _CHANGES = f"{_PREFIX}rollout", f"{_PREFIX}author", f"{_PREFIX}changes"
_PIECES, _PIECE_OF, _CREATED = f"{_PREFIX}pieces", f"{_PREFIX}piece-of-release", f"{_PREFIX}created"
_LONGEST, _NAMED = 500, 20
_ONLY = re.compile(r"([0-9]+):([a-z0-9,-]+)")


@dataclass(frozen=True)
class Revision:
    """A release. ``restores``: the revision whose manifests it restored, 0 if they were new. ``created``: RFC 3339, set by the cluster.

    ``pieces``: the number of Secrets that contain it. ``rollout``: the state of its rollout, if it replaces the release before step by step.
    ``author``: the person or pipeline that began it, as they named themselves; empty if unknown.
    ``changes``: the parts that it changes. While it is pending, its manifests count only for these.

    Three fields are not stored. ``trust``: ``SEALED`` by a run, ``FOUND`` before the first seal or in a backup, or else
    ``FOREIGN``. ``unheeded``: the objects that count as they run, and not as they are stored; also a rollout's state.
    ``left_out``: those of them that don't run. ``is_mixed``, also not stored: ``chosen`` has added services of another.
    """

    number: int
    status: str
    digest: str
    manifests: tuple[Object, ...]
    restores: int = 0
    created: str = ""
    pieces: int = 1
    rollout: str = ""
    author: str = ""
    changes: frozenset[str] = frozenset()
    trust: str = field(default=FOUND, compare=False)
    unheeded: tuple[str, ...] = field(default=(), compare=False)
    left_out: tuple[confined.LeftOut, ...] = field(default=(), compare=False)
    is_mixed: bool = field(default=False, compare=False)

    @property
    def origin(self) -> int:
        """The revision that first had these manifests; 0 if none had."""
        return 0 if self.is_mixed else self.restores or self.number


def digest_of(manifests: Sequence[Object]) -> str:
    """Return the SHA-256 (hex) of the manifests, whatever their order. Two releases with the same digest are identical."""
    lines = sorted(json.dumps(manifest, sort_keys=True) for manifest in manifests)
    return hashlib.sha256("\n".join(lines).encode()).hexdigest()


def refuse_secret_values(manifests: Sequence[Object]) -> None:
    """Raise ``InvalidInput`` if a manifest contains a Secret's data."""
    for manifest in manifests:
        if manifest["kind"] == "Secret" and (manifest.get("data") or manifest.get("stringData")):
            raise InvalidInput(
                f"Secret {manifest['metadata']['name']} contains data, which must not enter the history: deliver it with the secrets role or secret_files",
                object=f"Secret {manifest['metadata']['name']}",
            )


def read(client: Client, namespace: str, name: str) -> list[Revision]:
    """Return the revisions of a release, oldest first; none if the release or its namespace does not exist."""
    found = client.find(SECRET, namespace, labels=f"{_RELEASE}={name}")
    found = [item for item in found if _is_in_place(item["metadata"], name)]
    if not found:
        return []
    parsed, seals = client.map(lambda item: _parse(client, item), found), Seals.read(client, namespace, name)
    checked = [_checked(each, item, seals) for each, item in zip(parsed, found, strict=True)]
    revisions = sorted(_confined(client, checked, seals), key=lambda revision: revision.number)
    return [_with_changes(r, revisions) if r.status == PENDING and not r.changes else r for r in revisions]


def _is_in_place(metadata: Object, name: str) -> bool:
    """A copy under another name is no revision: no run could end it or delete it."""
    number = metadata["labels"].get(_REVISION, "")
    return bool(number.isdecimal() and metadata["name"] == _name(name, int(number)))


def _checked(revision: Revision, item: Object, seals: Seals) -> Revision:
    """Set the trust, and leave out a date or a rollout's state without a seal. Such a rollout counts as interrupted."""
    if not (known := seals.found):
        return revision
    found = _seal_of(seals, revision, FOUND) in known
    trust = SEALED if _seal_of(seals, revision, SEALED) in known else FOUND if found else FOREIGN
    created = revision.created if found else item["metadata"].get("creationTimestamp", "")
    if revision.rollout and _seal_of(seals, revision, _ROLLOUT) not in known:
        revision = replace(revision, rollout="", unheeded=("the state of its rollout",))
    return replace(revision, trust=trust, created=created)


def _confined(client: Client, revisions: Sequence[Revision], seals: Seals) -> Iterator[Revision]:
    """Confine the revisions whose guarded objects no run has sealed."""
    group, known, live = ApplySet(seals.name, seals.namespace), seals.found, None
    for each in revisions:
        if _seal_of_guarded(seals, each.manifests) in known:
            yield each
            continue
        if live is None:
            live = confined.running(client, group, seals.live)
        now = confined.confine(each.manifests, group, live)
        yield replace(each, manifests=now.manifests, unheeded=(*each.unheeded, *now.changed), left_out=now.left_out)


def _seal_of(seals: Seals, revision: Revision, claim: str) -> str:
    """Return the seal for a trust, or for the state of the rollout. A failed revision can't pose as one that served."""
    served = revision.status in (DEPLOYED, SUPERSEDED)
    said: dict[str, list[object]] = {SEALED: [served], FOUND: [served, revision.created], _ROLLOUT: [revision.rollout]}
    return seals.key(claim, revision.number, revision.digest, *said[claim])


def _seal_of_guarded(seals: Seals, manifests: Sequence[Object]) -> str:
    """It has no number, so it also covers the earlier revisions with the same guarded objects."""
    return seals.key("guarded", digest_of(confined.guarded(manifests, seals.namespace)))


def _sealing(seals: Seals, revision: Revision, *guarded: Sequence[Object]) -> dict[str, str | None]:
    """Return the annotations for a revision's trust and state, and for the guarded objects of these manifests."""
    claims = [*([revision.trust] if revision.trust != FOREIGN else []), *([_ROLLOUT] if revision.rollout else [])]
    keys = [*(_seal_of(seals, revision, claim) for claim in claims), *(_seal_of_guarded(seals, m) for m in guarded)]
    return seals.adding(revision.number, *keys)


def _seal(client: Client, seals: Seals, annotations: Mapping[str, str | None], required: bool = False) -> None:
    """Write seals. The first ones bring those of the revisions that are already stored without any."""
    earlier = read(client, seals.namespace, seals.name) if annotations and seals.live and not seals.found else []
    inherited = {key: value for each in earlier for key, value in _sealing(seals, each).items()}
    seals.write(client, {**inherited, **annotations}, required)


def adopt(client: Client, namespace: str, name: str, revision: Revision, manifests: Sequence[Object]) -> None:
    """Seal the revision that serves if it has exactly the manifests that a run was given."""
    if revision.trust != SEALED and revision.digest == digest_of(manifests):
        seals = Seals.read(client, namespace, name)
        _seal(client, seals, _sealing(seals, replace(revision, trust=SEALED), manifests))


def doubts(revisions: Iterable[Revision | None]) -> list[str]:
    """Return a warning for each of these revisions that somebody else has stored, or that counts only in part."""
    found = {}
    for each in filter(None, revisions):
        more = len(each.unheeded) - _NAMED
        names = ", ".join(each.unheeded[:_NAMED]) + (f" and {more} more" if more > 0 else "")
        who = "it was stored without a seal, or somebody who may write Secrets has changed it"
        if each.unheeded or each.trust == FOREIGN:
            left = f"; so it has no say in {names}" if names else ""
            found[each.number] = f"revision {each.number} is not sealed: {who}{left}"
    return list(found.values())


def _with_changes(revision: Revision, revisions: Sequence[Revision]) -> Revision:
    """Derive the changes of a revision that was stored without them."""
    before = [r.manifests for r in revisions if r.number < revision.number and r.status in (DEPLOYED, SUPERSEDED)]
    return replace(revision, changes=parts.changed(before[-1] if before else (), revision.manifests))


def names(client: Client, namespace: str) -> list[str]:
    """Return the names of the releases in a namespace."""
    return sorted({item["metadata"]["labels"][_RELEASE] for item in client.find(SECRET, namespace, labels=_RELEASE)})


def current(revisions: Sequence[Revision]) -> Revision | None:
    """Return the release that serves: the newest that was deployed."""
    return next((r for r in reversed(revisions) if r.status == DEPLOYED), None)


def unfinished(revisions: Sequence[Revision]) -> list[str]:
    """Describe each release without steps that has begun and not ended. Its pods may have users, though it was never judged."""
    plain = (r for r in pending(revisions) if not r.rollout)
    return [f"release {r.number} ({', '.join(sorted(r.changes)) or 'no service'}) by {r.author or 'somebody'} was interrupted" for r in plain]


def interrupted_parts(revisions: Sequence[Revision]) -> frozenset[str]:
    """Return the parts whose pods may be those of a release that has not ended."""
    return changes_of(revision for revision in pending(revisions) if not revision.rollout)


def rollouts(revisions: Sequence[Revision]) -> list[Revision]:
    """Return the releases whose rollouts have begun and not ended, oldest first."""
    return [r for r in pending(revisions) if r.rollout]


def pending(revisions: Sequence[Revision]) -> list[Revision]:
    """Return the releases that have not ended, oldest first: rollouts, and those that run or were interrupted."""
    return [r for r in revisions if r.status == PENDING]


def standing(revisions: Sequence[Revision], begun: Iterable[Revision] | None = None) -> tuple[Object, ...]:
    """Return the manifests of the current release, with the changes of those that have ``begun``; by default, of all rollouts."""
    now = current(revisions)
    manifests = now.manifests if now else ()
    for each in rollouts(revisions) if begun is None else begun:
        manifests = parts.take(manifests, each.manifests, each.changes)
    return manifests


def jobs(revisions: Sequence[Revision]) -> tuple[Object, ...]:
    """Return the Jobs of all revisions."""
    return tuple(manifest for revision in revisions for manifest in revision.manifests if manifest["kind"] == "Job")


def changes_to(revisions: Sequence[Revision], manifests: Sequence[Object], beside: Sequence[Revision]) -> frozenset[str]:
    """Return the parts that a release of these manifests changes, while the rollouts ``beside`` it go on.

    It also answers for the parts that the other pending releases leave half changed, and for the flags of its services: the end of a rollout that has
    added these would take them away from the new pods.
    """
    held, spared = changes_of(beside), {r.number for r in beside}
    changes = parts.changed(standing(revisions, beside), manifests) | (changes_of(r for r in pending(revisions) if r.number not in spared) - held)
    return changes | held.intersection(map(parts.flags_of, changes))


def changes_of(revisions: Iterable[Revision]) -> frozenset[str]:
    return frozenset(part for each in revisions for part in each.changes)


def chosen(revisions: Sequence[Revision], wanted: str) -> Revision:
    """Return the revision that a person has named. With a text of ``only``, the other services stay as they serve."""
    now, some = current(revisions), _ONLY.fullmatch(wanted)
    if now and some:
        return _mixed(now, _named(revisions, some[1]), some[2].split(","))
    return _named(revisions, wanted)


def _named(revisions: Sequence[Revision], wanted: str) -> Revision:
    """Return the revision for ``previous`` or a number. Each ``previous`` goes back by one more successful release.

    During a rollout, and after an interrupted release, ``previous`` is the last release that succeeded.
    """
    now = current(revisions)
    if wanted == "previous" and now and pending(revisions):
        return now
    good = [r for r in revisions if r.status in (DEPLOYED, SUPERSEDED)]
    known = ", ".join(str(r.number) for r in good if r != now or pending(revisions))
    if wanted == "previous":
        before = [r for r in good if now and r.number < now.origin and r.digest != now.digest]
        if not before:
            raise InvalidInput(f"there is no release before the current one ({now.number if now else 'none'}); revisions to go back to: {known or 'none'}")
        return _whole(before[-1], now)
    match = next((r for r in good if str(r.number) == wanted), None)
    if match is None:
        raise InvalidInput(_refusal(wanted, known))
    return _whole(match, now)


def only(number: int, services: Iterable[str]) -> str:
    """Name a revision for ``chosen`` to which only these services return."""
    return f"{number}:{','.join(services)}"


def is_of_some(wanted: str) -> bool:
    return bool(_ONLY.fullmatch(wanted))


def _mixed(now: Revision, earlier: Revision, services: Sequence[str]) -> Revision:
    manifests = parts.take(now.manifests, earlier.manifests, {*services, *map(parts.flags_of, services)})
    if not parts.changed(manifests, earlier.manifests):
        return earlier
    trust = FOREIGN if now.trust == FOREIGN else earlier.trust
    return replace(earlier, manifests=manifests, digest=digest_of(manifests), trust=trust, is_mixed=True)


def _whole(revision: Revision, now: Revision | None) -> Revision:
    """Refuse a revision that has a running object only in a form that does not count: going back would prune it."""
    runs, has = ({(m["kind"], m["metadata"]["name"]) for m in one.manifests} for one in (now or revision, revision))
    if lost := ", ".join(sorted({str(each) for each in revision.left_out if each.may_replace(runs - has)})[:_NAMED]):
        cause = f"revision {revision.number} is not sealed, and a developer could not have applied {lost}"
        raise InvalidInput(f"{cause}, so going back would delete what runs: choose another revision, or release again")
    return revision


def _refusal(wanted: str, known: str) -> str:
    version = f"; for a version, write: rollback {wanted}" if re.fullmatch(r"v\d[\w.-]*", wanted) else ""
    if not known:
        shown = wanted if wanted.isdecimal() else repr(wanted)
        return f"revision {shown} is not available to go back to, and the history has no other successful release{version}"
    if re.fullmatch(r"0|[1-9][0-9]*", wanted):
        return f"revision {wanted} is not available to go back to; choose one of {known}, or previous"
    return f"revision is {wanted!r}: write previous, or the number of a revision to go back to ({known}){version}"


def begin(
    client: Client,
    namespace: str,
    name: str,
    revisions: Sequence[Revision],
    manifests: Sequence[Object],
    restores: int,
    rollout: str = "",
    author: str = "",
    beside: Sequence[Revision] = (),
    source: Revision | None = None,
) -> Revision:
    """Record a release as pending before its first object is written. Raise ``Conflict`` if another run took the same number.

    The rollouts ``beside`` it go on. All other pending releases end. ``source``: the revision with these manifests.
    """
    interrupt(client, namespace, name, revisions, {r.number for r in beside})
    changes = changes_to(revisions, manifests, beside)
    own = parts.take(standing(revisions, ()), manifests, changes)
    revision = Revision(next_number(revisions), PENDING, digest_of(own), own, restores, rollout=rollout, author=author[:_LONGEST], changes=changes)
    now = current(revisions)
    trust = _trust_from(source, *beside, now if beside else None)
    # The release may change guarded objects, and a restore needs those from before.
    return _create(client, namespace, name, replace(revision, trust=trust), [own, *([now.manifests] if now else [])])


def _trust_from(*sources: Revision | None) -> str:
    """Return the trust of a revision that has manifests of others."""
    return FOREIGN if any(each and each.trust == FOREIGN for each in sources) else SEALED


def interrupt(client: Client, namespace: str, name: str, revisions: Sequence[Revision], spared: Container[int], why: str = "interrupted") -> None:
    """End the pending releases except for the ``spared`` numbers. A run that still works on one of them stops."""
    for each in (r for r in pending(revisions) if r.number not in spared):
        mark(client, namespace, name, each, FAILED, why)


def follow(client: Client, namespace: str, name: str, earlier: Revision, later: Revision) -> int:
    """Let the rollout ``earlier`` go on as a new revision like ``later``, and return its number. Parts that a newer release changes stay with that one."""
    if keep_rollout(client, namespace, name, earlier, earlier.rollout) is None:
        raise Conflict(f"another run has just changed the rollout of release {earlier.number}, so nothing was released: run this again")
    revisions = read(client, namespace, name)
    changes = later.changes - changes_of(r for r in pending(revisions) if r.number > earlier.number)
    own, number = parts.take(standing(revisions, ()), later.manifests, changes), next_number(revisions)
    mark(client, namespace, name, earlier, MERGED, f"goes on as revision {number}")
    later = replace(later, number=number, manifests=own, changes=changes, trust=_trust_from(later, current(revisions)))
    return _create(client, namespace, name, later, [own]).number


def next_number(revisions: Sequence[Revision]) -> int:
    return max((r.number for r in revisions), default=0) + 1


def put(client: Client, namespace: str, name: str, revisions: Sequence[Revision]) -> None:
    """Replace the history with saved revisions, which keep their numbers and dates, and count as ``FOUND``."""
    here = read(client, namespace, name)
    for other in (r for r in here if r not in revisions):
        _delete(client, namespace, name, other)
    for each in (r for r in revisions if r not in here):
        # A saved revision may never have been checked.
        guarded = [each.manifests] if confined.is_usual(each.manifests, namespace) else []
        _create(client, namespace, name, replace(each, trust=FOUND), guarded, each.created)


def _create(
    client: Client,
    namespace: str,
    name: str,
    revision: Revision,
    guarded: Sequence[Sequence[Object]],
    created: str = "",
) -> Revision:
    """Seal a revision and the guarded objects of the manifests in ``guarded``, and store it."""
    number = revision.number
    first, *others = pack(revision.manifests, f"release {name} in {namespace}")
    revision = replace(revision, pieces=1 + len(others), digest=digest_of(revision.manifests), unheeded=())
    seals = Seals.read(client, namespace, name)
    _seal(client, seals, _sealing(seals, revision, *guarded), required=bool(revision.rollout))
    labels = {_RELEASE: name, _REVISION: str(number), _STATUS: revision.status}
    optional = {
        _RESTORES: revision.restores,
        _PIECES: revision.pieces if others else 0,
        _ROLLOUT: revision.rollout,
        _AUTHOR: revision.author,
        _CREATED: created,
    }
    annotations = {_DIGEST: revision.digest, _CHANGES: _listed(revision.changes)} | {key: str(value) for key, value in optional.items() if value}
    metadata = {"name": _name(name, number), "namespace": namespace, "labels": labels, "annotations": annotations}
    try:
        client.create(SECRET, _secret(metadata, first, TYPE_IN_PIECES if others else TYPE))
    except Conflict:
        raise Conflict(f"another run is releasing {name} in {namespace} at {client.host} right now (revision {number}); wait until it ends") from None
    for piece, content in enumerate(others, 2):
        metadata = {"name": _name(name, number, piece), "namespace": namespace, "labels": {_PIECE_OF: name, _REVISION: str(number)}}
        client.create(SECRET, _secret(metadata, content, TYPE_IN_PIECES))
    return revision


def _listed(changes: Iterable[str]) -> str:
    return ",".join(sorted(changes))


def _secret(metadata: Object, content: bytes, kind: str) -> Object:
    data = {"release": base64.b64encode(content).decode()}
    return {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": kind, "immutable": True, "data": data}


def mark(client: Client, namespace: str, name: str, revision: Revision, status: str, message: str = "") -> None:
    """Record the status of a release, with an optional message."""
    annotations = {"annotations": {_MESSAGE: message[:_LONGEST]}} if message else {}
    client.merge(SECRET, namespace, _name(name, revision.number), {"metadata": {"labels": {_STATUS: status}, **annotations}})


def keep_rollout(client: Client, namespace: str, name: str, revision: Revision, state: str) -> Revision | None:
    """Store the state of a rollout. Return None, and store nothing, if another run has changed the revision since it was read."""
    metadata = (client.get(SECRET, namespace, _name(name, revision.number)) or {}).get("metadata")
    if not metadata or (metadata["labels"].get(_STATUS), metadata["annotations"].get(_ROLLOUT, "")) != (revision.status, revision.rollout):
        return None
    if state != revision.rollout:
        seals = Seals.read(client, namespace, name)
        key = _seal_of(seals, replace(revision, rollout=state), _ROLLOUT)
        _seal(client, seals, seals.turning(revision.number, key), required=True)
        try:
            client.merge(SECRET, namespace, metadata["name"], {"metadata": {"resourceVersion": metadata["resourceVersion"], "annotations": {_ROLLOUT: state}}})
        except Conflict:
            return None
    return replace(revision, rollout=state)


def confirm(client: Client, namespace: str, name: str, revision: Revision) -> None:
    """Raise ``Conflict`` if another run has ended a release without steps."""
    if keep_rollout(client, namespace, name, revision, revision.rollout) is None:
        raise Conflict(f"another run released something else, which ended release {revision.number} of {name} in {namespace}: see `playbooks/status.yml`")


def finish(client: Client, namespace: str, name: str, revision: Revision) -> int:
    """Record that a pending release serves. Return the number of the revision that has its changes and those of all releases that ended meanwhile."""
    revisions = read(client, namespace, name)
    revision = next(r for r in revisions if r.number == revision.number)
    for other in (r for r in pending(revisions) if r.number < revision.number and r.changes & revision.changes):
        # First, so that even after a killed run, the end of an earlier rollout can't undo this release.
        client.merge(SECRET, namespace, _name(name, other.number), {"metadata": {"annotations": {_CHANGES: _listed(other.changes - revision.changes)}}})
    serving, now, manifests = replace(revision, status=DEPLOYED), current(revisions), standing(revisions, [revision])
    if now and (now.number > revision.number or parts.changed(manifests, revision.manifests)):
        serving = replace(serving, number=next_number(revisions), manifests=manifests, trust=_trust_from(revision, now))
        serving = _create(client, namespace, name, serving, [manifests])
        mark(client, namespace, name, revision, MERGED, f"serves as revision {serving.number}")
    else:
        seals = Seals.read(client, namespace, name)
        _seal(client, seals, _sealing(seals, replace(serving, trust=_trust_from(revision))))
        mark(client, namespace, name, revision, DEPLOYED)
    for old in (r for r in revisions if r.status == DEPLOYED):
        mark(client, namespace, name, old, SUPERSEDED)
    _trim(client, namespace, name, [*(r for r in revisions if r is not revision), serving], revision)
    return serving.number


def fail(client: Client, namespace: str, name: str, revision: Revision, message: str) -> None:
    """Record a release as failed, with the reason."""
    mark(client, namespace, name, revision, FAILED, message)
    _trim(client, namespace, name, read(client, namespace, name), revision)


def _trim(client: Client, namespace: str, name: str, revisions: Sequence[Revision], ended: Revision) -> None:
    """Delete the oldest revisions. Failed ones are counted separately, so that many failures do not displace the releases to go back to."""
    good = [r for r in revisions if r.status in (DEPLOYED, SUPERSEDED)]
    bad = [r for r in revisions if r.status not in (DEPLOYED, SUPERSEDED, PENDING)]
    for old in [*good[:-KEEP], *bad[:-KEEP_FAILED]]:
        _delete(client, namespace, name, old)
    seals, kept = Seals.read(client, namespace, name), [*good[-KEEP:], *bad[-KEEP_FAILED:], *pending(revisions)]
    needed = {_seal_of(seals, r, claim) for r in kept for claim in (SEALED, FOUND, _ROLLOUT)}
    needed |= {_seal_of_guarded(seals, r.manifests) for r in kept}
    # Another run may still watch the rollout that has just ended.
    spared = {ended.number, *(r.number for r in kept if r.status in (PENDING, DEPLOYED))}
    seals.write(client, seals.removing(needed, spared, next_number(revisions) - 1))


def _delete(client: Client, namespace: str, name: str, revision: Revision) -> None:
    for piece in range(revision.pieces, 0, -1):  # the first Secret counts the others, so it goes last: an interrupted run leaves none behind
        client.delete(SECRET, namespace, _name(name, revision.number, piece))


def _name(name: str, number: int, piece: int = 1) -> str:
    return f"release-{name}-v{number}" + (f"-{piece}" if piece > 1 else "")


def _parse(client: Client, item: Object) -> Revision:
    """Read a revision from its Secret. An incomplete revision counts as failed, so that nobody goes back to a part of it."""
    metadata = item["metadata"]
    item = FORMAT.open(item, item.get("type", "").removeprefix("slipway.platform/release."), f"Secret {metadata['namespace']}/{metadata['name']}")
    labels, annotations = metadata["labels"], metadata.get("annotations") or {}
    name, number, pieces = labels[_RELEASE], int(labels[_REVISION]), int(annotations.get(_PIECES, "1"))
    found = [item, *(client.get(SECRET, metadata["namespace"], _name(name, number, piece)) for piece in range(2, pieces + 1))]
    manifests = unpack([base64.b64decode(secret["data"]["release"]) for secret in found if secret])
    return Revision(
        number,
        FAILED if manifests is None else labels.get(_STATUS, PENDING),
        digest_of(manifests or ()),
        manifests or (),
        int(annotations.get(_RESTORES, "0")),
        annotations.get(_CREATED) or metadata.get("creationTimestamp", ""),
        pieces,
        annotations.get(_ROLLOUT, ""),
        annotations.get(_AUTHOR, ""),
        frozenset(filter(None, annotations.get(_CHANGES, "").split(","))),
    )
