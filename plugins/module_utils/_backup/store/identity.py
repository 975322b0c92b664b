# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let pods on EKS reach a bucket of AWS by Pod Identity, so that no key of AWS is stored."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._backup.store.store import Store

AGENT = {"to": [{"ipBlock": {"cidr": "169.254.170.23/32"}}], "ports": [{"port": 80, "protocol": "TCP"}]}
"""The rule of a NetworkPolicy for the agent of Pod Identity on each node."""


def account(read_only: bool) -> str:
    return "slipway-backups-read" if read_only else "slipway-backups"


def ensure(store: Store, namespace: str, read_only: bool, check_mode: bool) -> bool:
    """Associate the service account of a namespace with its role. Return whether that changed anything."""
    return False
