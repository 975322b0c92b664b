# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""TLS handshakes with Python's ``ssl`` in memory. All bytes pass through a ``Wire``, so that they can be parsed after a failure.

Nothing is verified here, because users must see invalid chains in particular. verify.py verifies them offline.
"""

from __future__ import annotations

import ssl
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints import flight, mysql
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints.wire import Steps, Stop, Wire, shown
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.problems import Problem

LARGEST_CHAIN, TOO_LARGE = 100 << 10, "EXCESSIVE_MESSAGE_SIZE"  # OpenSSL's default limit, and its error
_MOST_KEPT = 1 << 17
_DER = 2  # CPython's ENCODING_DER
# Greetings of plain text protocols, as far as they support STARTTLS.
_GREETINGS = {b"220": "smtp or ftp", b"+OK": "pop3", b"* OK": "imap"}


@dataclass
class Handshake:
    """The result of a handshake. ``failure``: None on success. ``seen``: the unencrypted part, parsed after a failure only.

    ``closed``: the server closed the connection without sending anything. ``injected``: it sent plain text after STARTTLS. ``reason``: OpenSSL's
    name for the failure.
    """

    certificates: tuple[bytes, ...] = ()
    protocol: str = ""
    cipher: str = ""
    failure: Problem | None = None
    seen: flight.Flight = flight.NOTHING
    closed: bool = False
    injected: bool = False
    reason: str = ""


class Session:
    """A handshake on a connection. ``server_name``: "" to request none. ``after_plain``: whether it follows STARTTLS."""

    def __init__(self, wire: Wire, context: ssl.SSLContext, server_name: str, after_plain: bool = False) -> None:
        self._wire, self._after_plain = wire, after_plain
        self._incoming, self._outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self._tls = context.wrap_bio(self._incoming, self._outgoing, server_hostname=server_name or None)
        self._received = b""
        self._done = Handshake()

    def run(self, confirm: Callable[[], float] | None = None, logs_in: bool = False) -> Steps[Handshake]:
        """Perform the handshake and close the session. All errors are in the result.

        ``confirm``: returns the time until which the server may reject the client certificate.
        ``logs_in``: the server is MySQL, which must see a login.
        """
        done = self._done
        try:
            yield from self._shake()
            done.protocol, done.cipher = self._tls.version() or "", (self._tls.cipher() or ("",))[0]
            if logs_in:
                yield from self._log_in()
            elif confirm and done.protocol == "TLSv1.3":
                yield from self._confirmed(confirm())
        except Stop as stop:
            done.failure = stop.problem
        except OSError as error:  # includes ssl.SSLError and TimeoutError
            done.seen = flight.read(self._received)
            done.closed = not self._received and not isinstance(error, TimeoutError)
            done.failure, done.reason = self._failure(error), getattr(error, "reason", None) or ""
        done.certificates = self._sent_chain() or done.seen.certificates
        with suppress(OSError):  # a failure to close the session does not matter
            if done.protocol:
                with suppress(OSError):  # always raised, because the server's close_notify has not arrived yet
                    self._tls.unwrap()
            yield from self._wire.send(self._outgoing.read())
        return done

    def send(self, data: bytes) -> Steps[None]:
        self._tls.write(data)
        yield from self._wire.send(self._outgoing.read())

    def exactly(self, size: int) -> Steps[bytes]:
        read = b""
        while len(read) < size:
            try:
                data = self._tls.read(size - len(read))
                read += data
            except ssl.SSLWantReadError:
                data = yield from self._wire.receive()
                self._incoming.write(data)
            if not data:
                raise ConnectionResetError
        return read

    def _log_in(self) -> Steps[None]:
        """Only an alert is a failure: with TLS 1.3, that is how the server rejects a client certificate."""
        with suppress(TimeoutError, ConnectionError, ssl.SSLZeroReturnError):
            yield from mysql.log_in(self, is_secure=True)

    def _sent_chain(self) -> tuple[bytes, ...]:
        message = getattr(self._tls, "certificate_message", None)  # of contexts.py, for an old Python
        if message is None:
            return chain(self._tls, "get_unverified_chain")
        return flight.read(self._received).certificates or flight.chain_of_tls_1_3(message)

    def _shake(self) -> Steps[None]:
        wire = self._wire
        while True:
            try:
                self._tls.do_handshake()
                return
            except ssl.SSLWantReadError:
                yield from wire.send(self._outgoing.read())
            data = yield from wire.receive()
            if not data:
                raise ConnectionResetError
            if not self._received and data[0] not in flight.FIRST_BYTES:
                data = yield from self._behind_plain(data)
            if len(self._received) < _MOST_KEPT:
                self._received += data
            self._incoming.write(data)

    def _behind_plain(self, data: bytes) -> Steps[bytes]:
        """Return the bytes after lines of plain text. Such lines are an injection after STARTTLS, and otherwise the end of the handshake."""
        heard = 0
        while data[0] not in flight.FIRST_BYTES:
            if not self._after_plain or heard > _MOST_KEPT:
                raise Stop("not_tls", f"{self._wire.peer} does not speak TLS: it answered «{shown(data)}»{_hint(data)}")
            line, ended, rest = data.partition(b"\n")
            heard += len(line) + 1
            if not rest:
                more = yield from self._wire.receive()
                if not more:
                    raise Stop("not_tls", f"{self._wire.peer} continued in plain text after STARTTLS: «{shown(data)}»")
                rest = more if ended else data + more
            data = rest
        self._done.injected = True
        return data

    def _confirmed(self, until: float) -> Steps[None]:
        """Wait for the server's first message after the handshake: a ticket or an alert. With TLS 1.3, it checks the client certificate only then."""
        wire = self._wire
        wire.deadline = min(wire.deadline, until)
        yield from wire.send(self._outgoing.read())
        try:
            self._incoming.write((yield from wire.receive()))
            self._tls.read(1)
        except (TimeoutError, ssl.SSLWantReadError, ssl.SSLZeroReturnError):
            return  # the server waits for a request, or has not rejected the certificate

    def _failure(self, error: OSError) -> Problem:
        peer = self._wire.peer
        if isinstance(error, TimeoutError):
            return Problem("timeout", f"{peer} accepted the connection, but did not {'continue' if self._received else 'answer'} the TLS handshake in time")
        if not isinstance(error, ssl.SSLError) and self._received:
            return Problem("reset", f"{peer} closed the connection during the TLS handshake")
        if not isinstance(error, ssl.SSLError):
            hint = "" if self._after_plain else "; if it begins in plain text, as PostgreSQL and LDAP do, set starttls"
            return Problem("reset", f"{peer} closed the connection at the beginning of the TLS handshake{hint}")
        if error.reason == "BAD_SIGNATURE":
            return Problem("wrong_key", f"{peer} signs the handshake with a key that does not belong to its certificate")
        alert = self._done.seen.alert
        if alert is not None:
            return Problem("handshake_failed", f"{peer} refused the TLS handshake: {flight.ALERTS.get(alert, 'alert')} ({alert})")
        return Problem("handshake_failed", f"the TLS handshake with {peer} failed: {(error.reason or 'unknown error').replace('_', ' ').lower()}")


def chain(tls: ssl.SSLObject, method: str) -> tuple[bytes, ...]:
    """Return certificates as DER, leaf first. ``method``: ``get_unverified_chain`` for those that were sent, ``get_verified_chain`` for OpenSSL's path."""
    if hasattr(tls, method):  # Python 3.13
        return tuple(getattr(tls, method)() or ())
    read = getattr(getattr(tls, "_sslobj", None), method, None)  # CPython 3.10 to 3.12, before it was public
    return tuple(each.public_bytes(_DER) for each in read() or ()) if read else ()


def _hint(data: bytes) -> str:
    if mysql.is_first_packet(data):
        return "; for MySQL or MariaDB, set starttls: mysql, or the server will block this host after some checks"
    protocol = next((name for greeting, name in _GREETINGS.items() if data.startswith(greeting)), None)
    return f"; for {protocol}, set starttls" if protocol else ""
