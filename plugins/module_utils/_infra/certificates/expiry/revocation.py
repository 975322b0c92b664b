# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check whether certificates were revoked: by OCSP if they name a responder, and by their revocation list if there is none or it gives no status.

Many authorities have no responder any more, and private ones have neither, which is not a problem. If a named responder or list gives no status, that
is a warning only, because the outage of a responder is not one of the server. Only the server's certificate is checked, not its issuers.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from functools import partial
from itertools import islice

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import read
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import crl, issuers, ocsp
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.ahead import Once, ahead
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.fetch import Fetch
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.ocsp import NoStatus, Status
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.roots import Trust
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import content
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.verify import Roots
from cryptography import x509
from cryptography.x509.oid import AuthorityInformationAccessOID

_MOST_PLACES = 3  # maximum number of responders, and of lists, per certificate
Answer = tuple[Status | None, str, str]  # status, protocol and URL; without a status, the reason instead of the URL


def enrich(found: Iterable[ObservedCertificate], request: Request, context: Context) -> Iterator[ObservedCertificate]:
    """Add the revocation status to the rows (``facts["revocation"]``; problems ``revoked`` and ``revocation_unknown``)."""
    with Fetch(request, context) as fetch:
        yield from ahead(_Lookup(request, context, fetch).add_to, found, request.concurrency, "revocation_unknown")


class _Lookup:
    def __init__(self, request: Request, context: Context, fetch: Fetch) -> None:
        self._request, self._context, self._fetch = request, context, fetch
        self._answers: Once[Answer] = Once()
        self._lists: Once[crl.Listed] = Once()
        self._signed: Once[bool] = Once()
        self._issuers: Once[tuple[Certificate, ...]] = Once()
        self._trusted: Once[Roots | None] = Once()

    def add_to(self, found: ObservedCertificate) -> ObservedCertificate:
        leaf = found.chain[0] if found.chain else None
        parsed = read.parse(leaf.der) if leaf and leaf.der else None
        if leaf is None or parsed is None or leaf.subject == leaf.issuer:
            return found
        responders, lists = _responders(parsed, AuthorityInformationAccessOID.OCSP), _lists(parsed)
        if not responders and not lists:
            return replace(found, facts={**found.facts, "revocation": {"status": "not offered"}})
        said, by, where = self._answers.of(leaf.fingerprint, lambda: self._ask(leaf, parsed, (*found.chain[1:], *found.roots), responders, lists))
        if said is None:
            return replace(found, problems=(*found.problems, Problem("revocation_unknown", f"its revocation status is unknown: {where}")))
        told = {"by": by, "at": where, "this_update": stamp(said.this_update), "next_update": stamp(said.next_update)}
        if said.revoked_at is None:
            return replace(found, facts={**found.facts, "revocation": {"status": "good", **told}})
        why = f" ({said.reason})" if said.reason else ""
        problem = Problem("revoked", f"«{leaf.title}» was revoked at {stamp(said.revoked_at)}{why}, according to {where}")
        facts = {**found.facts, "revocation": {"status": "revoked", "revoked_at": stamp(said.revoked_at), "reason": said.reason, **told}}
        return replace(found, problems=(*found.problems, problem), facts=facts)

    def _ask(self, leaf: Certificate, parsed: x509.Certificate, others: tuple[Certificate, ...], responders: list[str], lists: list[str]) -> Answer:
        if int(leaf.serial, 16) <= 0:
            return None, "", f"its serial number {leaf.serial} is invalid"
        try:
            issuer = self._issuer(leaf, parsed, others)
        except (SlipwayError, NoStatus) as error:
            return None, "", f"the certificate of its issuer is not available ({error})"
        ways: list[tuple[str, str, Callable[[], Status]]] = [
            *(("ocsp", url, partial(self._by_ocsp, url, leaf, issuer)) for url in responders),
            *(("crl", url, partial(self._by_list, url, leaf, issuer)) for url in lists),
        ]
        silent = []
        for by, url, ask in ways:
            try:
                return ask(), by, url
            except SlipwayError as error:
                silent.append(error.message)
            except NoStatus as error:
                silent.append(f"{url}: {error}")
        return None, "", "; ".join(silent)

    def _by_ocsp(self, url: str, leaf: Certificate, issuer: Certificate) -> Status:
        asked = ocsp.question(leaf, issuer)
        answer = self._fetch.post(url, ocsp.encoded(asked), ocsp.MEDIA_TYPE)
        if answer.status != 200:
            raise NoStatus(f"it answers {answer.status}")
        return ocsp.status(answer.body, asked, issuer, self._context.now(), self._request.skew)

    def _by_list(self, url: str, leaf: Certificate, issuer: Certificate) -> Status:
        """Look up a certificate in a list. Fetch each list once for all certificates, and again after its announced update."""
        now = self._context.now()
        listed = self._lists.of((url, None), lambda: self._list(url))
        if listed.parsed.next_update_utc is not None and listed.parsed.next_update_utc < now:
            listed = self._lists.of((url, listed.parsed.next_update_utc), lambda: self._list(url))
        signed = self._signed.of((id(listed), issuer.fingerprint), lambda: crl.signed(listed, issuer))
        return crl.status(listed, signed, leaf, now, self._request.skew)

    def _list(self, url: str) -> crl.Listed:
        answer = self._fetch.get(url, crl.LARGEST)
        if answer.status != 200:
            raise NoStatus(f"it answers {answer.status}")
        return crl.load(answer.body)

    def _issuer(self, leaf: Certificate, parsed: x509.Certificate, others: tuple[Certificate, ...]) -> Certificate:
        """Return the issuer's certificate: a known one, or that from the URL in the certificate (RFC 5280 §4.2.2.1)."""
        for each in self._here(leaf, others):
            if _signed(leaf, each):
                return each
        places = _responders(parsed, AuthorityInformationAccessOID.CA_ISSUERS)
        if not places:
            raise NoStatus("it was not sent, and the certificate has no URL for it")
        for each in self._issuers.of(places[0], lambda: self._fetched(places[0])):
            if _signed(leaf, each):
                return each
        raise NoStatus(f"{places[0]} returned another one")

    def _here(self, leaf: Certificate, others: tuple[Certificate, ...]) -> Iterator[Certificate]:
        """Yield the other certificates of the chain, and the trusted roots, which servers need not send."""
        yield from others
        roots = self._trusted.of("", Trust(self._request, self._context.environ).known)
        if roots is not None:
            yield from roots.named(leaf.issuer)

    def _fetched(self, url: str) -> tuple[Certificate, ...]:
        """Fetch an issuer's certificate in any format: mostly DER, and PKCS#7 from some authorities."""
        answer = self._fetch.get(url)
        if answer.status != 200:
            raise NoStatus(f"{url} answered with status {answer.status}")
        found = tuple(certificate for chain in content.parse(answer.body).chains for certificate in chain.certificates)
        if not found:
            raise NoStatus(f"{url} returned no certificate")
        return found


def _signed(leaf: Certificate, issuer: Certificate) -> bool:
    try:
        return issuers.same_name(leaf.issuer, issuer.subject) and issuers.signed(leaf, issuer)
    except issuers.Unsupported:
        return False


def _responders(parsed: x509.Certificate, method: x509.ObjectIdentifier) -> list[str]:
    try:
        access = parsed.extensions.get_extension_for_class(x509.AuthorityInformationAccess).value
    except (x509.ExtensionNotFound, ValueError):
        return []
    named = (each.access_location for each in access if each.access_method == method)
    return _web(named)


def _lists(parsed: x509.Certificate) -> list[str]:
    try:
        points = parsed.extensions.get_extension_for_class(x509.CRLDistributionPoints).value
    except (x509.ExtensionNotFound, ValueError):
        return []
    # Ignore lists that another authority signs, and those for only some of the reasons.
    return _web(name for point in points if not point.crl_issuer and not point.reasons for name in point.full_name or ())


def _web(names: Iterable[x509.GeneralName]) -> list[str]:
    """Return the HTTP URLs. Others, such as LDAP, only work inside the authority's network."""
    texts = (name.value for name in names if isinstance(name, x509.UniformResourceIdentifier))
    return list(islice((text for text in texts if text.lower().startswith(("http://", "https://"))), _MOST_PLACES))
