# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take a built image out of buildah's storage, with its layers as plain tars. Layers that an earlier build had are not read again."""

from __future__ import annotations

import gzip
import shutil
from collections.abc import Mapping
from functools import partial
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import CHUNK, Descriptor, Layout
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import packed

PLAIN_LAYER = "application/vnd.oci.image.layer.v1.tar"
_DEADLINE = 1800.0


def to_layout(image: str, target: Path, cache: Path, environment: Mapping[str, str]) -> Layout:
    """Write the image with this ID to the folder ``target``."""
    buildah, layout = command.find("buildah", "buildah"), Layout.create(target)
    ask = [buildah, "inspect", "--type=image", "--format={{range .OCIv1.RootFS.DiffIDs}}{{.}} {{end}}", image]
    diff_ids = [Digest.parse(text) for text in command.run(ask, deadline=_DEADLINE, env=environment).stdout.split()]
    # buildah leaves out the layers that the layout has, and insists on compressing the others.
    for diff_id in set(diff_ids):
        if kept := packed.find(cache, {"plain": str(diff_id)}):
            layout.blob(diff_id).hardlink_to(kept / "layer")
    push = [buildah, "push", "--quiet", "--format=oci", "--compression-format=gzip", "--compression-level=0", image, "oci:."]
    command.run(push, deadline=_DEADLINE, env=environment, cwd=target)
    manifest = layout.manifest()
    for diff_id, written in zip(diff_ids, manifest["layers"], strict=True):
        if not layout.blob(diff_id).exists():
            kept = packed.keep(cache, {"plain": str(diff_id)}, partial(_unpack, layout.blob(Descriptor.from_json(written).digest)))
            layout.blob(diff_id).hardlink_to(kept / "layer")
    layers = [Descriptor(PLAIN_LAYER, diff_id, layout.blob(diff_id).stat().st_size) for diff_id in diff_ids]
    layout.add_image(layout.read_json(Descriptor.from_json(manifest["config"]).digest), layers, {})
    return layout


def _unpack(source: Path, folder: Path) -> None:
    with gzip.open(source) as compressed, (folder / "layer").open("wb") as plain:
        shutil.copyfileobj(compressed, plain, CHUNK)
