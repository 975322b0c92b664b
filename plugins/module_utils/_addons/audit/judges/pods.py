# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the pods of each workload: their privileges, amounts, health checks and images."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import NoReturn

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, guarded, proven, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import (
    each_workload,
    listens,
    notes_of,
    ports_of,
    program,
    served_ports,
    serves,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.stores import store_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload, dig
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import ENFORCE
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import number
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import admission
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS

# https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted
_VOLUMES = {"name", "configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "image", "persistentVolumeClaim", "projected", "secret"}
_COMMIT_OR_DAY = re.compile(r"(?<![a-z0-9])g?(?=[a-f]*\d)[0-9a-f]{7,}(?![a-z0-9])|(?<!\d)20\d\d[-.]?[01]\d[-.]?[0-3]\d")
_FIRST_VERSION = re.compile(r"(?:^|[-_])[vV]?(\d+(?:\.\d+)*)")
"""A number that follows a word is the version of something else, as in cuda11.8.0."""
_MOVING = re.compile(r"(?i)\b(?:latest|main|master|edge|nightly|snapshot)\b|^(?:stable|dev|develop|lts)\b")
_HELPER = re.compile(
    r"(?:proxy|proxyv2|sidecar|exporter|reloader|envoy|nginx|caddy|fluent-bit|filebeat|promtail|daprd|agent|-sync)\Z",
)
"""The name of a container, or of its program, that runs beside the application."""
_IDLE_PROBE = re.compile(r"(?:\S*sh -c )?(?:/\S*/)?(?:true|exit 0|ls|echo[\w ]*|cat /proc/1/\w+)")
_FOR_AGENTS = "; if it is an agent of its node, waive this instead"


def pod_security(context: AuditContext) -> Iterator[Fact]:
    for facts in context.cluster.client.map(lambda name: list(guarded(f"Namespace {name}", lambda: _admission(context, name))), context.namespaces):
        yield from facts
    yield from (fact for fact in each_workload(context, _privileges) if not fact.fallback)


def _admission(context: AuditContext, namespace: str) -> Iterator[Fact]:
    subject, clock, client = f"Namespace {namespace}", Clock(), context.cluster.client
    fix = f"fix its pods, which could not start again otherwise; then kubectl label --overwrite namespace {namespace}"
    fix += f" {ENFORCE}=restricted"
    examined = (f"the admission of {namespace}", "the manifests of its workloads")
    judged = admission.check(Cluster(client, _no_commands, clock.monotonic, clock.sleep), namespace)[0]
    if judged.verdict in (PASS, FAIL):
        text = f"dry run: {judged.reason}{_writable_roots(context, namespace)}"
        coverage = Coverage.of(*examined, without=["exemptions of other users"])
        yield proven(subject, text, coverage) if judged.verdict == PASS else failed(subject, text, fix)
        return
    level = dig(context.cluster.namespace(namespace), "metadata", "labels").get(ENFORCE)
    if level == "restricted":
        text = f"its label enforces the level restricted; a dry run had no result: {judged.reason}"
        text += _writable_roots(context, namespace)
        yield configured(subject, text, Coverage.of(*examined, without=["the API server's exemptions"]))
    elif level:
        yield failed(subject, f"its label enforces only the level {level}", fix)
    else:  # the API server may have a default
        yield unknown(subject, f"has no label {ENFORCE}, and a dry run had no result: {judged.reason}", fix)


def _writable_roots(context: AuditContext, namespace: str) -> str:
    """Name the services that have asked for a writable root file system. The level restricted allows it."""

    def is_writable(workload: Workload) -> bool:
        contexts = [dig(container, "securityContext") for container in workload.containers]
        return any(security.get("readOnlyRootFilesystem") is False for security in contexts)

    names = [workload.name for workload in context.cluster.workloads(namespace) if workload.ours and is_writable(workload)]
    return f"; a writable root file system, which that level allows, is set for {', '.join(names)}" if names else ""


def _no_commands(*_arguments: object, **_options: object) -> NoReturn:
    raise AssertionError("a dry run starts no command")


def _privileges(_context: AuditContext, workload: Workload) -> Iterator[Fact]:
    facts = list(_privileges_in(workload, workload.spec))
    # Admission leaves the pods alone that ran before the label was set.
    facts = facts or [fact for pod in workload.pods for fact in _privileges_in(workload, pod["spec"], "in a pod, ")]
    return (replace(fact, fix=fact.fix + _FOR_AGENTS) if workload.kind == "DaemonSet" else fact for fact in facts)


def _privileges_in(workload: Workload, spec: Object, where: str = "") -> Iterator[Fact]:
    for field in ("hostNetwork", "hostPID", "hostIPC"):
        if spec.get(field):
            yield failed(workload, f"{where}shares a namespace of its node ({field})", f"remove {field}")
    for volume in spec.get("volumes") or []:
        for kind in sorted(volume.keys() - _VOLUMES):
            fix = "copy its data to a PersistentVolumeClaim; for scratch files, use an emptyDir"
            yield failed(workload, f"{where}volume {volume['name']} is of type {kind}", fix)
    for container in (one for key in ("containers", "initContainers") for one in spec.get(key) or []):
        if faults := dict(_unsafe(container, dig(spec, "securityContext") | dig(container, "securityContext"))):
            fix = f"securityContext: {{{', '.join(faults.values())}}}"
            fix += ", with the user that owns its data" * bool(store_of(container) and "runAs" in fix)
            yield failed(workload, f"{where}container {container['name']} {', '.join(faults)}", fix)
        if any(port.get("hostPort") for port in container.get("ports") or []):
            yield failed(workload, f"{where}container {container['name']} opens a port of its node", "remove hostPort")


def _unsafe(container: Object, context: Object) -> Iterator[tuple[str, str]]:
    """Yield each fault with the setting that mends it. ``context``: that of the pod, overridden by that of the container."""
    capabilities = dig(container, "securityContext", "capabilities")
    if context.get("privileged"):
        yield "is privileged", "privileged: false"
    if context.get("runAsUser") == 0:
        yield "runs as root", "runAsNonRoot: true, runAsUser: 65532"
    elif not context.get("runAsNonRoot"):
        yield "may run as root", "runAsNonRoot: true"
    if context.get("allowPrivilegeEscalation") is not False:
        yield "may gain privileges", "allowPrivilegeEscalation: false"
    if added := sorted(set(capabilities.get("add") or []) - {"NET_BIND_SERVICE"}):
        yield f"adds the capabilities {' and '.join(added)}", "capabilities: {drop: [ALL]}"
    elif "ALL" not in (capabilities.get("drop") or []):
        yield "keeps its capabilities", "capabilities: {drop: [ALL]}"
    if dig(context, "seccompProfile").get("type") not in ("RuntimeDefault", "Localhost"):
        yield "has no seccomp profile", "seccompProfile: {type: RuntimeDefault}"
    if dig(context, "appArmorProfile").get("type") == "Unconfined":
        yield "turns AppArmor off", "appArmorProfile: {type: RuntimeDefault}"
    if context.get("procMount") == "Unmasked":
        yield "sees all of /proc", "procMount: Default"


def resources(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    """A limit of CPU is not required: it slows a container down while its node is idle."""
    lacking, fix = _lacking(workload.spec), "resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 256Mi}}"
    if lacking:
        ranges = context.cluster.of("LimitRange", workload.namespace)
        limits = [limit for one in ranges for limit in one["spec"]["limits"] if limit["type"] == "Container"]
        left = _lacks(*({"requests": one.get("defaultRequest"), "limits": one.get("default")} for one in limits))
        older = {name for pod in workload.pods for name in _lacking(pod["spec"])}  # than the LimitRange
        lacking = {name: [each for each in lacks if each in left or name in older] for name, lacks in lacking.items()}
    for name, lacks in lacking.items():
        if lacks:
            text = f"container {name} has no {', no '.join(lacks)}"
            yield failed(workload, text, f"{fix}, with amounts above its measured use")
    if not any(lacking.values()):
        coverage = Coverage.of(*_names(workload.containers), without=["whether the amounts fit the use"])
        yield configured(workload, "each container has requests of CPU and memory, and a limit of memory", coverage)


def _names(containers: Iterable[Object]) -> list[str]:
    return [f"container {one['name']}" for one in containers]


def _lacking(spec: Object) -> dict[str, list[str]]:
    containers = [*spec["containers"], *(spec.get("initContainers") or [])]
    found = {one["name"]: _lacks(dig(spec, "resources"), dig(one, "resources")) for one in containers}
    return {name: lacks for name, lacks in found.items() if lacks}


def _lacks(*sources: Object) -> list[str]:
    def has(resource: str, *kinds: str) -> bool:
        return any(number(str(dig(source, kind).get(resource, 0))) for source in sources for kind in kinds)

    # Kubernetes takes the limit for a request that is left out.
    found = {"request of CPU": has("cpu", "requests", "limits"), "request of memory": has("memory", "requests", "limits")}
    return [name for name, there in (found | {"limit of memory": has("memory", "limits")}).items() if not there]


def health_checks(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    """The application needs a liveness probe, and so does each container with a port. Requests need readiness, too."""
    if not workload.lasting:
        return
    running = [one for one in workload.containers if one in workload.spec["containers"] or one.get("restartPolicy")]
    served, main = served_ports(context, workload), _main(workload)
    listening = [one for one in workload.spec["containers"] if listens(one) and "exporter" not in one.get("image", "")]
    asked = [one for one in running if one in main or one in listening or ports_of(one) & served]
    faults = [fact for one in asked for fact in _probes(workload, one, serves(context, workload))]
    others = [f"{name} of {workload}" for name in _names(one for one in running if one not in asked)]
    coverage = Coverage.of(*_names(asked), without=["whether the probes notice a fault", *others])
    yield from faults or [configured(workload, "has its health checks", coverage)]


def _main(workload: Workload) -> list[Object]:
    """Return the containers that are the application by their place or name."""
    containers = workload.spec["containers"]
    if workload.ours:
        return list(containers[:1])
    own = [one for one in containers if not any(map(_HELPER.search, (one["name"], program(one.get("image", "")))))]
    names = (workload.name, notes_of(workload.template).get("kubectl.kubernetes.io/default-container"))
    return [*(own or containers)[:1], *(one for one in containers if one["name"] in names)]


def _probes(workload: Workload, container: Object, takes_requests: bool) -> Iterator[Fact]:
    name, ready, live = container["name"], container.get("readinessProbe"), container.get("livenessProbe")
    wanted = ["readinessProbe", "livenessProbe"] if ready or takes_requests else ["livenessProbe"]
    foreign = {port for one in workload.containers for port in ports_of(one)} - ports_of(container)
    if lacks := [probe for probe in wanted if not container.get(probe)]:
        how = "tcpSocket: {port: PORT}" if store_of(container) else "httpGet: {path: /PATH, port: PORT}"
        fix = ", ".join(f"{probe}: {{{how}}}" for probe in lacks)
        fix += ", and a startupProbe that outlasts its slowest start" * (not live and "startupProbe" not in container)
        yield failed(workload, f"container {name} has no {' and no '.join(lacks)}", fix)
    elif ready == live:
        text = f"container {name} has the same probe for readiness and liveness"
        text += ", so it is restarted as soon as it is busy"
        yield failed(workload, text, "give the livenessProbe a path of its own, or a higher failureThreshold")
    for probe in (probe for probe in wanted if probe not in lacks):
        text, given = f"the {probe} of container {name}", container[probe]
        if _IDLE_PROBE.fullmatch(" ".join(dig(given, "exec").get("command") or [])):
            yield failed(workload, f"{text} can't fail", "let it ask the program")
        elif foreign & {dig(given, kind).get("port") for kind in ("httpGet", "tcpSocket", "grpc")}:
            fix = "ask the container's own port; if the other container passes the probe on, waive this"
            yield unknown(workload, f"{text} asks the port of another container", fix)


def immutable_images(_context: AuditContext, workload: Workload) -> Iterator[Fact]:
    for container in workload.containers:
        name, image = container["name"], container.get("image", "")
        tag, examined = image.rpartition("/")[2].partition(":")[2], f"the name of the image of container {name}"
        if "@sha256:" in image or "@sha512:" in image:
            yield configured(workload, f"container {name} names a digest: {image}", Coverage.of(examined))
        elif _is_fixed(program(image), tag):
            coverage = Coverage.of(examined, without=["whether the registries keep tags from moving"])
            yield configured(workload, f"container {name} names a full version, a day or a commit: {image}", coverage)
        else:
            why = "has a tag that moves" if tag else "has no tag"
            fix = f"image: {image.removesuffix(f':{tag}')}@sha256:DIGEST, with the digest that runs now"
            yield failed(workload, f"the image {image} of container {name} {why}", fix)


def _is_fixed(name: str, tag: str) -> bool:
    version = _FIRST_VERSION.search(tag)
    parts = version[1].split(".") if version else []
    # Since PostgreSQL 10, a full version has two numbers.
    full = len(parts) > 2 or (name == "postgres" and len(parts) == 2 and len(parts[0]) == 2)
    return bool(_COMMIT_OR_DAY.search(tag)) or (full and not _MOVING.search(tag))
