# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translate a cluster's settings between our options and the API: from DescribeCluster, and to CreateCluster."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

LOG_TYPES = ("api", "audit", "authenticator", "controllerManager", "scheduler")
Settings = dict[str, Any]
"""Options of eks_cluster by name, without those that are not set. Lists whose order has no meaning are sorted."""
AT_CREATION: Settings = {"access_mode": "API", "upgrade_policy": "STANDARD"}
"""Defaults of a new cluster; AWS's own defaults are outdated."""


def seen(cluster: Mapping[str, Any]) -> Settings:
    """Return the settings of a cluster. ``cluster``: answer of DescribeCluster."""
    vpc, network = cluster.get("resourcesVpcConfig") or {}, cluster.get("kubernetesNetworkConfig") or {}
    return {
        "role_arn": cluster.get("roleArn", ""),
        "version": cluster.get("version", ""),
        "upgrade_policy": (cluster.get("upgradePolicy") or {}).get("supportType", "EXTENDED"),
        "access_mode": (cluster.get("accessConfig") or {}).get("authenticationMode", "CONFIG_MAP"),
        "subnets": sorted(vpc.get("subnetIds") or ()),
        "security_groups": sorted(vpc.get("securityGroupIds") or ()),
        "endpoint": {
            "public": bool(vpc.get("endpointPublicAccess")),
            "private": bool(vpc.get("endpointPrivateAccess")),
            "public_cidrs": sorted(vpc.get("publicAccessCidrs") or ()),
        },
        "logs": _seen_logs(cluster.get("logging") or {}),
        "kms_key": next((config["provider"]["keyArn"] for config in cluster.get("encryptionConfig") or () if config.get("provider")), ""),
        "auto_mode": _seen_auto_mode(cluster.get("computeConfig") or {}, network),
        "zonal_shift": bool((cluster.get("zonalShiftConfig") or {}).get("enabled")),
        "deletion_protection": bool(cluster.get("deletionProtection")),
        "ip_family": network.get("ipFamily", "ipv4"),
        "service_cidr": network.get("serviceIpv4Cidr") or network.get("serviceIpv6Cidr") or "",
    }


def _seen_logs(config: Mapping[str, Any]) -> list[str]:
    enabled = [setup for setup in config.get("clusterLogging") or () if setup.get("enabled")]
    return sorted(kind for setup in enabled for kind in setup.get("types") or ())


def _seen_auto_mode(compute: Mapping[str, Any], network: Mapping[str, Any]) -> Settings:
    gateway_api = (network.get("elasticLoadBalancing") or {}).get("gatewayApi") or {}
    return {
        "enabled": bool(compute.get("enabled")),
        "node_pools": sorted(compute.get("nodePools") or ()),
        "node_role_arn": compute.get("nodeRoleArn") or "",
        "gateway_api": bool((gateway_api.get("crds") or {}).get("managed")),
    }


def like(state: Settings, wanted: Settings) -> Settings:
    """Reduce ``state`` to the settings in ``wanted``, also within groups: settings that are not requested are not compared."""
    return {key: like(state.get(key) or {}, value) if isinstance(value, dict) else state.get(key) for key, value in wanted.items()}


def creation(name: str, settings: Settings, tags: Mapping[str, str], default_addons: bool | None) -> dict[str, Any]:
    """Return the parameters of CreateCluster. The creator does not become an administrator: access entries name the administrators."""
    auto = settings.get("auto_mode")
    parameters: dict[str, Any] = {
        "name": name,
        "roleArn": settings["role_arn"],
        "resourcesVpcConfig": {"subnetIds": settings["subnets"], **_given(securityGroupIds=settings.get("security_groups")), **endpoint(settings)},
        # With CONFIG_MAP, only the creator would have access, so AWS requires this.
        "accessConfig": {
            "authenticationMode": settings["access_mode"],
            "bootstrapClusterCreatorAdminPermissions": settings["access_mode"] == "CONFIG_MAP",
        },
        "upgradePolicy": {"supportType": settings["upgrade_policy"]},
        # Auto Mode has its own networking.
        "bootstrapSelfManagedAddons": default_addons if default_addons is not None else not (auto and auto["enabled"]),
        **_given(version=settings.get("version"), deletionProtection=settings.get("deletion_protection"), tags=dict(tags) or None),
    }
    parameters["kubernetesNetworkConfig"] = _given(ipFamily=settings.get("ip_family"), serviceIpv4Cidr=settings.get("service_cidr"))
    if auto:
        parts = auto_mode(auto)
        parameters["kubernetesNetworkConfig"] |= parts.pop("kubernetesNetworkConfig")
        parameters |= parts
    if settings.get("logs"):
        parameters["logging"] = logging(settings["logs"])
    if settings.get("kms_key"):
        parameters["encryptionConfig"] = encryption(settings["kms_key"])
    if "zonal_shift" in settings:
        parameters["zonalShiftConfig"] = {"enabled": settings["zonal_shift"]}
    return parameters if parameters["kubernetesNetworkConfig"] else {key: value for key, value in parameters.items() if key != "kubernetesNetworkConfig"}


def endpoint(settings: Settings) -> dict[str, Any]:
    """Return members of resourcesVpcConfig. Leave out CIDRs unless the endpoint is public."""
    wanted = settings.get("endpoint") or {}
    cidrs = wanted.get("public_cidrs") if wanted.get("public", True) else None
    return _given(endpointPublicAccess=wanted.get("public"), endpointPrivateAccess=wanted.get("private"), publicAccessCidrs=cidrs)


def auto_mode(wanted: Settings) -> dict[str, Any]:
    """Switch compute, storage and load balancing together, in one request, as AWS requires (user guide, "Enable EKS Auto Mode on an existing cluster")."""
    on = wanted["enabled"]
    compute: dict[str, Any] = {"enabled": on}
    balancing: dict[str, Any] = {"enabled": on}
    if on:
        compute |= _given(nodePools=wanted.get("node_pools"), nodeRoleArn=wanted.get("node_role_arn"))
        balancing |= {"gatewayApi": {"crds": {"managed": wanted["gateway_api"]}}} if "gateway_api" in wanted else {}
    return {
        "computeConfig": compute,
        "storageConfig": {"blockStorage": {"enabled": on}},
        "kubernetesNetworkConfig": {"elasticLoadBalancing": balancing},
    }


def logging(types: list[str]) -> dict[str, Any]:
    others = [kind for kind in LOG_TYPES if kind not in types]
    setups = [{"types": kinds, "enabled": enabled} for kinds, enabled in ((types, True), (others, False)) if kinds]
    return {"clusterLogging": setups}


def encryption(key: str) -> list[dict[str, Any]]:
    return [{"resources": ["secrets"], "provider": {"keyArn": key}}]


def _given(**members: Any) -> dict[str, Any]:
    return {key: value for key, value in members.items() if value is not None}
