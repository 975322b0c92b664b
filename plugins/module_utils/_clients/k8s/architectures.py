# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the architectures of a cluster's nodes."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import platforms
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, NotFound, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import kinds, labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client


def of_nodes(kubeconfig: Path) -> list[str]:
    """Return those of the nodes with Linux; none if the caller can't list them."""
    try:
        nodes = Client.open(kubeconfig).find(kinds.NODE, labels=f"kubernetes.io/os={platforms.LINUX}")
    except (Denied, InvalidInput, NotFound, Unreachable):
        return []
    return sorted({labels.of(node).get("kubernetes.io/arch", "") for node in nodes} - {""})
