# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the path from a server's certificate to a trusted root, offline, from the certificates that were sent (RFC 5280 §6, RFC 4158). Pure.

Of all paths, the one that is valid longest counts: clients find a valid path despite an expired cross-signed root, so an alarm about that root would be
false. Without any path, the result gives the reason. A path counts only if OpenSSL accepts the chain, too.
See docs/design/certificates.md.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import issuers, openssl
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Problem

SKEW = timedelta(minutes=5)
Path = tuple[Certificate, ...]

# Limits for the search, because a server may send any certificates. No real path is longer.
_DEEPEST, _MOST_STEPS, _KEPT = 10, 200, 8192


@dataclass(frozen=True)
class Verified:
    """``best``: the path that is valid longest, leaf first, root last; None if no path is valid now, and then ``problem`` gives the reason.

    ``followed``: ``best``, or the path that comes closest. ``remarks``: other problems and information.
    """

    best: Path | None
    problem: Problem | None
    followed: Path
    remarks: tuple[Problem, ...] = ()


class Roots:
    """The roots that clients trust. Verified chains are cached, because most servers of a run send one of a few chains.

    ``partial``: these clients end a path at any trusted certificate, as those written in Go do. OpenSSL needs a self-signed one.
    """

    def __init__(self, certificates: Iterable[Certificate], partial: bool = False) -> None:
        self.partial = partial
        self._by_subject: dict[str, list[Certificate]] = {}
        self._fingerprints: set[str] = set()
        self.seen: dict[object, Verified] = {}
        for certificate in certificates:
            if certificate.fingerprint not in self._fingerprints:
                self._fingerprints.add(certificate.fingerprint)
                self._by_subject.setdefault(issuers.canonical(certificate.subject), []).append(certificate)

    def __len__(self) -> int:
        return len(self._fingerprints)

    def __contains__(self, certificate: Certificate) -> bool:
        return certificate.fingerprint in self._fingerprints

    def named(self, subject: str) -> list[Certificate]:
        return self._by_subject.get(issuers.canonical(subject), [])

    def above(self, chain: Path) -> Path:
        """Return those that may be part of a path of this chain, by their names. Namesakes keep their order."""
        names = list(dict.fromkeys([*(each.subject for each in chain if each in self), *(each.issuer for each in chain)]))
        for name in names:
            names += {each.issuer for each in self.named(name)}.difference(names)
        return tuple(dict.fromkeys(each for name in names for each in self.named(name)))


def paths(chain: Path, roots: Roots, now: datetime, skew: timedelta = SKEW) -> Verified:
    """Find the best path for a chain as sent (leaf first; order and duplicates of the rest don't matter). Names are checked elsewhere."""
    key = (tuple(certificate.fingerprint for certificate in chain), now, skew)
    found = roots.seen.get(key)
    if found is None:
        if len(roots.seen) >= _KEPT:
            roots.seen.clear()
        found = roots.seen[key] = _verified(chain, roots, now, skew)
    return found


def self_signed(certificate: Certificate) -> bool:
    """Return whether a certificate signed itself."""
    try:
        return issuers.same_name(certificate.subject, certificate.issuer) and issuers.signed(certificate, certificate)
    except issuers.Unsupported:
        return False


def _verified(chain: Path, roots: Roots, now: datetime, skew: timedelta) -> Verified:
    search = _Search(chain, roots)
    complete = list(search.complete())
    rooted = complete if roots.partial else [path for path in complete if self_signed(path[-1])]
    complete = rooted or complete
    good = [path for path in complete if all(holds(certificate, now, skew) for certificate in path)]
    if good or complete:
        followed = max(good or complete, key=lasting)
        problem = None if good else _of_time(followed, now)
    else:
        followed, problem = search.longest, search.explained()
    problem = problem or _leaf_objection(chain[0])
    if problem is None:
        followed, problem = _by_openssl(chain, followed, roots, roots.partial or not rooted, now, skew)
    remarks = list(_remarks(chain, followed, trusted=bool(complete)))
    if complete and not rooted:
        text = f"«{followed[-1].title}» is trusted, but is not a root, so OpenSSL refuses the chain by default; trust «{followed[-1].issuer}» as well"
        remarks.append(Problem("partial_chain", text))
    return Verified(None if problem else followed, problem, followed, tuple(remarks))


def _by_openssl(chain: Path, best: Path, roots: Roots, partial: bool, now: datetime, skew: timedelta) -> tuple[Path, Problem | None]:
    """Return the path to judge, and the problem if OpenSSL refuses the chain although ``best`` is valid."""

    def preferred(certificates: Path) -> Path:
        """Put valid certificates first, because OpenSSL prefers them if it knows the time. Drop the others if they were renewed with the same key."""
        valid = [each for each in certificates if holds(each, now, skew)]
        return (*valid, *(each for each in certificates if each not in valid and not any(issuers.are_equivalent(each, other) for other in valid)))

    sent, trusted = (chain[0], *preferred(chain[1:])), preferred(roots.above(chain))
    is_only_path = not partial and len(trusted) == 1 and (*sent, *trusted) == best
    if is_only_path and openssl.accepts(best):
        return best, None
    answer = openssl.verify(sent, trusted, partial)
    if answer.refusal:
        return best, Problem("invalid_chain", f"OpenSSL refuses the chain of «{chain[0].title}»: {answer.refusal}")
    if all(holds(certificate, now, skew) for certificate in answer.path):
        return best, None
    return answer.path, _of_time(answer.path, now)


@dataclass
class _Search:
    """A depth-first search from the leaf. It records the longest path, and the reasons against other issuers."""

    chain: Path
    roots: Roots
    longest: Path = ()
    refused: list[Problem] = field(default_factory=list)
    steps: int = 0

    def complete(self) -> Iterator[Path]:
        """Yield the paths that end at a trusted certificate, regardless of dates."""
        sent = tuple({certificate.fingerprint: certificate for certificate in self.chain}.values())
        self.longest = sent[:1]
        if sent[0] in self.roots:
            yield sent[:1]
        if not (sent[0] in self.roots and self_signed(sent[0])):
            yield from self._beyond(sent[:1], sent[1:])

    def _beyond(self, path: Path, sent: Path) -> Iterator[Path]:
        if len(path) > len(self.longest):
            self.longest = path
        if len(path) >= _DEEPEST:
            return
        last = path[-1]
        trusted = self.roots.named(last.issuer)
        others = [each for each in sent if each not in path and each not in self.roots and issuers.same_name(each.subject, last.issuer)]
        for issuer in (*trusted, *others):
            self.steps += 1
            if self.steps > _MOST_STEPS or issuer in path or not self._vouches(path, issuer):
                continue
            if issuer in self.roots:
                yield (*path, issuer)
            if not (issuer in self.roots and self_signed(issuer)):
                yield from self._beyond((*path, issuer), sent)

    def _vouches(self, path: Path, issuer: Certificate) -> bool:
        child = path[-1]
        # Authorities between this issuer and the leaf, except for self-issued ones (RFC 5280 §4.2.1.9).
        between = sum(1 for each in path[1:] if not issuers.same_name(each.subject, each.issuer))
        try:
            if not issuers.signed(child, issuer):
                self.refused.append(Problem("invalid_chain", f"«{issuer.title}» is named as the issuer of «{child.title}», but did not sign it"))
                return False
            why = issuers.objection(issuer, path[0], between, issuer in self.roots)
        except issuers.Unsupported as error:
            self.refused.append(Problem("unsupported", f"the signature of «{issuer.title}» on «{child.title}» can't be verified: {error}"))
            return False
        if why:
            self.refused.append(Problem("invalid_chain", f"clients don't accept «{issuer.title}» as the issuer of «{child.title}»: {why}"))
        return not why

    def explained(self) -> Problem:
        """Return the reason why there is no path."""
        top = self.longest[-1]
        if len(self.longest) == 1 and self_signed(top):
            return Problem("self_signed", f"«{top.title}» is self-signed and not trusted")
        if self_signed(top):
            return Problem("unknown_root", f"the chain ends at the root «{top.title}», which is not trusted")
        if self.refused:
            return min(self.refused, key=lambda problem: problem.verdict.urgency)
        if len(self.longest) == 1:
            return Problem("missing_intermediate", f"«{top.issuer}», which issued «{top.title}», was not sent and is not a trusted root")
        return Problem("unknown_root", f"the chain ends at «{top.title}»; «{top.issuer}», which issued it, is not a trusted root")


def holds(certificate: Certificate, now: datetime, skew: timedelta) -> bool:
    begins = certificate.not_before
    return now <= certificate.not_after and (begins is None or begins - now <= skew)


def lasting(path: Path) -> tuple[datetime, int]:
    return min(certificate.not_after for certificate in path), -len(path)


def _of_time(path: Path, now: datetime) -> Problem:
    first = min(path, key=lambda certificate: certificate.not_after)
    if first.not_after < now:
        return Problem("expired", f"the only path to a trusted root needs «{first.title}», which expired at {stamp(first.not_after)}")
    last = max(path, key=lambda certificate: certificate.not_before or now)
    return Problem("not_yet_valid", f"the only path to a trusted root needs «{last.title}», which is not valid before {stamp(last.not_before)}")


def _leaf_objection(leaf: Certificate) -> Problem | None:
    try:
        why = issuers.leaf_objection(leaf)
    except issuers.Unsupported as error:
        return Problem("unsupported", f"«{leaf.title}» can't be verified: {error}")
    return Problem("invalid_chain", f"clients don't accept «{leaf.title}»: {why}") if why else None


_WEAK = {
    "weak_signature": "is signed with a digest that can be forged (MD5, SHA-1); today's clients refuse it",
    "weak_key": "has a key that is too short (RSA below 2048 bits, curves below 224); today's clients refuse it",
}


def _remarks(chain: Path, followed: Path, trusted: bool) -> Iterator[Problem]:
    for certificate in followed:
        weak = issuers.weakness(certificate, anchor=trusted and len(followed) > 1 and certificate is followed[-1])
        if weak:
            yield Problem(weak, f"«{certificate.title}» {_WEAK[weak]}")
    for certificate in chain[1:]:
        if trusted and self_signed(certificate):
            yield Problem("root_sent", f"the root «{certificate.title}» is sent, but no client needs it (RFC 8446 §4.4.2)")
    places = [chain.index(certificate) for certificate in followed if certificate in chain]
    if places != sorted(places):
        yield Problem("unordered_chain", "the chain is not in order: each certificate must follow the one that it issued (RFC 8446 §4.4.2)")
