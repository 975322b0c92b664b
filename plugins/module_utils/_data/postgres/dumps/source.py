# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the format of a dump by its first bytes, and read it as SQL, without seeking."""

from __future__ import annotations

import gzip
import io
import zlib
from collections.abc import Generator
from functools import partial
from typing import IO, Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.programs import Programs

_HEAD = 512
_BLOCK = 1 << 16  # the size of a pipe; larger blocks are slower, because each gets fresh memory from the kernel
_GZIP = b"\x1f\x8b"
_ARCHIVES = {b"PGDMP": "custom", b"toc.dat\0": "tar"}
_PACKED = {b"\x28\xb5\x2f\xfd": "zstdcat", b"BZh": "bzcat", b"\xfd7zXZ": "xzcat", b"PK\x03\x04": "unzip -p", b"\x04\x22\x4d\x18": "lz4cat"}
_WRITE = "write a dump with: pg_dump --format=custom --file=FILE DATABASE"
_NEWER = "\nA newer pg_dump than this server's wrote the dump. Upgrade the server, or convert the dump with the newer program: pg_restore --file=dump.sql FILE"
_Stream = IO[bytes] | io.RawIOBase | io.BufferedIOBase


class _Again(io.RawIOBase):
    """A stream whose first bytes, which were already read, come again."""

    def __init__(self, head: bytes, rest: _Stream) -> None:
        self._head, self._rest = io.BytesIO(head), rest

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        piece = self._head.read(len(buffer)) or _read(self._rest, len(buffer))
        buffer[: len(piece)] = piece
        return len(piece)


def _read(stream: _Stream, size: int) -> bytes:
    try:
        return stream.read(size) or b""
    except (EOFError, OSError, zlib.error) as error:
        raise InvalidInput(f"the dump is damaged or cut off: {error}") from None


def recognize(stream: IO[bytes]) -> tuple[str, IO[bytes]]:
    """Return the format (plain, custom or tar) and the whole dump, unpacked if it was gzipped."""
    head = _read(stream, _HEAD)
    rest: _Stream = stream
    if head.startswith(_GZIP):
        rest = gzip.GzipFile(fileobj=_Again(head, stream))
        head = _read(rest, _HEAD)
    form = next((name for start, name in _ARCHIVES.items() if head.startswith(start)), "plain")
    if program := next((name for start, name in _PACKED.items() if head.startswith(start)), ""):
        raise InvalidInput(f"the dump is packed, but not with gzip; unpack it on its way: {program} FILE | ./slipway ENVIRONMENT load")
    if not head:
        raise InvalidInput(f"the file is empty; {_WRITE}")
    if form == "plain" and b"\0" in head:
        raise InvalidInput(f"the file is no dump of PostgreSQL, or is in UTF-16, as PowerShell's > writes it; {_WRITE}")
    return form, io.BufferedReader(_Again(head.removeprefix(b"\xef\xbb\xbf"), rest), _BLOCK)


def blocks(form: str, dump: IO[bytes], programs: Programs, privileges: bool = False) -> Generator[bytes, None, None]:
    """Yield a dump's SQL in large blocks. pg_restore converts an archive, and connects to no server for that."""
    if form == "plain":
        yield from iter(partial(dump.read, _BLOCK), b"")
        return
    without = ["--no-owner", "--no-tablespaces", *([] if privileges else ["--no-privileges"])]
    argv = ["pg_restore", f"--format={form}", *without, "--file=-"]
    try:
        with programs.output("pg_restore", argv, iter(partial(dump.read, _BLOCK), b"")) as sql:
            yield from iter(partial(sql.read, _BLOCK), b"")
    except CommandFailed as error:
        raise CommandFailed(error.message + (_NEWER if "unsupported version" in error.message else "")) from None
