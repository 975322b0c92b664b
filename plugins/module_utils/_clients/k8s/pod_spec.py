# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parts that the pods of Slipway share. Merge them into a new mapping, and never change them.

https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted
"""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

RESTRICTED_CONTAINER: Object = {
    "allowPrivilegeEscalation": False,
    "capabilities": {"drop": ["ALL"]},
    "readOnlyRootFilesystem": True,
}
RESTRICTED_POD: Object = {"runAsNonRoot": True, "seccompProfile": {"type": "RuntimeDefault"}}
ISOLATED: Object = {"automountServiceAccountToken": False, "enableServiceLinks": False}
"""The pod gets no token for the API, and no variables with the addresses of Services."""
