# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out why an object is not ready: definite causes, each with its event and the next step. Pure functions."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import openshift
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.causes import CREATE_CAUSES, Finding, first_match
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_snapshot import PodSnapshot, name_of, namespace_of, show, times
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pods import pod_findings
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import Verdict, condition

_FAILED_STEPS = {
    "Job": "read the log above, correct the cause, and run the same command again: a failed Job is created anew",
    "Deployment": "see the events of its pods; raise progressDeadlineSeconds if it only needs more time",
}


def findings(live: Object, judged: Verdict, snapshot: PodSnapshot) -> list[Finding]:
    """Return all known reasons why an object is not ready."""
    if live["kind"] in ("Deployment", "StatefulSet", "DaemonSet") and _not_observed(live):
        return []  # the problems of its pods belong to the previous version
    found = [f for pod in snapshot.pods_of(live) for f in pod_findings(pod, snapshot)]
    found += _creation_findings(live, snapshot)
    if live["kind"] == "PersistentVolumeClaim":
        found += _claim_findings(live, snapshot)
    if "gateway.networking.k8s.io" in live["apiVersion"]:
        found += _gateway_findings(live, judged, snapshot)
    if live["apiVersion"] == openshift.ROUTES and _is_refused(live):
        step = "see its status: kubectl describe route"
        found.append(Finding(name_of(live), openshift.NOT_ADMITTED, judged.reason, step, 10, namespace_of(live)))
    if judged.state == "failed" and not any(f.grace is not None for f in found):
        found.append(Finding(name_of(live), f"{live['kind']}Failed", judged.reason, _FAILED_STEPS.get(live["kind"], "see its events"), 0, namespace_of(live)))
    if live["kind"] == "Job":
        found = _job_findings(live, judged, found, snapshot)
    if judged.state == "failed":  # the verdict is final, and so are the findings that explain it
        found = [replace(f, grace=0.0) for f in found]
    return found


def _creation_findings(live: Object, snapshot: PodSnapshot) -> Iterator[Finding]:
    """Find out why pods could not be created: quota, Pod Security, admission."""
    if live["kind"] not in ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job"):
        return
    creator = snapshot.replica_set_of(live) if live["kind"] == "Deployment" else live
    if creator is None:
        return
    failure = condition(creator, "ReplicaFailure")
    event = next((e for e in reversed(snapshot.events_of(creator)) if e.get("reason") in ("FailedCreate", "SuccessfulCreate")), None)
    stuck = bool(event and event.get("reason") == "FailedCreate")
    message = failure.get("message", "") if failure.get("status") == "True" else event.get("message", "") if event and stuck else ""
    cause = first_match(CREATE_CAUSES, message) if message else None
    if cause:
        text = f"its pods cannot be created: {cause.text(message)}"
        yield Finding(name_of(live), cause.reason, text, cause.next_step, cause.grace, namespace_of(live), event=show(event) if event and stuck else message)


def _job_findings(live: Object, judged: Verdict, found: list[Finding], snapshot: PodSnapshot) -> list[Finding]:
    """Explain a Job that failed, or whose pods failed twice, by the exit and the log of its last pod."""
    pods = sorted(snapshot.pods_of(live), key=lambda p: str(p["metadata"].get("creationTimestamp", "")))
    failed = [p for p in pods if (p.get("status") or {}).get("phase") == "Failed"]
    exits = [f for f in found if f.reason in ("ContainerFailed", "OOMKilled", "JobFailed")]
    if not failed or (judged.state != "failed" and len(failed) < 2):
        return found
    why = f" ({judged.reason})" if judged.state == "failed" else ""
    last = next((f for f in reversed(exits) if f.pod in ("", failed[-1]["metadata"]["name"])), None)
    if last is None:
        return found
    container = last.container or failed[-1]["spec"]["containers"][0]["name"]
    ending = last.message.partition(", ")[2] or last.message
    text = f"failed {times(len(failed))}{why}, {ending}" if last.pod else last.message
    step = _FAILED_STEPS["Job"]
    reason = "OOMKilled" if last.reason == "OOMKilled" else "JobFailed"
    job = replace(last, object=name_of(live), reason=reason, message=text, next_step=step, grace=0.0, pod=failed[-1]["metadata"]["name"], container=container)
    return [job, *(f for f in found if f not in exits)]


def _last_warning(live: Object, snapshot: PodSnapshot) -> Object | None:
    return next((event for event in reversed(snapshot.events_of(live)) if event.get("type") == "Warning"), None)


def _claim_findings(live: Object, snapshot: PodSnapshot) -> Iterator[Finding]:
    event = _last_warning(live, snapshot)
    if event is not None:
        storage = live["spec"].get("storageClassName") or "the default"
        text = f"it has no volume: {event.get('message', '')}"
        step = f"check that storage class {storage} exists and that its provisioner runs"
        yield Finding(name_of(live), "VolumeNotBound", text, step, 8, namespace_of(live), event=show(event))


def _gateway_findings(live: Object, judged: Verdict, snapshot: PodSnapshot) -> Iterator[Finding]:
    event = _last_warning(live, snapshot)
    if event and condition(live, "Accepted").get("status") == "False":
        # AWS's controller puts AWS's answer only into an event. It tries again, and some refusals pass within seconds.
        text = f"its controller has not accepted it: {show(event)}"
        step = "correct the setting or the limit that the event names, and run again"
        yield Finding(name_of(live), "NotAccepted", text, step, 60, namespace_of(live), event=show(event))
        return
    # Controllers report False while they still work on an object, so leave out reasons that only mean "not yet".
    if judged.state == "waiting" and "(" in judged.reason and not any(word in judged.reason for word in ("Pending", "Waiting")):
        step = "check the names, ports and namespaces it refers to, and which routes the gateway's listeners allow"
        yield Finding(name_of(live), "NotAccepted", judged.reason, step, 10, namespace_of(live))


def _is_refused(route: Object) -> bool:
    routers = (route.get("status") or {}).get("ingress") or ()
    return any(condition({"status": router}, "Admitted").get("status") == "False" for router in routers)


def _not_observed(live: Object) -> bool:
    return bool((live.get("status") or {}).get("observedGeneration", 0) < live["metadata"].get("generation", 0))
