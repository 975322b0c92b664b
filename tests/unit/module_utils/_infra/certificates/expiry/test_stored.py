# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stored certificates are judged with their keys, their real issuers and their revocation lists, and only if something uses them."""

from __future__ import annotations

import base64
import json
import random
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import content, paths
from cryptography.hazmat.primitives.asymmetric import ed25519, rsa
from cryptography.hazmat.primitives.serialization import BestAvailableEncryption, Encoding, NoEncryption, PrivateFormat, pkcs12
from support import expiry, kube_api, pki
from support.pki import DAY, NOW
from support.tree import CHECKOUT

ROOT = pki.authority()
RSA = [rsa.generate_private_key(65537, 2048) for _ in range(2)]


def in_folder(folder: Path, files: Mapping[str, bytes], pattern: str = "**", **options: Any) -> dict[str, Any]:
    for name, data in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(data)
    result = expiry.look(**{"files": [f"{folder}/{pattern}"], **options})
    return {row["name"].removeprefix(f"{folder}/"): row for row in result.certificates}


def in_secrets(folder: Path, secrets: list[Mapping[str, bytes]], **options: Any) -> dict[str, Any]:
    with kube_api.running() as api:
        for number, values in enumerate(secrets):
            data = {key: base64.b64encode(value).decode() for key, value in values.items()}
            kind = "kubernetes.io/tls" if {"tls.crt", "tls.key"} <= data.keys() else "Opaque"
            secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": str(number), "namespace": "a"}, "type": kind, "data": data}
            api.put(f"/api/v1/namespaces/a/secrets/{number}", secret)
        part = {"kubeconfig": str(api.kubeconfig(folder)), "config_maps": False, "ca_bundles": False, "signing_requests": False}
        return {row["name"].removeprefix("Secret a/").replace(" ", "/"): row for row in expiry.look(kubernetes=[part], **options).certificates}


def everywhere(folder: Path, stores: list[Mapping[str, bytes]]) -> list[dict[str, Any]]:
    """The rows of each store as a folder, and as a Secret."""
    files = {f"{number}/{name}": data for number, store in enumerate(stores) for name, data in store.items()}
    return [in_folder(folder / "files", files), in_secrets(folder, stores)]


def test_a_key_is_compared_in_every_form_and_place(tmp_path: Path) -> None:
    chance, stores, expected = random.Random(5958), [], {}
    for number in range(60):
        right, other = (chance.choice([each, pki.new_key(), ed25519.Ed25519PrivateKey.generate()]) for each in RSA)
        fits, leaf = chance.random() < 0.5, pki.issue("web", ROOT, key=right).pem + ROOT.pem * chance.randint(0, 1)
        key = right if fits else other
        old = not isinstance(key, ed25519.Ed25519PrivateKey) and chance.random() < 0.5
        form = PrivateFormat.TraditionalOpenSSL if old else PrivateFormat.PKCS8
        pem, der = (key.private_bytes(encoding, form, NoEncryption()) for encoding in (Encoding.PEM, Encoding.DER))
        name, partner = chance.choice([("tls.crt", "tls.key"), ("web.pem", "web-key.pem"), ("fullchain.pem", "privkey.pem"), ("db-cert.pem", "db-key.pem")])
        stores.append(chance.choice([{name: leaf, partner: pem}, {name: leaf, partner: der}, {name: pem + leaf}, {name: leaf + pem}]))
        expected[f"{number}/{name}"] = ([], "fits") if fits else (["wrong_key"], "does not fit")
    for rows in everywhere(tmp_path, stores):
        assert {name: (row["codes"], row["facts"]["private_key"]) for name, row in rows.items()} == expected


@pytest.mark.parametrize(("fits", "fact"), [(True, "fits"), (False, "does not fit")])
def test_keys_that_are_named_or_encrypted(tmp_path: Path, fits: bool, fact: str) -> None:
    leaf = pki.issue("web", ROOT)
    held = leaf if fits else pki.issue("web", ROOT)
    locked = held.key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, BestAvailableEncryption(b"hunter2"))
    user = {"client-certificate": "a.crt", "client-key-data": base64.b64encode(held.key_pem).decode()}
    files = {
        "a.crt": leaf.pem,
        "b": locked,
        "c.pem": locked + leaf.pem,
        "password": b"hunter2",
        "config": json.dumps({"users": [{"name": "u", "user": user}]}).encode(),
    }
    parts = [{"path": f"{tmp_path}/a.crt", "key_file": f"{tmp_path}/b", "password_file": f"{tmp_path}/password"}, f"{tmp_path}/c.pem", f"{tmp_path}/config"]
    in_folder(tmp_path, files)
    rows = expiry.look(files=parts).certificates
    assert {Path(row["name"]).name: row["facts"]["private_key"] for row in rows} == {"a.crt": fact, "c.pem": "not compared", "config user u": fact}
    assert held.key_pem.decode().splitlines()[1] not in repr(rows)


def test_keys_in_key_stores() -> None:
    leaf, other = pki.issue("web", ROOT), pki.new_key()
    clear = pkcs12.serialize_key_and_certificates(b"web", leaf.key, leaf.x509, None, NoEncryption())
    swapped = clear.replace(*(key.private_bytes(Encoding.DER, PrivateFormat.PKCS8, NoEncryption()) for key in (leaf.key, other)))
    version, _, digest = der.inside(swapped, der.element(swapped, 0))
    swapped = pki.element(0x30, swapped[version.begin : digest.begin])  # without the digest, which fits no longer
    locked = pkcs12.serialize_key_and_certificates(b"web", leaf.key, leaf.x509, None, BestAvailableEncryption(b"changeit"))
    java = (CHECKOUT / "tests/fixtures/java/a.jks").read_bytes()
    for data, passwords, fits in ((clear, [], True), (swapped, [], False), (locked, [b"changeit"], True), (java, [b"hunter2-and-a-half"], True)):
        chains = content.parse(data, passwords.copy).chains
        assert {chain.key.fits(chain.certificates[0]) for chain in chains if chain.key} == {fits}


def test_a_key_that_is_broken_or_absent(tmp_path: Path) -> None:
    leaf = pki.issue("web", ROOT)
    rows = in_secrets(tmp_path, [{"tls.crt": leaf.pem, "tls.key": key} for key in (leaf.key_pem[:100], leaf.pem, b"")])
    assert [rows[f"{number}/tls.crt"]["codes"] for number in range(3)] == [["damaged"]] * 3
    assert in_folder(tmp_path, {"a.crt": leaf.pem, "a.key": pki.issue("other").key_pem}, "a.crt")["a.crt"]["facts"] == {}, "nobody named that key"


def test_a_certificate_lasts_as_long_as_the_authority_that_signed_it(tmp_path: Path) -> None:
    chance, stores, expected = random.Random(2478), [], {}
    for _ in range(60):
        names = chance.choice([("CA", "CA"), ("Old", "New")])
        authorities = [pki.authority(name, ends=NOW + chance.choice([-3, 900, 1000]) * DAY, identifiers=chance.random() < 0.5) for name in names]
        signer = chance.choice(authorities)
        ended = signer.facts.not_after < NOW
        if chance.random() < 0.2:  # renewed with the same key
            authorities.append(pki.authority(signer.facts.subject.removeprefix("CN="), key=signer.key))
            ended = False
        middle = [pki.authority("Middle", signer)] * chance.randint(0, 1)
        leaf, others = pki.issue("web", (*middle, signer)[0]), chance.sample(authorities + middle, len(authorities + middle))
        cut = chance.randint(0, len(others))
        store = {"tls.crt": b"".join(each.pem for each in (leaf, *others[:cut])), "ca.crt": b"".join(each.pem for each in others[cut:])}
        stores.append({name: data for name, data in store.items() if data})
        expected[leaf.facts.fingerprint] = ended
    for rows in everywhere(tmp_path, stores):
        leaves = {row["certificates"][0]["fingerprint"]: row["verdict"] for row in rows.values() if not row["certificates"][0]["is_ca"]}
        assert {leaf: verdict == "expired" for leaf, verdict in leaves.items()} == expected
        assert set(leaves.values()) <= {"expired", "warning", "ok"}


def test_an_authority_that_has_only_the_name(tmp_path: Path) -> None:
    leaf, namesake = pki.issue("web", ROOT), pki.authority()
    for rows in everywhere(tmp_path, [{"tls.crt": leaf.pem + namesake.pem}, {"tls.crt": leaf.pem, "ca.crt": namesake.pem}, {"tls.crt": leaf.pem}]):
        assert [rows[f"{number}/tls.crt"]["codes"] for number in range(3)] == [["invalid_chain"], ["wrong_issuer"], []]


@pytest.mark.parametrize("encoding", [Encoding.PEM, Encoding.DER])
def test_a_revocation_list_has_a_row(tmp_path: Path, encoding: Encoding) -> None:
    ended, due, good = (expiry.revocation_list(ROOT, NOW + days * DAY, encoding) for days in (-1, 8, 20))
    stores = [{"crl.pem": ended}, {"ca.crl": due}, {"ca.pem": ROOT.x509.public_bytes(encoding) + ended}, {"all.pem": ended + good}]
    for rows in everywhere(tmp_path, stores):
        verdicts = {
            "0/crl.pem": "expired",
            "1/ca.crl": "warning",
            "2/ca.pem": "ok",
            "2/ca.pem#crl1": "expired",
            "3/all.pem#crl1": "warning",
            "3/all.pem#crl2": "ok",
        }
        assert {name: row["verdict"] for name, row in rows.items()} == verdicts
        assert rows["0/crl.pem"]["reasons"][0].startswith("«CRL of CN=Test Root» expired")


@pytest.mark.parametrize(
    ("settings", "served"),
    [
        ({}, "kubelet-server-current.pem"),
        ({"config.yaml": b"serverTLSBootstrap: true"}, "kubelet-server-current.pem"),
        ({"config.yaml": b"kind: KubeletConfiguration"}, "kubelet.crt"),
        ({"config.yaml": b"serverTLSBootstrap: false", "kubeadm-flags.env": b'A="--rotate-server-certificates"'}, "kubelet-server-current.pem"),
        ({"config.yaml": b"serverTLSBootstrap: true", "kubeadm-flags.env": b'A="--rotate-server-certificates=false"'}, "kubelet.crt"),
        ({"config.yaml": b"tlsCertFile: /var/lib/kubelet/pki/own.crt"}, None),
    ],
)
def test_files_that_a_kubelet_left_behind(tmp_path: Path, settings: dict[str, bytes], served: str | None) -> None:
    names = ["kubelet.crt", "kubelet-server-current.pem", "kubelet-client-current.pem", "kubelet-client-2024-01-02-03-04-05.pem", "own.crt"]
    folder = tmp_path / "var/lib/kubelet"
    rows = in_folder(folder, settings | {f"pki/{name}": ROOT.pem for name in names}, "pki/*")
    assert {Path(name).name for name in rows} == {served, "kubelet-client-current.pem", "own.crt"} - {None}
    assert list(in_folder(folder, {}, "pki/kubelet.crt")) == ["pki/kubelet.crt"]


@pytest.mark.parametrize(
    ("pattern", "excluded"),
    [
        ("old", ["old/b.pem", "x/old/c.pem#1", "x/old/c.pem#2"]),
        ("{}/old/", ["old/b.pem"]),
        ("{}/**/old/**", ["old/b.pem", "x/old/c.pem#1", "x/old/c.pem#2"]),
        ("x/old/*.pem", ["x/old/c.pem#1", "x/old/c.pem#2"]),
        ("*c.pem#2", ["x/old/c.pem#2"]),
        ("[ab].pem", ["a.pem", "old/b.pem"]),
        ("ld", []),
    ],
)
def test_exclude_files(tmp_path: Path, pattern: str, excluded: list[str]) -> None:
    rows = in_folder(tmp_path, {"a.pem": ROOT.pem, "bold.pem": ROOT.pem, "old/b.pem": ROOT.pem, "x/old/c.pem": ROOT.pem + pki.authority().pem})
    result = expiry.look(files=[f"{tmp_path}/**"], exclude=[pattern.format(tmp_path)])
    assert result.excluded == [f"{tmp_path}/{name}" for name in excluded]
    assert len(result.certificates) == len(rows) - len(excluded)


def test_exclude_secrets(tmp_path: Path) -> None:
    rows = in_secrets(tmp_path, [{"tls.crt": ROOT.pem, "ca.crt": ROOT.pem}] * 3, exclude=["a/0", "Secret a/1 ca.crt"])
    assert sorted(rows) == ["1/tls.crt", "2/ca.crt", "2/tls.crt"]


def test_a_file_of_exactly_the_limit_is_read(tmp_path: Path) -> None:
    with (tmp_path / "a.pem").open("wb") as file:
        file.truncate(paths.LARGEST)
    assert len(paths.content(tmp_path / "a.pem")) == paths.LARGEST
