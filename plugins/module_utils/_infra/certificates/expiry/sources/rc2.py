# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decrypt RC2 in CBC mode (RFC 2268), for old key stores, because OpenSSL 3 supports it only with its legacy provider. Pure."""

from __future__ import annotations

import struct

_TABLE = bytes.fromhex(
    "d978f9c419ddb5ed28e9fd794aa0d89dc67e37832b76538e624c6488448bfba2179a59f587b34f1361456d8d09817d32bd8f40eb86b77b0bf09521225c6b4e82"
    "54d66593ce60b21c7356c014a78cf1dc1275ca1f3bbee4d1423dd430a33cb6266fbf0eda4669075727f21d9bbc944303f811c7f690ef3ee706c3d52fc8661ed7"
    "08e8eade8052eef784aa72ac354d6a2a961ad2715a1549744b9fd05e0418a4ecc2e0416e0f51cbcc2491af50a1f47039997c3a8523b8b47afc02365b25559731"
    "2d5dfa98e38a92ae05df2910676cbac9d300e6cfe19ea82c6316013f58e289a90d38341bab33ffb0bb480c5fb9b1cd2ec5f3db47e5a59c770aa62068fe7fc1ad"
)
_MASHED = (44, 20)  # the subkeys after which the words are mashed


def decrypted(key: bytes, initial: bytes, data: bytes) -> bytes:
    """Decrypt ``data``, and keep its padding. All bits of the key count. Raise ``ValueError`` for an incomplete block."""
    if len(data) % 8 or len(initial) != 8:
        raise ValueError("its length is not a multiple of the block size")
    subkeys, before, clear = _subkeys(key), initial, bytearray()
    for at in range(0, len(data), 8):
        block = data[at : at + 8]
        clear += bytes(left ^ right for left, right in zip(_block(subkeys, block), before, strict=True))
        before = block
    return bytes(clear)


def _subkeys(key: bytes) -> tuple[int, ...]:
    size = len(key)
    made = bytearray(key) + bytes(128 - size)
    for at in range(size, 128):
        made[at] = _TABLE[(made[at - 1] + made[at - size]) & 0xFF]
    made[128 - size] = _TABLE[made[128 - size]]
    for at in range(127 - size, -1, -1):
        made[at] = _TABLE[made[at + 1] ^ made[at + size]]
    return struct.unpack("<64H", made)


def _block(subkeys: tuple[int, ...], block: bytes) -> bytes:
    a, b, c, d = struct.unpack("<4H", block)
    for at in range(60, -1, -4):
        # Rotate each word back by its own number of bits, and subtract its subkey and the contribution of the other three.
        d = ((d >> 5 | d << 11) - subkeys[at + 3] - (c & b) - (~c & a)) & 0xFFFF
        c = ((c >> 3 | c << 13) - subkeys[at + 2] - (b & a) - (~b & d)) & 0xFFFF
        b = ((b >> 2 | b << 14) - subkeys[at + 1] - (a & d) - (~a & c)) & 0xFFFF
        a = ((a >> 1 | a << 15) - subkeys[at] - (d & c) - (~d & b)) & 0xFFFF
        if at in _MASHED:
            d = (d - subkeys[c & 63]) & 0xFFFF
            c = (c - subkeys[b & 63]) & 0xFFFF
            b = (b - subkeys[a & 63]) & 0xFFFF
            a = (a - subkeys[d & 63]) & 0xFFFF
    return struct.pack("<4H", a, b, c, d)
