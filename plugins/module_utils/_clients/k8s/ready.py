# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a live object is ready, with a table of pure functions by kind. Objects of other kinds are ready once they exist.

Sources: the status sections of the API reference (https://kubernetes.io/docs/reference/kubernetes-api/),
Gateway API conditions (https://gateway-api.sigs.k8s.io/reference/spec/).
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, Literal

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

State = Literal["ready", "waiting", "failed"]


@dataclass(frozen=True)
class Verdict:
    """The state of an object while a task waits for it; not to be confused with a finding about a service.

    ``reason``: why the task still waits, or why the object failed for good. ``progress``: short text for the live line ("1/2 ready").
    """

    state: State
    reason: str = ""
    progress: str = ""


READY = Verdict("ready")


def verdict(live: Object) -> Verdict:
    """Return the verdict on a live object."""
    kind = live["kind"]
    group = live["apiVersion"].rpartition("/")[0]
    judge = PREDICATES.get(f"{kind}.{group}" if group else kind)
    if judge is None:
        return READY
    seen = (live.get("status") or {}).get("observedGeneration")
    if kind in _OBSERVED and (seen or 0) < live["metadata"].get("generation", 0):
        return Verdict("waiting", "its controller has not seen the change yet", "starting")
    return judge(live)


def conditions(live: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Return the conditions of an object by type."""
    return {c["type"]: c for c in (live.get("status") or {}).get("conditions") or []}


def condition(live: Mapping[str, Any], name: str) -> dict[str, Any]:
    """Return the condition of this type; empty if the object has none."""
    return conditions(live).get(name, {})


def is_true(live: Mapping[str, Any], name: str) -> bool:
    return condition(live, name).get("status") == "True"


def is_ready(live: Mapping[str, Any]) -> bool:
    """Tell whether a pod or a node has the condition Ready. For ``verdict``, a pod may also have ended."""
    return is_true(live, "Ready")


def container_statuses(pod: Mapping[str, Any]) -> list[Object]:
    """Return the statuses of a pod's containers, with those of init containers first."""
    status = pod.get("status") or {}
    return [*(status.get("initContainerStatuses") or ()), *(status.get("containerStatuses") or ())]


def has_ended(job: Mapping[str, Any]) -> bool:
    return is_true(job, "Complete") or is_true(job, "Failed")


def _text(found: Mapping[str, Any]) -> str:
    return ": ".join(part for part in (found.get("reason", ""), found.get("message", "")) if part)


def _counted(done: int, wanted: int, reason: str) -> Verdict:
    return Verdict("waiting", f"{reason}: {done} of {wanted}", f"{done}/{wanted} ready")


def _deployment(live: Object) -> Verdict:
    status, wanted = live.get("status") or {}, live["spec"].get("replicas", 1)
    progressing = condition(live, "Progressing")
    updated, ready = status.get("updatedReplicas", 0), status.get("readyReplicas", 0)
    has_timed_out = progressing.get("status") == "False" and progressing.get("reason") == "ProgressDeadlineExceeded"
    # Recreate first waits for the old pods to end. Until then, the condition is that of the old version.
    is_replacing = (live["spec"].get("strategy") or {}).get("type") == "Recreate" and not updated
    if has_timed_out and not is_replacing:
        return Verdict("failed", _text(progressing))
    if updated < wanted:
        return _counted(min(updated, ready), wanted, "replicas of the new version")
    if status.get("replicas", 0) > updated:
        return _counted(max(0, wanted - (status["replicas"] - updated)), wanted, "replicas of the old version still run; replaced")
    if status.get("availableReplicas", 0) < wanted:
        return _counted(min(ready, wanted), wanted, "replicas available")
    return READY


def _stateful_set(live: Object) -> Verdict:
    status, spec = live.get("status") or {}, live["spec"]
    wanted = spec.get("replicas", 1)
    if status.get("readyReplicas", 0) < wanted:
        return _counted(status.get("readyReplicas", 0), wanted, "replicas ready")
    strategy = spec.get("updateStrategy") or {}
    if strategy.get("type") == "OnDelete":
        return READY
    target = wanted - ((strategy.get("rollingUpdate") or {}).get("partition") or 0)
    if status.get("currentRevision") != status.get("updateRevision") and status.get("updatedReplicas", 0) < target:
        return _counted(status.get("updatedReplicas", 0), target, "replicas of the new version")
    return READY


def _daemon_set(live: Object) -> Verdict:
    status = live.get("status") or {}
    wanted = status.get("desiredNumberScheduled", 0)
    updated = status.get("updatedNumberScheduled", 0)
    if updated < wanted and (live["spec"].get("updateStrategy") or {}).get("type") != "OnDelete":
        return _counted(updated, wanted, "nodes with the new version")
    if status.get("numberReady", 0) < wanted:
        return _counted(status.get("numberReady", 0), wanted, "nodes ready")
    return READY


def _replica_set(live: Object) -> Verdict:
    wanted, ready = live["spec"].get("replicas", 1), (live.get("status") or {}).get("readyReplicas", 0)
    return READY if ready >= wanted else _counted(ready, wanted, "replicas ready")


def _job(live: Object) -> Verdict:
    if is_true(live, "Failed"):
        return Verdict("failed", _text(conditions(live)["Failed"]))
    if is_true(live, "Complete") or live["spec"].get("suspend"):
        return READY
    return Verdict("waiting", "it has not completed", "running")


def _pod(live: Object) -> Verdict:
    phase = (live.get("status") or {}).get("phase", "Pending")
    if phase == "Failed":
        return Verdict("failed", live["status"].get("message") or live["status"].get("reason") or "a container ended with an error")
    if phase == "Succeeded" or is_true(live, "Ready"):
        return READY
    return Verdict("waiting", f"phase {phase}", "starting")


def _claim(live: Object) -> Verdict:
    phase = (live.get("status") or {}).get("phase", "Pending")
    if phase == "Lost":
        return Verdict("failed", "its volume is lost")
    return READY if phase == "Bound" else Verdict("waiting", "no volume is bound", "unbound")


def _namespace(live: Object) -> Verdict:
    return READY if (live.get("status") or {}).get("phase") == "Active" else Verdict("waiting", "it is not active", "not active")


def _definition(live: Object) -> Verdict:
    names = condition(live, "NamesAccepted")
    if names.get("status") == "False":
        return Verdict("failed", _text(names))
    return READY if is_true(live, "Established") else Verdict("waiting", "it is not established", "not established")


def _service(live: Object) -> Verdict:
    if live["spec"].get("type") != "LoadBalancer" or ((live.get("status") or {}).get("loadBalancer") or {}).get("ingress"):
        return READY
    return Verdict("waiting", "it has no load balancer address", "no address")


def _by_condition(name: str) -> Callable[[Object], Verdict]:
    def judge(live: Object) -> Verdict:
        found = condition(live, name)
        current = found.get("observedGeneration", live["metadata"].get("generation", 0)) >= live["metadata"].get("generation", 0)
        if found.get("status") == "True" and current:
            return READY
        return Verdict("waiting", f"condition {name} is not true" + (f" ({_text(found)})" if _text(found) else ""), f"not {name.lower()}")

    return judge


def _gateway(live: Object) -> Verdict:
    """If AWS refuses a change, its controller sets only Accepted to False. Programmed stays as it was."""
    is_refused = condition(live, "Accepted").get("status") == "False"
    return _by_condition("Accepted" if is_refused else "Programmed")(live)


def _route(live: Object) -> Verdict:
    """Ask only the gateways that the route names: after it has left one, that status may stay for ever."""
    wanted, own = live["spec"].get("parentRefs") or [], live["metadata"].get("namespace")

    def same(named: Object, told: Object) -> bool:
        sections = {each.get("sectionName") for each in (named, told)} - {None}
        return len({(each.get("namespace") or own, each.get("name")) for each in (named, told)}) == 1 and len(sections) < 2

    parents = [each for each in (live.get("status") or {}).get("parents") or [] if any(same(named, each.get("parentRef") or {}) for named in wanted)]
    if len({str(p.get("parentRef")) for p in parents}) < len(wanted):
        return Verdict("waiting", "no gateway has accepted it", "no gateway")
    for parent in parents:
        for name in ("Accepted", "ResolvedRefs"):
            judged = _by_condition(name)({"metadata": live["metadata"], "status": parent})
            if judged.state != "ready":
                return judged
    return READY


def routers_of(route: Object) -> list[Object]:
    """Return the status of each router. One that has not seen a change of the host yet does not count."""
    host, told = (route.get("spec") or {}).get("host"), (route.get("status") or {}).get("ingress") or ()
    return [each for each in told if not host or each.get("host", host) == host]


def _openshift_route(live: Object) -> Verdict:
    """Check that a router serves the host name. It refuses one that belongs to an older Route."""
    admitted = [_by_condition("Admitted")({"metadata": {}, "status": router}) for router in routers_of(live)]
    return next((each for each in admitted if each.state != "ready"), READY) if admitted else Verdict("waiting", "no router has admitted it", "no router")


def _external_secret(live: Object) -> Verdict:
    """Check the generation of the last delivery (External Secrets API, status.syncedResourceVersion: generation, hash), since the condition has none."""
    judged = _by_condition("Ready")(live)
    synced = str((live.get("status") or {}).get("syncedResourceVersion", "")).partition("-")[0]
    if judged.state == "ready" and synced != str(live["metadata"].get("generation", 0)):
        return Verdict("waiting", "the delivered secret is that of the previous specification", "not delivered")
    return judged


def _autoscaler(live: Object) -> Verdict:
    # Metrics may come later or never (no metrics server). Only a missing target prevents the autoscaler from working at all.
    able = condition(live, "AbleToScale")
    if able.get("status") == "False" and able.get("reason") == "FailedGetScale":
        return Verdict("waiting", _text(able), "no target")
    return READY


_OBSERVED = {"Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"}

PREDICATES: Mapping[str, Callable[[Object], Verdict]] = {
    "Deployment.apps": _deployment,
    "StatefulSet.apps": _stateful_set,
    "DaemonSet.apps": _daemon_set,
    "ReplicaSet.apps": _replica_set,
    "Job.batch": _job,
    "Pod": _pod,
    "PersistentVolumeClaim": _claim,
    "Namespace": _namespace,
    "Service": _service,
    "CustomResourceDefinition.apiextensions.k8s.io": _definition,
    "APIService.apiregistration.k8s.io": _by_condition("Available"),
    "HorizontalPodAutoscaler.autoscaling": _autoscaler,
    "GatewayClass.gateway.networking.k8s.io": _by_condition("Accepted"),
    "Gateway.gateway.networking.k8s.io": _gateway,
    "HTTPRoute.gateway.networking.k8s.io": _route,
    "GRPCRoute.gateway.networking.k8s.io": _route,
    "Route.route.openshift.io": _openshift_route,
    "SecretStore.external-secrets.io": _by_condition("Ready"),
    "ExternalSecret.external-secrets.io": _external_secret,
}
