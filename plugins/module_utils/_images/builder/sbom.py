# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create an SBOM of an image (SPDX 2.3) with syft, and remove everything that differs between scans.

A change of the source mostly changes the last layer only. If that layer can't affect any package, the scan of the layers below it is used, and kept.
"""

from __future__ import annotations

import json
import tarfile
import tempfile
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path, PurePosixPath
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import ANSWER, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import anchore
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor, Layout, canonical
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import packed, survey

MARK = {"dev.slipway.sbom.settings": "4"}
"""Annotates the SBOMs that syft made with our settings alone, and that have a survey. No scan relies on others."""
_SMALL = 4 << 20
"""A larger last layer probably has packages, so its own scan would be wasted."""
_SETTINGS = {"file": {"metadata": {"selection": "all", "digests": []}}}
# syft reads further files for a package of the system, such as its licence and the name of the distribution.
_SYSTEM = {"bin", "etc", "lib", "nix", "usr", "var"}
_SOURCE_CODE = (".css", ".html", ".js", ".py", ".pyc", ".sql")
_PROGRAMS = (b"\x7fELF", b"MZ", b"\xcf\xfa\xed\xfe")
"""syft knows programs by their first bytes, whatever their names."""


def scan(layout: Layout, name: str, digest: str, created: str, cache: Path, syft: Path) -> bytes:
    """Return the SPDX document (JSON) of the image in this layout, whose layers are plain tars. The same image gives the same bytes."""
    layers = [Descriptor.from_json(each) for each in layout.manifest()["layers"]]
    return stable(_of_lower_layers(layout, layers, name, cache, syft) or _syft(layout, layers, name, syft), name, digest, created)


def scan_whole(layout: Layout, name: str, digest: str, created: str, syft: Path) -> bytes:
    """Return the same as ``scan`` for an image from a registry, whose layers may be compressed."""
    return stable(_syft(layout, [Descriptor.from_json(each) for each in layout.manifest()["layers"]], name, syft), name, digest, created)


def _of_lower_layers(layout: Layout, layers: Sequence[Descriptor], name: str, cache: Path, syft: Path) -> dict[str, Any] | None:
    """Return the scan without the last layer, or None if that layer may change it."""
    if len(layers) < 2 or layers[-1].size > _SMALL:
        return None
    *lower, last = layers
    inputs = {"below": " ".join(str(each.digest) for each in lower)}
    paths = packed.keep(cache, inputs, lambda folder: _write(folder, {str(path): each.isdir() for path, each in _entries(layout, lower)}))
    if not _only_adds_folders(_entries(layout, [last]), _read(paths)):
        return None
    if not _is_source_code(layout, last) and not _has_no_software(_syft(layout, [last], name, syft)):
        return None
    inputs |= {"name": name, "syft": anchore.run(syft, _SETTINGS, ["--version"], layout.path.parent), "settings": json.dumps(_SETTINGS)}
    below = _read(packed.keep(cache, inputs | MARK, lambda folder: _write(folder, _syft(layout, lower, name, syft))))
    added = [f"/{path}" for path, entry in _entries(layout, [last]) if entry.isreg()]
    return {**below, "comment": (survey.read(below) or survey.Survey()).with_code(added).comment}


def _only_adds_folders(entries: Iterable[tuple[PurePosixPath, tarfile.TarInfo]], below: Mapping[str, bool]) -> bool:
    """Tell whether all entries are ordinary files in new folders. ``below``: whether each path of the lower layers is a folder."""
    for path, entry in entries:
        if entry.isdir() and below.get(str(path), True):
            continue
        ordinary = entry.isreg() and not path.name.startswith(".wh.")
        if not ordinary or len(path.parts) < 2 or path.parts[0] in _SYSTEM or str(path.parent) in below or str(path) in below:
            return False
        if survey.is_of_package(f"/{path}"):
            return False
    return True


def _has_no_software(document: Mapping[str, Any]) -> bool:
    """Loose code does not count, since its paths tell all about it."""
    found = survey.read(document)
    is_plain = found is not None and replace(found, code={}) == survey.Survey()
    return is_plain and all(map(_is_image, document["packages"]))


def _is_source_code(layout: Layout, layer: Descriptor) -> bool:
    """Tell whether a layer has source code only, for which syft need not start: that takes two seconds."""
    with tarfile.open(layout.blob(layer.digest)) as tar:
        files = ((entry.name, tar.extractfile(entry)) for entry in tar)
        return all(name.endswith(_SOURCE_CODE) and not file.read(4).startswith(_PROGRAMS) for name, file in files if file)


def _entries(layout: Layout, layers: Iterable[Descriptor]) -> Iterable[tuple[PurePosixPath, tarfile.TarInfo]]:
    for each in layers:
        with tarfile.open(layout.blob(each.digest)) as tar:
            yield from ((PurePosixPath(entry.name.lstrip("/")), entry) for entry in tar)


def _syft(layout: Layout, layers: Sequence[Descriptor], name: str, syft: Path) -> dict[str, Any]:
    """Scan an image that consists of these layers. Its version in the document is its own digest, which ``stable`` replaces."""
    config = layout.read_json(Descriptor.from_json(layout.manifest()["config"]).digest)
    with tempfile.TemporaryDirectory(dir=layout.path.absolute().parent) as folder:
        part, target, report = Layout.create(Path(folder)), Path(folder, "sbom.json"), Path(folder, "report.json")
        for digest in {each.digest for each in layers}:
            part.blob(digest).hardlink_to(layout.blob(digest))
        rootfs = {"type": "layers", "diff_ids": [str(each.digest) for each in layers]}
        root = part.add_image({"architecture": config["architecture"], "os": config["os"], "rootfs": rootfs}, list(layers), {})
        options = ["--quiet", f"--source-name={name}", f"--source-version={root.digest}", f"--output=spdx-json={target}"]
        options.append(f"--output=syft-json={report}")
        anchore.run(syft, _SETTINGS, ["scan", f"oci-dir:{folder}", *options], layout.path.parent)
        comment = survey.of(read_json_file(report, ANSWER)).comment
        return _without_files({**read_json_file(target, ANSWER), "comment": comment})


def _without_files(document: dict[str, Any]) -> dict[str, Any]:
    document.pop("files", None)
    ends, links = ("spdxElementId", "relatedSpdxElement"), document.get("relationships", [])
    kept = [each for each in links if not any(each[end].startswith("SPDXRef-File-") for end in ends)]
    return {**document, "relationships": kept}


def _write(folder: Path, value: Mapping[str, Any]) -> None:
    (folder / "value.json").write_text(json.dumps(value))


def _read(folder: Path) -> dict[str, Any]:
    return dict(read_json_file(folder / "value.json", ANSWER))


def stable(document: dict[str, Any], name: str, digest: str, created: str) -> bytes:
    """Derive name, namespace and time of the document from the image, and sort its lists."""
    document["name"] = f"{name}@{digest}"
    document["documentNamespace"] = f"https://spdx.org/spdxdocs/{name}-{digest.partition(':')[2]}"
    document["creationInfo"] = {**document["creationInfo"], "created": created}
    document = _without_files(document)
    document["relationships"] = sorted(document["relationships"], key=canonical)
    document["packages"] = sorted((_of_image(package, digest) for package in document.get("packages", [])), key=canonical)
    return canonical(document)


def _of_image(package: dict[str, Any], digest: str) -> dict[str, Any]:
    """Replace the scanned digest in the entry for the image itself by its digest in the registry."""
    scanned = [checksum["checksumValue"] for checksum in package.get("checksums", [])]
    if not _is_image(package) or not scanned:
        return package
    named: dict[str, Any] = json.loads(json.dumps(package).replace(scanned[0], digest.partition(":")[2]))
    return named


def _is_image(package: Mapping[str, Any]) -> bool:
    return package.get("primaryPackagePurpose") == "CONTAINER"
