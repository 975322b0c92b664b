# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The choice of a mirror, and the real apt against a small signed mirror on loopback."""

from __future__ import annotations

import base64
import hashlib
import os
import random
import struct
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput, Missing, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.apt import apt, mirror
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import dpkg
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding, rsa

DEBOOTSTRAP = 'DEF_MIRROR="http://default.test/debian"\nDEF_HTTPS_MIRROR="https://default.test/debian"\n'


def target(address, release, component="main", file="sources.list"):
    return f"Component: {component}\nRelease: {release}\nRepo-URI: {address}\nSourcesentry: /etc/apt/{file}:1\n"


VENDORS = [
    target("https://vendor.test/", "bookworm", file="sources.list.d/vendor.list"),
    target("https://other.test/", "trixie", "stable"),
    target("https://sdk.test/", "cloud-sdk-bookworm"),
    target("cdrom://[Debian]/", "bookworm"),
]
DEBIAN = [
    target("http://own.test/debian/", "bookworm"),
    target("http://own.test/debian/", "bookworm", "contrib"),
    target("http://own.test/debian/", "bookworm-updates"),
    target("http://fixes.test/", "bookworm-security"),
]
UBUNTU = [target("http://ubuntu.test/", release) for release in ("noble", "noble-updates", "noble-security")]
DEFAULT = mirror.Mirror("http://default.test/debian", "http://default.test/debian-security")


@pytest.mark.parametrize(
    ("environ", "system", "wanted"),
    [
        ({}, DEBIAN, mirror.Mirror("http://own.test/debian/", "http://fixes.test/", ("contrib", "main"))),
        ({}, DEBIAN[:1], mirror.Mirror("http://own.test/debian/", "http://own.test/debian-security", updates=False)),
        ({}, UBUNTU, DEFAULT),
        ({}, [], DEFAULT),
        ({mirror.SETTING: "https://set.test/d/"}, DEBIAN, mirror.Mirror("https://set.test/d/", "https://set.test/d-security")),
        ({mirror.SECURITY_SETTING: "https://set.test/s"}, UBUNTU, mirror.Mirror(DEFAULT.archive, "https://set.test/s")),
    ],
)
def test_the_mirror_is_the_setting_else_the_machines_else_the_default(environ, system, wanted):
    for seed in range(20):
        targets = [*system, *VENDORS]
        random.Random(seed).shuffle(targets)
        chosen = mirror.choose(environ, "\n".join(targets), DEBOOTSTRAP)
        assert vars(chosen) == vars(wanted)
        assert f"{wanted.security} trixie-security " in chosen.sources("trixie", apt.KEYRING)


def test_a_machine_without_a_mirror_is_told_the_setting():
    with pytest.raises(Missing, match=mirror.SETTING):
        mirror.choose({}, "\n".join(UBUNTU), "")


@pytest.mark.parametrize("address", ["ada:planted@mirror.test", "http://ada:planted@mirror.test/ trixie main", "http://planted.test/\n"])
def test_a_bad_setting_is_named_without_its_value(address):
    with pytest.raises(InvalidInput, match=mirror.SETTING) as caught:
        mirror.choose({mirror.SETTING: address}, "", DEBOOTSTRAP)
    assert "planted" not in caught.value.message


@pytest.mark.parametrize("suite", ["", "13", "Debian 13", "trixie main"])
def test_a_bad_suite_is_explained(suite):
    with pytest.raises(InvalidInput, match="write bookworm"):
        DEFAULT.sources(suite, apt.KEYRING)


class Key:
    """An OpenPGP key that signs without gpg (RFC 4880, sections 5.2.3 and 5.5.2)."""

    def __init__(self):
        self.private = rsa.generate_private_key(65537, 2048)
        self.time = struct.pack(">I", int(time.time()) - 60)
        numbers = self.private.public_key().public_numbers()
        body = b"\x04" + self.time + b"\x01" + self.number(numbers.n) + self.number(numbers.e)
        hashed = b"\x99" + struct.pack(">H", len(body)) + body
        self.fingerprint = hashlib.sha1(hashed, usedforsecurity=False).digest()
        self.public = self.packet(6, body) + self.packet(13, b"test") + self.sign(hashed + b"\xb4\0\0\0\x04test", 0x13, b"\x02\x1b\x03")

    def sign(self, data, kind=0, flags=b""):
        facts = b"\x05\x02" + self.time + b"\x16\x21\x04" + self.fingerprint + flags
        head = bytes([4, kind, 1, 8]) + struct.pack(">H", len(facts)) + facts
        signed = data + head + b"\x04\xff" + struct.pack(">I", len(head))
        value = int.from_bytes(self.private.sign(signed, padding.PKCS1v15(), hashes.SHA256()))
        return self.packet(2, head + b"\0\x0a\x09\x10" + self.fingerprint[-8:] + hashlib.sha256(signed).digest()[:2] + self.number(value))

    @staticmethod
    def number(value):
        return struct.pack(">H", value.bit_length()) + value.to_bytes((value.bit_length() + 7) // 8)

    @staticmethod
    def packet(tag, body):
        return bytes([0x81 | tag << 2]) + struct.pack(">H", len(body)) + body


class Archive:
    """A mirror whose security updates have the only package, sample."""

    def __init__(self, folder):
        self.folder, self.key, self.asked = folder, Key(), []

    def publish(self, version):
        control = f"Package: sample\nVersion: {version}\nArchitecture: all\nMaintainer: none <none@localhost>\nDescription: sample\n"
        source, deb = self.folder / "source/DEBIAN", self.folder / f"debian-security/sample_{version}_all.deb"
        for folder in (source, deb.parent):
            folder.mkdir(parents=True, exist_ok=True)
        for old in deb.parent.glob("*.deb"):
            old.unlink()
        source.chmod(0o755)
        (source / "control").write_text(control)
        subprocess.run(["dpkg-deb", "-Zxz", "--root-owner-group", "--build", source.parent, deb], check=True, capture_output=True)
        entry = f"{control}Filename: {deb.name}\nSize: {deb.stat().st_size}\nSHA256: {hashlib.sha256(deb.read_bytes()).hexdigest()}\n"
        index = f"main/binary-{apt.architecture()}/Packages"
        for release, text in {"debian/dists/trixie": "", "debian/dists/trixie-updates": "", "debian-security/dists/trixie-security": entry}.items():
            folder = self.folder / release
            (folder / index).parent.mkdir(parents=True, exist_ok=True)
            (folder / index).write_text(text)
            sums = f" {hashlib.sha256(text.encode()).hexdigest()} {len(text)} {index}"
            signed = f"Codename: {folder.name}\nDate: Sat, 09 Aug 2025 00:00:00 UTC\nComponents: main\nSHA256:\n{sums}\n".encode()
            (folder / "Release").write_bytes(signed)
            armored = base64.encodebytes(self.key.sign(signed)).decode()
            (folder / "Release.gpg").write_text(f"-----BEGIN PGP SIGNATURE-----\n\n{armored}-----END PGP SIGNATURE-----\n")
        return deb

    @property
    def fetches(self):
        return self.asked.count("/debian/dists/trixie/Release")


@pytest.fixture
def archive(tmp_path, monkeypatch):
    archive = Archive(tmp_path / "mirror")

    class Handler(SimpleHTTPRequestHandler):
        def __init__(self, *arguments):
            super().__init__(*arguments, directory=archive.folder)

        def log_request(self, *_):
            archive.asked.append(self.path)

    archive.publish("1")
    (tmp_path / "keyring.gpg").write_bytes(archive.key.public)
    monkeypatch.setattr(apt, "KEYRING", tmp_path / "keyring.gpg")
    monkeypatch.setattr(apt, "network_settings", lambda _: 'Acquire::http::Proxy "DIRECT";\n')
    monkeypatch.delenv(mirror.SECURITY_SETTING, raising=False)
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        monkeypatch.setenv(mirror.SETTING, f"http://ada:planted@127.0.0.1:{server.server_port}/debian")
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield archive
        server.shutdown()
    assert "planted" not in (tmp_path / "log").read_text()
    assert [folder.stat().st_mode & 0o77 for folder in (tmp_path / "cache/apt-archives/lists").iterdir()] == [0]


def download(tmp_path: Path, name: str = "a") -> list[str]:
    return [dpkg.read_archive(deb).version for deb in apt.download("trixie", ["sample"], tmp_path / name, tmp_path / "cache", tmp_path / "log")]


@pytest.mark.slow
def test_builds_share_the_lists_until_they_are_old_or_somebody_needs_fresh_ones(archive, tmp_path, monkeypatch):
    with ThreadPoolExecutor() as pool:
        assert list(pool.map(lambda name: download(tmp_path, name), "abc")) == [["1"]] * 3
    assert archive.fetches == 1
    apt.with_lists("trixie", tmp_path / "cache" / apt.ARCHIVES, tmp_path / "log", lambda _: None, fresh=True)
    assert archive.fetches == 2
    tomorrow = time.time() + 86400
    monkeypatch.setattr(time, "time", lambda: tomorrow)
    download(tmp_path, "d")
    assert archive.fetches == 3
    assert len(list(tmp_path.glob("cache/apt-archives/lists/*/[0-9]*"))) == 1


@pytest.mark.slow
def test_lists_that_name_a_replaced_package_are_fetched_again(archive, tmp_path):
    assert download(tmp_path) == ["1"]
    archive.publish("2")
    assert download(tmp_path, "b") == ["2"]


@pytest.mark.slow
def test_lists_with_another_signature_are_refused_and_not_kept(archive, tmp_path):
    own, archive.key = archive.key, Key()
    archive.publish("1")
    with pytest.raises(Unreachable, match="debian-archive-keyring") as caught:
        download(tmp_path)
    assert "planted" not in caught.value.message
    archive.key = own
    archive.publish("2")
    assert download(tmp_path) == ["2"]


@pytest.mark.slow
def test_a_download_needs_no_lock_of_the_machine(archive, tmp_path):
    archive.publish("1")
    download(tmp_path)
    [settings] = tmp_path.rglob("[0-9]*/apt.conf")
    asked = ["apt-config", "shell", "UNLOCKED", "Debug::NoLocking/b"]
    assert subprocess.check_output(asked, env=os.environ | {"APT_CONFIG": str(settings)}) == b"UNLOCKED='true'\n"


@pytest.mark.slow
def test_a_changed_package_is_refused(archive, tmp_path):
    deb = archive.publish("1")
    deb.write_bytes(deb.read_bytes()[::-1])
    with pytest.raises(CommandFailed, match="Hash Sum mismatch") as caught:
        download(tmp_path)
    assert "planted" not in caught.value.message
    assert not list(tmp_path.glob("a/*.deb"))
    with pytest.raises(InvalidInput, match="remove it and build again"):
        dpkg.read_archive(deb)
