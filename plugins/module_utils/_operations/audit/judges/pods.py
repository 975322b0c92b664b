# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the pods of each workload: their privileges, amounts, health checks and images."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NoReturn

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import ENFORCE
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import number
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.answer import Fact, configured, failed, guarded, proven, unknown
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.judges.common import each_workload, listens, serves
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.workloads import Workload, dig
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import admission
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, PASS

# https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted
_VOLUMES = {"name", "configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "image", "persistentVolumeClaim", "projected", "secret"}
_FIXED_TAG = re.compile(r"\d+\.\d+\.\d+|(?<![a-z0-9])g?[0-9a-f]{7,}(?![a-z0-9])")


def pod_security(context: AuditContext) -> Iterator[Fact]:
    for facts in context.cluster.client.map(lambda name: list(guarded(f"Namespace {name}", lambda: _admission(context, name))), context.namespaces):
        yield from facts
    yield from (fact for fact in each_workload(context, _privileges) if not fact.fallback)


def _admission(context: AuditContext, namespace: str) -> Iterator[Fact]:
    subject, clock, client = f"Namespace {namespace}", Clock(), context.cluster.client
    fix = f"kubectl label --overwrite namespace {namespace} {ENFORCE}=restricted"
    judged = admission.check(Cluster(client, _no_commands, clock.monotonic, clock.sleep), namespace)[0]
    if judged.verdict in (PASS, FAIL):
        yield proven(subject, f"dry run: {judged.reason}") if judged.verdict == PASS else failed(subject, f"dry run: {judged.reason}", fix)
        return
    level = dig(context.cluster.namespace(namespace), "metadata", "labels").get(ENFORCE)
    if level == "restricted":
        yield configured(subject, f"its label enforces the level restricted; a dry run had no result: {judged.reason}")
    elif level:
        yield failed(subject, f"its label enforces only the level {level}", fix)
    else:  # the API server may have a default
        yield unknown(subject, f"has no label {ENFORCE}, and a dry run had no result: {judged.reason}", fix)


def _no_commands(*_arguments: object, **_options: object) -> NoReturn:
    raise AssertionError("a dry run starts no command")


def _privileges(_context: AuditContext, workload: Workload) -> Iterator[Fact]:
    spec = workload.spec
    for field in ("hostNetwork", "hostPID", "hostIPC"):
        if spec.get(field):
            yield failed(workload, f"shares a namespace of its node ({field})", f"remove {field}")
    for volume in spec.get("volumes") or []:
        for kind in sorted(volume.keys() - _VOLUMES):
            yield failed(workload, f"volume {volume['name']} is of type {kind}", "use a PersistentVolumeClaim or an emptyDir")
    for container in workload.containers:
        if faults := dict(_unsafe(container, dig(spec, "securityContext") | dig(container, "securityContext"))):
            yield failed(workload, f"container {container['name']} {', '.join(faults)}", f"securityContext: {{{', '.join(faults.values())}}}")
        if any(port.get("hostPort") for port in container.get("ports") or []):
            yield failed(workload, f"container {container['name']} opens a port of its node", "remove hostPort")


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


def resources(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    """A limit of CPU is not required: it slows a container down while its node is idle."""
    lacking = {each["name"]: lacks for each in workload.containers if (lacks := _lacks(dig(workload.spec, "resources"), dig(each, "resources")))}
    if lacking:
        ranges = [limit for one in context.cluster.of("LimitRange", workload.namespace) for limit in one["spec"]["limits"] if limit["type"] == "Container"]
        defaults = [{"requests": limit.get("defaultRequest"), "limits": limit.get("default")} for limit in ranges]
        lacking = {name: left for name, lacks in lacking.items() if (left := [each for each in lacks if each in _lacks(*defaults)])}
    for name, lacks in lacking.items():
        fix = "resources: {requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 256Mi}}, with amounts that fit"
        yield failed(workload, f"container {name} has no {', no '.join(lacks)}", fix)
    if not lacking:
        yield configured(workload, "each container has requests of CPU and memory, and a limit of memory")


def _lacks(*sources: Object) -> list[str]:
    def has(resource: str, *kinds: str) -> bool:
        return any(number(str(dig(source, kind).get(resource, 0))) for source in sources for kind in kinds)

    # Kubernetes takes the limit for a request that is left out.
    found = {"request of CPU": has("cpu", "requests", "limits"), "request of memory": has("memory", "requests", "limits")}
    return [name for name, there in (found | {"limit of memory": has("memory", "limits")}).items() if not there]


def health_checks(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    """The first container needs a liveness probe, and so does each with a port. Those that take requests need a readiness probe, too."""
    if not workload.lasting:
        return
    faults, containers = [], workload.spec["containers"]
    for one in [each for each in containers if listens(each)] or containers[:1]:
        wanted = ["readinessProbe", "livenessProbe"] if one.get("readinessProbe") or serves(context, workload) else ["livenessProbe"]
        if lacks := [probe for probe in wanted if not one.get(probe)]:
            fix = ", ".join(f"{probe}: {{httpGet: {{path: /PATH, port: PORT}}}}" for probe in lacks)
            faults.append(failed(workload, f"container {one['name']} has no {' and no '.join(lacks)}", fix))
        elif one.get("readinessProbe") == one["livenessProbe"]:
            text = f"container {one['name']} has the same probe for readiness and liveness, so it is restarted as soon as it is busy"
            faults.append(failed(workload, text, "give the livenessProbe a path of its own, or a higher failureThreshold"))
    yield from faults or [configured(workload, "has its health checks")]


def immutable_images(_context: AuditContext, workload: Workload) -> Iterator[Fact]:
    for container in workload.containers:
        name, image = container["name"], container.get("image", "")
        tag = image.rpartition("/")[2].partition(":")[2]
        if "@sha256:" in image or "@sha512:" in image:
            yield configured(workload, f"container {name} names a digest: {image}")
        elif _FIXED_TAG.search(tag):
            yield configured(workload, f"container {name} names a full version or a commit, which only its registry can keep from moving: {image}")
        else:
            why = "has a tag that moves" if tag else "has no tag"
            yield failed(workload, f"the image {image} of container {name} {why}", f"image: {image.removesuffix(f':{tag}')}@sha256:DIGEST")
