# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Count the rounds of key derivation that a store or a key demands. The library would work on them for hours. Pure."""

from __future__ import annotations

from itertools import pairwise

from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import der

_OCTETS = 0x04
_DEEPEST = 24


def demanded(data: bytes, depth: int = 0) -> int:
    """Return the sum of all counts in DER or BER, also inside its octet strings. Raise ``der.NotDer``."""
    data = der.definite(data)
    return _within(data, der.element(data, 0), depth)


def _within(data: bytes, outer: der.Element, depth: int) -> int:
    if depth > _DEEPEST:
        return 0
    if outer.tag == _OCTETS:
        try:
            return demanded(data[outer.start : outer.end], depth + 1)
        except der.NotDer:  # a salt, a digest, or encrypted content
            return 0
    fields = list(der.inside(data, outer)) if outer.tag & der.CONSTRUCTED else []
    # Each scheme writes its count right after its salt (RFC 7292, RFC 8018).
    counts = [count for salt, count in pairwise(fields) if (salt.tag, count.tag) == (_OCTETS, der.INTEGER)]
    own = sum(int.from_bytes(data[count.start : count.end], "big") for count in counts)
    return own + sum(_within(data, field, depth + 1) for field in fields)
