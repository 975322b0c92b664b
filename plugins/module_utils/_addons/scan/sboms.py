# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Get the SBOMs of an image: those that Slipway has attached, or else new ones from its layers."""

from __future__ import annotations

import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from io import BytesIO
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import ATTACHMENTS, CONFIG, STATEMENT, Limit, read_json, size_text
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names, referrers
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor, Layout
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Manifest, Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import packed, sbom

_ARCHITECTURES = ("amd64", "arm64")
_CREATED = "1970-01-01T00:00:00Z"  # the same image gives the same SBOM


@dataclass(frozen=True)
class Sbom:
    """``subject``: the manifest that it describes. ``attached``: whether the registry has it."""

    subject: Descriptor
    content: bytes
    attached: bool


@dataclass(frozen=True)
class Source:
    """A repository, and the folders for the SBOMs of its images."""

    registry: Registry
    repository: str
    cache: Path
    scratch: Path
    ticker: Ticker


def of(source: Source, image: Manifest) -> Iterator[Sbom]:
    """Yield at least one SBOM for each platform. All attached ones count, so nobody can hide a package by attaching another."""
    for manifest in _platforms(source, image):
        attached = list(_attached(source, manifest))
        yield from (Sbom(manifest.descriptor, content, True) for content in attached)
        if not attached:
            yield Sbom(manifest.descriptor, _created(source, manifest), False)


def attach(source: Source, made: Sbom) -> None:
    referrers.attach(source.registry, source.repository, made.subject, referrers.Artifact(names.SPDX, made.content, sbom.MARK))


def _platforms(source: Source, image: Manifest) -> list[Manifest]:
    if "manifests" not in image.json:
        return [image]
    linux = [each for each in image.json["manifests"] if (each.get("platform") or {}).get("os", "linux") == "linux"]
    chosen = [each for each in linux if (each.get("platform") or {}).get("architecture") in _ARCHITECTURES] or linux
    if not chosen:
        raise InvalidInput("its index lists no image for Linux")
    return [source.registry.manifest(source.repository, str(Descriptor.from_json(each).digest), each["mediaType"]) for each in chosen]


def _attached(source: Source, image: Manifest) -> Iterator[bytes]:
    listed = referrers.referrers(source.registry, source.repository, image.digest, names.SPDX)
    if len(listed) > ATTACHMENTS.most:
        raise InvalidInput(f"it has more than {ATTACHMENTS.most} SBOMs: {ATTACHMENTS.advice}")
    for each in sorted(listed, key=lambda each: each.digest):
        manifest = source.registry.find(source.repository, str(each.digest))
        if manifest and sbom.MARK.items() <= manifest.annotations.items():
            yield _blob(source, Descriptor.from_json(manifest.json["layers"][0]), STATEMENT)


def _blob(source: Source, described: Descriptor, limit: Limit) -> bytes:
    if described.size > limit.size:
        raise InvalidInput(f"{described.digest} is larger than {size_text(limit.size)}: {limit.advice}")
    content = BytesIO()
    source.registry.read_blob(source.repository, described, content)
    return content.getvalue()


def _created(source: Source, image: Manifest) -> bytes:
    """Return a new SBOM. This machine keeps it, since not every registry takes it."""
    name = source.repository.rpartition("/")[2]

    def fill(folder: Path) -> None:
        syft = fetch.program("syft", source.cache, source.ticker)
        with source.ticker.during(f"creating the SBOM of {source.repository}"), tempfile.TemporaryDirectory(dir=source.scratch) as work:
            (folder / "sbom.json").write_bytes(sbom.scan_whole(_pulled(source, image, Path(work, "image")), name, str(image.digest), _CREATED, syft))

    inputs = {"sbom": f"{name}@{image.digest}", "syft": fetch.version("syft"), **sbom.MARK}
    return (packed.keep(source.cache, inputs, fill) / "sbom.json").read_bytes()


def _pulled(source: Source, image: Manifest, folder: Path) -> Layout:
    layout, layers = Layout.create(folder), [Descriptor.from_json(each) for each in image.json["layers"]]
    for each in layers:
        with layout.blob(each.digest).open("wb") as sink:
            source.registry.read_blob(source.repository, each, sink)
    layout.add_image(read_json(_blob(source, Descriptor.from_json(image.json["config"]), CONFIG), "the image's configuration", CONFIG), layers, {})
    return layout
