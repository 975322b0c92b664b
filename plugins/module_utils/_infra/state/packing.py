# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compress the manifests of a release into pieces that fit into Secrets."""

from __future__ import annotations

import gzip
import io
import json
import zlib
from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import RELEASE, check_size, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

PIECE = 1 << 20  # maximum size of a Secret's data in bytes: MaxSecretSize in k8s.io/kubernetes/pkg/apis/core/types.go


def pack(manifests: Sequence[Object], where: str) -> list[bytes]:
    """Compress manifests into pieces, usually one. Raise ``InvalidInput`` if ``unpack`` would reject them."""
    text = json.dumps(list(manifests), separators=(",", ":")).encode()
    check_size(text, where, RELEASE)
    content = gzip.compress(text, mtime=0)
    return [content[start : start + PIECE] for start in range(0, len(content), PIECE)]


def unpack(pieces: Sequence[bytes]) -> tuple[Object, ...] | None:
    """Return the manifests, or None if a piece is missing or damaged."""
    try:
        with gzip.GzipFile(fileobj=io.BytesIO(b"".join(pieces))) as packed:
            return tuple(read_json(packed.read(RELEASE.size + 1), "the release", RELEASE))
    except (OSError, EOFError, zlib.error, ValueError, TypeError):
        return None
