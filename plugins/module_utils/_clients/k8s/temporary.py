# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe a pod that runs once, with its NetworkPolicies and its pull secret. Pure functions.

Each caller removes its pods in the way that survives its own end: by an owner, a label, a name or a namespace.
"""

from __future__ import annotations

import base64
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import disruption, patches
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import NETWORK_POLICY, POD, SECRET, Kind, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_spec import ISOLATED

Rules = Sequence[Object] | None


@dataclass(frozen=True)
class TemporaryPod:
    """All its objects have its ``labels``, and its ``name`` with a suffix. ``login``: a .dockerconfigjson, or empty.

    ``placement``: that of the workload for which it works, from ``patches.placement``. All nodes may have taints.
    """

    name: str
    namespace: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)
    login: bytes = field(default=b"", repr=False)
    placement: Mapping[str, Any] = field(default_factory=dict)

    def manifest(self, kind: Kind, suffix: str = "", **body: Any) -> Object:
        manifest = kind.manifest(self.name + suffix, self.namespace, self.labels, **body)
        placing = [patches.Patch("placement", POD.kind, {"spec": self.placement})] if self.placement else []
        return disruption.spared(patches.applied(placing, manifest))

    def pod(self, seconds: int, spec: Object) -> Object:
        """Return the pod. The cluster stops it after ``seconds``, in case that its caller is killed."""
        once = {"restartPolicy": "Never", "activeDeadlineSeconds": seconds, "terminationGracePeriodSeconds": 1}
        pulling = {"imagePullSecrets": self.image_pull_secrets} if self.login else {}
        return self.manifest(POD, spec=once | ISOLATED | spec | pulling)

    def policy(self, selector: Object, suffix: str = "", *, ingress: Rules = None, egress: Rules = None) -> Object:
        """Return a NetworkPolicy for the selected pods. Empty rules close a direction, and None leaves it alone."""
        limited = {side: rules for side, rules in (("Ingress", ingress), ("Egress", egress)) if rules is not None}
        allowed = {side.lower(): list(rules) for side, rules in limited.items() if rules}
        spec = {"podSelector": selector, "policyTypes": list(limited), **allowed}
        return self.manifest(NETWORK_POLICY, suffix, spec=spec)

    @property
    def image_pull_secrets(self) -> list[Object]:
        return [{"name": each["metadata"]["name"]} for each in self.pull_secrets()]

    def pull_secrets(self) -> list[Object]:
        """Return the Secret with the login, if there is one."""
        data = {".dockerconfigjson": base64.b64encode(self.login).decode()}
        return [self.manifest(SECRET, "-pull", type="kubernetes.io/dockerconfigjson", data=data)] if self.login else []


def owned(item: Object, owner: Object, **more: bool) -> Object:
    """Return a manifest that the cluster deletes after a live object. ``more``: further fields of the reference."""
    name, uid = owner["metadata"]["name"], owner["metadata"]["uid"]
    reference = {"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": name, "uid": uid, **more}
    return item | {"metadata": item["metadata"] | {"ownerReferences": [reference]}}
