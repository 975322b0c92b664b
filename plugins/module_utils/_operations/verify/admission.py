# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the enforcement of the Pod Security Standards, level restricted, by a dry run with a violating pod for each rule and a compliant one.

https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted
"""

from __future__ import annotations

import copy
from collections.abc import Callable
from dataclasses import asdict
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_spec import RESTRICTED_CONTAINER, RESTRICTED_POD
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import judge
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import Judgement

CLAIM = "a pod that violates the restricted standard is refused, its compliant twin is not"


def _container(field: str, value: Any) -> Callable[[Object], None]:
    return lambda pod: pod["spec"]["containers"][0]["securityContext"].__setitem__(field, value)


def _spec(field: str, value: Any) -> Callable[[Object], None]:
    return lambda pod: pod["spec"].__setitem__(field, value)


def _privileged(pod: Object) -> None:
    # A privileged container may always escalate. The API rejects any other value before admission.
    pod["spec"]["containers"][0]["securityContext"] |= {"privileged": True, "allowPrivilegeEscalation": True}


def _without_seccomp(pod: Object) -> None:
    del pod["spec"]["securityContext"]["seccompProfile"]


def _as_root(pod: Object) -> None:
    del pod["spec"]["securityContext"]["runAsNonRoot"]


# The rule, a function that violates it, and its name in the server's response (k8s.io/pod-security-admission/policy).
RULES: tuple[tuple[str, Callable[[Object], None], str], ...] = (
    ("privileged container", _privileged, "privileged"),
    ("host network", _spec("hostNetwork", True), "host namespaces"),
    ("hostPath volume", _spec("volumes", [{"name": "host", "hostPath": {"path": "/"}}]), "hostPath"),
    ("privilege escalation", _container("allowPrivilegeEscalation", True), "allowPrivilegeEscalation != false"),
    ("capabilities kept", _container("capabilities", {}), "unrestricted capabilities"),
    ("may run as root", _as_root, "runAsNonRoot != true"),
    ("user 0", _container("runAsUser", 0), "runAsUser=0"),
    ("no seccomp profile", _without_seccomp, "seccompProfile"),
)


def check(cluster: Cluster, namespace: str) -> tuple[Judgement, dict[str, Any]]:
    """Apply the pods to the namespace in a server-side dry run: admission decides, and nothing is created."""
    attempts = [_offer(cluster, _compliant_pod(namespace), "", "")]
    for rule, breaks, expected in RULES:
        pod = copy.deepcopy(_compliant_pod(namespace))
        breaks(pod)
        attempts.append(_offer(cluster, pod, rule, expected))
    return judge.admission(attempts), {"attempts": [asdict(attempt) for attempt in attempts]}


def _offer(cluster: Cluster, pod: Object, rule: str, expected: str) -> judge.Attempt:
    try:
        cluster.client.apply(POD, pod, dry_run=True)
    except (Denied, InvalidInput, Conflict) as error:
        return judge.Attempt(rule, False, error.message, expected)
    return judge.Attempt(rule, True, "accepted", expected)


def _compliant_pod(namespace: str) -> Object:
    container = {
        "name": "probe",
        "image": "registry.invalid/probe:none",  # never pulled: a dry run ends at admission
        "resources": {"requests": {"cpu": "1m", "memory": "1Mi"}, "limits": {"cpu": "10m", "memory": "16Mi"}},
        "securityContext": RESTRICTED_CONTAINER,
    }
    spec = {
        "containers": [container],
        "automountServiceAccountToken": False,
        "securityContext": RESTRICTED_POD | {"runAsUser": 65532},
    }
    return POD.manifest("slipway-verify", namespace, spec=spec)
