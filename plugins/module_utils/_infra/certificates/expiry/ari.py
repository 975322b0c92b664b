# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""ACME Renewal Information (RFC 9773): the time at which the issuer suggests to renew a certificate, which may be at once.

Each certificate is requested once. If its issuer does not know it or does not respond, the thresholds still apply.
"""

from __future__ import annotations

import base64
import json
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from email.utils import parsedate_to_datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.messages import Response
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der, read
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509.certificate import Certificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.ahead import Once, ahead
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.fetch import Fetch
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem, Window
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context
from cryptography import x509

# ACME directories of CAs with renewal information, by the organization in the issuer's name. A directory in the request takes precedence.
_DIRECTORIES = {
    "O=Let's Encrypt": "https://acme-v02.api.letsencrypt.org/directory",
    "O=Google Trust Services": "https://dv.acme-v02.api.pki.goog/directory",
}
_LONGEST_WAIT = 5.0  # longest Retry-After of a busy issuer, in seconds, that is followed; there is a single retry


def enrich(found: Iterable[ObservedCertificate], request: Request, context: Context) -> Iterator[ObservedCertificate]:
    """Add the renewal windows that the issuers suggest (``ObservedCertificate.window``, ``facts["ari"]``)."""
    with Fetch(request, context) as fetch:
        yield from ahead(_Lookup(request, context, fetch).add_to, found, request.concurrency, "renewal_unknown")


def certificate_id(certificate: Certificate) -> str | None:
    """Return the certificate's identifier for renewal information (RFC 9773 §4.1); None if its authority has no key identifier."""
    parsed = read.parse(certificate.der)
    try:
        identifier = parsed.extensions.get_extension_for_class(x509.AuthorityKeyIdentifier).value.key_identifier if parsed else None
    except (x509.ExtensionNotFound, ValueError):
        identifier = None
    if not identifier:
        return None
    serial = der.parts(certificate.der).serial  # as encoded, including the zero byte of numbers whose first bit is set
    return f"{_base64url(identifier)}.{_base64url(certificate.der[serial.start : serial.end])}"


@dataclass(frozen=True)
class Information:
    window: Window
    retry_after: datetime | None


class _Lookup:
    def __init__(self, request: Request, context: Context, fetch: Fetch) -> None:
        self._request, self._context, self._fetch = request, context, fetch
        self._places: Once[str] = Once()
        self._known: Once[Information] = Once()

    def add_to(self, found: ObservedCertificate) -> ObservedCertificate:
        leaf = found.chain[0] if found.chain else None
        directory = self._directory(leaf) if leaf and leaf.der and not leaf.is_ca else None
        name = certificate_id(leaf) if directory and leaf else None
        if not directory or not name:
            return found
        try:
            known = self._known.of((directory, name), lambda: self._ask(directory, name))
        except SlipwayError as error:
            return replace(found, problems=(*found.problems, Problem("renewal_unknown", f"no renewal information from its issuer: {error.message}")))
        window = known.window
        told = {"start": stamp(window.start), "end": stamp(window.end), "explanation": window.explanation, "ask_again": stamp(known.retry_after)}
        return replace(found, window=window, facts={**found.facts, "ari": {key: value for key, value in told.items() if value}})

    def _directory(self, leaf: Certificate) -> str | None:
        if self._request.acme_directory:
            return self._request.acme_directory
        return next((url for organization, url in _DIRECTORIES.items() if organization in leaf.issuer), None)

    def _ask(self, directory: str, name: str) -> Information:
        place = self._places.of(directory, lambda: self._renewal_info(directory))
        url = f"{place.rstrip('/')}/{name}"
        answer = self._fetch.get(url)
        wait = self._wait(answer)
        if answer.status in (429, 503) and wait is not None and wait <= _LONGEST_WAIT:
            self._context.sleep(wait)
            answer = self._fetch.get(url)
        if answer.status == 404:
            raise NotFound(f"{url} does not know this certificate (404)")
        told = _object(answer, url)
        wait = self._wait(answer)
        again = datetime.fromtimestamp(self._context.now().timestamp() + wait, UTC) if wait is not None else None
        return Information(window_of(told, url), again)

    def _renewal_info(self, directory: str) -> str:
        place = _object(self._fetch.get(directory), directory).get("renewalInfo")
        if not isinstance(place, str):
            raise NotFound(f"{directory} has no renewalInfo")
        return place

    def _wait(self, answer: Response) -> float | None:
        """Return the seconds of ``Retry-After``, which contains seconds or a date (RFC 9110 §10.2.3)."""
        text = answer.header("retry-after").strip()
        if text.isdecimal():
            return min(float(text), 365 * 86400.0)
        try:
            return max((parsedate_to_datetime(text) - self._context.now()).total_seconds(), 0.0) if text else None
        except (ValueError, TypeError):
            return None


def window_of(told: dict[str, Any], url: str) -> Window:
    """Read the window from a response (RFC 9773 §4.2). Raise ``Unreachable`` for an invalid window."""
    window = told.get("suggestedWindow")
    start, end = (_moment(window.get(key)) if isinstance(window, dict) else None for key in ("start", "end"))
    if start is None or end is None or end <= start:
        raise Unreachable(f"{url} returned an invalid window: {json.dumps(window)[:200]}")
    explanation = told.get("explanationURL")
    return Window(start, end, explanation if isinstance(explanation, str) else "")


def _object(answer: Response, url: str) -> dict[str, Any]:
    if answer.status != 200:
        raise Unreachable(f"{url} answered with status {answer.status}")
    try:
        told = read_json(answer.body, url)
    except ValueError:
        told = None
    if not isinstance(told, dict):
        raise Unreachable(f"{url} returned no JSON object")
    return told


def _moment(text: Any) -> datetime | None:
    try:
        moment = datetime.fromisoformat(text)
        return moment.astimezone(UTC) if moment.tzinfo else None
    except (ValueError, TypeError, OverflowError):
        return None


def _base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()
