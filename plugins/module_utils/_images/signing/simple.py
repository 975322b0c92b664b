# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The payload that cosign 1 and 2 sign: "simple signing" of containers/image (containers-signature(5), "JSON data format").

The signature covers exactly these bytes. They begin with a brace, while the encoding of an envelope begins with ``DSSEv1``, so a signature
of one can't pass for a signature of the other.
"""

from __future__ import annotations

import json
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import STATEMENT, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest

TYPE = "application/vnd.dev.cosign.simplesigning.v1+json"
_KIND = "cosign container image signature"


@dataclass(frozen=True)
class Claim:
    """The digest of the signed image, and the name (registry/repository) that the signer used."""

    name: str
    digest: Digest


def encode(claim: Claim) -> bytes:
    """Return the same bytes that cosign writes for the same image."""
    critical = {"identity": {"docker-reference": claim.name}, "image": {"docker-manifest-digest": str(claim.digest)}, "type": _KIND}
    return json.dumps({"critical": critical, "optional": None}, separators=(",", ":")).encode()


def decode(data: bytes) -> Claim:
    """Parse a payload. Raise ``InvalidInput``."""
    value = read_json(data, "the payload", STATEMENT)
    try:
        critical = value["critical"]
        kind, name, digest = critical["type"], critical["identity"]["docker-reference"], critical["image"]["docker-manifest-digest"]
    except (KeyError, TypeError) as error:
        raise InvalidInput(f"the payload is not that of a container signature: {type(error).__name__} {error}") from None
    if kind != _KIND:
        raise InvalidInput(f"the payload has the type {kind!r} instead of {_KIND!r}")
    return Claim(str(name), Digest.parse(str(digest)))
