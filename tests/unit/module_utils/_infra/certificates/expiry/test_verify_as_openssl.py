# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chance makes hierarchies, with cross signatures, ends of every kind and limits, and ``openssl verify`` is the witness."""

from __future__ import annotations

import ipaddress
import random
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import openssl
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.judge import judge
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Threshold, Thresholds, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.verify import Roots, paths, self_signed
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
from cryptography.x509.oid import ExtendedKeyUsageOID
from support import pki
from support.pki import DAY, NOW, Issued

OPENSSL = shutil.which("openssl")
KEYS = {name: pki.new_key() for name in "ABCD"}
AT_THE_END = Thresholds(Threshold(0, 0), Threshold(0, 0))


def hierarchy(chance: random.Random) -> tuple[Issued, list[Issued], list[Issued]]:
    """A leaf, what is sent with it, and who is trusted: few names and few keys, so that much is signed across and called the same."""
    made: list[Issued] = []
    for _ in range(chance.randint(2, 6)):
        name = chance.choice("ABCD")
        options: dict[str, Any] = {
            "key": KEYS[chance.choice([name, "A"])],
            "identifiers": chance.random() < 0.5,
            "ends": NOW + chance.choice([-1, 5, 100, 1000]) * DAY,
        }
        if chance.random() < 0.25:
            options["path_length"] = chance.choice([0, 0, 1])
        elif chance.random() < 0.1:
            options["ca"] = False
        if chance.random() < 0.1:
            options["extensions"] = [(x509.NameConstraints([x509.DNSName(chance.choice(["example.test", "other.test"]))], None), True)]
        # Not by itself under another key: without key identifiers OpenSSL takes that for self-signed, and stops there.
        others = [each for each in made if each.facts.subject != f"CN={name}"]
        made.append(pki.authority(name, chance.choice(others) if others and chance.random() < 0.8 else None, **options))
    leaf = pki.issue("web", chance.choice(made), names=["web.example.test"], ends=NOW + chance.choice([-1, 30, 30, 30]) * DAY)
    sent = chance.sample(made, chance.randint(0, len(made)))
    return leaf, sent, [each for each in chance.sample(made, chance.randint(1, len(made))) if self_signed(each.facts)]


def accepted(leaf: Issued, sent: list[Issued], trusted: list[Issued], folder: Path, *more: str) -> bool:
    for name, content in (("leaf", [leaf]), ("sent", sent), ("trusted", trusted)):
        (folder / name).write_bytes(b"".join(each.pem for each in content))
    options = ["-no-CApath", "-no-CAstore", "-attime", str(int(NOW.timestamp())), "-purpose", "sslserver", "-auth_level", "0", "-CAfile", "trusted"]
    untrusted = ["-untrusted", "sent"] if sent else []
    done = subprocess.run([OPENSSL or "", "verify", *options, *more, *untrusted, "leaf"], cwd=folder, capture_output=True, check=False, timeout=30)
    return done.returncode == 0


@pytest.mark.skipif(OPENSSL is None, reason="there is no openssl to compare with")
@pytest.mark.parametrize("count", [100, pytest.param(1000, marks=pytest.mark.slow)])
def test_a_hierarchy_has_a_path_if_and_only_if_openssl_accepts_it(tmp_path: Path, count: int) -> None:
    chance = random.Random(count)
    seen = {True: 0, False: 0}
    for number in range(count):
        leaf, sent, trusted = hierarchy(chance)
        if trusted:
            ours = paths((leaf.facts, *(each.facts for each in sent)), Roots(each.facts for each in trusted), NOW)
            assert bool(ours.best) == accepted(leaf, sent, trusted, tmp_path), f"hierarchy {number}: {ours.problem}"
            seen[bool(ours.best)] += 1
    assert min(seen.values()) > 10, "chance must make both kinds"


def raw(identifier: str, value: str) -> x509.ExtensionType:
    return x509.UnrecognizedExtension(x509.ObjectIdentifier(identifier), bytes.fromhex(value))


def oddity(chance: random.Random) -> x509.ExtensionType:
    """An extension that may or may not matter, in a certificate at any place."""
    trees = [
        *map(x509.DNSName, ("example.test", ".example.test", "web.example.test", "other.test")),
        x509.IPAddress(ipaddress.ip_network("10.0.0.0/8")),
        x509.DirectoryName(pki.name("web")),
        x509.RFC822Name("other.test"),
    ]
    purposes = [ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.CLIENT_AUTH, ExtendedKeyUsageOID.ANY_EXTENDED_KEY_USAGE]
    some = chance.sample(trees, chance.randint(1, 2))
    return chance.choice(
        [
            x509.KeyUsage(*(chance.random() < 0.4 for _ in range(7)), False, False),
            x509.ExtendedKeyUsage(chance.sample([*purposes, x509.ObjectIdentifier("2.16.840.1.113730.4.1")], chance.randint(1, 2))),
            x509.NameConstraints(some, None),
            x509.NameConstraints(None, some),
            x509.AuthorityKeyIdentifier(chance.choice([None, bytes(20)]), [x509.DirectoryName(pki.name("nobody"))], 7),
            x509.SubjectKeyIdentifier(bytes(20)),
            x509.PolicyConstraints(0, None),
            x509.OCSPNoCheck(),
            x509.TLSFeature([x509.TLSFeatureType.status_request]),
            raw("2.16.840.1.113730.1.1", f"030200{chance.choice([0x80, 0x40, 0x04, 0x02]):02x}"),  # Netscape's type
            raw("1.3.6.1.5.5.7.1.14", "300c300a06082b06010505071501"),  # a proxy certificate
            raw("2.5.29.31", "0500"),  # not a list of distribution points
            raw("1.2.3.4", "0500"),
        ]
    )


def odd_chain(chance: random.Random, keys: list[Any]) -> list[Issued]:
    """A chain from the leaf to the root, with a few oddities."""
    made: list[Issued] = []
    for name in [*["Root", "Upper", "Lower"][: chance.randint(1, 3)], "web"]:
        extension = oddity(chance) if chance.random() < 0.4 else None
        options: dict[str, Any] = {
            "key": chance.choice(keys) if chance.random() < 0.1 else None,
            "extensions": [(extension, chance.random() < 0.3)] if extension else [],
            "identifiers": not isinstance(extension, x509.AuthorityKeyIdentifier | x509.SubjectKeyIdentifier) and chance.random() < 0.8,
            "purposes": (),
            "ends": NOW + (-1 if chance.random() < 0.03 else 100) * DAY,
        }
        names = [chance.choice(["web.example.test"] * 5 + ["*.example.test", "*.example.test", "WEB.example.test", "web.example.test.", "*.test"])]
        made.insert(0, pki.issue(name, made[0] if made else None, ca=name != "web", names=names if name == "web" else (), **options))
    return made


@pytest.mark.skipif(OPENSSL is None, reason="there is no openssl to compare with")
@pytest.mark.parametrize("count", [120, pytest.param(1500, marks=pytest.mark.slow)])
def test_a_served_chain_is_ok_if_and_only_if_openssl_accepts_it(tmp_path: Path, count: int) -> None:
    chance = random.Random(count)
    keys = [rsa.generate_private_key(65537, 1024), rsa.generate_private_key(65537, 2048), ec.generate_private_key(ec.SECP192R1())]
    keys.append(ed25519.Ed25519PrivateKey.generate())
    seen = {True: 0, False: 0}
    for number in range(count):
        leaf, *middle, root = odd_chain(chance, keys)
        sent = chance.sample(middle, len(middle)) + [root] * (chance.random() < 0.2)
        trusted = chance.choice([[root]] * 6 + [[root, *middle], middle or [leaf]])
        host = chance.choice(["web.example.test"] * 9 + ["my_web.example.test"])
        found = ObservedCertificate("endpoint", host, chain=tuple(each.facts for each in (leaf, *sent)), peer=host)
        row = judge(found, AT_THE_END, NOW, Roots(each.facts for each in trusted))
        theirs = accepted(leaf, sent, trusted, tmp_path, "-auth_level", "2", "-verify_hostname", host)
        assert (row.verdict is Verdict.OK) == theirs, f"chain {number}: {row.reasons}"
        seen[theirs] += 1
    assert min(seen.values()) > count / 5, "chance must make both kinds"


@pytest.mark.skipif(OPENSSL is None, reason="there is no openssl to compare with")
def test_roots_from_before_basic_constraints(tmp_path: Path) -> None:
    """An authority marked in an older way than basicConstraints may be a root, and nothing below."""

    def usage(signs: bool) -> tuple[x509.ExtensionType, bool]:
        return x509.KeyUsage(not signs, False, False, False, False, signs, signs, False, False), True

    def of_netscape(bits: int) -> tuple[x509.ExtensionType, bool]:
        return x509.UnrecognizedExtension(x509.ObjectIdentifier("2.16.840.1.113730.1.1"), bytes((3, 2, 0, bits))), False

    said: dict[str, list[bool]] = {}
    for name, extensions in {
        "keyUsage": [usage(True)],
        "another keyUsage": [usage(False)],
        "netscape": [of_netscape(4)],
        "netscape, for mail": [of_netscape(2)],
        "nothing": [(x509.OCSPNoCheck(), False)],
    }.items():
        top = pki.authority("Top")
        for issuer in (None, top):
            old = pki.without_constraints("Old", issuer, extensions)
            leaf = pki.issue("web", old, names=["web.example.test"])
            sent, trusted = ([old], top) if issuer else ([], old)
            ours = paths((leaf.facts, *(each.facts for each in sent)), Roots([trusted.facts]), NOW)
            said.setdefault(name, []).append(bool(ours.best))
            assert bool(ours.best) == accepted(leaf, sent, [trusted], tmp_path), (name, ours.problem)
    assert said["keyUsage"] == said["netscape"] == [True, False]


def single_path(chance: random.Random) -> list[Issued]:
    """Return a leaf, its intermediates and their root. Any CA may have a fault, or the name or key of another."""
    faults: list[dict[str, Any]] = [
        {"path_length": 0},
        {"ca": False},
        {"extensions": [(x509.NameConstraints([x509.DNSName("other.test")], None), True)]},
        {"extensions": [(x509.ExtendedKeyUsage([ExtendedKeyUsageOID.CLIENT_AUTH]), False)]},
        {"extensions": [(x509.UnrecognizedExtension(x509.ObjectIdentifier("1.2.3.4"), b"\5\0"), True)]},
    ]
    made: list[Issued] = []
    for name in chance.choices("ABCD", k=chance.randint(2, 4)):
        issuer = made[-1] if made else None
        if issuer and chance.random() < 0.1:
            issuer = Issued(issuer.x509, pki.new_key())  # a forged signature
        fault = chance.choice(faults) if chance.random() < 0.25 else {}
        key = KEYS[chance.choice("ABCD")]
        made.append(pki.authority(name, issuer, key=key, identifiers=chance.random() < 0.5, **fault))
    return [pki.issue("web", made[-1], names=["web.example.test"]), *reversed(made)]


@pytest.mark.slow
def test_parsed_intermediates_are_checked_like_sent_ones() -> None:
    outcomes = []
    for seed in range(200):
        path = tuple(each.facts for each in single_path(random.Random(seed)))
        as_sent = openssl.verify(path[:-1], path[-1:], partial=False)
        outcomes.append(openssl.accepts(path))
        assert not (outcomes[-1] and as_sent.refusal), (seed, as_sent.refusal)
        has_namesakes = len({each.subject for each in path}) < len(path)
        assert has_namesakes or outcomes[-1] == (not as_sent.refusal), seed
    assert 20 < sum(outcomes) < 180


def test_an_intermediate_with_the_name_of_its_root_is_refused_as_by_clients() -> None:
    root = pki.authority("A", identifiers=False)
    namesake = pki.authority("A", root, identifiers=False)
    leaf = pki.issue("web", namesake, names=["web.example.test"], identifiers=False)
    sent = (leaf.facts, namesake.facts)
    assert openssl.verify(sent, (root.facts,), partial=False).refusal
    assert not openssl.accepts((*sent, root.facts))
    assert paths(sent, Roots([root.facts]), NOW).best is None
