# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files as people have them, made by the programs that people make them with."""

from __future__ import annotations

import base64
import os
import socket
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.judge import judge
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import (
    DEFAULT,
    ObservedCertificate,
    Problem,
    Threshold,
    Thresholds,
)
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import FilePart, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import content, files
from support import pki
from support.pki import DAY, NOW
from support.programs import Run

ROOT = pki.authority()
INTERMEDIATE = pki.authority("Test Intermediate", ROOT)
LEAF = pki.issue("web", INTERMEDIATE, names=["web.example.test"])
OTHER = pki.issue("other", ROOT)


def look(path: Path | str, environ: dict[str, str] | None = None, **options: str) -> list[ObservedCertificate]:
    return list(files.collect([FilePart(str(path), **options)], Request(), Context(environ=environ or {})))


def written(folder: Path, content: bytes, name: str = "a.pem") -> Path:
    path = folder / name
    path.write_bytes(content)
    return path


def one(path: Path | str, **options: str) -> ObservedCertificate:
    (found,) = look(path, **options)
    return found


def codes(found: ObservedCertificate) -> list[str]:
    return [problem.code for problem in found.problems]


def subjects(rows: list[ObservedCertificate]) -> list[list[str]]:
    return [[certificate.subject.removeprefix("CN=") for certificate in found.chain] for found in rows]


def test_a_file_of_a_server_is_one_row(tmp_path: Path) -> None:
    path = written(tmp_path, LEAF.key_pem + LEAF.pem + INTERMEDIATE.pem)
    found = one(path)
    assert (found.source, found.name, dict(found.labels), found.problems) == ("file", str(path), {"path": str(path)}, ())
    assert found.chain == (LEAF.facts, INTERMEDIATE.facts)


def test_a_list_of_roots_is_a_row_for_each(tmp_path: Path) -> None:
    path = written(tmp_path, ROOT.pem + LEAF.pem + INTERMEDIATE.pem + ROOT.pem + OTHER.pem)
    rows = look(path)
    assert [found.name for found in rows] == [f"{path}#1", f"{path}#2", f"{path}#5"]
    assert subjects(rows) == [["Test Root"], ["web", "Test Intermediate", "Test Root"], ["other"]]


@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("crlf.pem", LEAF.pem.replace(b"\n", b"\r\n")),
        ("text before.pem", b"Bag Attributes\n    friendlyName: web\nsubject=CN = web\n" + LEAF.pem),
        ("no newline at the end.pem", LEAF.pem.rstrip()),
        ("key first.pem", LEAF.key_pem + LEAF.pem),
        ("parameters.pem", b"-----BEGIN DH PARAMETERS-----\nAAAA\n-----END DH PARAMETERS-----\n" + LEAF.pem),
        ("old label.pem", LEAF.pem.replace(b"CERTIFICATE", b"X509 CERTIFICATE")),
        ("byte order mark.pem", b"\xef\xbb\xbf" + LEAF.pem),
        ("one long line.pem", b"-----BEGIN CERTIFICATE-----" + base64.b64encode(LEAF.der) + b"-----END CERTIFICATE-----"),
        ("binary.der", LEAF.der),
        ("binary with a wrong name.pem", LEAF.der),
        ("binary without a name", LEAF.der),
    ],
)
def test_one_certificate_in_every_dress(tmp_path: Path, name: str, content: bytes) -> None:
    found = one(written(tmp_path, content, name))
    assert (found.chain, found.problems) == ((LEAF.facts,), ())


def test_certificates_that_follow_each_other_without_a_line_end(tmp_path: Path) -> None:
    assert one(written(tmp_path, LEAF.pem.rstrip() + INTERMEDIATE.pem.rstrip())).chain == (LEAF.facts, INTERMEDIATE.facts)


def test_openssl_writes_a_trusted_certificate(tmp_path: Path, openssl: Run) -> None:
    written(tmp_path, LEAF.pem)
    openssl("x509", "-in", "a.pem", "-trustout", "-addtrust", "serverAuth", "-out", "trusted.pem")
    assert b"TRUSTED" in (tmp_path / "trusted.pem").read_bytes()
    assert one(tmp_path / "trusted.pem").chain == (LEAF.facts,)


@pytest.mark.parametrize("form", ["PEM", "DER"])
def test_pkcs7(tmp_path: Path, openssl: Run, form: str) -> None:
    written(tmp_path, LEAF.pem + INTERMEDIATE.pem)
    openssl("crl2pkcs7", "-nocrl", "-certfile", "a.pem", "-outform", form, "-out", "a.p7b")
    assert one(tmp_path / "a.p7b").chain == (LEAF.facts, INTERMEDIATE.facts)


@pytest.mark.parametrize("label", ["CERTIFICATE", "CMS", "PKCS #7 SIGNED DATA"])
def test_pkcs7_as_windows_and_others_call_it(tmp_path: Path, openssl: Run, label: str) -> None:
    written(tmp_path, LEAF.pem + INTERMEDIATE.pem)
    openssl("crl2pkcs7", "-nocrl", "-certfile", "a.pem", "-out", "a.p7b")
    text = (tmp_path / "a.p7b").read_text().replace("PKCS7", label).replace("\n", "\r\n")
    written(tmp_path, text.encode("utf-8-sig"), "certnew.p7b")
    for path in ("certnew.p7b", "*.p7b"):
        assert look(tmp_path / path)[-1].chain == (LEAF.facts, INTERMEDIATE.facts)


@pytest.mark.parametrize("encoding", ["utf-16", "utf-16-le", "utf-16-be", "utf-32"])
@pytest.mark.parametrize("text", [LEAF.pem.decode(), "users: [{user: {client-certificate: a}}]"], ids=["pem", "config"])
def test_a_file_that_is_no_utf_8_has_a_row_whatever_its_name(tmp_path: Path, text: str, encoding: str) -> None:
    written(tmp_path, text.encode(encoding), "any")
    for path in ("any", "*"):
        [problem] = (problem for row in look(tmp_path / path) for problem in row.problems)
        assert problem.code == "unreadable"
        assert "is not UTF-8 text; save the file" in repr(problem)


def open_ended(tag: int, *contents: bytes) -> bytes:
    """An element of BER whose length is not told."""
    return bytes((tag, 0x80)) + b"".join(contents) + b"\0\0"


def test_pkcs7_with_open_lengths(tmp_path: Path) -> None:
    signed, data = bytes.fromhex("06092a864886f70d010702"), bytes.fromhex("06092a864886f70d010701")
    text = open_ended(0x24, pki.element(4, b"signed "), pki.element(4, b"text"))
    certificates = open_ended(0xA0, LEAF.der, b"\x30\x03\x02\x01\x05", INTERMEDIATE.der)
    content = open_ended(0x30, b"\x02\x01\x01\x31\x00", open_ended(0x30, data, open_ended(0xA0, text)), certificates, b"\x31\x00")
    found, damaged = look(written(tmp_path, open_ended(0x30, signed, open_ended(0xA0, content)), "a.p7c"))
    assert found.chain == (LEAF.facts, INTERMEDIATE.facts)
    assert damaged.problems[0].text.startswith("binary data: certificate 2 of a PKCS#7: it is not a certificate")
    assert codes(one(written(tmp_path, open_ended(0x30, signed, open_ended(0xA0, content))[:-80], "cut.p7c"))) == ["damaged"]


def test_binary_certificates_behind_each_other(tmp_path: Path) -> None:
    key = OTHER.key.private_bytes(pki.serialization.Encoding.DER, pki.serialization.PrivateFormat.PKCS8, pki.serialization.NoEncryption())
    first, second = look(written(tmp_path, LEAF.der + INTERMEDIATE.der + key + OTHER.der + b"\r\n"))
    assert subjects([first, second]) == [["web", "Test Intermediate"], ["other"]]
    whole, cut = look(written(tmp_path, LEAF.der + OTHER.der[:90]))
    assert (whole.chain, codes(cut)) == ((LEAF.facts,), ["damaged"])
    assert f"after byte {len(LEAF.der)}: it is" in cut.problems[0].text


def test_base64_without_anything_around_it(tmp_path: Path) -> None:
    for inner in (LEAF.der, LEAF.pem):
        assert one(written(tmp_path, base64.encodebytes(inner))).chain == (LEAF.facts,)


def test_a_certificate_that_is_cut_off_is_said_and_the_others_are_read(tmp_path: Path) -> None:
    path = written(tmp_path, OTHER.pem + LEAF.pem[:300] + b"\n" + ROOT.pem)
    read, whole = look(path)
    assert subjects([read]) == [["other", "Test Root"]]
    assert (whole.name, whole.problems) == (str(path), (Problem("damaged", "certificate 2: it is truncated or changed (invalid base64)"),))


@pytest.mark.parametrize(
    ("content", "code", "text"),
    [
        (b"", "no_certificate", "it is empty"),
        (b"<html>404</html>", "no_certificate", "it has no certificate (neither PEM, DER, PKCS#7, PKCS#12, JKS nor JCEKS)"),
        (LEAF.key_pem, "no_certificate", "it has no certificate, only PRIVATE KEY"),
        (LEAF.der[:200], "damaged", "binary data: "),
        (LEAF.pem[:200], "damaged", "certificate 1: it is truncated"),
        (b"-----BEGIN CERTIFICATE-----\n" + base64.b64encode(b"\x30\x03\x02\x01\x05") + b"\n-----END CERTIFICATE-----\n", "damaged", "it is not a certificate"),
        (b"\xfe\xed\xfe\xed\0\0\0\2\0\0\0\5", "damaged", "it begins like a Java key store, but is truncated"),
        (b"\xff\xfe\xd8\xd8-----BEGIN ", "no_certificate", "it has no certificate"),
    ],
)
def test_what_was_named_and_is_no_certificate(tmp_path: Path, content: bytes, code: str, text: str) -> None:
    found = one(written(tmp_path, content))
    assert (found.chain, codes(found)) == ((), [code])
    assert text in found.problems[0].text


def test_what_cannot_be_opened(tmp_path: Path) -> None:
    (tmp_path / "gone.pem").symlink_to(tmp_path / "nowhere")
    os.mkfifo(tmp_path / "pipe.pem")
    with socket.socket(socket.AF_UNIX) as listening:
        listening.bind(str(tmp_path / "socket.pem"))
    with (tmp_path / "huge.pem").open("wb") as huge:
        huge.truncate(33 << 20)
    (tmp_path / "folder.pem").mkdir()
    expected = {
        "none.pem": ("missing", "there is no such file"),
        "gone.pem": ("missing", "it is a link to a missing file"),
        "pipe.pem": ("unreadable", "it is not a file, but a pipe, a socket or a device"),
        "socket.pem": ("unreadable", "it can't be read: No such device or address"),
        "huge.pem": ("unreadable", "it is larger than 32 MiB, so it is not a certificate"),
        "folder.pem": (
            "unreadable",
            f"it is a folder; write {tmp_path}/folder.pem/* for the files in it, or {tmp_path}/folder.pem/** to include its subfolders",
        ),
    }
    for name, problem in expected.items():
        assert one(tmp_path / name).problems == (Problem(*problem),)


@pytest.fixture
def nobody() -> Iterator[Path]:
    """A folder that everybody may read, while the test is not root, who may read everything."""
    with tempfile.TemporaryDirectory() as name:
        folder, user = Path(name), os.geteuid()
        folder.chmod(0o777)
        if user == 0:
            os.seteuid(65534)
        try:
            yield folder
        finally:
            os.seteuid(user)


def test_what_may_not_be_read_is_not_absent(nobody: Path) -> None:
    (nobody / "closed").mkdir()
    written(nobody / "closed", LEAF.pem)
    written(nobody, LEAF.pem, "secret.pem").chmod(0)
    (nobody / "closed").chmod(0)
    try:
        assert [codes(found) for found in look(nobody / "*.pem")] == [["unreadable"]]
        assert one(nobody / "secret.pem").problems == (Problem("unreadable", "it can't be read: Permission denied"),)
        for pattern in ("closed/*.pem", "**/a.pem", "*/*.pem"):
            named = [found for found in look(nobody / pattern) if found.name == str(nobody / "closed")]
            assert named
            assert all(found.problems == (Problem("unreadable", "this folder can't be read: Permission denied"),) for found in named)
        assert codes(one(nobody / "closed/a.pem")) == ["unreadable"]
    finally:
        (nobody / "closed").chmod(0o700)


# --- patterns


def test_patterns(tmp_path: Path) -> None:
    for name in ("a.pem", "b.crt", "x/c.pem", "x/y/d.pem", ".hidden.pem", ".dot/e.pem", "[odd].pem"):
        (tmp_path / name).parent.mkdir(exist_ok=True, parents=True)
        written(tmp_path, LEAF.pem, name)
    (tmp_path / "link").symlink_to(tmp_path / "x")
    (tmp_path / "x/circle").symlink_to(tmp_path)

    def names(pattern: str) -> list[str]:
        return [found.name.removeprefix(f"{tmp_path}/") for found in look(tmp_path / pattern)]

    assert names("*.pem") == ["[odd].pem", "a.pem"]
    assert names("*") == ["[odd].pem", "a.pem", "b.crt"]
    assert names("**/*.pem") == ["[odd].pem", "a.pem", "x/c.pem", "x/y/d.pem"]
    assert names("**") == ["[odd].pem", "a.pem", "b.crt", "x/c.pem", "x/y/d.pem"]
    assert names("**/d.pem") == ["x/y/d.pem"]
    assert names("*/c.pem") == ["link/c.pem", "x/c.pem"]
    assert names("x/[cd].pem") == ["x/c.pem"]
    assert names(".*/*.pem") == [".dot/e.pem"]
    assert names("[odd].pem") == ["[odd].pem"]
    assert names("?.[cp]*") == ["a.pem", "b.crt"]


def test_a_pattern_that_matches_nothing_is_unknown(tmp_path: Path) -> None:
    found = one(tmp_path / "*.pem")
    assert (found.name, codes(found)) == (f"{tmp_path}/*.pem", ["missing"])


def test_a_pattern_passes_over_what_was_never_meant(tmp_path: Path) -> None:
    written(tmp_path, LEAF.pem, "live.pem")
    written(tmp_path, LEAF.key_pem, "privkey.pem")
    written(tmp_path, b"this folder has keys and certificates", "README")
    written(tmp_path, b"<html>", "broken.crt")
    (tmp_path / "folder.pem").mkdir()
    rows = look(tmp_path / "*")
    assert {Path(found.name).name: codes(found) for found in rows} == {"live.pem": [], "broken.crt": ["no_certificate"]}


def test_a_part_has_thresholds_of_its_own(tmp_path: Path) -> None:
    limits = Thresholds(Threshold(1, 60), Threshold(1, 30))
    written(tmp_path, LEAF.pem)
    (found,) = files.collect([FilePart(f"{tmp_path}/*", thresholds=limits)], Request(), Context(environ={}))
    assert found.thresholds == limits


def test_what_names_a_file_says_more_than_a_pattern(tmp_path: Path, openssl: Run) -> None:
    for name in ("web.pem", "vpn.pem"):
        written(tmp_path, LEAF.key_pem + LEAF.pem, name)
    openssl("pkcs12", "-export", "-in", "web.pem", "-out", "a.p12", "-passout", "pass:hunter2")
    written(tmp_path, b"hunter2", ".password")
    wide, narrow, own = (Thresholds(Threshold(1, days), Threshold(1, 1)) for days in (30, 40, 50))
    parts = [
        FilePart(f"{tmp_path}/*", thresholds=wide),
        FilePart(f"{tmp_path}/*.pem", thresholds=narrow),
        FilePart(f"{tmp_path}/vpn.pem", thresholds=own),
        FilePart(f"{tmp_path}/web.pem"),
        FilePart(f"{tmp_path}/a.p12", password_file=f"{tmp_path}/.password"),
    ]
    for order in (parts, parts[::-1]):
        rows = {Path(found.name).name: found for found in files.collect(order, Request(), Context(environ={}))}
        assert {name: found.thresholds for name, found in rows.items()} == {"web.pem": narrow, "vpn.pem": own, "a.p12": wide}
        assert all(found.chain == (LEAF.facts,) and not found.problems for found in rows.values())


def test_a_file_that_surprises_hides_no_other(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    written(tmp_path, LEAF.pem, "a.pem"), written(tmp_path, OTHER.pem, "b.pem")
    parse = content.parse
    monkeypatch.setattr(content, "parse", lambda data, passwords: 1 / 0 if data == LEAF.pem else parse(data, passwords))
    gone, broken, whole = files.collect([FilePart("~nobody-here/a.pem"), FilePart(f"{tmp_path}/*")], Request(), Context(environ={}))
    assert gone.problems == (Problem("missing", "there is no user for the home folder ~nobody-here"),)
    assert (broken.name, codes(broken), whole.chain) == (f"{tmp_path}/a.pem", ["unreadable"], (OTHER.facts,))


def test_the_end_of_one_root_in_a_list_is_no_alarm(tmp_path: Path) -> None:
    lasting, ended, soon = (pki.authority(name, ends=NOW + days * DAY) for name, days in (("lasting", 900), ("ended", -900), ("soon", 3)))

    def verdicts(*roots: pki.Issued) -> list[tuple[str, list[str]]]:
        rows = look(written(tmp_path, b"".join(root.pem for root in roots)))
        return [(str(row.verdict), [problem.code for problem in row.problems]) for row in (judge(found, DEFAULT, NOW, None) for found in rows)]

    assert verdicts(lasting, ended, soon) == [("ok", []), ("warning", ["expired_in_chain"]), ("warning", ["expires_in_chain"])]
    assert verdicts(ended) == [("expired", ["expired"])]
    assert verdicts(ended, pki.authority("older", ends=NOW - 901 * DAY)) == [("expired", ["expired"])] * 2
    assert verdicts(lasting, pki.issue("served", ends=NOW - DAY, names=["served.example.test"])) == [("ok", []), ("expired", ["expired"])]


def test_a_link_that_is_swapped_shows_the_one_or_the_other(tmp_path: Path) -> None:
    small, large = written(tmp_path, LEAF.pem, "small"), written(tmp_path, LEAF.pem + INTERMEDIATE.pem + ROOT.pem, "large")
    link, over = tmp_path / "live.pem", threading.Event()
    link.symlink_to(small)

    def swap() -> None:
        while not over.is_set():
            for target in (large, small):
                (tmp_path / "next").symlink_to(target)
                (tmp_path / "next").replace(link)

    swapping = threading.Thread(target=swap)
    swapping.start()
    try:
        seen = {len(one(link).chain) for _ in range(500)}
    finally:
        over.set()
        swapping.join()
    assert seen <= {1, 3}


# --- secrets


def test_no_key_and_no_password_is_ever_shown(tmp_path: Path, openssl: Run) -> None:
    password = "hunter2-and-a-half"
    written(tmp_path, password.encode() + b"\n", "password")
    written(tmp_path, LEAF.key_pem + LEAF.pem + b"-----BEGIN CERTIFICATE-----\n" + LEAF.key_pem.splitlines()[1] + b"\n-----END CERTIFICATE-----\n")
    openssl("pkcs12", "-export", "-in", "a.pem", "-inkey", "a.pem", "-out", "a.p12", "-passout", "file:password")
    shown = repr([look(tmp_path / "a.pem"), look(tmp_path / "a.p12", password_file=str(tmp_path / "password")), look(tmp_path / "a.p12")])
    wrong = {"environ": {"P": "other-secret"}, "password_variable": "P"}
    shown += repr(look(tmp_path / "a.p12", **wrong))  # type: ignore[arg-type]
    assert "wrong_password" in shown
    for line in (*LEAF.key_pem.decode().splitlines()[1:-1], password, "other-secret"):
        assert line not in shown


# --- time


@pytest.mark.slow
def test_five_thousand_files_are_read_in_order(tmp_path: Path) -> None:
    key = pki.new_key()
    contents = [pki.issue(f"host-{number}", ROOT, key=key, ends=NOW + number * DAY).pem for number in range(20)]
    for number in range(5000):
        (tmp_path / f"{number:04}.pem").write_bytes(contents[number % 20])
    rows = look(tmp_path / "*.pem")
    assert [found.chain[0].subject for found in rows[:21]] == [f"CN=host-{number % 20}" for number in range(21)]
    assert len(rows) == 5000
