# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ledger of an environment: a line for each promotion, chained by hashes so that no line can be changed or left out.

``.slipway/<environment>/ledger.jsonl``, lines of canonical JSON:

    {"sequence": 1, "previous": "", "envelope": {DSSE}, "hash": "<SHA-256, hex>"}

``hash`` covers the line without ``hash`` itself; ``previous`` is the hash of the previous line. The envelope contains the signed ``promoted`` statement,
which is also attached to the digest in the registry. This reveals lines that were cut off at the end. Later versions of the format add a field
``format`` to the line.

The order of the lines is the order of the promotions, whatever their times are, because clocks are corrected and two machines never agree. If a line
is dated before an earlier one, its signed content must prove that it belongs in this place. Newer records sign their ``place``, the line's ``sequence`` and
``previous``, so nobody without a key can chain them anew.
"""

from __future__ import annotations

import hashlib
import io
import os
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime
from pathlib import Path
from typing import IO, Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files, lock, stored, timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, SlipwayError, Untrusted
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import RECORD, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import dsse
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import statement as in_toto

FORMAT = stored.Format("ledger")
_LOCK_SECONDS = 10.0
_RECENT = 100  # lines


@dataclass(frozen=True)
class Line:
    """A line with a valid hash. ``envelope`` is as it was signed: the payload in it is unchanged byte for byte."""

    sequence: int
    hash: str
    envelope: Mapping[str, Any]
    encoded: bytes = field(default=b"", repr=False)


@dataclass(frozen=True)
class Record:
    """A line with a valid hash and a trusted signature. ``time``: when it was written, but never later than the next line, even if its own clock said so."""

    sequence: int
    hash: str
    statement: in_toto.Statement
    signer: str
    time: datetime
    envelope: Mapping[str, Any] = field(default_factory=dict, repr=False)

    @property
    def text(self) -> bytes:
        """The statement, the same for each signature of it."""
        return in_toto.encode(self.statement)

    @property
    def place(self) -> Mapping[str, Any]:
        """The signed ``sequence`` and ``previous``; empty if the record has no ``place``."""
        return self.statement.predicate.get("place") or {}

    @property
    def image(self) -> Reference:
        return Reference.parse(str(self.statement.predicate["after"]["reference"]))

    @property
    def digest(self) -> str:
        return str(self.statement.subjects[0].digest)

    @property
    def service(self) -> str:
        return str(self.statement.predicate["after"].get("service", ""))

    @property
    def release(self) -> dict[str, str]:
        """The release that the service's next record names as its predecessor."""
        return {"version": str(self.statement.predicate["after"].get("version", "")), "digest": self.digest}

    @property
    def replaced(self) -> Mapping[str, Any]:
        """The previous release; empty for a service's first record, which can only name the digest that the cluster ran."""
        before: Mapping[str, Any] = self.statement.predicate["before"]
        return before if "version" in before else {}


@dataclass(frozen=True)
class Verified:
    """The valid records before the first invalid line. ``line``: its number, counted from 1, or 0 if all are valid; ``problem``: its mistake."""

    records: tuple[Record, ...]
    line: int = 0
    problem: str = ""
    torn: bool = False  # the last line is incomplete, because a run was interrupted while writing
    data: bytes = field(default=b"", repr=False, compare=False)  # the ledger, if all of its lines are valid
    untrusted: bool = False  # the invalid line is signed by a key that the policy does not name

    @property
    def head(self) -> str:
        """The hash of the last line; empty for a ledger without lines."""
        return self.records[-1].hash if self.records else ""


def append(
    path: Path,
    envelopes: Sequence[bytes],
    trust: dsse.Trust,
    environment: str,
    clock: Callable[[], float] = time.monotonic,
    sleep: Callable[[float], None] = time.sleep,
    publish: Callable[[bytes, Record], None] | None = None,
) -> tuple[Record, ...]:
    """Write a line for each DSSE envelope, all or none. Raise ``Conflict`` and add nothing if ``verify`` would reject the result.

    ``publish`` gets the whole ledger and its last record before the file does.
    """
    files.make_private_folder(path.parent)
    with os.fdopen(os.open(path, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600), "r+b") as handle:
        lock.acquire(handle, path, seconds=_LOCK_SECONDS, clock=clock, sleep=sleep)
        data = handle.read()
        whole = data[: data.rfind(b"\n") + 1]
        lines, _ = chain(whole, path)
        fresh = _following(lines, (read_json(envelope, "the record", RECORD) for envelope in envelopes))
        after = check(whole + fresh, path, trust, environment)
        if after.problem:
            remedy = ". Restore it from a backup" if after.line <= whole.count(b"\n") else ""
            raise Conflict(f"{path}, line {after.line}: {after.problem}; nothing was added{remedy}", ledger=str(path), line=after.line)
        if publish:
            publish(whole + fresh, after.records[-1])
        if len(whole) < len(data):  # an interrupted run left an incomplete line, which it never reported as done
            files.write(path.with_name(f"{path.name}.torn"), data[len(whole) :])
        _write(handle, len(whole), fresh)
    _sync_folder(path.parent)
    return after.records[len(lines) :]


def chain(data: bytes, path: Path) -> tuple[list[Line], str]:
    """Return the valid lines, and the problem of the line after them (empty if there is none).

    Raise ``Conflict`` if a newer release wrote a line: it may be valid, but this release can't verify it.
    """
    lines: list[Line] = []
    for raw in io.BytesIO(data):
        before = lines[-1] if lines else Line(0, "", {})
        try:
            value = read_json(raw, "it", RECORD)
            value = FORMAT.open(value, value.get(stored.FIELD), f"{path}, line {len(lines) + 1}")
            line = _line(int(value["sequence"]), value["previous"], value["envelope"])
            held = value["hash"]
        except (ValueError, KeyError, TypeError, AttributeError):
            return lines, "it is not a line of a ledger" if raw.endswith(b"\n") else "it is incomplete, because a run was interrupted; record its plan again"
        if held != line.hash:
            return lines, "its content was changed: its hash does not match"
        if value["previous"] != before.hash or line.sequence != before.sequence + 1:
            return lines, "it does not follow the previous line: a line was removed, added or moved"
        if raw != line.encoded:
            return lines, "its format differs from that of a ledger"
        lines.append(line)
    return lines, ""


def verify(path: Path, trust: dsse.Trust, environment: str = "") -> Verified:
    """Verify the chain and every signature, offline. A missing ledger has no lines; an unreadable one raises ``SlipwayError``."""
    return check(read(path), path, trust, environment)


def read(path: Path) -> bytes:
    try:
        return path.read_bytes()
    except FileNotFoundError:
        return b""
    except OSError as error:
        raise SlipwayError(f"the ledger {path} cannot be read: {error.strerror}", ledger=str(path)) from error


def encode(records: Iterable[Record]) -> bytes:
    """Return the ledger that has these records in this order."""
    return _following([], (record.envelope for record in records))


def place_after(records: Sequence[Record], envelopes: Sequence[bytes]) -> dict[str, Any]:
    """Return the ``place`` of the record that will follow these records and envelopes."""
    last = Line(len(records), records[-1].hash if records else "", {})
    for envelope in envelopes:
        last = _line(last.sequence + 1, last.hash, read_json(envelope, "the record", RECORD))
    return {"sequence": last.sequence + 1, "previous": last.hash}


def repositories(data: bytes) -> set[str]:
    """Return the repositories that the last lines of an unverified ledger name. Use them only to look for more."""
    found = set()
    for raw in data.rsplit(b"\n", _RECENT)[-_RECENT:]:
        with suppress(SlipwayError, ValueError, KeyError, TypeError):
            said = read_json(dsse.decode64(read_json(raw, "it", RECORD)["envelope"]["payload"], "it"), "it", RECORD)
            name = str(said["predicate"]["after"]["reference"]).partition("@")[0]
            if name not in found and Reference.parse(name):
                found.add(name)
    return found


def check(data: bytes, path: Path, trust: dsse.Trust, environment: str) -> Verified:
    """Verify the content of a ledger, as ``verify`` does."""
    lines, problem = chain(data, path)
    records: list[Record] = []
    past = _Past()
    for line in lines:
        try:
            record = opened(line, trust, environment)
            past.take(record)
        except SlipwayError as error:
            return Verified(_dated(records), line.sequence, error.message, untrusted=isinstance(error, Untrusted))
        records.append(record)
    torn = bool(problem) and not data.endswith(b"\n") and data.count(b"\n") == len(lines)
    return Verified(_dated(records), len(lines) + 1 if problem else 0, problem, torn, b"" if problem else data)


@dataclass
class _Past:
    """The previous lines. If a line is older than one of them, its date no longer proves that it was not moved here later."""

    head: str = ""
    newest: datetime | None = None
    plans: set[tuple[str, str]] = field(default_factory=set)
    releases: dict[str, dict[str, str]] = field(default_factory=dict)
    followed: bool = True  # each line names the previous release of its service

    def take(self, record: Record) -> None:
        """Add a record. Raise ``Conflict`` if somebody without a key could have put the lines in this order."""
        if record.place and (record.place.get("sequence"), record.place.get("previous")) != (record.sequence, self.head):
            raise Conflict(f"it was signed as line {record.place.get('sequence')} after other lines than these: a line was copied, removed or moved")
        plan = (record.service, str(record.statement.predicate["plan"]))
        self.followed = self.followed and record.replaced == self.releases.get(record.service, {})
        if not record.place and self.newest and record.time < self.newest and (plan in self.plans or not self.followed):
            raise Conflict("it is older than a previous line, and its signed content does not follow either: a line was copied, removed or moved")
        self.newest = max(self.newest or record.time, record.time)
        self.head = record.hash
        self.plans.add(plan)
        self.releases[record.service] = record.release


def _dated(records: Sequence[Record]) -> tuple[Record, ...]:
    """Return the records with increasing times. Later lines correct the time of a line whose clock was ahead."""
    found: list[Record] = []
    for record in reversed(records):
        found.append(replace(record, time=min(record.time, found[-1].time)) if found else record)
    return tuple(reversed(found))


def opened(line: Line, trust: dsse.Trust, environment: str) -> Record:
    """Verify the signature and the statement of a line, but not its place."""
    signed = dsse.check(dsse.parse(line.envelope), trust)
    statement = in_toto.decode(signed.payload, signed.payload_type)
    if attestations.type_of(statement.predicate_type) != "promoted" or len(statement.subjects) != 1:
        raise Conflict(
            f"it has an attestation of type {statement.predicate_type} about {len(statement.subjects)} digests; a ledger has promotions of one digest each"
        )
    said = statement.predicate
    attestations.check("promoted", said)
    if said.get("by") != signed.signer:
        raise Conflict(f"it claims to be by {said.get('by')!r}, but is signed by {signed.signer!r}")
    if environment and said.get("environment") != environment:
        raise Conflict(f"it is about {said.get('environment')!r}; this is the ledger of {environment!r}")
    return Record(line.sequence, line.hash, statement, signed.signer, timestamps.parse(said.get("time")), line.envelope)


def _following(lines: Sequence[Line], envelopes: Iterable[Mapping[str, Any]]) -> bytes:
    """Encode the lines for these envelopes."""
    before, encoded = lines[-1] if lines else Line(0, "", {}), []
    for envelope in envelopes:
        line = _line(before.sequence + 1, before.hash, envelope)
        encoded.append(line.encoded)
        before = line
    return b"".join(encoded)


def _line(sequence: int, previous: str, envelope: Mapping[str, Any]) -> Line:
    """Encode the envelope only once, because that takes most of the time: canonical JSON has ``hash`` between it and the other fields."""
    first, rest = canonical({"envelope": envelope})[:-1], canonical({"previous": previous, "sequence": sequence})[1:]
    digest = hashlib.sha256(first + b"," + rest).hexdigest()
    return Line(sequence, digest, envelope, first + f',"hash":"{digest}",'.encode() + rest + b"\n")


def _write(handle: IO[bytes], position: int, data: bytes) -> None:
    handle.seek(position)
    handle.truncate()
    handle.write(data)
    handle.flush()
    os.fsync(handle.fileno())


def _sync_folder(folder: Path) -> None:
    """Flush the folder, because a new file's name is not on the disk before that."""
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
