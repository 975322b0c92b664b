# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the version of an installed Slipway."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, MANIFESTS, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._base.yaml import read_one


def version_of(collection: Path) -> str:
    """ansible-galaxy installs MANIFEST.json in the place of galaxy.yml."""
    galaxy = collection / "galaxy.yml"
    if galaxy.exists():
        return str(read_one(galaxy.read_text(), str(galaxy), MANIFESTS)["version"])
    return str(read_json_file(collection / "MANIFEST.json", KEPT)["collection_info"]["version"])
