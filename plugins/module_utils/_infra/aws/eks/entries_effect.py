# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until changed access entries are in effect: only the cluster itself knows whether it accepts a user.

EKS User Guide, "Grant IAM users access to Kubernetes with EKS access entries": changes "may take several seconds to be effective".
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, NotReady, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import Seen, until_done
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client

_PATH = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
# Every administrator may do this, and nobody else whom the roles of this collection give access.
_QUESTION: dict[str, Any] = {
    "apiVersion": "authorization.k8s.io/v1",
    "kind": "SelfSubjectAccessReview",
    "spec": {"resourceAttributes": {"verb": "create", "resource": "namespaces"}},
}


def wait_for_administrator(aws: Aws, cluster: str, kubeconfig: Path, timeout: float) -> None:
    """Wait until the cluster accepts the user of ``kubeconfig`` as an administrator. Raises ``NotReady`` after ``timeout`` seconds."""
    client = Client.open(kubeconfig, connections=1, clock=aws.clock.monotonic, sleep=aws.clock.sleep)
    client.until = aws.clock.monotonic() + timeout
    refusal = ""

    def look() -> Seen[None]:
        nonlocal refusal
        try:
            allowed = client.request("POST", _PATH, body=_QUESTION, what="the user's permissions")["status"]["allowed"]
            refusal = "the user is known, but may not create namespaces"
        except (Denied, Unreachable) as error:
            allowed, refusal = False, error.message
        return Seen(None, "waiting for the new access entries", done=allowed)

    try:
        until_done(aws, f"cluster {cluster}", look, timeout)
    except NotReady:
        raise NotReady(
            f"cluster {cluster} in {aws.region} does not accept the user of {kubeconfig} as an administrator, {timeout:.0f} s after "
            f"its access entries changed: {refusal}; add the user's IAM role to entries with the policy AmazonEKSClusterAdminPolicy, or raise the timeout"
        ) from None
