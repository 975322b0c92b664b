# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``external_dns_info``."""

from __future__ import annotations

from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns import instances
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns.instances import Instance, Routes
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns.registry import Registry


@dataclass(frozen=True)
class DnsDiscovery:
    """``found``: the team's instance that serves the environment; "" if it needs its own. ``unfit``: other instances, each with the reason."""

    registry: dict[str, str]
    found: str = ""
    unfit: dict[str, str] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)
    changed: bool = False


def external_dns_info(params: dict[str, Any], check_mode: bool, progress: Progress) -> DnsDiscovery:
    kubeconfig = params["kubeconfig"]
    if not kubeconfig or (check_mode and not Path(kubeconfig).exists()):
        return DnsDiscovery(asdict(Registry(params["owner"])))
    client = Client.open(kubeconfig)
    there = list(instances.running(client.find(DEPLOYMENT))) if params["search"] else []
    # The environment's own instance has the records already, so it stays when a team installs another.
    teams = [] if any(each.environment == params["environment"] for each in there) else [each for each in there if not each.environment]
    routes = Routes(params["hostnames"], params["namespaces"], params["gateway_name"], params["gateway_namespace"], params["hosted_by"])
    unfit = {each.name: reason for each in teams if (reason := each.obstacle(routes))}
    for each in teams:
        if each.name not in unfit:
            return DnsDiscovery(asdict(each.registry), each.name, unfit, _warnings(each))
    return DnsDiscovery(asdict(Registry(params["owner"] or _owner(client, params["environment"]))), unfit=unfit)


def _owner(client: Client, environment: str) -> str:
    """Return an owner that no other cluster has. Two instances with one owner would delete each other's records."""
    system = client.request("GET", "/api/v1/namespaces/kube-system", what="Namespace kube-system")
    return f"slipway-{environment}-{system['metadata']['uid'][:8]}"


def _warnings(instance: Instance) -> list[str]:
    policy = instance.option("policy")
    return [] if instance.deletes else [f"external-dns {instance.name} has --policy={policy}, so records stay when their service goes; sync removes them"]
