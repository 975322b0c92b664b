# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find all chains of a server. It may have one for each type of key and protocol, and a handshake shows only one.

Each question offers all types that are still missing, so a refusal ends the search. The connection is closed as soon as the certificates have arrived.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints import flight, hello, sealed
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints.hello import KEY_TYPES, TLS_1_2, TLS_1_3, KeyType
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints.wire import Steps, Stop, Wire, shown
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.problems import Problem

_MOST = 1 << 20  # bytes of a flight; ten thousand names take a quarter
_WARNING = 112  # unrecognized_name, after which old servers continue


@dataclass(frozen=True)
class Chain:
    """``certificates``: DER, leaf first, as sent. ``key_type``: the name of a ``KeyType``."""

    certificates: tuple[bytes, ...]
    protocol: str
    key_type: str


class Search:
    """``begin`` prepares a new connection for TLS. ``chains``: those that were found, without the known one. ``problem``: why there may be more."""

    def __init__(self, peer: str, begin: Callable[[Wire], Steps[bool]], server_name: str) -> None:
        self._peer, self._begin, self._server_name = peer, begin, server_name
        self._group = sealed.X25519
        self.chains: list[Chain] = []
        self.problem: Problem | None = None

    def run(self, known: tuple[bytes, ...] = (), protocol: str = "") -> Steps[None]:
        """Ask for all chains but ``known``, which a handshake of ``protocol`` has shown. That handshake chose the newest protocol of the server."""
        try:
            if protocol in (TLS_1_3, ""):
                yield from self._all_of_tls_1_3(known)
            if protocol == TLS_1_3:  # it has shown the rarer types, but a proxy may lead older clients to other certificates
                yield from self._all(TLS_1_2, (hello.ECDSA, hello.RSA, hello.DSA), known)
                return
            yield from self._all(TLS_1_2, _without(KEY_TYPES[TLS_1_2], [known]), known)
            if (curves := _without(hello.CURVES, [known, *(chain.certificates for chain in self.chains)])) != hello.CURVES:
                yield from self._all(TLS_1_2, curves, known)
        except Stop as stop:
            self.problem = Problem("other_keys_unknown", f"it may have certificates for other types of keys: {stop.problem.text}")

    def _all_of_tls_1_3(self, known: tuple[bytes, ...]) -> Steps[None]:
        """TLS 1.3 encrypts the certificates. A refusal is not encrypted, so most servers need no cipher."""
        try:
            yield from self._all(TLS_1_3, _without(KEY_TYPES[TLS_1_3], [known]), known)
        except ImportError:
            cause = "it may have certificates for other types of keys in TLS 1.3, which the probing host can't read"
            self.problem = Problem("other_keys_unknown", f"{cause}; install the Python package cryptography there")

    def _all(self, protocol: str, types: tuple[KeyType, ...], known: tuple[bytes, ...]) -> Steps[None]:
        while types:
            answer = yield from self._ask(protocol, types)
            if answer.group in sealed.GROUPS:  # a new connection is simpler than a second hello
                self._group = answer.group
                answer = yield from self._ask(protocol, types)
            if answer.group:
                raise Stop("unsupported", f"{self._peer} wants the key exchange {answer.group} of TLS 1.3, which is not supported")
            if not answer.certificates:
                return
            kind = hello.key_type(answer.certificates[0], (*types, *KEY_TYPES[protocol]))
            if answer.certificates not in (known, *(chain.certificates for chain in self.chains)):
                self.chains.append(Chain(answer.certificates, answer.protocol, kind.name if kind else "unknown"))
            # A server that sends a type which was not offered ignores signature algorithms. Only other cipher suites can make it choose again.
            rest = tuple(each for each in types if kind and (each != kind if kind in types else each.suites != kind.suites))
            types = rest if rest != types else ()

    def _ask(self, protocol: str, types: tuple[KeyType, ...]) -> Steps[flight.Flight]:
        """Return the server's answer; it has no certificates if the server refuses. Raise ``Stop`` if there is no answer."""
        wire, message, received = Wire(0, self._peer), hello.client(protocol, types, self._server_name, self._group), b""
        try:
            yield from self._begin(wire)
            yield from wire.send(hello.records(message))
            while data := (yield from wire.receive()):
                received += data
                if received[0] not in flight.FIRST_BYTES or len(received) > _MOST:
                    raise Stop("not_tls", f"{self._peer} answered «{shown(received)}»")
                answer = flight.read(received, message)
                if answer.certificates or answer.group or answer.alert not in (None, _WARNING):
                    return answer
        except TimeoutError:
            raise Stop("timeout", f"{self._peer} did not answer another handshake in time") from None
        except ValueError as error:
            raise Stop("handshake_failed", f"another handshake with {self._peer} failed: {error}") from None
        except OSError:
            pass  # Windows refuses with a reset instead of an alert
        finally:
            wire.close()
        if flight.read(received).protocol:
            raise Stop("reset", f"{self._peer} closed the connection during another handshake")
        return flight.NOTHING


def _without(types: tuple[KeyType, ...], chains: list[tuple[bytes, ...]]) -> tuple[KeyType, ...]:
    known = [hello.key_type(chain[0], types) for chain in chains if chain]
    return tuple(each for each in types if each not in known)
