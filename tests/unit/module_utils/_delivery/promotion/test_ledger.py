# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import base64
import json
import os
import threading
from collections.abc import Callable, Mapping
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, Conflict, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, ledger, way_back
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import dsse
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.keys import KeyFile
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import PAYLOAD_TYPE, Statement, Subject, encode
from cryptography.hazmat.primitives.asymmetric import ec

CI, MALLORY = (KeyFile(name, ec.generate_private_key(ec.SECP256R1())) for name in ("ci", "mallory"))
TRUST = dsse.Trust({"ci": CI.public_key})
START = datetime(2026, 11, 21, 12, tzinfo=UTC)


def envelope(number: int, signer: KeyFile = CI, subject: str = "", **predicate: Any) -> bytes:
    said: dict[str, Any] = {"environment": "prod", "by": "ci", "time": stamp(START + timedelta(minutes=number)), "after": {"service": "hello"}}
    said |= {"plan": "sha256:1", "gates": [], "approvals": [], "before": {}} | predicate
    about = Subject("hello", Digest.of((subject or str(number)).encode()))
    return dsse.envelope(PAYLOAD_TYPE, encode(Statement(attestations.predicate_type("promoted"), (about,), said)), signer)


@pytest.fixture
def path(tmp_path: Path) -> Path:
    """A ledger with five lines."""
    found = tmp_path / "prod/ledger.jsonl"
    for number in range(3):
        ledger.append(found, [envelope(number)], TRUST, "prod")
    ledger.append(found, [envelope(3), envelope(4)], TRUST, "prod")
    return found


def test_lines_follow_each_other_and_are_signed(path: Path) -> None:
    verified = ledger.verify(path, TRUST, "prod")
    assert (verified.line, verified.problem) == (0, "")
    assert [record.sequence for record in verified.records] == [1, 2, 3, 4, 5]
    assert [record.digest for record in verified.records] == [str(Digest.of(str(n).encode())) for n in range(5)]
    assert {record.signer for record in verified.records} == {"ci"}
    assert verified.head == json.loads(path.read_bytes().splitlines()[-1])["hash"]
    assert path.stat().st_mode & 0o777 == 0o600
    assert path.parent.stat().st_mode & 0o777 == 0o700


def test_no_ledger_is_one_without_lines(tmp_path: Path) -> None:
    verified = ledger.verify(tmp_path / "ledger.jsonl", TRUST)
    assert (verified.records, verified.head, verified.problem) == ((), "", "")


def test_one_that_cannot_be_read_is_not_taken_for_none(tmp_path: Path) -> None:
    (tmp_path / "ledger.jsonl").mkdir()
    with pytest.raises(SlipwayError, match="cannot be read: Is a directory"):
        ledger.verify(tmp_path / "ledger.jsonl", TRUST)


def edit(change: Callable[[dict[str, Any]], object]) -> Callable[[list[bytes]], list[bytes]]:
    """Change the third line and give it, as a forger would, the hash that fits."""

    def apply(lines: list[bytes]) -> list[bytes]:
        value = json.loads(lines[2])
        change(value)
        content = {name: value[name] for name in ("sequence", "previous", "envelope")}
        value["hash"] = Digest.of(json.dumps(content, sort_keys=True, separators=(",", ":")).encode()).hex
        return [*lines[:2], json.dumps(value, sort_keys=True, separators=(",", ":")).encode() + b"\n", *lines[3:]]

    return apply


def put(new: bytes) -> Callable[[list[bytes]], list[bytes]]:
    return edit(lambda value: value.update(envelope=json.loads(new)))


def changed_payload(value: dict[str, Any]) -> None:
    payload = json.loads(base64.b64decode(value["envelope"]["payload"]))
    payload["predicate"]["by"] = "eve"
    value["envelope"]["payload"] = base64.b64encode(json.dumps(payload).encode()).decode()


TAMPERED: Mapping[str, tuple[Callable[[list[bytes]], list[bytes]], int, str]] = {
    "the first line removed": (lambda lines: lines[1:], 1, "does not follow"),
    "a line removed": (lambda lines: lines[:2] + lines[3:], 3, "does not follow the previous line: a line was removed, added or moved"),
    "lines swapped": (lambda lines: [lines[0], lines[2], lines[1], *lines[3:]], 2, "does not follow"),
    "a line twice": (lambda lines: [*lines[:3], lines[2], *lines[3:]], 4, "does not follow"),
    "a byte changed": (lambda lines: [*lines[:2], lines[2].replace(b'"sequence":3', b'"sequence":4'), *lines[3:]], 3, "its content was changed"),
    "not JSON": (lambda lines: [*lines[:2], b"{}\n", *lines[3:]], 3, "not a line of a ledger"),
    "an empty line": (lambda lines: [*lines[:2], b"\n", *lines[2:]], 3, "not a line of a ledger"),
    "something beside": (lambda lines: [*lines[:2], lines[2].replace(b"{", b'{"more":1,', 1), *lines[3:]], 3, "its format differs"),
    "cut short": (lambda lines: [*lines[:4], lines[4][:-20]], 5, "it is incomplete"),
    "content changed, hash made to fit": (edit(changed_payload), 3, "does not verify"),
    "signed by a stranger": (put(envelope(2, MALLORY)), 3, "which is not trusted"),
    "somebody else's name": (put(envelope(2, by="ada")), 3, "claims to be by 'ada', but is signed by 'ci'"),
    "of another environment": (put(envelope(2, environment="dev")), 3, "it is about 'dev'; this is the ledger of 'prod'"),
    "without what a record says": (put(envelope(2, after=3)), 3, "'after' of an attestation 'promoted' must be a dictionary"),
    "a copy of an older one": (put(envelope(0)), 3, "it is older than a previous line, and its signed content does not follow"),
    "a replaced line, validly signed": (put(envelope(2, after={})), 4, "does not follow"),
}


@pytest.mark.parametrize(("tamper", "line", "problem"), TAMPERED.values(), ids=TAMPERED)
def test_the_first_line_that_is_wrong_is_named(path: Path, tamper: Callable[[list[bytes]], list[bytes]], line: int, problem: str) -> None:
    path.write_bytes(b"".join(tamper(path.read_bytes().splitlines(keepends=True))))
    verified = ledger.verify(path, TRUST, "prod")
    assert (verified.line, len(verified.records)) == (line, line - 1)
    assert problem in verified.problem
    assert verified.untrusted == (problem == "which is not trusted")


@pytest.mark.parametrize("position", range(0, 2000, 97))
def test_no_byte_can_be_changed(path: Path, position: int) -> None:
    data = bytearray(path.read_bytes())
    data[position % len(data)] ^= 1
    path.write_bytes(data)
    assert ledger.verify(path, TRUST, "prod").line


def release(minute: int, version: str, before: str = "") -> bytes:
    """The record of a release that was made at this minute, and names the release before it."""
    named = {"version": before, "digest": str(Digest.of(before.encode()))} if before else {}
    said = {"plan": f"sha256:{version}-after-{before}", "before": named, "after": {"service": "hello", "version": version}}
    return envelope(minute, subject=version, **said)


def written(path: Path, *envelopes: bytes) -> Path:
    """A ledger with these lines, as anybody can make it who has the lines and no key."""
    previous, lines = "", []
    for number, one in enumerate(envelopes, 1):
        content = {"sequence": number, "previous": previous, "envelope": json.loads(one)}
        previous = Digest.of(json.dumps(content, sort_keys=True, separators=(",", ":")).encode()).hex
        lines.append(json.dumps({**content, "hash": previous}, sort_keys=True, separators=(",", ":")) + "\n")
    path.write_text("".join(lines))
    return path


def test_the_order_of_lines_counts_and_not_their_clocks(tmp_path: Path) -> None:
    path = written(tmp_path / "ledger.jsonl", release(60, "v1"), release(0, "v2", "v1"), release(1, "v3", "v2"))
    verified = ledger.verify(path, TRUST, "prod")
    assert (verified.problem, [record.service for record in verified.records]) == ("", ["hello"] * 3)
    assert [record.time - START for record in verified.records] == [timedelta(minutes=minute) for minute in (0, 0, 1)]
    ledger.append(path, [release(-5, "v4", "v3")], TRUST, "prod")
    assert len(ledger.verify(path, TRUST, "prod").records) == 4


@pytest.mark.parametrize(
    ("order", "line"),
    [((0, 2, 1), 3), ((1, 0, 2), 2), ((0, 1, 2, 0), 4), ((0, 1, 2, 1), 4), ((0, 1, 2, 3, 0), 5), ((0, 2, 3, 1), 4)],
)
def test_old_lines_cannot_be_put_in_another_place(tmp_path: Path, order: tuple[int, ...], line: int) -> None:
    lines = [release(0, "v1"), release(1, "v2", "v1"), release(2, "v3", "v2"), release(3, "v1", "v3")]
    assert not ledger.verify(written(tmp_path / "ledger.jsonl", *lines), TRUST, "prod").problem
    verified = ledger.verify(written(tmp_path / "ledger.jsonl", *(lines[number] for number in order)), TRUST, "prod")
    assert (verified.line, verified.problem.partition(",")[0]) == (line, "it is older than a previous line")


REFUSED = {
    "a stranger's": (envelope(9, MALLORY), "which is not trusted"),
    "of another environment": (envelope(9, environment="dev"), "it is about 'dev'"),
    "a copy": (envelope(0), "it is older than a previous line"),
}


@pytest.mark.parametrize(("wrong", "said"), REFUSED.values(), ids=REFUSED)
def test_what_would_be_refused_when_read_is_not_written(path: Path, wrong: bytes, said: str) -> None:
    before = path.read_bytes()
    with pytest.raises(Conflict, match=rf"ledger\.jsonl, line 7: .*{said}.*; nothing was added$"):
        ledger.append(path, [envelope(9), wrong], TRUST, "prod")
    assert path.read_bytes() == before


def test_a_line_of_a_newer_release_is_not_taken_for_a_broken_one(path: Path) -> None:
    whole = path.read_bytes()
    path.write_bytes(whole + b'{"entry":{},"format":2}\n')
    with pytest.raises(Conflict, match=r"ledger\.jsonl, line 6: this was written by a newer release"):
        ledger.verify(path, TRUST, "prod")
    with pytest.raises(Conflict, match="written by a newer release"):
        ledger.append(path, [envelope(9)], TRUST, "prod")
    assert path.read_bytes().startswith(whole)


def test_nothing_is_added_to_a_broken_chain(path: Path) -> None:
    lines = path.read_bytes().splitlines(keepends=True)
    path.write_bytes(b"".join(lines[1:]))
    with pytest.raises(Conflict, match=r"line 1: it does not follow the previous line.*nothing was added"):
        ledger.append(path, [envelope(9)], TRUST, "prod")
    assert path.read_bytes() == b"".join(lines[1:])


def test_what_a_killed_run_left_is_put_aside(path: Path) -> None:
    whole = path.read_bytes()
    path.write_bytes(whole + b'{"sequence":6,"prev')
    ledger.append(path, [envelope(5)], TRUST, "prod")
    assert ledger.verify(path, TRUST).head
    assert path.read_bytes().startswith(whole)
    assert path.with_name("ledger.jsonl.torn").read_bytes() == b'{"sequence":6,"prev'


def test_many_at_once_make_one_chain(tmp_path: Path) -> None:
    path = tmp_path / "ledger.jsonl"
    threads = [threading.Thread(target=ledger.append, args=(path, [envelope(0), envelope(0)], TRUST, "prod")) for _ in range(8)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert len(ledger.verify(path, TRUST).records) == 16


def test_a_run_that_holds_it_is_waited_for_and_then_named(path: Path) -> None:
    import fcntl

    ticks = iter(range(100))
    with path.open() as held:
        fcntl.flock(held, fcntl.LOCK_EX)
        with pytest.raises(Busy, match=f"locked for more than 10 s by process {os.getpid()} of .+, started 20"):
            ledger.append(path, [envelope(5)], TRUST, "prod", clock=lambda: float(next(ticks)), sleep=lambda _: None)


def test_only_the_last_two_releases_of_a_service_are_recent() -> None:
    promoted = ["shop v1", "shop v2", "mail v9", "shop v3", "shop v3"]
    pairs = [each.split() for each in promoted]
    records: Any = [SimpleNamespace(service=name, release={"version": tag}, digest=f"of {tag}") for name, tag in pairs]
    recent = [tag for tag in ("v1", "v2", "v3", "v9") if way_back.is_recent(records, "shop", tag, f"of {tag}")]
    assert (recent, way_back.is_recent(records, "shop", "v2", "another")) == (["v2", "v3"], False)
