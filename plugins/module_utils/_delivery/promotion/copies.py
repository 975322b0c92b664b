# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and write the two copies of a ledger that all machines reach. Both have the bytes of the file, in pieces that never change once they are full.

The cluster has a document of the group ``ledger`` for each piece. The registry has an artifact with a layer for each piece, beside the image of the last
record. Its tag, ``ledger-<environment>-<lines>-<hash>``, never moves, because many registries forbid that. Nothing here trusts the content.
"""

from __future__ import annotations

import gzip
import hashlib
import io
import re
import zlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names, tagging
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor, canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

GROUP = "ledger"
TAG = "ledger-"
_TYPE = "application/vnd.slipway.ledger.v1+gzip"
_LINES = 200  # per piece
_NO_CONFIGURATION = b"{}"


@dataclass(frozen=True)
class Copy:
    """``where``: its place, and ``remedy``: how to give it up; both for messages."""

    data: bytes
    where: str
    remedy: str


def from_cluster(store: Store) -> Copy:
    labels = f"slipway.platform/document-environment={store.environment},slipway.platform/document-group={GROUP}"
    data = b"".join(piece.content for piece in store.read(GROUP))
    return Copy(data, f"the cluster's copy of the ledger of {store.environment}", f"run kubectl delete secret -n {store.namespace} -l {labels}")


def to_cluster(store: Store, data: bytes) -> None:
    """Write the pieces in their order, so that an interrupted run leaves the beginning of the ledger. Raise ``Conflict`` if that would drop a line."""
    seen = {piece.name: piece for piece in store.read(GROUP)}
    if not data.startswith(b"".join(piece.content for piece in seen.values())):
        raise Conflict(f"another run has just added to the ledger of {store.environment}; repeat this command")
    for number, piece in enumerate(_pieces(data)):
        store.write(GROUP, f"{number:06}", piece, seen.get(f"{number:06}"))


def newest(tags: Mapping[str, Sequence[str]], environment: str) -> set[tuple[str, str]]:
    """Return repository and tag of the longest copies, from the tags of each repository. There are several only if two runs recorded at once."""
    form = re.compile(rf"{TAG}{re.escape(environment)}-([0-9]{{1,9}})-[0-9a-f]{{12}}")
    found = [(int(match[1]), repository, tag) for repository, listed in tags.items() for tag in listed if (match := form.fullmatch(tag))]
    most = max((lines for lines, _, _ in found), default=0)
    return {(repository, tag) for lines, repository, tag in found if lines == most}


def from_registry(registry: Registry, repository: str, tag: str, environment: str) -> Copy:
    """Raise ``Conflict`` if the artifact is not the one that its tag names."""
    where, remedy = f"the registry's copy of the ledger of {environment}", f"delete {registry.host}/{repository}:{tag}"
    manifest, data = registry.manifest(repository, tag), b""
    try:
        for layer in map(Descriptor.from_json, manifest.json["layers"]):
            data += _unpack(registry, repository, layer, KEPT.size - len(data))
    except (NotFound, InvalidInput, OSError, EOFError, zlib.error, ValueError, KeyError, TypeError):
        data = b""
    if not data or _tag(environment, data) != tag:
        raise Conflict(f"{where} is damaged: its content does not match its tag. To restore it from the other copies, {remedy}")
    return Copy(data, where, remedy)


def to_registry(registry: Registry, repository: str, environment: str, data: bytes) -> None:
    layers = [_upload(registry, repository, _TYPE, gzip.compress(piece, mtime=0)) for piece in _pieces(data)]
    configuration = _upload(registry, repository, names.EMPTY, _NO_CONFIGURATION)
    manifest = {"schemaVersion": 2, "mediaType": names.MANIFEST, "artifactType": _TYPE, "config": configuration, "layers": layers}
    tagging.put(registry, repository, _tag(environment, data), canonical(manifest), names.MANIFEST)


def _tag(environment: str, data: bytes) -> str:
    return f"{TAG}{environment}-{len(data.splitlines())}-{hashlib.sha256(data).hexdigest()[:12]}"


def _pieces(data: bytes) -> Iterable[bytes]:
    lines = data.splitlines(keepends=True)
    return (b"".join(lines[start : start + _LINES]) for start in range(0, len(lines), _LINES))


def _upload(registry: Registry, repository: str, media_type: str, content: bytes) -> dict[str, object]:
    described = Descriptor(media_type, Digest.of(content), len(content))
    if not registry.has_blob(repository, described.digest):
        registry.upload_blob(repository, described.digest, content)
    return described.to_json()


def _unpack(registry: Registry, repository: str, layer: Descriptor, most: int) -> bytes:
    if layer.size > most:
        raise ValueError("too large")
    packed = io.BytesIO()
    registry.read_blob(repository, layer, packed)
    with gzip.GzipFile(fileobj=io.BytesIO(packed.getvalue())) as unpacked:
        return unpacked.read(most)
