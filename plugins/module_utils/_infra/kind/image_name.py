# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names of node images that were built on this machine: ``<repository of their origin>:<version of Kubernetes>-<key of the build>``."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

BUILD, PACKAGES, PULLED = "build", "packages", "pulled"
"""Origins of a node's Kubernetes: compiled on this machine, from packages, or in an image from a registry."""
REPOSITORIES = {BUILD: "localhost/slipway-node", PACKAGES: "localhost/slipway-node-packages"}
_NAME = re.compile(rf"({'|'.join(REPOSITORIES.values())}):(v[0-9]+\.[0-9]+\.[0-9]+)-[0-9a-f]{{16}}")


def name(origin: str, version: str, key: str) -> str:
    """Return the name of a built image."""
    return f"{REPOSITORIES[origin]}:{version}-{key}"


def recorded(record: Mapping[str, Any]) -> str:
    """Return the image of a cluster's first node from the cluster's record; empty if the record has none."""
    nodes = (record.get("cluster") or {}).get("nodes") or [{}]
    return str(nodes[0].get("image") or "")


def origin(image: str) -> str:
    """Return ``BUILD``, ``PACKAGES`` or ``PULLED``."""
    found = _NAME.fullmatch(image)
    return next((each for each, repository in REPOSITORIES.items() if found and found[1] == repository), PULLED)


def version(image: str) -> str:
    """Return the version of Kubernetes in a built image (v1.36.8); empty for other images."""
    found = _NAME.fullmatch(image)
    return found[2] if found else ""
