# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Probe a server at an address, first as a current client, after a failure in other ways, and then for its other chains."""

from __future__ import annotations

import errno
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints import mysql, others, proxy, starttls
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints.contexts import Contexts
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints.tls import TOO_LARGE, Handshake, Session
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints.wire import Steps, Stop, T, Wire
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.problems import Problem

_CONFIRMED = 1.0  # seconds to wait for a server that rejects the client certificate
_GREETED = 0.1  # seconds to wait for MySQL's greeting, on top of twice the time to connect
_FIRST_USER_PORT = 1024
_UNRECOGNIZED_NAME = 112
# Alerts that servers send for an unknown name: the one defined for it, and others.
_OF_NAMES = (40, 49, 80, _UNRECOGNIZED_NAME)
_OF_CIPHERS = (40, 71)  # alerts for a hello without a common cipher
_MODERN = ("TLSv1.2", "TLSv1.3")


@dataclass(frozen=True)
class Via:
    """An HTTP proxy. ``addresses``: the proxy's own, tried in order. ``authorization``: the value of Proxy-Authorization, or ""."""

    addresses: tuple[str, ...]
    port: int
    authorization: str = field(default="", repr=False)


@dataclass(frozen=True)
class Target:
    """A server to probe once, even for several endpoints. ``address``: an IP address, or a name if a proxy resolves it."""

    address: str
    port: int
    server_name: str = ""
    starttls: str | None = None
    via: Via | None = None
    client_certificate: str | None = None
    client_key: str | None = None
    ehlo_name: str = ""
    all_keys: bool = True


@dataclass(frozen=True)
class Limits:
    """Timeouts in seconds: for the connection, and for the whole probe."""

    connect: float = 5.0
    total: float = 15.0


@dataclass(frozen=True)
class Seen:
    """``certificates``: DER, leaf first, as sent. ``more``: the server's other chains."""

    certificates: tuple[bytes, ...] = ()
    problems: tuple[Problem, ...] = ()
    protocol: str = ""
    cipher: str = ""
    more: tuple[others.Chain, ...] = ()


def probe(target: Target, limits: Limits, contexts: Contexts, clock: Callable[[], float]) -> Steps[Seen]:
    """Probe a target. All errors are in the result."""
    attempts = _Attempts(target, limits, contexts, clock)
    try:
        return (yield from attempts.run())
    except Stop as stop:
        return Seen(problems=(stop.problem,))
    except Exception as error:  # a bug must not end thousands of other probes
        text = f"the probe of {attempts.peer} ended with {type(error).__name__}, which is a bug in this collection; please report it"
        return Seen(problems=(Problem("unreadable", text),))


class _Attempts:
    def __init__(self, target: Target, limits: Limits, contexts: Contexts, clock: Callable[[], float]) -> None:
        self._target, self._limits, self._contexts, self._clock = target, limits, contexts, clock
        self._ends = clock() + limits.total
        self.peer = f"[{target.address}]:{target.port}" if ":" in target.address else f"{target.address}:{target.port}"
        self._may_be_mysql = target.port >= _FIRST_USER_PORT and not self._is_mysql

    @property
    def _is_mysql(self) -> bool:
        return self._target.starttls == "mysql"

    def run(self) -> Steps[Seen]:
        name = self._target.server_name
        first = yield from self._attempt(name, legacy=False)
        if self._is_mysql:
            return self._of_mysql(first)
        if first.failure is None:
            return (yield from self._with_more(self._seen(first), first, name))
        for server_name, legacy in self._others(first):
            try:
                other = yield from self._attempt(server_name, legacy)
            except Stop:
                continue
            if (other.certificates and other.failure is None) or other.seen.asked_for_certificate:
                return (yield from self._with_more(self._seen(other, self._remark(first, other, legacy)), other, server_name))
        if not first.certificates and (first.reason == TOO_LARGE or first.seen.alert in _OF_CIPHERS):
            return (yield from self._without_openssl(first))
        return (yield from self._with_more(self._seen(first), first, name))

    def _of_mysql(self, done: Handshake) -> Seen:
        if not done.protocol or done.protocol in _MODERN:
            return self._seen(done)
        text = f"{self.peer} supports {done.protocol} at most, which current clients refuse"
        return self._seen(done, (Problem("legacy_protocol", text),))

    def _with_more(self, seen: Seen, done: Handshake, server_name: str) -> Steps[Seen]:
        if not seen.certificates or not self._target.all_keys:
            return seen
        search = others.Search(self.peer, self._begin_again, server_name)
        yield from search.run(seen.certificates, done.protocol or done.seen.protocol)
        return replace(seen, more=tuple(search.chains), problems=(*seen.problems, *filter(None, [search.problem])))

    def _without_openssl(self, first: Handshake) -> Steps[Seen]:
        """Read the chains of a server with which OpenSSL can't shake hands, because they expire as well."""
        search = others.Search(self.peer, self._begin_again, self._target.server_name)
        yield from search.run()
        if not search.chains:
            return self._seen(first)
        chain, *more = search.chains
        old = Problem("legacy_protocol", f"{self.peer} supports only ciphers or keys that this machine's OpenSSL does not offer ({chain.protocol})")
        problems = filter(None, [old if first.reason != TOO_LARGE else None, search.problem])
        seen = self._seen(replace(first, certificates=chain.certificates, protocol=chain.protocol, failure=None), tuple(problems))
        return replace(seen, more=tuple(more))

    def _others(self, first: Handshake) -> Iterator[tuple[str, bool]]:
        """Yield other attempts that suit the failure: with legacy protocols, and without a server name."""
        target, alert = self._target, first.seen.alert
        if first.failure is None or first.failure.code not in ("handshake_failed", "reset") or first.seen.asked_for_certificate or first.reason == TOO_LARGE:
            return
        if alert != _UNRECOGNIZED_NAME and (first.failure.code == "handshake_failed" or first.closed):
            yield target.server_name, True
        if target.server_name and (alert in _OF_NAMES or first.closed):
            yield "", False

    def _remark(self, first: Handshake, other: Handshake, legacy: bool) -> tuple[Problem, ...]:
        assert first.failure is not None
        if not legacy:
            text = f"the certificates are those that {self.peer} sends to clients that request no name"
            return (Problem(first.failure.code, f"{first.failure.text} when asked for {self._target.server_name}"), Problem("no_server_name", text))
        if other.protocol in _MODERN:
            how = f"only settings that current clients disable by default ({other.protocol}, {other.cipher})"
            how += f": {first.reason.replace('_', ' ').lower()}" if first.reason and first.seen.alert is None else ""
        else:
            how = f"{other.protocol or 'an old protocol'} at most, which current clients refuse"
        return (Problem("legacy_protocol", f"{self.peer} supports {how}"),)

    def _seen(self, done: Handshake, remarks: tuple[Problem, ...] = ()) -> Seen:
        problems = list(remarks)
        if done.injected:
            text = f"{self.peer} sent more plain text after it agreed to begin TLS: the server or somebody in between injects data"
            problems.append(Problem("starttls_injected", text))
        _, unusable = self._contexts.get(False, self._target.client_certificate, self._target.client_key)
        problems += [unusable] if unusable else []
        if done.failure and done.seen.asked_for_certificate and done.certificates and not self._target.client_certificate:
            # Up to TLS 1.2, the server refuses a client without a certificate at once, but it has sent its own before.
            problems.append(Problem("client_certificate_wanted", f"{self.peer} requires a client certificate; its own certificate was read nevertheless"))
        elif done.failure:
            problems.append(done.failure)
        return Seen(done.certificates, tuple(problems), done.protocol, done.cipher)

    def _attempt(self, server_name: str, legacy: bool) -> Steps[Handshake]:
        """Perform a handshake. Raise ``Stop`` if it can't begin."""
        wire = Wire(self._ends, self.peer)
        try:
            injected = yield from self._begin(wire)
            target = self._target
            # MySQL holds each failed handshake against this host, so its only one offers the old protocols, too.
            context, _ = self._contexts.get(legacy or self._is_mysql, target.client_certificate, target.client_key)
            session = Session(wire, context, server_name, bool(target.starttls))
            confirm = self._confirmed if target.client_certificate else None
            done = yield from session.run(confirm, logs_in=self._is_mysql)
            done.injected = done.injected or injected
            return done
        finally:
            wire.close()

    def _begin(self, wire: Wire) -> Steps[bool]:
        """Connect, and switch to TLS if the protocol needs it. Return whether data was injected. Raise ``Stop``."""
        began = self._clock()
        yield from self._connect(wire)
        if self._may_be_mysql:
            yield from self._listen(wire, _GREETED + 2 * (self._clock() - began))
        wire.deadline = self._ends
        target = self._target
        if not target.starttls:
            return False
        name = target.ehlo_name if target.starttls == "smtp" else target.server_name or target.address
        return (yield from self._in_plain(wire, starttls.begin(target.starttls, wire, name), target.starttls))

    def _listen(self, wire: Wire, seconds: float) -> Steps[None]:
        """Let the server speak first. To MySQL, any other protocol is a failed handshake.

        It is slow to greet only while it looks up the name of a new client, and a single failure does no harm.
        """
        self._may_be_mysql = False
        wire.deadline = min(self._ends, self._clock() + seconds)
        with suppress(OSError):  # silence is usual, and the next step meets any other failure again
            if mysql.is_first_packet((yield from wire.peek())):
                self._target = replace(self._target, starttls="mysql")

    def _begin_again(self, wire: Wire) -> Steps[bool]:
        """Begin with a new deadline, because some mail servers delay each greeting by seconds. The first timeout ends the search for other keys."""
        self._ends = self._clock() + self._limits.total
        return self._begin(wire)

    def _confirmed(self) -> float:
        return self._clock() + _CONFIRMED

    def _connect(self, wire: Wire) -> Steps[None]:
        target = self._target
        if target.via is None:
            yield from self._reach(wire, target.address, target.port)
            return
        via = target.via
        for place, address in enumerate(via.addresses):
            try:
                wire.peer = f"the proxy {address} port {via.port}"
                yield from self._reach(wire, address, via.port)
                break
            except Stop:
                if place == len(via.addresses) - 1:
                    raise
        wire.deadline = self._ends
        yield from self._in_plain(wire, proxy.tunnel(wire, target.address, target.port, via.authorization), "CONNECT")
        wire.peer = self.peer

    def _reach(self, wire: Wire, address: str, port: int) -> Steps[None]:
        wire.deadline = min(self._clock() + self._limits.connect, self._ends)
        try:
            yield from wire.connect(address, port)
        except TimeoutError as error:
            # The kernel gives up as well, after minutes (ETIMEDOUT).
            how_long = "" if error.errno else f" within {self._limits.connect:g} s"
            raise Stop("timeout", f"{wire.peer} did not accept a connection{how_long}") from None
        except ConnectionRefusedError:
            raise Stop("refused", f"{wire.peer} refused the connection: nothing listens there, or a firewall rejects it") from None
        except ConnectionResetError:
            raise Stop("reset", f"{wire.peer} closed the connection at once") from None
        except OSError as error:
            raise Stop("unreachable", f"{wire.peer} can't be reached: {error.strerror or errno.errorcode.get(error.errno or 0, 'unknown error')}") from None

    def _in_plain(self, wire: Wire, steps: Steps[T], what: str) -> Steps[T]:
        try:
            return (yield from steps)
        except TimeoutError:
            raise Stop("timeout", f"{wire.peer} accepted the connection, but did not answer in time ({what})") from None
        except OSError:
            raise Stop("reset", f"{wire.peer} closed the connection ({what})") from None
