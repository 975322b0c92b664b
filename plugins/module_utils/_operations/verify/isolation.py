# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out before a release whether a cluster enforces network policies.

The login proxy names the user in a header. Only the service's policy keeps other pods from sending that header to the
service directly.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.temporary import TemporaryPod
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.tools import Tools
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc.declaration import FORGEABLE_LOGIN
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import network

_UNPRIVILEGED = {"runAsNonRoot": True, "runAsUser": 65532, "seccompProfile": {"type": "RuntimeDefault"}}


@dataclass(frozen=True)
class Result:
    """``enforced``: None if nothing was tested."""

    enforced: bool | None = None
    changed: bool = False


def unwaived(services: Sequence[str]) -> list[str]:
    return [service for service in services if not waivers.of_task().cover(FORGEABLE_LOGIN, service)]


def is_enforced(cluster: Cluster, image: str, login: bytes, placement: Mapping[str, Any]) -> bool:
    """Connect two pods, without and with a policy that forbids it. Raise ``NotReady`` if that proves nothing."""
    puller = TemporaryPod("tools", login=login)
    template = {"securityContext": _UNPRIVILEGED, "imagePullSecrets": puller.image_pull_secrets, **placement}
    with closing(network.Control(cluster, Tools(cluster, image))) as control:
        listener, under_denial = control.begin_like(template, puller.pull_secrets)
        outside = listener.result()
        if not network.answered(outside.control, outside):
            cause = "two pods without policies did not reach each other"
            raise NotReady(f"it is unknown whether this cluster enforces network policies, because {cause}")
        return not network.answered(under_denial.result(), outside)


def refuse(services: Sequence[str]) -> None:
    problems = []
    for service in services:
        cause = f"this cluster does not enforce network policies, so any pod could forge the login of {service}"
        problem = Problem(service, cause, "turn them on in the cluster's network plugin")
        problems += waivers.of_task().problems(FORGEABLE_LOGIN, service, problem)
    waivers.refuse(problems)
