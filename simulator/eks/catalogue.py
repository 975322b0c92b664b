# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The add-ons that EKS offers here, with their versions, requirements and configuration schemas.

An excerpt in the shape of AWS's catalogue, dated 2026-11: names, namespaces, service accounts and managed policies are AWS's (user guide, "AWS add-ons"
and "Community add-ons"); versions are plausible and ordered, so that there is always an older one to update from. Versions for a real cluster come
from DescribeAddonVersions, never from this table.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from simulator.eks.versions import VERSIONS

_MINORS = sorted(version.minor for version in VERSIONS.values())
_OLDEST, _NEWEST = _MINORS[0], _MINORS[-1]
_TEXT, _FLAG, _COUNT, _OBJECT, _LIST = {"type": "string"}, {"type": "boolean"}, {"type": "integer", "minimum": 0}, {"type": "object"}, {"type": "array"}
_QUANTITIES = {"type": "object", "additionalProperties": {"type": ["string", "integer"]}}
_RESOURCES = {"type": "object", "additionalProperties": False, "properties": {"limits": _QUANTITIES, "requests": _QUANTITIES}}
_PODS = {"affinity": _OBJECT, "nodeSelector": _OBJECT, "podAnnotations": _OBJECT, "podLabels": _OBJECT, "resources": _RESOURCES, "tolerations": _LIST}
_DEPLOYMENT = {**_PODS, "replicaCount": {**_COUNT, "minimum": 1}, "topologySpreadConstraints": _LIST, "podDisruptionBudget": _OBJECT}


@dataclass(frozen=True)
class AddonVersion:
    """An add-on version. ``since``, ``until``: the first and last Kubernetes minor version it fits; ``defaults``: those for which it is the default."""

    name: str
    since: int
    until: int
    defaults: frozenset[int]

    def fits(self, kubernetes: str) -> bool:
        return self.since <= int(kubernetes.partition(".")[2]) <= self.until

    def compatibilities(self) -> list[dict[str, Any]]:
        minors = range(self.until, self.since - 1, -1)
        return [{"clusterVersion": f"1.{minor}", "platformVersions": ["*"], "defaultVersion": minor in self.defaults} for minor in minors]


@dataclass(frozen=True)
class Addon:
    """An add-on. ``accounts``: its service accounts with their IAM policies.

    ``deployment``: it needs nodes to be healthy, unlike a daemon set, which has nothing to do without nodes.
    """

    name: str
    type: str
    namespace: str
    versions: tuple[AddonVersion, ...]
    schema: dict[str, Any]
    deployment: bool = False
    accounts: tuple[tuple[str, tuple[str, ...]], ...] = ()
    publisher: str = "eks"
    owner: str = "aws"

    def version(self, name: str) -> AddonVersion | None:
        return next((version for version in self.versions if version.name == name), None)

    def default(self, kubernetes: str) -> AddonVersion | None:
        minor = int(kubernetes.partition(".")[2])
        return next((version for version in self.versions if minor in version.defaults), None)


def _versions(*names: str) -> tuple[AddonVersion, ...]:
    """Build versions, newest first, that fit every Kubernetes version. The second is the default, since AWS's default is seldom its newest."""
    everywhere = frozenset(_MINORS)
    default = names[min(1, len(names) - 1)]
    return tuple(AddonVersion(name, _OLDEST, _NEWEST, everywhere if name == default else frozenset()) for name in names)


def _by_minor() -> tuple[AddonVersion, ...]:
    """Build kube-proxy's versions. They follow Kubernetes, and may be up to three minor versions older than the API server."""
    found = []
    for version in VERSIONS.values():
        for build, default in ((4, False), (2, True)):
            last = min(version.minor + 3, _NEWEST)
            defaults = frozenset({version.minor}) if default else frozenset()
            found.append(AddonVersion(f"v{version.patch}-eksbuild.{build}", version.minor, last, defaults))
    return tuple(found)


def _schema(**properties: Any) -> dict[str, Any]:
    return {"$schema": "http://json-schema.org/draft-07/schema#", "type": "object", "additionalProperties": False, "properties": properties}


_VPC_CNI = _schema(
    **_PODS,
    env={"type": "object", "additionalProperties": {"type": "string"}},
    enableNetworkPolicy={"type": "string", "enum": ["true", "false"]},
    enableWindowsIpam={"type": "string", "enum": ["true", "false"]},
    nodeAgent={"type": "object", "properties": {"enablePolicyEventLogs": _TEXT, "healthProbeBindAddr": _TEXT, "metricsBindAddr": _TEXT}},
)
_SCALING = {"type": "object", "properties": {"enabled": _FLAG, "minReplicas": _COUNT, "maxReplicas": _COUNT}}
_COREDNS = _schema(**_DEPLOYMENT, corefile=_TEXT, autoScaling=_SCALING)
_EBS = _schema(controller=_OBJECT, node=_OBJECT, sidecars=_OBJECT, defaultStorageClass={"type": "object", "properties": {"enabled": _FLAG}})
_EFS = _schema(controller=_OBJECT, node=_OBJECT, sidecars=_OBJECT)
_EXTERNAL_DNS = _schema(
    **_DEPLOYMENT,
    domainFilters={"type": "array", "items": _TEXT},
    policy={"type": "string", "enum": ["create-only", "sync", "upsert-only"]},
    sources={"type": "array", "items": _TEXT},
    txtOwnerId=_TEXT,
    txtPrefix=_TEXT,
    registry=_TEXT,
    interval=_TEXT,
    logLevel=_TEXT,
)
_METRICS_SERVER = _schema(**_PODS, replicas={**_COUNT, "minimum": 1}, podDisruptionBudget=_OBJECT, topologySpreadConstraints=_LIST, args=_LIST)
_KUBE_STATE_METRICS = _schema(**_PODS, replicas=_COUNT, collectors=_LIST, metricLabelsAllowlist=_LIST, prometheus=_OBJECT)
_CERT_MANAGER = _schema(**_DEPLOYMENT, cainjector=_OBJECT, webhook=_OBJECT, prometheus=_OBJECT, extraArgs=_LIST)
_SWITCH = {"type": "object", "properties": {"enabled": _FLAG}}
# The values of the Helm chart from which AWS makes the add-on: https://github.com/aws-observability/helm-charts
_CLOUDWATCH = _schema(
    agent=_OBJECT,
    agents=_LIST,
    applicationSignals=_SWITCH,
    containerInsights=_SWITCH,
    containerLogs=_SWITCH,
    manager=_OBJECT,
    otelContainerInsights=_SWITCH,
    otelFilters=_OBJECT,
    tolerations=_LIST,
)
_SECRETS_STORE = _schema(**_PODS, **{"secrets-store-csi-driver": _OBJECT}, rotationPollInterval=_TEXT, enableSecretRotation=_FLAG, syncSecret=_OBJECT)

ADDONS = {
    addon.name: addon
    for addon in (
        Addon(
            "vpc-cni",
            "networking",
            "kube-system",
            _versions("v1.22.1-eksbuild.1", "v1.21.2-eksbuild.1", "v1.20.5-eksbuild.1"),
            _VPC_CNI,
            accounts=(("aws-node", ("arn:aws:iam::aws:policy/AmazonEKS_CNI_Policy",)),),
        ),
        Addon("coredns", "networking", "kube-system", _versions("v1.14.1-eksbuild.2", "v1.13.2-eksbuild.3", "v1.12.4-eksbuild.6"), _COREDNS, deployment=True),
        Addon("kube-proxy", "networking", "kube-system", _by_minor(), _schema(**_PODS, ipvs=_OBJECT, mode=_TEXT)),
        Addon(
            "eks-pod-identity-agent",
            "security",
            "kube-system",
            _versions("v1.3.11-eksbuild.1", "v1.3.10-eksbuild.2"),
            _schema(**_PODS, agent=_OBJECT, init=_OBJECT),
        ),
        Addon(
            "aws-ebs-csi-driver",
            "storage",
            "kube-system",
            _versions("v1.56.0-eksbuild.1", "v1.55.0-eksbuild.2"),
            _EBS,
            deployment=True,
            accounts=(("ebs-csi-controller-sa", ("arn:aws:iam::aws:policy/service-role/AmazonEBSCSIDriverPolicy",)),),
        ),
        # The version, and that it takes a pod identity: https://repost.aws/articles/ARpQFXtCxKQ06OGIit4Rt-Hg
        Addon(
            "aws-efs-csi-driver",
            "storage",
            "kube-system",
            _versions("v3.0.0-eksbuild.1"),
            _EFS,
            deployment=True,
            accounts=(("efs-csi-controller-sa", ("arn:aws:iam::aws:policy/service-role/AmazonEFSCSIDriverPolicy",)),),
        ),
        # Its name, and that it needs no permission: https://docs.aws.amazon.com/eks/latest/userguide/addons-csi-snapshot-controller.html
        Addon("snapshot-controller", "storage", "kube-system", _versions("v8.5.0-eksbuild.1", "v8.4.0-eksbuild.3"), _schema(**_DEPLOYMENT), deployment=True),
        Addon("metrics-server", "observability", "kube-system", _versions("v0.8.1-eksbuild.2", "v0.8.0-eksbuild.6"), _METRICS_SERVER, True, owner="community"),
        Addon(
            "kube-state-metrics",
            "observability",
            "kube-state-metrics",
            _versions("v2.18.0-eksbuild.1", "v2.17.0-eksbuild.4"),
            _KUBE_STATE_METRICS,
            True,
            owner="community",
        ),
        Addon("cert-manager", "security", "cert-manager", _versions("v1.19.3-eksbuild.1", "v1.19.1-eksbuild.1"), _CERT_MANAGER, True, owner="community"),
        Addon(
            "external-dns",
            "networking",
            "external-dns",
            _versions("v0.20.0-eksbuild.3", "v0.19.0-eksbuild.2"),
            _EXTERNAL_DNS,
            True,
            (("external-dns", ("arn:aws:iam::aws:policy/AmazonRoute53FullAccess",)),),
            owner="community",
        ),
        Addon(
            "amazon-cloudwatch-observability",
            "observability",
            "amazon-cloudwatch",
            _versions("v8.0.0-eksbuild.1", "v7.0.0-eksbuild.1"),
            _CLOUDWATCH,
            deployment=True,
            accounts=(("cloudwatch-agent", ("arn:aws:iam::aws:policy/CloudWatchAgentServerPolicy",)),),
        ),
        Addon(
            "aws-secrets-store-csi-driver-provider",
            "security",
            "aws-secrets-manager",
            _versions("v2.2.1-eksbuild.1", "v2.1.1-eksbuild.1"),
            _SECRETS_STORE,
        ),
    )
}
