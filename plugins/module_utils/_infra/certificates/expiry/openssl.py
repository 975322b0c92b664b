# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let OpenSSL itself verify a chain, offline and in this process.

Python's ``ssl`` verifies only during a handshake. But a client of TLS 1.2 does so as soon as the certificates arrive, before the server proves that it has
their key. So a client in memory gets the first two messages of a server with this chain.
"""

from __future__ import annotations

import ssl
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache

from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import issuers
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints import hello, tls

_NO_CHECK_TIME = 0x200000  # X509_V_FLAG_NO_CHECK_TIME: ``ssl`` can't set another time, so the caller judges the dates
# The cipher suite does not fit the key, which OpenSSL notices only after it has verified the chain.
_AFTERWARDS = ("WRONG_CERTIFICATE_TYPE", "UNKNOWN_CERTIFICATE_TYPE")


@dataclass(frozen=True)
class Answer:
    """``refusal``: OpenSSL's reason, or "" if it accepts the chain. ``path``: the certificates that it used, leaf first."""

    refusal: str
    path: tuple[Certificate, ...] = ()


def verify(chain: Sequence[Certificate], roots: tuple[Certificate, ...], partial: bool) -> Answer:
    """Verify the chain of a server, without its names, dates and strength. Of several issuers with the same name, OpenSSL takes the first.

    ``partial``: whether a path may end at a trusted certificate that is not self-signed.
    """
    incoming = ssl.MemoryBIO()
    client = _context(roots, partial).wrap_bio(incoming, ssl.MemoryBIO())
    incoming.write(hello.records(hello.server(certificate.der for certificate in chain)))
    try:
        client.do_handshake()
    except ssl.SSLCertVerificationError as error:
        return Answer(error.verify_message)
    except ssl.SSLError as error:
        if error.reason == tls.TOO_LARGE:  # the probe reports this
            return Answer("")
        if not isinstance(error, ssl.SSLWantReadError) and error.reason not in _AFTERWARDS:
            return Answer((error.reason or "it can't read a certificate").replace("_", " ").lower())
    known = {certificate.der: certificate for certificate in (*chain, *roots)}
    return Answer("", tuple(known[der] for der in tls.chain(client, "get_verified_chain") if der in known))


def accepts(path: tuple[Certificate, ...]) -> bool:
    """Return whether OpenSSL verifies exactly this path, from the leaf to a self-signed root. Else ask ``verify`` why.

    OpenSSL 3.0 takes longer to parse a certificate than to verify it, so the intermediates stay parsed in the context.
    That does not make them trusted: it still checks each link, up to the root.
    """
    if len({issuers.canonical(each.subject) for each in path}) < len(path):
        return False  # of namesakes, a client tries the trusted one first, and may fail there
    return verify(path[:1], path[1:], partial=False).path == path


@lru_cache(maxsize=256)
def _context(roots: tuple[Certificate, ...], partial: bool) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.minimum_version = context.maximum_version = ssl.TLSVersion.TLSv1_2
    context.set_ciphers("ECDHE-RSA-AES128-GCM-SHA256:@SECLEVEL=0")
    context.verify_flags |= _NO_CHECK_TIME | (ssl.VERIFY_X509_PARTIAL_CHAIN if partial else 0)
    for root in roots:
        with suppress(ssl.SSLError):  # OpenSSL does not trust a root that it can't read
            context.load_verify_locations(cadata=root.der)
    return context
