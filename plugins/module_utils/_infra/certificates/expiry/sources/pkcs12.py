# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read certificates from PKCS#12 files (RFC 7292), modern and old, with keys or, as in Java's trust stores, without. Pure.

The cryptography library opens such a file only as a whole: a certificate or key that it rejects looks like a wrong password, and of several keys it
returns the first. So the file is parsed here, and an invalid entry does not hide the others.
"""

from __future__ import annotations

import hmac
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEY_ROUNDS
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import pbe

_VERSION = b"\x02\x01\x03"
_OLD = bytes.fromhex("2a864886f70d010c01")  # pkcs-12PbeIds: RC2, RC4 and triple DES with SHA-1
_DATA, _SIGNED, _ENVELOPED, _ENCRYPTED = (f"1.2.840.113549.1.7.{last}" for last in (1, 2, 3, 6))
_BAG = "1.2.840.113549.1.12.10.1."
_KEYS, _CERTIFICATE, _NESTED = (f"{_BAG}1", f"{_BAG}2"), f"{_BAG}3", f"{_BAG}6"
_NAME, _KEY_ID = "1.2.840.113549.1.9.20", "1.2.840.113549.1.9.21"
_MOST_ROUNDS = KEY_ROUNDS.most
_DEEPEST = 8
_BY_KEY = "by a key instead of a password"


@dataclass(frozen=True)
class Entry:
    """A certificate in DER. ``name``: "" if it has none. ``key_id``: equal to that of its key, if the store contains it. ``key``: that key, as stored."""

    name: str
    certificate: bytes
    key_id: bytes = b""
    key: bytes = field(default=b"", repr=False)


@dataclass(frozen=True)
class Store:
    """``leaves``: the certificates that have a key. ``others``: those without."""

    leaves: tuple[Entry, ...] = ()
    others: tuple[Entry, ...] = ()
    problems: tuple[Problem, ...] = ()
    remarks: tuple[Problem, ...] = ()


def looks_like(data: bytes) -> bool:
    """Return whether it begins like such a file: a sequence with the version 3, perhaps of indefinite length (BER)."""
    return data[:1] == b"\x30" and data.find(_VERSION, 2, 9) >= 2


def read(data: bytes, passwords: Callable[[], Sequence[bytes]]) -> Store:
    """Read a store. Try the given passwords first, then an empty one and none, which differ in this format.

    Certificates that are not encrypted need no password. A wrong password and changed content look the same (the digest differs), but a truncated file is
    recognized.
    """
    bags = _Bags()
    problem = None
    try:
        safe = _safe(der.definite(data))
        for each in safe.clear:
            bags.add(each)
        problem = _refusal(safe) or _opened(safe, bags, passwords())
    except pbe.Unsupported as error:
        problem = _unsupported(str(error))
    except (der.NotDer, ValueError, IndexError) as error:
        why = error if isinstance(error, der.NotDer) else "a part of it is missing"
        problem = Problem("damaged", f"it begins like PKCS#12, but is truncated or changed: {why}")
    remark = Problem("legacy_encryption", "it uses old encryption (RC2 or triple DES), which newer programs refuse; export it again")
    leaves, others = bags.sorted()
    return Store(leaves, others, (problem,) if problem else (), (remark,) if _OLD in data and (leaves or others) else ())


@dataclass(frozen=True)
class _Safe:
    """``clear``: contents that are not encrypted. ``closed``: encrypted contents, each with its algorithm. ``foreign``: the reason why others can't be
    decrypted, or "". ``fits``: checks a password by the digest; None without a supported digest.
    """

    clear: list[bytes]
    closed: list[tuple[pbe.Way, bytes]]
    foreign: str
    fits: Callable[[bytes | None], bool] | None
    rounds: int


def _safe(data: bytes) -> _Safe:
    _, safe, *mac = der.inside(data, der.element(data, 0))
    name, content = _content(data, safe)
    if name == _SIGNED:
        return _Safe([], [], _BY_KEY, None, 0)
    octets = _octets(data, content)
    fits, rounds = _digest(data, mac[0], octets) if mac else (None, 0)
    inner = der.definite(octets)
    clear, closed, foreign = [], [], ""
    for each in der.inside(inner, der.element(inner, 0)):
        name, content = _content(inner, each)
        if name == _DATA:
            clear.append(_octets(inner, content))
        elif name == _ENCRYPTED:
            _, encrypted = der.inside(inner, content)
            _, algorithm, text = der.inside(inner, encrypted)
            try:
                way = pbe.decryption(inner, algorithm)
            except pbe.Unsupported as error:
                foreign = str(error)
                continue
            closed.append((way, _octets(inner, text)))
            rounds += way.rounds
        elif name == _ENVELOPED:
            foreign = _BY_KEY
        else:
            raise der.NotDer(f"unexpected content {name}")
    return _Safe(clear, closed, foreign, fits, rounds)


def _content(data: bytes, info: der.Element) -> tuple[str, der.Element]:
    """Return the type and the content of a ContentInfo (RFC 5652 §3) or of a bag."""
    name, wrapped = list(der.inside(data, info))[:2]
    return der.oid(data[name.start : name.end]), der.element(data, wrapped.start, wrapped.end)


def _octets(data: bytes, element: der.Element) -> bytes:
    """Return the bytes of an octet string. It may have several parts, even with another tag."""
    if element.tag & der.CONSTRUCTED:
        return b"".join(data[each.start : each.end] for each in der.inside(data, element))
    return data[element.start : element.end]


def _digest(data: bytes, mac: der.Element, content: bytes) -> tuple[Callable[[bytes | None], bool] | None, int]:
    made, salt, *counted = der.inside(data, mac)
    algorithm, expected = der.inside(data, made)
    rounds = int.from_bytes(data[counted[0].start : counted[0].end], "big") if counted else 1
    try:
        way = pbe.authentication(data, algorithm, data[salt.start : salt.end], rounds)
    except pbe.Unsupported:  # then decryption shows whether a password is right
        return None, 0
    return lambda password: hmac.compare_digest(way.apply(password, content), data[expected.start : expected.end]), way.rounds


def _refusal(safe: _Safe) -> Problem | None:
    """Return the reason not to try any password: none would help, or it would take hours."""
    if safe.foreign:
        return _unsupported(safe.foreign)
    if safe.rounds > _MOST_ROUNDS:
        return Problem("unsupported", f"deriving the key from its password takes {safe.rounds} rounds; the limit is {_MOST_ROUNDS}")
    return None


def _unsupported(how: str) -> Problem:
    return Problem("unsupported", f"its encryption is not supported ({how}); convert it with openssl pkcs12")


def _opened(safe: _Safe, bags: _Bags, given: Sequence[bytes]) -> Problem | None:
    """Decrypt the contents into ``bags``, or return the problem."""
    if not safe.closed and not given:
        return None
    for password in (*given, b"", None):
        if safe.fits and not safe.fits(password):
            continue
        try:
            contents = [way.apply(password, content) for way, content in safe.closed]
        except ValueError:
            continue
        if not safe.fits and not all(_is_whole(each) for each in contents):
            continue
        for each in contents:
            bags.add(each)
        return None
    if not given:
        return Problem("password_needed", "it needs a password; set password_file or password_variable")
    also = "" if safe.closed else "; its certificates were read nevertheless"
    return Problem("wrong_password", f"the given password does not open it (or it was changed since){also}")


def _is_whole(contents: bytes) -> bool:
    """Return whether decrypted content has a valid structure, which indicates the right password."""
    try:
        whole = der.element(contents, 0)
    except der.NotDer:
        return False
    return whole.tag == der.SEQUENCE and whole.end == len(contents)


@dataclass
class _Bags:
    """Certificates and keys of a store, collected as its contents are opened."""

    entries: list[Entry] = field(default_factory=list)
    keys: dict[bytes, tuple[str, bytes]] = field(default_factory=dict, repr=False)

    def add(self, contents: bytes, depth: int = 0) -> None:
        data = der.definite(contents)
        for bag in der.inside(data, der.element(data, 0)):
            kind, value = _content(data, bag)
            attributes = _attributes(data, bag)
            name, key_id = attributes.get(_NAME, b"").decode("utf-16-be", "backslashreplace"), attributes.get(_KEY_ID, b"")
            if kind in _KEYS:
                self.keys.setdefault(key_id, (name, data[value.begin : value.end]))
            elif kind == _CERTIFICATE:
                _, certificate = _content(data, value)
                self.entries.append(Entry(name, _octets(data, certificate), key_id))
            elif kind == _NESTED and depth < _DEEPEST:
                self.add(data[value.begin : value.end], depth + 1)

    def sorted(self) -> tuple[tuple[Entry, ...], tuple[Entry, ...]]:
        """Return the certificates with a key, and the others. A key without an ID belongs to the first certificate without one."""
        with_key = [each for each in self.entries if each.key_id and each.key_id in self.keys]
        if b"" in self.keys:
            with_key += [each for each in self.entries if not each.key_id][:1]
        others = tuple(each for each in self.entries if each not in with_key)
        return tuple(Entry(each.name or self.keys[each.key_id][0], each.certificate, each.key_id, self.keys[each.key_id][1]) for each in with_key), others


def _attributes(data: bytes, bag: der.Element) -> dict[str, bytes]:
    """Return the attributes of a bag that have a value, by their dotted names."""
    found: dict[str, bytes] = {}
    for attribute in (each for listed in _sets(data, bag) for each in der.inside(data, listed)):
        name, values = der.inside(data, attribute)
        for value in der.inside(data, values):
            found.setdefault(der.oid(data[name.start : name.end]), data[value.start : value.end])
    return found


def _sets(data: bytes, bag: der.Element) -> Iterator[der.Element]:
    return (each for each in der.inside(data, bag) if each.tag == der.SET)
