# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Attach a description to its image as an OCI referrer, which every copy of the image takes along, and fetch it by its hash.

Anybody who may write to the registry can attach one, so only a hash from a signed statement selects it.
"""

from __future__ import annotations

import base64
import io
import posixpath
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import PurePosixPath
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import DESCRIPTION, check_size, read_json, size_text
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names, overflow, referrers
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor, canonical
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.spec_store import ServiceSpec
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import Entry

FORMAT = stored.Format("attached description")
TYPE = "application/vnd.slipway.description.v1+json"
_MARK = "dev.slipway.description"


@dataclass(frozen=True)
class Bundle:
    """A description, and the digest of each image that it names by tag."""

    description: ServiceSpec
    images: Mapping[str, str]

    @classmethod
    def of(cls, entry: Entry, description: ServiceSpec) -> Bundle:
        return cls(description, {name: reference.partition("@")[2] for name, reference in entry.imported.items()})

    @property
    def content(self) -> bytes:
        files = {name: base64.b64encode(data).decode() for name, data in self.description.files.items()}
        return canonical({stored.FIELD: FORMAT.version, "score": self.description.score, "files": files, "images": dict(self.images)})

    @property
    def hash(self) -> str:
        return str(Digest.of(self.content))


def attach(registry: Registry, repository: str, digest: str, bundle: Bundle, check_mode: bool) -> bool:
    """Return whether the image lacked the description."""
    check_size(bundle.content, f"the service spec of {repository}", DESCRIPTION)
    if _find(registry, repository, digest, bundle.hash):
        return False
    if not check_mode:
        subject = registry.manifest(repository, digest).descriptor
        overflow.attach(registry, repository, subject, referrers.Artifact(TYPE, bundle.content, {_MARK: bundle.hash}))
    return True


def fetch(registry: Registry, repository: str, digest: str, signed: str) -> Bundle:
    """Return the description with the hash ``signed``. Raise if it is missing, differs from its hash, or is not safe to unpack."""
    layer = _find(registry, repository, digest, signed)
    if layer is None:
        raise NotFound("it is not attached to the image")
    if layer.size > DESCRIPTION.size:
        raise Conflict(f"it is larger than the limit of {size_text(DESCRIPTION.size)}")
    content = io.BytesIO()
    registry.read_blob(repository, layer, content)  # compares the content with its digest
    return decode(content.getvalue())


def decode(content: bytes) -> Bundle:
    value: Any = read_json(content, "it", DESCRIPTION)
    try:
        value = FORMAT.open(value, value.get(stored.FIELD), "it")
        files = {name: base64.b64decode(data, validate=True) for name, data in value["files"].items()}
        found = Bundle(ServiceSpec(value["score"], files), {name: str(Digest.parse(digest)) for name, digest in value["images"].items()})
        if found.description.score not in files or "/" in found.description.score or not found.description.score.endswith((".yaml", ".yml")):
            raise Conflict("it has no score.yaml")
    except (ValueError, KeyError, TypeError, AttributeError):
        raise Conflict("it is not a service spec") from None
    paths = {name: PurePosixPath(posixpath.normpath(name)) for name in files}
    folders = {folder for path in paths.values() for folder in path.parents}
    for name, path in paths.items():
        if path.is_absolute() or ".." in path.parts or path in folders or "\0" in name or any(len(part.encode(errors="replace")) > 255 for part in path.parts):
            raise Conflict(f"it names {name[:200]!r}, which is no file in the folder of the service")
    return found


def _find(registry: Registry, repository: str, digest: str, signed: str) -> Descriptor | None:
    for listed in referrers.referrers(registry, repository, Digest.parse(digest)):
        # Some registries list neither the annotations nor the type of a referrer.
        if listed.annotations.get(_MARK) == signed or (not listed.annotations and listed.artifact_type in (None, "", names.EMPTY, TYPE)):
            try:
                layers = [Descriptor.from_json(layer) for layer in registry.manifest(repository, str(listed.digest)).json["layers"]]
            except (NotFound, ValueError, KeyError, TypeError):
                continue
            if found := next((layer for layer in layers if str(layer.digest) == signed), None):
                return found
    return None
