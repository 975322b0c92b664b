# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read certificates from any kind of store, which is detected by its content, not by its name. Private keys are only compared. Pure."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import NOT_UTF_8, SAVE_AS_UTF_8
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der, pem, read
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.host import public, stores
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import jks, keys, pkcs12

# Returns all passwords that may be right. Called only if a store needs one. Raises InvalidInput if they can't be read.
Passwords = Callable[[], Sequence[bytes]]
_CERTIFICATES_OF_PKCS7 = 0xA0  # [0], of SignedData
_SMALLEST_KEY = 32  # bytes
_MOST_KEYS = 16  # of a store, because each may take a second to decrypt


@dataclass(frozen=True)
class Chain:
    """A certificate, followed by its issuers. ``number``: its position in the file, from 1. ``alias``: "" if it has none. ``key``: the one stored for it."""

    certificates: tuple[Certificate, ...]
    number: int
    alias: str = ""
    key: keys.Key | None = None
    key_place: str = "it"


@dataclass(frozen=True)
class Content:
    """``kind``: pem, der, pkcs7, pkcs12, jks, jceks, text (that is no UTF-8), or "" for anything else.

    ``problems``: those of the whole store. ``remarks``: information for each chain. ``others``: other contents, by
    their PEM labels. ``lists``: revocation lists. ``private``: the private keys of PEM and DER.
    """

    kind: str
    chains: tuple[Chain, ...] = ()
    problems: tuple[Problem, ...] = ()
    remarks: tuple[Problem, ...] = ()
    others: tuple[str, ...] = ()
    lists: tuple[Certificate, ...] = ()
    private: tuple[keys.Key, ...] = ()

    @property
    def foreign(self) -> bool:
        """Whether it contains only keys, requests and the like, so that no certificate is missing."""
        return bool(self.others) and not self.chains and not self.lists and not self.problems

    def with_key(self, other: Content, where: str, sure: bool = True) -> Content:
        """Compare the first certificate with the key in another store. ``sure``: that store must have a key; otherwise only its name suggests it."""
        if not self.chains or not (sure or other.private):
            return self
        key = other.private[0] if other.private else keys.Key(damaged=True)
        # A bundle may have any order. But programs that are given a certificate and a key use the first certificate.
        place = 0 if sure else next((place for place, chain in enumerate(self.chains) if key.fits(chain.certificates[0])), 0)
        return replace(self, chains=(*self.chains[:place], replace(self.chains[place], key=key, key_place=where), *self.chains[place + 1 :]))


LOCKED = Content("", private=(keys.Key(),))  # a key that can't be read


def none() -> Sequence[bytes]:
    return ()


def parse(data: bytes, passwords: Passwords = none) -> Content:
    """Parse the content of a store. Invalid content is a problem in the result, not an exception."""
    if not data:
        return Content("", problems=(Problem("no_certificate", "it is empty"),))
    if data[:4] in jks.MAGIC:
        return _jks(data, passwords)
    if public.is_wide(data):
        return Content("text", problems=(Problem("unreadable", f"it {NOT_UTF_8}; {SAVE_AS_UTF_8}"),))
    data = public.as_text(data)
    if b"-----BEGIN " in data:
        return _pem(data, passwords)
    if pkcs12.looks_like(data):
        return _pkcs12(data, passwords)
    if data[:1] == b"\x30":
        return _der(data, passwords)
    bare = pem.from_base64(data)
    return parse(bare, passwords) if bare else Content("")


def meant(content: Content, name: str) -> bool:
    """Return whether a file or key that a pattern matched is a store: it has certificates, or its kind or name implies some."""
    if content.chains or content.lists:
        return True
    return not content.foreign and (bool(content.kind) or stores.is_named_so(name))


def rows(content: Content, found: ObservedCertificate) -> Iterator[ObservedCertificate]:
    """Yield a row for each chain and revocation list, and one for the problems of the whole store. ``found``: a row to take the names from."""
    yield from _chain_rows(content, found)
    yield from _list_rows(content, found)
    if content.problems:
        yield replace(found, problems=content.problems)
    elif not content.chains and not content.lists:
        yield replace(found, problems=(Problem("no_certificate", _nothing(content)),))


def _chain_rows(content: Content, found: ObservedCertificate) -> Iterator[ObservedCertificate]:
    listed = [chain for chain in content.chains if all(map(is_ca_certificate, chain.certificates))]
    lasting = max(map(_ends, listed)) if len(listed) > 1 else None
    for chain in content.chains:
        suffix = f"#{chain.alias}" if chain.alias else f"#{chain.number}" if len(content.chains) > 1 else ""
        labels = {**found.labels, "alias": chain.alias} if chain.alias else found.labels
        fact, of_key = keys.compared(chain.key, chain.certificates[0], chain.key_place) if chain.key else ("", ())
        # dataclasses.replace takes four times as long, and there are thousands of rows.
        yield ObservedCertificate(
            found.source,
            found.name + suffix,
            labels,
            chain.certificates,
            (*content.remarks, *of_key),
            thresholds=found.thresholds,
            facts={**found.facts, "private_key": fact} if fact else found.facts,
            others_last=lasting if lasting and chain in listed and _ends(chain) < lasting else None,
        )


def _list_rows(content: Content, found: ObservedCertificate) -> Iterator[ObservedCertificate]:
    for number, each in enumerate(content.lists, 1):
        suffix = f"#crl{number}" if content.chains or len(content.lists) > 1 else ""
        newest = max(other.not_after for other in content.lists if other.issuer == each.issuer)
        labels = {**found.labels, "content": "crl"}
        yield replace(found, name=found.name + suffix, labels=labels, chain=(each,), others_last=newest if newest > each.not_after else None)


def _ends(chain: Chain) -> datetime:
    return min(certificate.not_after for certificate in chain.certificates)


def is_ca_certificate(certificate: Certificate) -> bool:
    """Return whether it is an authority. If it is older than basicConstraints, it is self-issued and has no alternative names."""
    return certificate.is_ca or (certificate.subject == certificate.issuer and not certificate.names)


def chains(certificates: Iterable[Certificate], number: int = 1) -> Iterator[Chain]:
    """Group certificates into chains: an issuer joins the certificate before it. So a server's file is a single row, and a list of roots is many."""
    held: list[Certificate] = []
    for certificate in certificates:
        if held and (held[-1].subject == held[-1].issuer or held[-1].issuer != certificate.subject):
            yield Chain(tuple(held), number)
            number, held = number + len(held), []
        held.append(certificate)
    if held:
        yield Chain(tuple(held), number)


@dataclass
class _Parts:
    """The parts of a file in PEM or DER, as they are read. ``groups``: the certificates; each chain of a PKCS#7 is a group of its own."""

    passwords: Passwords
    groups: list[Sequence[Certificate]] = field(default_factory=lambda: [[]])
    problems: list[Problem] = field(default_factory=list)
    others: list[str] = field(default_factory=list)
    lists: list[Certificate] = field(default_factory=list)
    private: list[keys.Key] = field(default_factory=list)

    def add(self, content: bytes | None, where: str) -> None:
        """Add a certificate, a PKCS#7, a revocation list or a key. ``where``: the beginning of the text of problems."""
        if content is None:
            self.problems.append(Problem("damaged", f"{where}it is truncated or changed (invalid base64)"))
            return
        try:
            self.groups[-1] = [*self.groups[-1], read.certificate(content)]
        except InvalidInput as error:
            if (seven := _pkcs7(content, where, self.problems)) is not None:
                self.groups += [*seven, []]
            elif listed := read.revocation_list(content):
                self.lists.append(listed)
            elif _is_key(content):
                self.add_key("PRIVATE KEY", content)
            else:
                self.problems.append(Problem("damaged", f"{where}{error.message}"))

    def add_key(self, label: str, content: bytes | None, encrypted: bool = False) -> None:
        self.others.append(label)
        if len(self.private) < _MOST_KEYS:
            self.private.append(keys.Key(damaged=not encrypted) if content is None else keys.key(content, _given(self.passwords)))

    def content(self, kind: str) -> Content:
        made = tuple(_numbered(self.groups))
        assigned = keys.assigned(self.private, [chain.certificates for chain in made]) if self.private else {}
        made = tuple(replace(chain, key=assigned[place]) if place in assigned else chain for place, chain in enumerate(made))
        return Content(kind, made, tuple(self.problems), (), tuple(self.others), tuple(self.lists), tuple(self.private))


def _given(passwords: Passwords) -> Iterator[bytes]:
    """Yield the passwords for a key. Without any, it is not compared."""
    with suppress(InvalidInput):
        yield from passwords()


def _pem(data: bytes, passwords: Passwords) -> Content:
    parts, number = _Parts(passwords), 0
    for label, content in read.pem_blocks(data):
        if label.startswith(public.WITHHELD):
            parts.others.append(label.removeprefix(public.WITHHELD))
            parts.private.append(keys.withheld(content))
        elif label in pem.KEYS:
            parts.add_key(label, content, b"Proc-Type: 4,ENCRYPTED" in data)
        elif label == "X509 CRL":
            parts.add(content, f"revocation list {len(parts.lists) + 1}: ")
        elif label in read.CERTIFICATES or label in pem.PKCS7:
            number += 1
            parts.add(content, f"certificate {number}: ")
        else:
            parts.others.append(label)
    return _of_traefik(parts.content("pem")) if pem.TRAEFIK in parts.others else parts.content("pem")


def _of_traefik(content: Content) -> Content:
    """Name the chains by their domains, which stay when others go, and add a problem for what the file lacks."""
    problems = list(content.problems)
    if gaps := content.others.count(pem.TRAEFIK_GAP):
        problems.append(Problem("no_certificate", f"Traefik has stored no certificate for {gaps} of its domains"))
    if pem.TRAEFIK_CUT in content.others:
        problems.append(Problem("damaged", "it is truncated, so certificates may be missing"))
    if not content.chains and not problems:
        problems.append(Problem("no_certificate", "Traefik has stored no certificate in it"))
    seen: Counter[str] = Counter()
    named = []
    for chain in content.chains:
        domain = _main_domain(chain.certificates[0])
        seen[domain] += 1  # several resolvers may have a certificate for it
        named.append(replace(chain, alias=f"{domain}#{seen[domain]}" if domain and seen[domain] > 1 else domain))
    return replace(content, chains=tuple(named), problems=tuple(problems))


def _main_domain(leaf: Certificate) -> str:
    """Return the domain that is also its common name, or else its first; "" if it has none."""
    domains = [name.partition(":")[2] for name in leaf.names if name.startswith(("dns:", "ip:"))]
    return leaf.title if leaf.title in domains else next(iter(domains), "")


def _numbered(groups: Iterable[Sequence[Certificate]]) -> Iterator[Chain]:
    number = 1
    for group in groups:
        yield from chains(group, number)
        number += len(group)


def _der(data: bytes, passwords: Passwords) -> Content:
    """Parse DER with a single element or several in sequence, as keytool reads and ``cat`` writes them."""
    parts, at = _Parts(passwords), 0
    while data[at : at + 1] == b"\x30" and not parts.problems:
        try:
            end = der.element(data, at).end
        except der.NotDer:
            end = len(data)  # it is truncated, or of indefinite length (BER)
        if not (at and _is_trust(data, at)):
            parts.add(data[at:end], f"binary data after byte {at}: " if at else "binary data: ")
        at = end
    return parts.content("der" if any(parts.groups) or parts.others or parts.lists else "")


def _is_trust(data: bytes, at: int) -> bool:
    """Return whether this is OpenSSL's trust information, which follows a certificate: lists of purposes, or a name."""
    try:
        first = next(der.inside(data, der.element(data, at)), None)
        return first is None or first.tag != der.SEQUENCE or data[first.start : first.start + 1] == b"\x06"
    except der.NotDer:
        return False


def _is_key(data: bytes) -> bool:
    """Return whether this is a private key in DER. It begins with a version, as no store does except PKCS#12, which was handled before."""
    try:
        whole = der.element(data, 0)
        return whole.end == len(data) >= _SMALLEST_KEY and der.element(data, whole.start, whole.end).tag == der.INTEGER
    except der.NotDer:
        return False


def _pkcs7(data: bytes, where: str, problems: list[Problem]) -> list[Sequence[Certificate]] | None:
    """Return the chains in SignedData (RFC 5652 §5.1), or None for other data. The certificates are a set, so their order has no meaning."""
    found = []
    try:
        data = der.definite(data)
        kind, wrapped = [*der.inside(data, der.element(data, 0))][:2]
        if der.oid(data[kind.start : kind.end]) != "1.2.840.113549.1.7.2":
            return None
        bags = [each for each in der.inside(data, der.element(data, wrapped.start, wrapped.end)) if each.tag == _CERTIFICATES_OF_PKCS7]
        certificates = [data[each.begin : each.end] for bag in bags for each in der.inside(data, bag) if each.tag == der.SEQUENCE]
    except ValueError:
        return None
    for number, certificate in enumerate(certificates, 1):
        try:
            found.append(read.certificate(certificate))
        except InvalidInput as error:
            problems.append(Problem("damaged", f"{where}certificate {number} of a PKCS#7: {error.message}"))
    issuers = {each.issuer for each in found if each.issuer != each.subject}
    made = [_with_issuers(each, found) for each in found if each.subject not in issuers]
    placed = {certificate.fingerprint for chain in made for certificate in chain}
    return [*made, *((each,) for each in found if each.fingerprint not in placed)]


def _jks(data: bytes, passwords: Passwords) -> Content:
    found: list[Chain] = []
    problems: list[Problem] = []
    number = 1
    try:
        for entry in jks.entries(data):
            certificates = _readable(((entry.alias, each) for each in entry.chain), problems)
            if certificates:
                opened = next(filter(None, (jks.opened(entry.key, password) for password in _given(passwords))), None) if entry.key else None
                key = keys.key(opened) if opened else keys.Key() if entry.key else None
                found.append(Chain(tuple(certificate for _, certificate in certificates), number, entry.alias, key))
            number += len(entry.chain)
    except jks.Damaged as error:
        problems.append(Problem("damaged", f"it begins like a Java key store, but is truncated or changed: {error}"))
    else:
        problems += _password_of_jks(data, passwords)
    return Content(jks.MAGIC[data[:4]], tuple(found), tuple(problems), others=("JKS",))


def _readable(entries: Iterable[tuple[str, bytes]], problems: list[Problem]) -> list[tuple[str, Certificate]]:
    """Read the certificates of a key store, with their names. Add a problem for each that can't be read."""
    found = []
    for alias, data in entries:
        try:
            found.append((alias, read.certificate(data)))
        except InvalidInput as error:
            problems.append(Problem("damaged", f"its certificate {alias or len(found) + 1}: {error.message}"))
    return found


def _password_of_jks(data: bytes, passwords: Passwords) -> Iterator[Problem]:
    """Check the given passwords. They are not needed to read certificates, but users want to know whether programs can open the store."""
    try:
        given = passwords()
    except InvalidInput as error:
        yield Problem("unreadable", error.message)
    else:
        if given and not any(jks.fits(data, password) for password in given):
            yield Problem("wrong_password", "the given password does not open it (or it was changed since); its certificates were read nevertheless")


def _pkcs12(data: bytes, passwords: Passwords) -> Content:
    try:
        store = pkcs12.read(data, passwords)
    except InvalidInput as error:
        return Content("pkcs12", problems=(Problem("unreadable", error.message),))
    problems = list(store.problems)
    entries = _readable(store.certificates, problems)
    chained = _chains_of_store(entries, store.key)
    assigned = keys.assigned([store.key], [chain for _, chain in chained]) if store.key else {}
    made, number = [], 1
    for place, (alias, chain) in enumerate(chained):
        made.append(Chain(chain, number, alias, assigned.get(place)))
        number += len(chain)
    return Content("pkcs12", tuple(made), tuple(problems), store.remarks, ("PKCS12",))


def _chains_of_store(
    entries: Sequence[tuple[str, Certificate]],
    key: keys.Key | None,
) -> list[tuple[str, tuple[Certificate, ...]]]:
    """Give each server's certificate its issuers. A store without a key is a list of trusted certificates."""

    def is_leaf(certificate: Certificate) -> bool:
        return key is not None and (key.fits(certificate) or not is_ca_certificate(certificate))

    leaves = [(alias, each) for alias, each in entries if is_leaf(each)]
    others = [entry for entry in entries if entry not in leaves]
    chained = [(alias, _with_issuers(leaf, [each for _, each in others])) for alias, leaf in leaves]
    placed = {each.fingerprint for _, chain in chained for each in chain}
    return [*chained, *((alias, (each,)) for alias, each in others if each.fingerprint not in placed)]


def _with_issuers(leaf: Certificate, others: Sequence[Certificate]) -> tuple[Certificate, ...]:
    """Return a certificate and its issuers. ``others``: the other certificates of the store, in any order."""
    chain = [leaf]
    while chain[-1].subject != chain[-1].issuer:
        issuer = next((each for each in others if each.subject == chain[-1].issuer and each not in chain), None)
        if issuer is None:
            break
        chain.append(issuer)
    return tuple(chain)


def _nothing(content: Content) -> str:
    if content.others:
        return f"it has no certificate, only {', '.join(dict.fromkeys(content.others))}"
    return "it has no certificate (neither PEM, DER, PKCS#7, PKCS#12, JKS nor JCEKS)"
