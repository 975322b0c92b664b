# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the work that a sleep must not cut off."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from ansible_collections.slipway.platform.plugins.module_utils._addons.sleep.switches import Scope
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import JOB, POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history

_DRILL = timedelta(hours=6)  # no job of a pipeline lasts longer: older pods are those of a drill that was killed


def lasting(client: Client, scope: Scope, now: datetime) -> Iterator[str]:
    """Yield the work for which it is no use to wait, each with the next step."""
    if not scope.puller and any(each.status == history.PENDING for each in history.read(client, scope.namespace, scope.namespace)[-1:]):
        yield "a release or rollout has not ended: finish it, or roll it back"
    for pod in living(client, scope.namespace):
        if pod["spec"].get("restartPolicy", "Always") != "Always" and not pod["metadata"].get("ownerReferences"):
            yield f"the one-off pod {_name(pod)} runs: wait for its end, or delete it"
    copies = living(client, scope.drill) if scope.drill else []
    if any(now - datetime.fromisoformat(pod["metadata"]["creationTimestamp"]) < _DRILL for pod in copies):
        yield f"a drill runs in the namespace {scope.drill}: wait for its end"


def jobs(client: Client, scope: Scope) -> list[str]:
    """Return the Jobs that have not ended, whoever started them."""
    return [_name(job) for namespace in scope.namespaces for job in client.find(JOB, namespace) if ready.verdict(job).state == "waiting"]


def living(client: Client, namespace: str, labels: str = "") -> list[Object]:
    return client.find(POD, namespace, labels, "status.phase!=Succeeded,status.phase!=Failed")


def _name(live: Object) -> str:
    return f"{live['metadata']['namespace']}/{live['metadata']['name']}"
