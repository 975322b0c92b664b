# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kinds of objects: their place in the API, and the order in which they are applied.

The kinds of every Kubernetes are in a table, so that a set of only those needs no discovery request.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote

Object = dict[str, Any]


@dataclass(frozen=True)
class Kind:
    """A kind as served by an API server; ``plural`` is the resource name in paths."""

    group: str
    version: str
    kind: str
    plural: str
    namespaced: bool

    @property
    def api_version(self) -> str:
        return f"{self.group}/{self.version}" if self.group else self.version

    @property
    def group_kind(self) -> str:
        """Name of the kind in the ApplySet annotation (KEP-3659): ``Deployment.apps``, ``ConfigMap``."""
        return f"{self.kind}.{self.group}" if self.group else self.kind

    def path(self, namespace: str | None, name: str | None = None) -> str:
        root = f"/apis/{self.group}/{self.version}" if self.group else f"/api/{self.version}"
        scope = f"/namespaces/{quote(namespace)}" if self.namespaced and namespace else ""
        return f"{root}{scope}/{self.plural}" + (f"/{quote(name, safe='/')}" if name else "")

    def manifest(self, name: str, namespace: str = "", labels: Mapping[str, str] | None = None, **body: Any) -> Object:
        """Return an object of this kind. ``body``: the fields beside ``metadata``."""
        metadata: Object = {"name": name}
        metadata |= {"namespace": namespace} if namespace else {}
        metadata |= {"labels": dict(labels)} if labels else {}
        return {"apiVersion": self.api_version, "kind": self.kind, "metadata": metadata, **body}


@dataclass(frozen=True, order=True)
class Key:
    """The identity of an object within a cluster; ``namespace`` is empty for cluster-scoped kinds."""

    group: str
    kind: str
    namespace: str
    name: str

    def __str__(self) -> str:
        return f"{self.kind} {self.namespace}/{self.name}" if self.namespace else f"{self.kind} {self.name}"


def _table(group: str, version: str, namespaced: bool, **plurals: str) -> dict[tuple[str, str, str], Kind]:
    return {(group, version, kind): Kind(group, version, kind, plural, namespaced) for kind, plural in plurals.items()}


BUILT_IN: Mapping[tuple[str, str, str], Kind] = {
    **_table("", "v1", False, Namespace="namespaces", Node="nodes", PersistentVolume="persistentvolumes"),
    **_table(
        "",
        "v1",
        True,
        ConfigMap="configmaps",
        Endpoints="endpoints",
        Event="events",
        LimitRange="limitranges",
        PersistentVolumeClaim="persistentvolumeclaims",
        Pod="pods",
        ResourceQuota="resourcequotas",
        Secret="secrets",
        Service="services",
        ServiceAccount="serviceaccounts",
    ),
    **_table("apps", "v1", True, DaemonSet="daemonsets", Deployment="deployments", ReplicaSet="replicasets", StatefulSet="statefulsets"),
    **_table("batch", "v1", True, CronJob="cronjobs", Job="jobs"),
    **_table("autoscaling", "v2", True, HorizontalPodAutoscaler="horizontalpodautoscalers"),
    **_table("policy", "v1", True, PodDisruptionBudget="poddisruptionbudgets"),
    **_table("networking.k8s.io", "v1", True, Ingress="ingresses", NetworkPolicy="networkpolicies"),
    **_table("networking.k8s.io", "v1", False, IngressClass="ingressclasses"),
    **_table("rbac.authorization.k8s.io", "v1", True, Role="roles", RoleBinding="rolebindings"),
    **_table("rbac.authorization.k8s.io", "v1", False, ClusterRole="clusterroles", ClusterRoleBinding="clusterrolebindings"),
    **_table("storage.k8s.io", "v1", False, CSIDriver="csidrivers", StorageClass="storageclasses"),
    **_table("scheduling.k8s.io", "v1", False, PriorityClass="priorityclasses"),
    **_table("coordination.k8s.io", "v1", True, Lease="leases"),
    **_table("discovery.k8s.io", "v1", True, EndpointSlice="endpointslices"),
    **_table("node.k8s.io", "v1", False, RuntimeClass="runtimeclasses"),
    **_table("apiregistration.k8s.io", "v1", False, APIService="apiservices"),
    **_table("apiextensions.k8s.io", "v1", False, CustomResourceDefinition="customresourcedefinitions"),
    **_table(
        "admissionregistration.k8s.io",
        "v1",
        False,
        MutatingWebhookConfiguration="mutatingwebhookconfigurations",
        ValidatingAdmissionPolicy="validatingadmissionpolicies",
        ValidatingAdmissionPolicyBinding="validatingadmissionpolicybindings",
        ValidatingWebhookConfiguration="validatingwebhookconfigurations",
    ),
}

BY_NAME: Mapping[str, Kind] = {kind.kind: kind for kind in BUILT_IN.values()}

API_SERVICE = BY_NAME["APIService"]
AUTOSCALER = BY_NAME["HorizontalPodAutoscaler"]
CLAIM = BY_NAME["PersistentVolumeClaim"]
CONFIG_MAP = BY_NAME["ConfigMap"]
CRON_JOB = BY_NAME["CronJob"]
DAEMON_SET = BY_NAME["DaemonSet"]
DEFINITION = BY_NAME["CustomResourceDefinition"]
DEPLOYMENT = BY_NAME["Deployment"]
ENDPOINT_SLICE = BY_NAME["EndpointSlice"]
EVENT = BY_NAME["Event"]
JOB = BY_NAME["Job"]
NAMESPACE = BY_NAME["Namespace"]
NETWORK_POLICY = BY_NAME["NetworkPolicy"]
NODE = BY_NAME["Node"]
POD = BY_NAME["Pod"]
REPLICA_SET = BY_NAME["ReplicaSet"]
SECRET = BY_NAME["Secret"]
SERVICE = BY_NAME["Service"]
STATEFUL_SET = BY_NAME["StatefulSet"]
STORAGE_CLASS = BY_NAME["StorageClass"]
VOLUME = BY_NAME["PersistentVolume"]

GATEWAY = Kind("gateway.networking.k8s.io", "v1", "Gateway", "gateways", True)
HTTP_ROUTE = Kind("gateway.networking.k8s.io", "v1", "HTTPRoute", "httproutes", True)
OPENSHIFT_ROUTE = Kind("route.openshift.io", "v1", "Route", "routes", True)
KUSTOMIZATION = Kind("kustomize.toolkit.fluxcd.io", "v1", "Kustomization", "kustomizations", True)
HELM_RELEASE = Kind("helm.toolkit.fluxcd.io", "v2", "HelmRelease", "helmreleases", True)
FLUX_TREE = "slipway.platform/tree"
"""The label of Flux's own objects in a tree. Its value is the name of the Kustomization that leads to the others."""
FLUX_OWNER = "kustomize.toolkit.fluxcd.io/name"
"""The label of everything that Flux has applied."""

FOUNDATIONS, CONFIGURATION, COMPANIONS, JOBS, WORKLOADS = range(5)
"""The waves: objects that others need to exist; configuration that pods read at their start; servers that a
service brings along; Jobs that must end before pods start; workloads.
"""

_FOUNDATION_KINDS = {"CustomResourceDefinition", "Namespace", "PersistentVolume", "PriorityClass", "RuntimeClass", "StorageClass"}
_WORKLOAD_KINDS = {
    "APIService",  # available only when its pods are ready
    "CronJob",
    "DaemonSet",
    "Deployment",
    "HorizontalPodAutoscaler",
    "Ingress",
    "Pod",
    "PodDisruptionBudget",
    "ReplicaSet",
    "StatefulSet",
}

DATA_KINDS = {"CustomResourceDefinition", "Namespace", "PersistentVolume", "PersistentVolumeClaim"}
"""Pruning never deletes these kinds, because data or other people's objects would be deleted with them."""


def wave(kind: Kind) -> int:
    """Return the wave of a kind. Custom resources come last, because their definitions may be part of the same set."""
    if kind.kind in _FOUNDATION_KINDS:
        return FOUNDATIONS
    if kind.kind == "Job":
        return JOBS
    if kind.group == "security.istio.io":  # like NetworkPolicies, these must admit a pod from its start
        return CONFIGURATION
    if kind.kind in _WORKLOAD_KINDS or (kind.group, kind.version, kind.kind) not in BUILT_IN:
        return WORKLOADS
    return CONFIGURATION


def kind_of(manifest: Object) -> Kind:
    """Return the kind of an object. Raise ``KeyError`` if it is not built in."""
    return BUILT_IN[*split_api_version(manifest["apiVersion"]), manifest["kind"]]


def pod_of(manifest: Object) -> Object | None:
    """Return the pod or the pod template of an object, if it has one."""
    if manifest["kind"] == "Pod":
        return manifest
    spec = manifest.get("spec") or {}
    template = ((spec.get("jobTemplate") or {}).get("spec") or spec).get("template")
    return template if isinstance(template, dict) else None


def split_api_version(api_version: str) -> tuple[str, str]:
    """Split ``apps/v1`` into ``("apps", "v1")``. The core group is empty."""
    group, _, version = api_version.rpartition("/")
    return group, version
