# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare and merge the signatures that cosign stores under the same tag at the source and at the destination.

A manifest behind ``sha256-<hex>.sig`` (or ``.att``) is not signed itself. Each layer is a payload with its signature as annotation, so two
signatures of the same payload are two layers with the same digest. cosign adds a signature by appending a layer, and so does ``join``.
"""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor, canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Manifest

_PAYLOADS = ("application/vnd.dev.cosign.simplesigning.v1+json", "application/vnd.dsse.envelope.v1+json")
_PARTS = {"schemaVersion", "mediaType", "config", "layers"}


def entries(manifest: Manifest) -> frozenset[bytes]:
    """Return the entries behind the tag: the layers with their annotations, or the manifests of an index."""
    value = manifest.json
    return frozenset(canonical(one) for one in value.get("manifests") or value.get("layers") or ())


def can_be_joined(manifest: Manifest) -> bool:
    """Tell whether this is a manifest of signatures or attestations as cosign writes it, without additions."""
    value = manifest.json
    if manifest.descriptor.media_type not in (names.MANIFEST, names.DOCKER_MANIFEST) or not set(value) <= _PARTS:
        return False
    return bool(value["layers"]) and all(layer["mediaType"] in _PAYLOADS for layer in value["layers"])


def join(there: Manifest, config: bytes, brought: Manifest) -> tuple[Manifest, bytes] | None:
    """Append the source's additional layers to the destination's manifest and configuration. Return both.

    Return None if the configuration is not one of cosign's.
    """
    held = entries(there)
    value, more = there.json, [layer for layer in brought.json["layers"] if canonical(layer) not in held]
    described = _with_layers(config, len(value["layers"]), more)
    if described is None:
        return None
    value["config"] = {**value["config"], "digest": str(Digest.of(described)), "size": len(described)}
    value["layers"] += more
    body = canonical(value)
    return Manifest(Descriptor(there.descriptor.media_type, Digest.of(body), len(body)), body), described


def _with_layers(config: bytes, count: int, more: list[dict[str, Any]]) -> bytes | None:
    try:
        value = read_json(config, "the configuration")
        there = value["rootfs"]["diff_ids"]
        if len(there) != count:
            return None
        # Payloads are not compressed, so the diff_id of a layer is its digest.
        value["rootfs"]["diff_ids"] = [*there, *(layer["digest"] for layer in more)]
        if "history" in value:
            value["history"] = [*value["history"], *({"created": "0001-01-01T00:00:00Z"} for _ in more)]
    except (ValueError, KeyError, TypeError):
        return None
    return canonical(value)
