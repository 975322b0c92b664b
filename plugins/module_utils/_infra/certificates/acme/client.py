# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The HTTP requests of ACME (RFC 8555 §6): directory, nonces and signed posts. If the CA asks to wait, wait until the deadline at most."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import urls
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.messages import Request, Response, Transport
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.client import wait_of
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme import jws, problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.issue import Key

_ONE = 30.0  # seconds per request
_TRIES = 6
_BUSY = 5.0  # seconds to wait if a busy CA sends no Retry-After


@dataclass(frozen=True)
class Signer:
    """The key that signs requests, and its account; ``account`` is empty until it is registered."""

    key: Key
    account: str = ""


class Client:
    """Requests to a CA until a deadline. Error messages include the CA's own text."""

    def __init__(self, directory: str, transport: Transport, clock: Clock, timeout: float) -> None:
        self.url, self._transport, self.clock = directory, transport, clock
        self._timeout, self._ends = timeout, clock.monotonic() + timeout
        self._directory: dict[str, Any] | None = None
        self._nonce = ""

    def restart_deadline(self) -> None:
        """Restart the deadline, because each certificate has its own."""
        self._ends = self.clock.monotonic() + self._timeout

    def url_of(self, what: str) -> str:
        """Return a URL from the directory (§7.1.1), or "" if the CA does not offer it."""
        if self._directory is None:
            self._directory = self.get(self.url, "the directory")
        found = self._directory.get(what, "")
        return found if isinstance(found, str) else ""

    def meta(self, what: str) -> Any:
        self.url_of("meta")
        return ((self._directory or {}).get("meta") or {}).get(what)

    def get(self, url: str, what: str) -> dict[str, Any]:
        """Fetch a JSON object without a signature."""
        return content(self._successful(self._send(Request("GET", url)), what), what)

    def ask(self, url: str, what: str) -> Response:
        """Send an unsigned GET. Unlike ``get``, return the response with its headers."""
        return self._successful(self._send(Request("GET", url)), what)

    def post(self, signer: Signer, url: str, payload: Mapping[str, Any] | None, what: str) -> Response:
        """Send a signed request, or a POST-as-GET without a payload. Raise the errors of ``problem.error``."""
        identity = {"kid": signer.account} if signer.account else {"jwk": jws.jwk(signer.key)}
        for attempt in range(_TRIES):
            header = {"nonce": self._fresh_nonce(), "url": url, **identity}
            answer = self._send(Request("POST", url, {"Content-Type": "application/jose+json"}, jws.signed(signer.key, header, payload)))
            if answer.status < 400:
                return answer
            last = attempt == _TRIES - 1
            refused = problem.error(answer, what, self._when(answer))
            if last or not (refused.facts["problem"] == "badNonce" or self._waited(answer)):
                raise refused
        raise AssertionError("the last try returns or raises")

    def pause(self, answer: Response, attempt: int, what: str) -> None:
        """Wait before the next look at an order: as long as the CA asks, or longer each time. Raise ``NotReady`` at the deadline."""
        said = answer.header("retry-after")
        wait = wait_of(said, self.clock.now().timestamp()) if said else min(0.25 * 2.0**attempt, 10.0)
        if self.clock.monotonic() + wait > self._ends:
            raise NotReady(f"{what}: the CA did not finish within {self._timeout:.0f} s; the order is stored, and the next run continues it")
        self.clock.sleep(wait)

    def close(self) -> None:
        self._transport.close()

    def _waited(self, answer: Response) -> bool:
        """Wait as long as a busy CA asks (RFC 8555 §6.6, RFC 9110 §10.2.3). Return False if that exceeds the deadline."""
        if answer.status not in (429, 503) or (answer.status == 429 and not answer.header("retry-after")):
            return False
        wait = wait_of(answer.header("retry-after"), self.clock.now().timestamp()) if answer.header("retry-after") else _BUSY
        if self.clock.monotonic() + wait > self._ends:
            return False
        self.clock.sleep(wait)
        return True

    def _when(self, answer: Response) -> str:
        said = answer.header("retry-after")
        if not said:
            return ""
        now = self.clock.now()
        return stamp(now + timedelta(seconds=wait_of(said, now.timestamp())))

    def _fresh_nonce(self) -> str:
        if not self._nonce:
            self._successful(self._send(Request("HEAD", self.url_of("newNonce"))), "a nonce")
        nonce, self._nonce = self._nonce, ""
        return nonce

    def _successful(self, answer: Response, what: str) -> Response:
        if answer.status >= 400:
            raise problem.error(answer, what, self._when(answer))
        return answer

    def _send(self, request: Request) -> Response:
        left = self._ends - self.clock.monotonic()
        if left <= 0:
            raise NotReady(f"{request.method} {request.url}: the timeout of {self._timeout:.0f} s has expired")
        url = urls.follow(self.url, request.url)  # the URL comes from a response of the CA
        answer = self._transport.send(Request(request.method, url, request.headers, request.body, min(left, _ONE)))
        self._nonce = answer.header("replay-nonce") or self._nonce
        return answer


def content(answer: Response, what: str) -> dict[str, Any]:
    """Return the JSON object in a response. Raise ``Unreachable`` if there is none."""
    try:
        found = read_json(answer.body, what)
    except ValueError:
        found = None
    if not isinstance(found, dict):
        raise Unreachable(f"{what}: {answer.url} returned no JSON object; is it an ACME directory?")
    return found


def is_problem(error: SlipwayError, *kinds: str) -> bool:
    return error.facts.get("problem") in kinds
