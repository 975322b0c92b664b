# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge whether the workloads are in a service mesh."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, passed_over, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import each_workload, labels_of, notes_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload, dig
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import mesh as istio
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

_NO_MESH = "is in no mesh"
_PROXIES = {"istio-proxy": "Istio", "linkerd-proxy": "Linkerd", "kuma-sidecar": "Kuma", "consul-dataplane": "Consul"}
_GROUPS = {"Istio": "istio.io", "Linkerd": "linkerd.io", "Kuma": "kuma.io"}
_STRICT = "whether the mesh refuses calls in plain text"


def service_mesh(context: AuditContext) -> Iterator[Fact]:
    facts = list(each_workload(context, _meshed))
    if {fact.text for fact in facts if not fact.fallback} == {_NO_MESH}:
        text = "no workload of these namespaces is in a mesh, so calls between services are encrypted only if they do"
        facts = [failed("cluster", f"{text} that themselves", "")]
    yield from facts


def _proxy(spec: Object) -> str:
    """Return the mesh whose proxy runs in a pod; "" if none does."""
    names = (one["name"] for one in [*spec["containers"], *(spec.get("initContainers") or [])])
    return next((_PROXIES[name] for name in names if name in _PROXIES), "")


def _meshed(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    if not workload.lasting or context.cluster.gaps(workload.namespace, ("ReplicaSet", "Pod")):
        return  # only the pods show a proxy that was injected
    if workload.kind == "DaemonSet":
        yield passed_over(workload, "runs on each node")
        return
    found = [_proxy(spec) for spec in [pod["spec"] for pod in workload.pods] or [workload.spec]]
    if all(found):
        yield configured(workload, f"is in the mesh of {found[0]}", Coverage.of("its proxies", without=[_STRICT]))
        return
    namespace = context.cluster.namespace(workload.namespace)
    ambient = (labels_of(namespace) | workload.labels).get(istio.LABEL) == istio.AMBIENT
    running = [pod for pod in workload.pods if dig(pod, "status").get("phase") == "Running"]
    if ambient and running and all(map(istio.captured, running)):
        yield configured(workload, "is in the mesh of Istio", Coverage.of("its running pods", without=[_STRICT]))
    elif ambient and running:
        fix = "see that istio-cni and ztunnel run on each node"
        yield failed(workload, "asks for Istio's mesh, but Istio has not taken its pods", fix)
    else:
        yield _promised(context, workload, "Istio" if ambient else "" if workload.pods else _asked(namespace, workload))


def _asked(namespace: Object, workload: Workload) -> str:
    """Return the mesh that would inject a proxy. A pod's own word counts before that of its namespace."""
    labels, own = labels_of(namespace), notes_of(workload.template) | workload.labels
    by_namespace = labels.get("istio-injection") == "enabled" or "istio.io/rev" in labels | workload.labels
    wanted = own.get("sidecar.istio.io/inject", str(by_namespace).lower()) == "true"
    if wanted and labels.get("istio-injection") != "disabled":
        return "Istio"
    if (notes_of(namespace) | notes_of(workload.template)).get("linkerd.io/inject") in ("enabled", "ingress"):
        return "Linkerd"
    return "Kuma" if (labels | own).get("kuma.io/sidecar-injection") in ("enabled", "true") else ""


def _promised(context: AuditContext, workload: Workload, mesh: str) -> Fact:
    if not mesh or workload.spec.get("hostNetwork"):
        return failed(workload, _NO_MESH, "")
    if not any(group.endswith(_GROUPS[mesh]) for group in context.cluster.groups):
        return unknown(workload, f"asks for the mesh of {mesh}, which was not seen", f"install {mesh}, and start a pod")
    coverage = Coverage.of("its labels and annotations", without=[_STRICT, f"the pods of {workload}, which has none"])
    return configured(workload, f"asks for the mesh of {mesh}", coverage)
