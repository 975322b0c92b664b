# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the platforms on which an image runs."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import CONFIG, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Manifest, Registry

_OF_ATTESTATIONS = "unknown/unknown"


def of_image(registry: Registry, repository: str, manifest: Manifest) -> list[str]:
    """Return platforms such as linux/arm64; none if the image does not tell them all."""
    content = manifest.json
    try:
        if "manifests" in content:
            found = {named_in(entry.get("platform") or {}) for entry in content["manifests"]}
        else:
            config = registry.config(repository, Descriptor.from_json(content["config"]))
            found = {named_in(read_json(config, f"the configuration of {repository}", CONFIG))}
    except (Denied, InvalidInput, NotFound, AttributeError, KeyError, TypeError, ValueError):
        return []
    return [] if "" in found else sorted(found - {_OF_ATTESTATIONS})


def named_in(config: Mapping[str, Any]) -> str:
    """Return the platform in a configuration or in an entry of an index, or ""."""
    system, architecture = config.get("os"), config.get("architecture")
    return f"{system}/{architecture}" if system and architecture else ""
