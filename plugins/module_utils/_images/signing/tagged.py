# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Signatures of cosign 1 and 2: layers of the manifest tagged ``sha256-<hex>.sig``, each with its signature as annotation."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names, tagging
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor, canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Manifest, Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import simple
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import encode64

SIGNATURE = "dev.cosignproject.cosign/signature"
_EPOCH = "0001-01-01T00:00:00Z"  # cosign writes this time as well, so that equal signatures give equal manifests


def add(registry: Registry, repository: str, tag: str, payload: bytes, signature: bytes) -> None:
    """Add a signature to the manifest behind a tag."""
    layer = Descriptor(simple.TYPE, Digest.of(payload), len(payload), {SIGNATURE: encode64(signature)}).to_json()
    _upload(registry, repository, payload)

    def added(current: Manifest | None) -> bytes | None:
        layers = _layers(current, registry, repository, tag)
        return None if layer in layers else _manifest(registry, repository, [*layers, layer])

    tagging.amend(registry, repository, tag, added, names.MANIFEST)
    tagging.wait_until_listed(registry, repository, tag)


def _layers(current: Manifest | None, registry: Registry, repository: str, tag: str) -> list[dict[str, Any]]:
    if current is None:
        return []
    if current.descriptor.media_type not in (names.MANIFEST, names.DOCKER_MANIFEST):
        raise Conflict(f"{repository}:{tag} holds no signatures but {current.descriptor.media_type}; use the form bundle", host=registry.host)
    layers: list[dict[str, Any]] = current.json.get("layers") or []
    return layers


def _manifest(registry: Registry, repository: str, layers: list[dict[str, Any]]) -> bytes:
    """Return the manifest of these signatures, after storing its configuration."""
    config = {
        "architecture": "",
        "config": {},
        "created": _EPOCH,
        "history": [{"created": _EPOCH} for _ in layers],
        "os": "",
        "rootfs": {"type": "layers", "diff_ids": [layer["digest"] for layer in layers]},
    }
    body = canonical(config)
    manifest = {
        "schemaVersion": 2,
        "mediaType": names.MANIFEST,
        "config": Descriptor(names.CONFIG, _upload(registry, repository, body), len(body)).to_json(),
        "layers": layers,
    }
    return canonical(manifest)


def _upload(registry: Registry, repository: str, content: bytes) -> Digest:
    digest = Digest.of(content)
    if not registry.has_blob(repository, digest):
        registry.upload_blob(repository, digest, content)
    return digest
