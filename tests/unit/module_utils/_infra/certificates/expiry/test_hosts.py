# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a host get the verdicts that they would get on the controller, and their secrets stay there."""

from __future__ import annotations

import ast
import base64
import json
import random
import sys
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.host import probing, public, reading
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import Place
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ed25519, rsa
from cryptography.hazmat.primitives.serialization import Encoding, PrivateFormat, pkcs7, pkcs12
from support import expiry, pki
from support.pki import DAY, NOW, Issued
from support.tree import CORE

CA = pki.authority()
LEAVES = [
    pki.issue("good", CA),
    pki.issue("ended", CA, begins=NOW - 90 * DAY, ends=NOW - DAY),
    pki.issue("rsa", CA, key=rsa.generate_private_key(65537, 2048)),
]
TOKEN = "invented-token-4711"
PLAIN = serialization.NoEncryption()


class Host:
    """Runs the host's code in this process. ``sent``: all that left the host, without the mask."""

    def __init__(self) -> None:
        self.sent, self.output = b"", ""
        self.place = Place(host="web1", target="web1", is_remote=True, visit=self.visit)

    def visit(self, arguments: dict[str, Any]) -> str:
        self.output = reading.packed(arguments["files"], arguments["mask"])
        answer = reading.unpacked(self.output, arguments["mask"])
        texts = [str(text) for entries in answer.values() for entry in entries.values() for text in _values(entry)]
        self.sent = "\n".join(texts).encode("latin-1", "replace")
        return self.output

    def look(self, *files: Any) -> list[dict[str, Any]]:
        return expiry.look(self.place, files=list(files), remote_src=True).certificates

    def has_sent(self, secret: bytes) -> bool:
        """Search it as it is, and inside up to two layers of base64."""
        layers = [self.sent]
        for _ in range(2):
            layers += [decoded for layer in layers for word in layer.split() if (decoded := _decoded(word))]
        return any(secret in layer for layer in layers)


def _values(entry: Any) -> Any:
    return entry.values() if isinstance(entry, dict) else entry


def _decoded(word: bytes) -> bytes:
    try:
        return base64.b64decode(word.strip(b"\"',"), validate=True)
    except ValueError:
        return b""


def secret_of(leaf: Issued) -> bytes:
    numbers = leaf.key.private_numbers()
    number: int = numbers.d if hasattr(numbers, "d") else numbers.private_value
    return number.to_bytes((number.bit_length() + 7) // 8)[:24]


def key_of(leaf: Issued, chance: random.Random, encoding: Encoding = Encoding.PEM) -> bytes:
    form = chance.choice([PrivateFormat.PKCS8, PrivateFormat.TraditionalOpenSSL])
    written: bytes = leaf.key.private_bytes(encoding, form, PLAIN)
    return written


def kubeconfig(leaf: Issued, key: bytes, chance: random.Random) -> bytes:
    def text(data: bytes) -> str:
        return (chance.choice([base64.b64encode, base64.encodebytes])(data)).decode()

    bundle = chance.choice([leaf.pem, leaf.pem + key])
    user = {"client-certificate-data": text(bundle), "client-key-data": text(key), "token": TOKEN}
    plugin = {"exec": {"args": ["--secret", TOKEN], "env": [{"name": "A", "value": f"it's: {TOKEN}"}]}}
    cluster = {"server": f"https://a:{TOKEN}@api.test:6443", "certificate-authority-data": text(CA.pem)}
    whole = {
        "apiVersion": "v1",
        "clusters": [{"name": "arn:aws:eks:x/y", "cluster": cluster}, {"name": "b", "cluster": {}}],
        "users": [{"name": "ada lovelace", "user": user}, {"name": "ci", "user": plugin}],
    }
    writers: list[Callable[[Any], str]] = [
        json.dumps,
        lambda value: json.dumps(value, separators=(",", ":")),
        lambda value: f"# {TOKEN}\n{yaml.safe_dump(value)}",
        lambda value: yaml.safe_dump(value, default_flow_style=True),
    ]
    return chance.choice(writers)(whole).encode()


def any_file(chance: random.Random) -> bytes:
    leaf = chance.choice(LEAVES)
    owner = chance.choice([leaf, leaf, *LEAVES])
    key = key_of(owner, chance)
    blocks = [leaf.pem, key, CA.pem, f"password={TOKEN}\n".encode(), expiry.revocation_list(CA, NOW + 20 * DAY)]
    mixed = b"".join(chance.sample(blocks, chance.randint(1, len(blocks))))
    return chance.choice(
        [
            mixed,
            mixed,
            mixed[: chance.randrange(len(mixed))],
            mixed.decode().encode("utf-16"),
            json.dumps({"tls": mixed.decode(), "token": TOKEN}).encode(),
            base64.b64encode(leaf.pem + key),
            leaf.pem + key.replace(b"EC ", b"").replace(b"RSA ", b"").replace(b"PRIVATE KEY", b"CERTIFICATE"),
            leaf.der + key_of(owner, chance, Encoding.DER),
            leaf.der[:200] + key_of(owner, chance, Encoding.DER),
            key_of(owner, chance, Encoding.DER),
            pkcs7.serialize_certificates([leaf.x509, CA.x509], chance.choice([Encoding.PEM, Encoding.DER])),
            kubeconfig(leaf, key, chance),
            kubeconfig(leaf, key, chance),
            f"0{TOKEN}".encode(),
            b"",
        ]
    )


def essence(rows: list[dict[str, Any]]) -> list[Any]:
    return sorted((row["name"].removeprefix("web1:"), row["codes"], str(row["facts"])) for row in rows)


@pytest.mark.parametrize("seed", range(12))
def test_generated_files_are_judged_alike_and_keep_their_secrets(seed: int, tmp_path: Path) -> None:
    chance, host = random.Random(seed), Host()
    for number in range(12):
        (tmp_path / f"{number // 2}{chance.choice(['.crt', '.key', '.pem', '.txt'])}").write_bytes(any_file(chance))
    files = [f"{tmp_path}/*", f"{tmp_path}/0.txt", f"{tmp_path}/none/*.pem", str(tmp_path)]
    assert essence(host.look(*files)) == essence(expiry.look(files=files).certificates)
    assert not [secret for secret in (TOKEN.encode(), *map(secret_of, LEAVES)) if host.has_sent(secret)]
    assert any(host.has_sent(leaf.der) for leaf in LEAVES)


@pytest.mark.parametrize("seed", range(6))
def test_a_certificate_without_its_signature_is_damaged_everywhere(seed: int, tmp_path: Path) -> None:
    leaf, file = LEAVES[seed % len(LEAVES)], tmp_path / "tls.crt"
    signed = leaf.x509.tbs_certificate_bytes
    end = leaf.der.index(signed) + len(signed)
    file.write_bytes(leaf.der[:end] + random.Random(seed).randbytes(len(leaf.der) - end))
    rows = [*Host().look(str(file)), *expiry.look(files=[str(file)]).certificates]
    assert [row["codes"] for row in rows] == [["damaged"], ["damaged"]]


@pytest.mark.parametrize("form", [PrivateFormat.PKCS8, PrivateFormat.TraditionalOpenSSL, None])
def test_a_key_that_does_not_show_its_public_part_is_not_compared(form: PrivateFormat | None, tmp_path: Path) -> None:
    leaf, host = LEAVES[0] if form else pki.issue("ed", CA, key=ed25519.Ed25519PrivateKey.generate()), Host()
    locked = serialization.BestAvailableEncryption(TOKEN.encode())
    key = leaf.key.private_bytes(Encoding.PEM, form, locked) if form else leaf.key_pem
    (tmp_path / "site.pem").write_bytes(leaf.pem + key)
    (tmp_path / "password").write_text(TOKEN)
    (row,) = host.look({"path": f"{tmp_path}/site.pem", "password_file": f"{tmp_path}/password"})
    assert (row["verdict"], row["facts"]) == ("ok", {"private_key": "not compared"})
    assert not host.has_sent(TOKEN.encode())
    assert not host.has_sent(base64.b64decode(key.splitlines()[-2])[-12:])


@pytest.mark.parametrize("write", [bytes, base64.b64encode])
def test_a_key_in_the_place_of_its_path_stays(write: Callable[[bytes], bytes], tmp_path: Path) -> None:
    host, key = Host(), pki.issue("ed", CA, key=ed25519.Ed25519PrivateKey.generate()).key_pem
    user = {"client-certificate-data": base64.b64encode(CA.pem).decode(), "client-key": write(key).decode()}
    (tmp_path / "config").write_text(json.dumps({"users": [{"name": "ada", "user": user}]}))
    assert [row["facts"] for row in host.look(f"{tmp_path}/config")] == [{"private_key": "not compared"}]
    assert not host.has_sent(key.splitlines()[1])


def test_a_key_store_is_opened_with_the_password_of_its_host_and_is_masked(tmp_path: Path) -> None:
    leaf, host, locked = LEAVES[1], Host(), serialization.BestAvailableEncryption(TOKEN.encode())
    (tmp_path / "a.p12").write_bytes(pkcs12.serialize_key_and_certificates(b"a", leaf.key, leaf.x509, None, locked))
    (tmp_path / "password").write_text(f"{TOKEN}\n")
    (row,) = host.look({"path": f"{tmp_path}/*.p12", "password_file": f"{tmp_path}/password"})
    assert (row["name"], row["verdict"]) == (f"web1:{tmp_path}/a.p12#a", "expired")
    assert TOKEN.encode() not in base64.b64decode(host.output)


def test_the_files_of_a_kubelet_and_of_a_kubeconfig_are_followed(tmp_path: Path) -> None:
    folder, host = tmp_path / "var/lib/kubelet/pki", Host()
    folder.mkdir(parents=True)
    (folder / "kubelet.crt").write_bytes(LEAVES[0].pem)
    (folder / "kubelet-server-current.pem").write_bytes(LEAVES[1].pem)
    (folder.parent / "config.yaml").write_text(f"token: {TOKEN}\nserverTLSBootstrap: false\n")
    (tmp_path / "ada.crt").write_bytes(LEAVES[0].pem)
    (tmp_path / "ada.key").write_bytes(LEAVES[2].key_pem)
    user = {"client-certificate": "ada.crt", "client-key": f"{tmp_path}/ada.key"}
    (tmp_path / "config").write_text(yaml.safe_dump({"users": [{"name": "ada", "user": user}]}))
    rows = host.look(f"{folder}/*", f"{tmp_path}/config")
    assert {Path(row["name"]).name: row["codes"] for row in rows} == {
        "config user ada": ["wrong_key"],
        "kubelet.crt": [],
    }
    assert not host.has_sent(TOKEN.encode())


def test_files_beyond_the_limit_of_a_host_are_unknown(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(reading, "MOST_BYTES", len(public.of(LEAVES[0].pem)))
    for name in "ab":
        (tmp_path / name).write_bytes(LEAVES[0].pem)
    assert [row["codes"] for row in Host().look(f"{tmp_path}/*")] == [["incomplete"], []]


@pytest.mark.parametrize(("error", "code"), [(Unreachable("no"), "unreachable"), (CommandFailed("no"), "unreadable")])
def test_each_entry_of_a_host_that_fails_is_unknown(error: Exception, code: str) -> None:
    def fail(_: Any) -> str:
        raise error

    rows = expiry.look(replace(Host().place, visit=fail), files=["/a", "/b/*"], remote_src=True).certificates
    assert [(row["name"], row["codes"]) for row in rows] == [("web1:/a", [code]), ("web1:/b/*", [code])]


@pytest.mark.parametrize(("remote_src", "verdict"), [(None, "unknown"), (False, "ok")])
def test_a_task_for_a_host_says_whose_files_it_means(remote_src: bool | None, verdict: str, tmp_path: Path) -> None:
    (tmp_path / "site.pem").write_bytes(LEAVES[0].pem)
    (row,) = expiry.look(Host().place, files=[f"{tmp_path}/*"], remote_src=remote_src).certificates
    assert row["verdict"] == verdict
    assert ("remote_src: true" in str(row["reasons"])) is (remote_src is None)


def test_the_code_of_hosts_needs_no_package_and_no_new_syntax() -> None:
    """It can't show a use of newer functions; SLIPWAY_HOST_PYTHON does, in test_certificates_hosts.py."""
    waiting, seen, foreign = [Path(reading.__file__), Path(probing.__file__)], set(), set()
    while waiting:
        seen.add(file := waiting.pop())
        for node in ast.walk(ast.parse(file.read_text(), feature_version=(3, 8))):
            if isinstance(node, ast.Call) and ast.unparse(node.func) == "isinstance":
                assert not isinstance(node.args[1], ast.BinOp), f"{file}:{node.lineno} needs Python 3.10"
            if isinstance(node, ast.ImportFrom) and ".module_utils." in str(node.module):
                place = CORE.joinpath(*str(node.module).partition(".module_utils.")[2].split("."))
                files = [place / f"{name.name}.py" for name in node.names] if place.is_dir() else [f"{place}.py"]
                waiting += set(map(Path, files)) - seen
            elif isinstance(node, ast.ImportFrom | ast.Import):
                foreign.add((file.name, (getattr(node, "module", None) or node.names[0].name).partition(".")[0]))
    newer = {"graphlib", "tomllib", "zoneinfo"}
    # test_from_host.py shows what a host without the library reports.
    packages = {each for each in foreign if each[1] not in sys.stdlib_module_names - newer}
    assert packages == {("sealed.py", "cryptography")}
