# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the architecture of a program, and whether this machine runs programs of an architecture (elf(5))."""

from __future__ import annotations

import errno
import struct
import subprocess
import tempfile
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.platforms import AMD64, ARM64

_MAGIC = b"\x7fELF"
_MACHINE_FIELD = slice(18, 20)
_MACHINES = {AMD64: 62, ARM64: 183}
_EXIT_WITH_ZERO = {AMD64: "b83c00000031ff0f05", ARM64: "000080d2a80b80d2010000d4"}
_ADDRESS, _HEADER_SIZE, _SEGMENT_SIZE = 0x400000, 64, 56


def architecture_of(file: Path) -> str:
    """Return amd64 or arm64; "" for any other file."""
    with file.open("rb") as content:
        header = content.read(_MACHINE_FIELD.stop)
    machine = int.from_bytes(header[_MACHINE_FIELD], "little") if header.startswith(_MAGIC) else 0
    return next((name for name, number in _MACHINES.items() if number == machine), "")


def smallest_program(architecture: str) -> bytes:
    """Return a program that only ends."""
    code, start = bytes.fromhex(_EXIT_WITH_ZERO[architecture]), _HEADER_SIZE + _SEGMENT_SIZE
    identity = _MAGIC + b"\2\1\1"  # 64 bits, little-endian, version 1
    header = struct.pack("<16sHHIQQ", identity, 2, _MACHINES[architecture], 1, _ADDRESS + start, _HEADER_SIZE)
    header += struct.pack("<QIHHH6x", 0, 0, _HEADER_SIZE, _SEGMENT_SIZE, 1)
    segment = struct.pack("<IIQQQQQQ", 1, 5, 0, _ADDRESS, _ADDRESS, start + len(code), start + len(code), 0x10000)
    return header + segment + code


def is_refused(architecture: str) -> bool:
    """Try such a program. A container does not see the list of emulators, although they work in it."""
    with tempfile.TemporaryDirectory() as folder:
        program = Path(folder, "probe")
        program.write_bytes(smallest_program(architecture))
        program.chmod(0o700)
        try:
            subprocess.run([program], capture_output=True, check=False)
        except OSError as error:  # others, such as that of a folder with noexec, tell nothing
            return error.errno == errno.ENOEXEC
    return False
