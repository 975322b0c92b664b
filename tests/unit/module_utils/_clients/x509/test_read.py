# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever has dates is read, from every key and every strange certificate."""

from __future__ import annotations

import base64
import json
import warnings
from datetime import UTC, datetime, timedelta, timezone
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der, read
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import issuers
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import certificate_json
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import dsa, ec, ed448, ed25519, padding, rsa
from support import pki

LAST = datetime(9999, 12, 31, 23, 59, 59, tzinfo=UTC)


def test_a_certificate_as_facts() -> None:
    root = pki.authority()
    made = pki.issue("web", root, names=["a.example.test", "*.b.example.test", "192.0.2.1", "2001:db8::1"], serial=0xABC)
    facts = made.facts
    assert (facts.subject, facts.issuer, facts.serial) == ("CN=web", "CN=Test Root", "ABC")
    assert (facts.not_before, facts.not_after) == (pki.NOW - 10 * pki.DAY, pki.NOW + 80 * pki.DAY)
    assert facts.names == ("dns:a.example.test", "dns:*.b.example.test", "ip:192.0.2.1", "ip:2001:db8::1")
    assert (facts.key, facts.is_ca, root.facts.is_ca) == ("EC P-256", False, True)
    assert facts.fingerprint == made.x509.fingerprint(pki.hashes.SHA256()).hex()
    assert facts.der == made.der
    assert "der" not in certificate_json(facts)
    assert "der=" not in repr(facts)


@pytest.mark.parametrize(
    ("key", "expected"),
    [
        (lambda: ec.generate_private_key(ec.SECP384R1()), "EC P-384"),
        (lambda: ec.generate_private_key(ec.SECP521R1()), "EC P-521"),
        (lambda: ec.generate_private_key(ec.SECP256K1()), "EC secp256k1"),
        (lambda: rsa.generate_private_key(65537, 2048), "RSA 2048"),
        (lambda: dsa.generate_private_key(2048), "DSA 2048"),
        (ed25519.Ed25519PrivateKey.generate, "Ed25519"),
    ],
)
def test_keys_have_the_names_that_people_know(key: object, expected: str) -> None:
    made = pki.issue("key", pki.authority(), key=key())  # type: ignore[operator]
    assert made.facts.key == expected


def test_ed448_is_read_whatever_the_library_was_built_with() -> None:
    try:
        key = ed448.Ed448PrivateKey.generate()
    except Exception:
        pytest.skip("this library has no Ed448")
    assert pki.issue("key", pki.authority(), key=key).facts.key == "Ed448"


def test_rsa_pss() -> None:
    root = pki.authority(key=rsa.generate_private_key(65537, 2048), padding=padding.PSS(padding.MGF1(pki.hashes.SHA256()), 32))
    assert root.facts.key == "RSA 2048"


@pytest.mark.parametrize("arc", [17, 18, 19, 99])  # ML-DSA-44, -65, -87 (RFC 9881), and one that does not exist yet
def test_a_key_of_a_kind_that_the_library_does_not_know(arc: int) -> None:
    made = pki.issue("pq", names=["pq.example.test"])
    old = made.key.public_key().public_bytes(pki.serialization.Encoding.DER, pki.serialization.PublicFormat.SubjectPublicKeyInfo)
    algorithm = pki.element(0x30, bytes.fromhex("060960864801650304") + b"\x03" + bytes([arc]))
    facts = read.certificate(pki.resigned(made, made.key, old, pki.element(0x30, algorithm, pki.element(0x03, b"\0" + bytes(1312)))))
    assert facts.key.startswith(("unknown", "MLDSA"))
    assert facts.not_after == pki.NOW + 80 * pki.DAY
    assert facts.names == ("dns:pq.example.test",)


@pytest.mark.parametrize(("content", "expected"), [(b"\0", "0"), (b"\xff", "-1"), (b"\x80\x00", "-8000"), (b"\x00\xff" + b"\x11" * 19, "FF" + "11" * 19)])
def test_a_serial_number_as_it_must_not_be(content: bytes, expected: str) -> None:
    made = pki.issue("odd", pki.authority())
    with warnings.catch_warnings():
        warnings.simplefilter("error")  # the library warns of these, on every machine in every run
        facts = read.certificate(pki.with_serial(made, made.key, content))
    assert (facts.serial, facts.subject, facts.key) == (expected, "CN=odd", "EC P-256")
    assert facts.not_after == pki.NOW + 80 * pki.DAY


def utc_time(text: str) -> bytes:
    return pki.element(der.UTC_TIME, text.encode())


def generalized(text: str) -> bytes:
    return pki.element(der.GENERALIZED_TIME, text.encode())


@pytest.mark.parametrize(
    ("written", "expected"),
    [
        (utc_time("491231235959Z"), datetime(2049, 12, 31, 23, 59, 59, tzinfo=UTC)),
        (utc_time("500101000000Z"), datetime(1950, 1, 1, tzinfo=UTC)),
        (generalized("20500101000000Z"), datetime(2050, 1, 1, tzinfo=UTC)),
        (generalized("99991231235959Z"), LAST),
        (generalized("20400229000000Z"), datetime(2040, 2, 29, tzinfo=UTC)),
        # not as RFC 5280 wants them, and found in the wild: no seconds, an offset, fractions, GeneralizedTime before 2050
        (utc_time("2601020304Z"), datetime(2026, 1, 2, 3, 4, tzinfo=UTC)),
        (utc_time("260102030405+0230"), datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone(timedelta(hours=2, minutes=30)))),
        (utc_time("260102030405-0500"), datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone(timedelta(hours=-5)))),
        (generalized("20260102030405.25Z"), datetime(2026, 1, 2, 3, 4, 5, tzinfo=UTC)),
        (generalized("20260102030405Z"), datetime(2026, 1, 2, 3, 4, 5, tzinfo=UTC)),
    ],
)
def test_dates_in_every_spelling(written: bytes, expected: datetime) -> None:
    made = pki.issue("dates", ends=datetime(2027, 8, 9, 10, 11, 12, tzinfo=UTC))
    begins, ends = utc_time("260605120000Z"), utc_time("270809101112Z")
    facts = read.certificate(pki.resigned(made, made.key, pki.element(0x30, begins, ends), pki.element(0x30, begins, written)))
    assert facts.not_after == expected
    assert facts.not_after.utcoffset() == timedelta(0)
    assert facts.subject == "CN=dates"


def test_our_own_reading_says_what_the_library_says() -> None:
    names = [x509.NameAttribute(pki.NameOID.ORGANIZATION_NAME, 'Döner, Inc. "a"'), x509.NameAttribute(pki.NameOID.COMMON_NAME, "x")]
    for subject in (pki.name("simple"), x509.Name(names)):
        for ends in (datetime(2049, 12, 31, 23, 59, 59), datetime(2050, 1, 1), datetime(2028, 2, 29, 23, 59, 59)):
            key = pki.new_key()
            made = x509.CertificateBuilder(subject, subject, key.public_key(), 7, datetime(2024, 2, 29), ends).sign(key, pki.hashes.SHA256())
            data = made.public_bytes(pki.serialization.Encoding.DER)
            where = der.parts(data)
            assert der.validity(data, where) == (made.not_valid_before_utc, made.not_valid_after_utc)
            assert der.serial(data, where) == 7
            assert der.name(data[where.subject.begin : where.subject.end]) == made.subject.rfc4514_string()


def test_no_bytes_bring_the_reading_down() -> None:
    good = pki.issue("web").der
    for size in range(0, len(good), 7):
        with pytest.raises(InvalidInput, match=r"not a certificate|dates can't be read"):
            read.certificate(good[:size])
    for place in range(0, len(good), 3):
        try:
            read.certificate(good[:place] + bytes([good[place] ^ 0x55]) + good[place + 1 :])
        except InvalidInput:
            continue


def test_pem_as_people_keep_it() -> None:
    one, two = pki.issue("one"), pki.issue("two")
    trusted = base64.encodebytes(one.der + pki.element(0x30, b"")).decode()
    text = b"# comment\r\n" + one.pem.replace(b"\n", b"\r\n").rstrip() + two.pem + two.key_pem
    text += f"-----BEGIN TRUSTED CERTIFICATE-----\n{trusted}-----END TRUSTED CERTIFICATE-----".encode()
    text += b"-----BEGIN CERTIFICATE-----\n%%%\n-----END CERTIFICATE-----\n-----BEGIN CERTIFICATE-----\ncut off"
    blocks = list(read.pem_blocks(text))
    assert [label for label, _ in blocks] == ["CERTIFICATE", "CERTIFICATE", "PRIVATE KEY", "TRUSTED CERTIFICATE", "CERTIFICATE", "CERTIFICATE"]
    assert [read.certificate(content).subject for label, content in blocks if label in read.CERTIFICATES and content] == ["CN=one", "CN=two", "CN=one"]
    assert blocks[-1][1] is None


def test_a_block_that_is_cut_off_takes_no_other_with_it() -> None:
    first, second = pki.issue("first"), pki.issue("second")
    cut = first.pem[: len(first.pem) // 2]
    assert list(read.pem_blocks(cut + second.pem + cut)) == [("CERTIFICATE", None), ("CERTIFICATE", second.der), ("CERTIFICATE", None)]


def test_a_megabyte_of_beginnings_is_read_in_no_time() -> None:
    # A single regular expression for whole blocks took minutes on this input, which anyone who may write a Secret can supply.
    assert sum(content is None for _, content in read.pem_blocks(b"-----BEGIN CERTIFICATE-----" * 40_000 + b"-----END X-----")) == 40_000


PRINTABLE, UTF8 = 0x13, 0x0C
POLICY_OF_LATIN_1 = (
    x509.UnrecognizedExtension(
        x509.ObjectIdentifier("2.5.29.32"),
        bytes.fromhex("30223020060329010230193017 06082b06010505070202300b 1a09 7072e163746963e173".replace(" ", "")),
    ),
    False,
)


def odd(kind: str, root: pki.Issued) -> bytes:
    """A certificate that OpenSSL takes and the library refuses, or warns of. Each change keeps the length of what is around it."""
    made = pki.issue("shop", root, names=["shop.example.test"], extensions=[POLICY_OF_LATIN_1] if kind == "policy" else [])
    name, common = pki.element(UTF8, b"shop"), bytes.fromhex("0603550403")
    alternative = bytes.fromhex("0603551d11")
    before, after = (pki.element(4, pki.element(0x30, pki.element(0x82, host))) for host in (b"shop.example.test", b"shop.test.test"))
    changes = {
        "ampersand": (name, pki.element(PRINTABLE, b"a&b*")),
        "latin-1": (name, pki.element(PRINTABLE, b"caf\xe9")),
        "country": (common + name, bytes.fromhex("0603550406") + pki.element(PRINTABLE, b"DEUT")),
        "default": (alternative + before, alternative + bytes.fromhex("010100") + after),
        "policy": (name, name),
    }
    return pki.resigned(made, root.key, *changes[kind])


@pytest.mark.parametrize(
    ("kind", "subject"), [("ampersand", "CN=a&b*"), ("latin-1", "CN=café"), ("country", "C=DEUT"), ("default", "CN=shop"), ("policy", "CN=shop")]
)
def test_what_the_library_refuses_has_its_names_and_is_verified(kind: str, subject: str) -> None:
    root = pki.authority()
    with warnings.catch_warnings():
        warnings.simplefilter("error")  # each would be a line on somebody's terminal
        facts = read.certificate(odd(kind, root))
        assert issuers.signed(facts, root.facts)
        assert not issuers.signed(facts, pki.authority().facts)
        assert issuers.leaf_objection(facts) == ""
    assert (facts.subject, facts.key, facts.is_ca) == (subject, "EC P-256", False)
    assert facts.names == ("dns:shop.test.test" if kind == "default" else "dns:shop.example.test",)


def test_names_are_written_as_the_library_writes_them() -> None:
    parts = [
        [(pki.NameOID.DOMAIN_COMPONENT, "example"), (pki.NameOID.USER_ID, "#1")],
        [(pki.NameOID.STREET_ADDRESS, " a street "), (pki.NameOID.SERIAL_NUMBER, "7")],
        [(pki.NameOID.COMMON_NAME, 'x+y=<z>;"')],
    ]
    name = x509.Name([x509.RelativeDistinguishedName([x509.NameAttribute(*each) for each in part]) for part in parts])
    written = name.public_bytes()
    assert der.name(written) == x509.Name.from_bytes(written).rfc4514_string()


@pytest.mark.parametrize(
    "write",
    [
        lambda pem: json.dumps({"cert": pem}),
        lambda pem: json.dumps(json.dumps({"cert": pem})),
        lambda pem: json.dumps({"cert": pem}).replace("/", "\\/").replace("=", "\\u003d").replace("+", "\\u002B"),
        lambda pem: 'CERTIFICATE="' + pem.replace("\n", "\\r\\n") + '"',
    ],
    ids=["json", "json in json", "json of PHP and Java", "a variable"],
)
def test_line_ends_that_are_written_down(write: Any) -> None:
    made = pki.issue("web")
    assert list(read.pem_blocks(write(made.pem.decode()).encode())) == [("CERTIFICATE", made.der)]
