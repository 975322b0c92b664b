# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of a role's image, to run on this machine without a container."""

from __future__ import annotations

import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import catalog, debian
from support.tree import CHECKOUT

ROLES = CHECKOUT / "roles"


def programs(described: Mapping[str, Any], root: Path, names: Sequence[str]) -> list[Path]:
    """Unpack an image. Replace the named programs with scripts that start them with the image's own C library, which may be newer than this machine's."""
    image = debian.Image.from_params(described)
    kept = catalog.keep(catalog.Request([image], build_cache.cache_dir())).images[image.name]
    root.mkdir()
    layer = max(Path(kept.layout).glob("blobs/*/*"), key=lambda blob: blob.stat().st_size)
    subprocess.run(["tar", "--extract", "--no-same-owner", f"--file={layer}", f"--directory={root}"], check=True)
    loader, found = next(root.glob("usr/lib/*-linux-*/ld-linux*")), [next(root.glob(f"usr/*bin/{name}")) for name in names]
    for program in found:
        real = program.rename(program.with_suffix(".real"))
        program.write_text(f'#!/bin/sh\nexec {loader} --library-path {loader.parent}:{loader.parent}/systemd --argv0 {program} {real} "$@"\n')
        program.chmod(0o755)
    return found
