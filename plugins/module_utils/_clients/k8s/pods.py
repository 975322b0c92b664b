# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out why a pod is not ready: scheduling, volumes, images, exits and probes of each container. Pure functions.

Reasons: kubelet (pkg/kubelet/images, pkg/kubelet/kuberuntime, pkg/kubelet/events) and scheduler of Kubernetes.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.causes import (
    IMAGE_CAUSES,
    MOUNT_CAUSES,
    UNREAD_CONFIGURATION,
    UNREAD_PULL_SECRET,
    WAITING_CAUSES,
    Cause,
    Finding,
    first_match,
)
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_snapshot import PodSnapshot, latest, name_of, namespace_of, show, times
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import condition, container_statuses

START_SECONDS = 60.0
"""The time that a program gets to start if no startup probe gives it another."""
OUT_OF_MEMORY = "OOMKilled"
_KILLED = 128 + 9
_NO_NODE = 8.0
_NO_NEW_NODE = 60.0
"""Seconds for Karpenter to react: it gathers pods for up to 10 s first (its setting BATCH_MAX_DURATION), and then chooses a node, which a busy one does late.
A release that gives up too early goes back to the previous one although nothing is wrong."""
_AFTER_RESTART = 90.0
"""Seconds for a container that fails after a restart of its node. Whatever it needs is starting, too, and its count of restarts includes the node's."""
_STUCK = {
    "CreateContainerConfigError",
    "CreateContainerError",
    "CrashLoopBackOff",
    "ImagePullBackOff",
    "InvalidImageName",
}
_FAILED_PULL = "Failed to pull image"
# containerd repeats the name of the image three times
_REPEATED = re.compile(r"(?<=: )(?:failed to (?:pull and unpack image|resolve reference) \"[^\"]+\": )+")


def pod_findings(pod: Object, snapshot: PodSnapshot) -> list[Finding]:
    status = pod.get("status") or {}
    if status.get("phase") == "Succeeded":
        return []
    found = [*_scheduling(pod, snapshot), *_mounts(pod, snapshot)]
    for statuses, label, specs in (
        (status.get("initContainerStatuses"), "init container ", pod["spec"].get("initContainers")),
        (status.get("containerStatuses"), "", pod["spec"].get("containers")),
    ):
        for container in statuses or []:
            spec: Object = next((s for s in specs or [] if s["name"] == container["name"]), {})
            found += _container_findings(pod, container, spec, label, snapshot)
    if snapshot.restarted_at(pod):
        found = [each if each.grace is None else replace(each, grace=max(each.grace, _AFTER_RESTART)) for each in found]
    if status.get("phase") == "Failed" and status.get("reason") in ("Evicted", "UnexpectedAdmissionError", "NodeAffinity", "OutOfcpu", "OutOfmemory"):
        found.append(_of(pod, status["reason"], status.get("message", "refused by its node"), "see the node's capacity and the pod's requests", 8))
    return found


def unschedulable(pod: Object) -> bool:
    """Return whether the scheduler found no node for the pod."""
    scheduled = condition(pod, "PodScheduled")
    return scheduled.get("status") == "False" and scheduled.get("reason") == "Unschedulable"


def stuck(pod: Object) -> str:
    """Return why a pod that runs once will not start, or "". Unlike findings, this needs no events and no grace."""
    for container in container_statuses(pod):
        if cause := container_stuck(container):
            return f"{container['name']}: {cause}"
    status = pod.get("status") or {}
    return (status.get("message") or "it ended") if status.get("phase") in ("Failed", "Succeeded") else ""


def container_stuck(status: Object) -> str:
    """Return why a container that runs once has failed or will not start, or ""."""
    state = status["state"].get("waiting") or status["state"].get("terminated") or {}
    if state.get("reason") in _STUCK or state.get("exitCode"):
        return f"{state.get('reason')} {state.get('message', '')}".strip()
    return ""


def awaits_pull_secret(pod: Object, events: Sequence[Object]) -> bool:
    """Tell whether a pull has failed only because the node had not read the pull secret. The node then tries again."""
    waiting = [status["state"].get("waiting") or {} for status in container_statuses(pod)]
    backs_off = any(state.get("reason") == "ImagePullBackOff" for state in waiting)
    return backs_off and _secret_unread(events, events)


def identity(pod: Object) -> str:
    """Tell a pod from every other one, also from a later one with its name."""
    return f"{pod['metadata']['name']}/{pod['metadata'].get('uid', '')}"


def without_ended_helpers(pod: Mapping[str, Any]) -> Mapping[str, Any]:
    """Leave out the ephemeral containers that have ended or will not start: their entries stay in a pod."""
    statuses = (pod.get("status") or {}).get("ephemeralContainerStatuses") or ()
    started = [status for status in statuses if status.get("state")]
    ended = {status["name"] for status in started if "terminated" in status["state"] or container_stuck(status)}
    if not ended:
        return pod
    specs = [spec for spec in pod["spec"].get("ephemeralContainers") or () if spec["name"] not in ended]
    running = [status for status in statuses if status["name"] not in ended]
    spec = {**pod["spec"], "ephemeralContainers": specs}
    return {**pod, "spec": spec, "status": {**pod["status"], "ephemeralContainerStatuses": running}}


def ended_with_its_node(end: Mapping[str, Any]) -> bool:
    """Tell whether a container's state ``terminated`` comes from a restart of its node. Runtime and kubelet then invent the exit codes 255 and 137."""
    return end.get("reason") in ("Unknown", "ContainerStatusUnknown")


def ended_by_startup_probe(container: str, end: Mapping[str, Any], events: Sequence[Object]) -> bool:
    """Tell whether the events of a pod blame the startup probe for a container's state ``terminated``."""
    message = f"Container {container} failed startup probe"
    kills = [event for event in events if event.get("message", "").startswith(message)]
    return any(end["startedAt"] < (kill.get("lastTimestamp") or "") <= end["finishedAt"] for kill in kills)


def killed_for_memory(pod: Object, container: str) -> bool:
    statuses = [status for status in container_statuses(pod) if status["name"] == container]
    return any(last_end(status).get("reason") == OUT_OF_MEMORY for status in statuses)


def _scheduling(pod: Object, snapshot: PodSnapshot) -> Iterator[Finding]:
    if not unschedulable(pod):
        return
    message = f"no node can run it: {condition(pod, 'PodScheduled').get('message', '')}"
    step = (
        _unlabelled(pod)
        if "(missing required label)" in message
        else "lower its requests, or add nodes; check node selectors, taints, zones and the claims it mounts"
    )
    grace = None if snapshot.node_comes(pod) else _NO_NEW_NODE if snapshot.adds_nodes else _NO_NODE
    yield _of(pod, "Unschedulable", message, step, grace, event=latest(snapshot.events_of(pod), "FailedScheduling"))


def _unlabelled(pod: Object) -> str:
    """Return the next step if nodes lack a label over which the pods must be spread (podtopologyspread/filtering.go)."""
    constraints = pod["spec"].get("topologySpreadConstraints") or []
    keys = [c["topologyKey"] for c in constraints if c.get("whenUnsatisfiable") == "DoNotSchedule"]
    return (
        f"label the nodes with {' and '.join(keys)} (kubectl label node NAME {keys[0] if keys else 'LABEL'}=...), or set in the inventory "
        "release_settings: {zone_spread: preferred}"
    )


def _mounts(pod: Object, snapshot: PodSnapshot) -> Iterator[Finding]:
    events = snapshot.events_of(pod)
    for event in reversed(events):
        if event.get("reason") in ("FailedMount", "FailedAttachVolume"):
            cause = first_match(MOUNT_CAUSES, event.get("message", ""))
            if cause and not any("running" in (s.get("state") or {}) for s in (pod.get("status") or {}).get("containerStatuses") or []):
                yield _of(pod, cause.reason, cause.text(event.get("message", "")), cause.next_step, cause.grace, event=show(event))
            return


def _container_findings(pod: Object, status: Object, spec: Object, label: str, snapshot: PodSnapshot) -> list[Finding]:
    name, state = status["name"], status.get("state") or {}
    waiting = state.get("waiting") or {}
    reason, message = waiting.get("reason", ""), waiting.get("message", "")
    events = [e for e in snapshot.events_of(pod) if (e.get("involvedObject") or {}).get("fieldPath", "").endswith("{" + name + "}")]
    if reason in ("ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull"):
        cause, event = _pull_failure(reason, message, snapshot.events_of(pod), events)
        text = f"{label}image {spec.get('image') or status.get('image', '')} cannot be pulled: {cause.message}"
        return [_of(pod, cause.reason, text, cause.next_step, cause.grace, container=name, event=event)]
    if reason in WAITING_CAUSES:
        cause = first_match([UNREAD_CONFIGURATION], message) or WAITING_CAUSES[reason]
        return [_of(pod, cause.reason, f"{label}{cause.text(message)}", cause.next_step, cause.grace, container=name, event=latest(events, "Failed"))]
    end = last_end(status)
    shut_down = end.get("reason") in ("Error", "Completed") and "" < (end.get("finishedAt") or "") <= snapshot.restarted_at(pod)
    with_node = shut_down or ended_with_its_node(end)
    exits = [] if with_node else [*_exits(pod, status, label, events, reason == "CrashLoopBackOff")]
    found = exits or [*_probes(pod, status, spec, events)] or [*_unfinished(pod, status, spec, label)]
    if with_node or status.get("ready"):  # it has not failed since, so only the timeout decides
        return [replace(each, grace=None) for each in found]
    return found


def _pull_failure(reason: str, message: str, of_pod: Sequence[Object], events: Sequence[Object]) -> tuple[Cause, str]:
    """Return why a container waits for its image, and the text of the last failed pull."""
    said = (each.get("message", "") for each in reversed(events))
    pull = next((text for text in said if text.startswith(_FAILED_PULL)), message)
    cause = first_match(IMAGE_CAUSES, f"{reason} {pull} {message}")
    assert cause is not None  # the last row matches everything
    if cause.reason == "ImageUnauthorized" and _secret_unread(of_pod, events):
        cause = UNREAD_PULL_SECRET
    return cause, _REPEATED.sub("", pull or message)


def _secret_unread(of_pod: Sequence[Object], of_container: Sequence[Object]) -> bool:
    """Return whether the node lacked the pull secret in every failed pull. Until it has tried again, its status shows the previous failure."""
    unread = sum(e.get("count") or 1 for e in of_pod if e.get("reason") == "FailedToRetrieveImagePullSecret")
    return unread >= max(1, sum(e.get("count") or 1 for e in of_container if e.get("message", "").startswith(_FAILED_PULL)))


def last_end(status: Object) -> Object:
    return (status.get("state") or {}).get("terminated") or (status.get("lastState") or {}).get("terminated") or {}


def _exits(pod: Object, status: Object, label: str, events: Sequence[Object], backing_off: bool) -> Iterator[Finding]:
    last = last_end(status)
    again = pod["spec"].get("restartPolicy", "Always") != "Never"
    killed = next((e for e in reversed(events) if e.get("reason") == "Killing" and "failed" in e.get("message", "")), None)
    if not last or (last.get("exitCode") == 0 and not (again and (backing_off or killed))):
        return
    running = "running" in (status.get("state") or {})
    count = status.get("restartCount", 0) + (0 if running else 1)
    grace = 0.0 if count >= 3 or (not again and not status.get("ready")) else 6.0 if backing_off or count == 2 else None
    cause = _exit_cause(pod, status, events, killed, count, grace)
    event = show(killed) if killed else latest(events, "BackOff")
    common = {"container": status["name"], "previous": running, "event": event}
    yield _of(pod, cause.reason, label + cause.message, cause.next_step, cause.grace, **common)


def _exit_cause(
    pod: Object,
    status: Object,
    events: Sequence[Object],
    killed: Object | None,
    count: int,
    grace: float | None,
) -> Cause:
    """Tell why a container has ended ``count`` times. ``killed``: the event of a probe that has ended it."""
    last = last_end(status)
    if last.get("reason") == "OOMKilled" or (last.get("exitCode") == _KILLED and not killed):
        # A busy node may miss the kernel's notice and report only the SIGKILL, which has no other sender here.
        sure = "because" if last.get("reason") == "OOMKilled" else "with SIGKILL, most likely because"
        limit = _memory_limit(pod, status["name"])
        text = f"was killed {times(count)}, {sure} it used more memory than its limit{limit}"
        return Cause((), OUT_OF_MEMORY, text, "raise resources.limits.memory, or reduce its memory use", grace)
    if killed:
        probe, restarts = "startup" if "startup" in killed["message"] else "liveness", status.get("restartCount", 0)
        text = f"was restarted {times(restarts)} because its {probe} probe failed: {_unhealthy(events) or 'no detail'}"
        step = f"find out why the probe fails; if it only needs more time, raise the {probe} probe's failureThreshold"
        grace = 0.0 if probe == "startup" or count >= 2 else 6.0
        return Cause((), f"{probe.capitalize()}ProbeFailed", text, step, grace)
    if last.get("reason") in ("StartError", "ContainerCannotRun"):
        cause = WAITING_CAUSES["RunContainerError"]
        return replace(cause, message=cause.text(last.get("message", "")))
    how = f"signal {last['signal']}" if last.get("signal") else f"exit code {last.get('exitCode')}"
    text = f"ended {times(count)}, last with {how}" + (f": {last['message'].strip()}" if last.get("message") else "")
    step = "read the log lines; to reproduce the failure, run the image alone with the same configuration"
    if pod["spec"].get("restartPolicy") == "Never":
        return Cause((), "ContainerFailed", text, step, None)
    return Cause((), "CrashLoop", text, step, grace)


def _probes(pod: Object, status: Object, spec: Object, events: Sequence[Object]) -> Iterator[Finding]:
    if status.get("ready") or "running" not in (status.get("state") or {}):
        return
    failed = next((e for e in reversed(events) if e.get("reason") == "Unhealthy"), None)
    if failed is None:
        return
    message = failed.get("message", "")
    if message.startswith("Startup probe") or (status.get("started") is False and spec.get("startupProbe")):
        grace, name = None, "startup"  # the probe's own limit decides, and then the container is restarted
    elif spec.get("startupProbe") or "statuscode" in message:
        grace, name = 8.0, "readiness"  # the container responds, and reports that it is not ready
    else:
        grace, name = START_SECONDS, "readiness"  # a slow start and a broken one look the same
    if message.startswith("Liveness"):
        return
    text = f"runs, but its {name} probe fails: {message.partition('failed: ')[2] or message}"
    step = "find out why the probe fails: check its path and port, and the dependencies of the service"
    if message.endswith("connection refused") and not spec.get("startupProbe"):
        step += "; a program that starts slowly needs metadata.slipway.startupProbe: {tcpSocket: {port: PORT}}"
    yield _of(pod, f"{name.capitalize()}ProbeFailing", text, step, grace, container=status["name"], event=show(failed))


def _unfinished(pod: Object, status: Object, spec: Object, label: str) -> Iterator[Finding]:
    """Name a container that must end, but still runs. It may only be slow, so the timeout decides."""
    policy = spec.get("restartPolicy") if label else pod["spec"].get("restartPolicy", "Always")
    if policy != "Always" and "running" in (status.get("state") or {}):
        step = "if its log shows that it waits, check that its host still exists; if it is only slow, raise the timeout"
        yield _of(pod, "StillRunning", f"{label}has not ended yet", step, None, container=status["name"])


def _of(pod: Object, reason: str, message: str, step: str, grace: float | None, *, container: str = "", event: str = "", previous: bool = False) -> Finding:
    return Finding(name_of(pod), reason, message, step, grace, namespace_of(pod), pod["metadata"]["name"], container, event, previous)


def _unhealthy(events: Sequence[Object]) -> str:
    return next((e.get("message", "").partition("failed: ")[2] for e in reversed(events) if e.get("reason") == "Unhealthy"), "")


def _memory_limit(pod: Object, container: str) -> str:
    specs = [*(pod["spec"].get("initContainers") or []), *pod["spec"]["containers"]]
    limit = next((((s.get("resources") or {}).get("limits") or {}).get("memory") for s in specs if s["name"] == container), None)
    return f" of {limit}" if limit else ""
