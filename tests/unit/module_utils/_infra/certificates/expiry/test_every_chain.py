# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A server with several certificates shows all of them, whatever its protocols, and one that OpenSSL can't reach still shows its own."""

from __future__ import annotations

import random
import socket
import ssl
from collections.abc import Sequence
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.endpoints import flight, hello
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from support import expiry, pki, tls_zoo
from support.pki import DAY, NOW
from support.tls_zoo import NAME, STARTTLS, Handler, Zoo

V12, V13 = ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3
MAKERS = {
    "RSA": lambda: rsa.generate_private_key(65537, 2048),
    "P-256": pki.new_key,
    "P-384": lambda: ec.generate_private_key(ec.SECP384R1()),
    "Ed25519": ed25519.Ed25519PrivateKey.generate,
}


@cache
def key(kind: str) -> Any:
    return MAKERS[kind]()


@pytest.fixture
def zoo(tmp_path: Path) -> Zoo:
    return Zoo(tmp_path)


def serving(zoo: Zoo, leaves: Sequence[pki.Issued], **settings: Any) -> ssl.SSLContext:
    made = tls_zoo.context(zoo.file(leaves[0], zoo.intermediate), **settings)
    for leaf in leaves[1:]:
        made.load_cert_chain(zoo.file(leaf, zoo.intermediate))
    return made


def look(zoo: Zoo, handler: Handler, textfile: Path | None = None, **more: Any) -> Any:
    zoo.add("it", handler)
    with zoo.open():
        endpoint = {"host": "127.0.0.1", "port": zoo.ports["it"], "server_name": NAME, **more}
        return expiry.look(endpoints=[endpoint], ca_file=str(zoo.folder / "root.pem"), textfile=textfile)


@pytest.mark.parametrize("seed", range(40))
def test_each_key_of_a_server_has_a_row(zoo: Zoo, seed: int) -> None:
    chance = random.Random(seed)
    kinds = chance.sample(["RSA", chance.choice(["P-256", "P-384"]), "Ed25519"], chance.randint(1, 3))
    leaves = [zoo.leaf(key=key(kind), ends=NOW + chance.choice([-1, 80, 80]) * DAY) for kind in kinds]
    made = serving(zoo, leaves, **chance.choice([{}, {"minimum_version": V13}, {"maximum_version": V12}]))
    if made.minimum_version == V13:
        made.set_ecdh_curve(chance.choice(["prime256v1", "secp384r1", "secp521r1"]))
    plain = chance.choice([None, *STARTTLS])
    handler = tls_zoo.talks(STARTTLS[plain][0], *STARTTLS[plain][1], then=tls_zoo.tls(made)) if plain else tls_zoo.tls(made)
    rows = look(zoo, handler, starttls=plain).certificates
    expected = [(leaf.facts.fingerprint, ["expired"] if leaf.facts.not_after < NOW else []) for leaf in leaves]
    found = sorted((row["certificates"][0]["fingerprint"], row["codes"]) for row in rows)
    if plain == "mysql":  # each further handshake would count towards blocking this host
        assert (len(found), found[0] in expected) == (1, True)
    else:
        assert found == sorted(expected)
    assert sum("key_type" not in row["labels"] for row in rows) == 1


@pytest.mark.parametrize("verify", [True, False])
@pytest.mark.parametrize(
    ("subject", "names", "same_issuer", "judged"),
    [
        ("apiserver-loopback-client", ["apiserver-loopback-client"], False, False),
        ("snake oil", [], False, False),
        ("old", [NAME], False, True),
        (NAME, [], False, True),
        ("old", ["alias.example.org"], False, True),
        ("mixed up", ["other.example.org"], True, True),
    ],
)
def test_a_default_certificate_is_not_the_hosts(zoo: Zoo, subject: str, names: list[str], same_issuer: bool, judged: bool, verify: bool) -> None:
    second = pki.issue(subject, zoo.intermediate if same_issuer else pki.authority("Another"), names=names, key=key("RSA"), ends=NOW - DAY)
    rows = look(zoo, tls_zoo.tls(serving(zoo, [zoo.leaf(names=[NAME, "alias.example.org"]), second])), verify=verify).certificates
    assert [row["verdict"] for row in rows] == (["expired", "ok"] if judged else ["ok"])
    assert rows[-1]["codes"] == ([] if judged else ["default_certificate"])


def test_a_proxy_sends_old_clients_its_default_certificate(zoo: Zoo) -> None:
    """They would accept the host's key, so they lose the host by a mistake."""
    new, old = (tls_zoo.tls(serving(zoo, [leaf])) for leaf in (zoo.leaf(), pki.issue("default", names=["default"])))
    assert "wrong_name" in expiry.codes(look(zoo, lambda connection: (new if connection.recv(4096, socket.MSG_PEEK)[43] else old)(connection)))


def test_a_proxy_leads_old_clients_to_another_certificate(zoo: Zoo, tmp_path: Path) -> None:
    new, old = (tls_zoo.tls(serving(zoo, [zoo.leaf(ends=NOW + days * DAY)])) for days in (80, -1))

    def by_protocol(connection: socket.socket) -> None:
        has_session = connection.recv(4096, socket.MSG_PEEK)[43]  # here, only clients of TLS 1.3 send one
        (new if has_session else old)(connection)

    result = look(zoo, by_protocol, tmp_path / "c.prom")
    assert [(row["verdict"], row["labels"].get("protocol")) for row in result.certificates] == [("expired", "TLSv1.2"), ("ok", None)]
    assert result.findings[0]["subject"].endswith("ECDSA, TLSv1.2)")
    assert sorted(line[-1] for line in (tmp_path / "c.prom").read_text().splitlines() if line.startswith("probe_success")) == ["0", "1"]


def test_a_ticket_that_follows_the_certificates_at_once(zoo: Zoo) -> None:
    """Go sends one, with the keys of the session."""
    incoming, outgoing, leaf = ssl.MemoryBIO(), ssl.MemoryBIO(), zoo.leaf()
    message = hello.client(hello.TLS_1_3, hello.CURVES, NAME, 23)
    incoming.write(hello.records(message))
    with pytest.raises(ssl.SSLWantReadError):
        serving(zoo, [leaf]).wrap_bio(incoming, outgoing, server_side=True).do_handshake()
    assert flight.read(outgoing.read() + b"\x17\3\3\0\x20" + bytes(32), message).certificates == (leaf.der, zoo.intermediate.der)


def test_two_curves_in_tls_1_2(zoo: Zoo) -> None:
    first, second = (tls_zoo.tls(serving(zoo, [zoo.leaf(key=key(kind))], maximum_version=V12)) for kind in ("P-256", "P-384"))

    def by_curve(connection: socket.socket) -> None:
        without_p_256 = b"\0\x1d\0\x18\0\x19\0\x1e\0\x16" in connection.recv(4096, socket.MSG_PEEK)
        (second if without_p_256 else first)(connection)

    assert sorted(row["certificates"][0]["key"] for row in look(zoo, by_curve).certificates) == ["EC P-256", "EC P-384"]


def test_a_single_connection_on_request(zoo: Zoo) -> None:
    result = look(zoo, tls_zoo.tls(serving(zoo, [zoo.leaf(), zoo.leaf(key=key("RSA"))])), all_keys=False)
    assert (len(result.certificates), zoo.visits["it"]) == (1, 1)


@pytest.mark.parametrize("later", [tls_zoo.says(b"421 too many connections\r\n"), tls_zoo.says(b"\x16\3\3\0\0\x17\3\3\0\1x", first=False)])
def test_a_server_that_answers_only_once_is_not_ok(zoo: Zoo, later: Handler) -> None:
    turns = iter([tls_zoo.tls(serving(zoo, [zoo.leaf()]))])
    assert expiry.codes(look(zoo, lambda connection: next(turns, later)(connection))) == {"other_keys_unknown"}


@pytest.mark.parametrize("cipher", ["ECDHE-ECDSA-AES128-CCM", "ECDHE-ECDSA-CAMELLIA128-SHA256", "ECDHE-ECDSA-ARIA128-GCM-SHA256"])
def test_rare_ciphers(zoo: Zoo, cipher: str) -> None:
    result = look(zoo, tls_zoo.tls(serving(zoo, [zoo.leaf(ends=NOW - DAY)], maximum_version=V12, ciphers=f"{cipher}:@SECLEVEL=0")))
    assert expiry.codes(result) == {"expired", "legacy_protocol"}


def test_a_cipher_that_openssl_lacks(zoo: Zoo) -> None:
    def with_rc4(connection: socket.socket) -> None:
        sent = connection.recv(4096)
        start = 46 + sent[43]  # of the cipher suites
        offered = {sent[at : at + 2] for at in range(start, start + int.from_bytes(sent[start - 2 : start], "big"), 2)}
        connection.sendall(hello.records(hello.server([leaf.der, zoo.intermediate.der])) if b"\xc0\x07" in offered else b"\x15\3\3\0\2\2\x28")

    leaf = zoo.leaf(ends=NOW - DAY)
    assert expiry.codes(look(zoo, with_rc4)) == {"expired", "legacy_protocol"}


@pytest.mark.parametrize("settings", [{"minimum_version": V13}, {"maximum_version": V12}])
def test_ten_thousand_names_are_read_and_refused(zoo: Zoo, settings: dict[str, Any]) -> None:
    leaf = zoo.leaf(names=[NAME, *(f"{number}.{NAME}" for number in range(10_000))])
    (row,) = look(zoo, tls_zoo.tls(serving(zoo, [leaf], **settings))).certificates
    assert (row["codes"], row["not_after"]) == (["invalid_chain"], "2026-09-03T12:00:00Z")
    assert "accept 100 KiB at most" in row["reasons"][0]


@pytest.mark.parametrize(("wanted", "given", "codes"), [(".", None, set()), ("me.test", "me.test", set()), ("me.test", None, {"starttls_refused"})])
def test_a_mail_server_that_wants_a_name(zoo: Zoo, wanted: str, given: str | None, codes: set[str]) -> None:
    def handle(connection: socket.socket) -> None:
        connection.sendall(b"220 zoo\r\n")
        while b"[" in (said := connection.recv(512)) or wanted.encode() not in said:
            connection.sendall(b"504 5.5.2 need fully-qualified hostname\r\n")
        tls_zoo.talks(b"250-zoo\r\n250 STARTTLS\r\n", (b"STARTTLS\r\n", b"220 go\r\n"), then=secured)(connection)

    secured = tls_zoo.tls(serving(zoo, [zoo.leaf()]))
    result = look(zoo, handle, starttls="smtp", ehlo_name=given)
    assert expiry.codes(result) == codes
    assert all("set ehlo_name" in reason for reason in result.certificates[0]["reasons"])


@pytest.mark.parametrize("endpoint", [{"host": "a.test:25", "ehlo_name": "me\r\nRSET"}, {"host": "a.test", "ehlo_name": "me.test"}])
def test_a_wrong_name_for_ehlo(endpoint: dict[str, str]) -> None:
    with pytest.raises(InvalidInput, match=r"endpoints\[0\]\.ehlo_name"):
        expiry.look(endpoints=[endpoint])


def test_no_answer_brings_the_reading_down() -> None:
    chance, good = random.Random(13), hello.records(hello.server([pki.issue("web").der])) + b"\x17\3\3\0\1x"
    for _ in range(500):
        changed = bytearray(good)
        changed[chance.randrange(80)] = chance.randrange(256)
        flight.read(bytes(changed[: chance.randrange(len(good))]))
