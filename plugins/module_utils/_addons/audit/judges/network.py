# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the network policies of a workload."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from ipaddress import IPv4Network, IPv6Network, ip_network

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import name_of, selecting
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload, dig, named
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAMESPACE_NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects

_OTHER_POLICIES = ("CiliumNetworkPolicy.cilium.io", "NetworkPolicy.crd.projectcalico.org")
_OTHER_CLUSTER_POLICIES = (
    "CiliumClusterwideNetworkPolicy.cilium.io",
    "GlobalNetworkPolicy.crd.projectcalico.org",
    "AdminNetworkPolicy.policy.networking.k8s.io",
)
_PRIVATE = ("10.0.0.0/8", "fc00::/7")
_MANY_PORTS = 30_000


def network_policies(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    if workload.spec.get("hostNetwork"):
        fix = "remove hostNetwork; if it is an agent of its node, waive this instead"
        yield failed(workload, "uses the network of its node, where no policy applies", fix)
        return
    policies, faults = selecting(context, "NetworkPolicy", workload), list[Fact]()
    for direction, peers in (("Ingress", "from"), ("Egress", "to")):
        for one in (one for one in policies if direction in _directions(one)):
            faults += _too_wide(workload, one, direction.lower(), peers)
    limited = {direction for one in policies for direction in _directions(one)}
    if lacking := [direction for direction in ("Ingress", "Egress") if direction not in limited]:
        text = f"no NetworkPolicy limits its {' or '.join(lacking).lower()}"
        others = [one for kind in _OTHER_POLICIES for one in context.cluster.of(kind, workload.namespace)]
        others += [one for kind in _OTHER_CLUSTER_POLICIES for one in context.cluster.everywhere(kind)]
        fix = f"add a NetworkPolicy for DNS and for each connection in use to {workload.namespace}; only then add one"
        fix += " with podSelector: {} and policyTypes: [Ingress, Egress]"
        doubt = f"{text}, and {named(others[0])} was not evaluated" if others else ""
        faults.append(unknown(workload, doubt, fix) if doubt else failed(workload, text, fix))
    gaps = ["whether the network plugin enforces policies", "the plugin's own kinds of policies"]
    text = f"its ingress and egress are limited by {', '.join(sorted(map(name_of, policies)))}"
    yield from faults or [configured(workload, text, Coverage.of(*map(named, policies), without=gaps))]


def _directions(policy: Object) -> list[str]:
    spec = policy["spec"]
    return list(spec.get("policyTypes") or ["Ingress", *(["Egress"] if spec.get("egress") else [])])


def _too_wide(workload: Workload, policy: Object, direction: str, key: str) -> Iterator[Fact]:
    """Rules add up, so those that open all ports count together."""
    rules = [rule for rule in policy["spec"].get(direction) or [] if _all_ports(rule.get("ports") or [{}])]
    peers = [peer for rule in rules for peer in rule.get(key) or [{}]]
    blocks = [peer["ipBlock"] for peer in peers if "ipBlock" in peer]
    fix = f"name the peers below `{key}`, and the ports"
    wide = [version for version in (4, 6) if _share(blocks, version) > 0.5]
    if any(map(_any_pod, peers)) or any(direction == "ingress" or _has_private(blocks, each) for each in wide):
        yield failed(workload, f"{named(policy)} allows all {direction}, or nearly all", fix)
    elif wide:
        text = f"{named(policy)} allows egress to every public address, on every port"
        yield unknown(workload, text, f"{fix}; waive this if the workload needs them all")


def _all_ports(ports: Sequence[Object]) -> bool:
    """An entry without a number stands for all ports of its protocol."""
    ranges = sum(each["endPort"] - each["port"] for each in ports if each.get("endPort"))
    return ranges > _MANY_PORTS or any("port" not in each and each.get("protocol") != "SCTP" for each in ports)


def _any_pod(peer: Object) -> bool:
    """Tell whether a peer selects a pod without labels, in a namespace that nobody has thought of."""
    if "ipBlock" in peer or ("podSelector" in peer and "namespaceSelector" not in peer):
        return False
    return selects(dig(peer, "namespaceSelector"), {NAMESPACE_NAME: "?"}) and selects(dig(peer, "podSelector"), {})


def _networks(cidrs: Sequence[str], version: int) -> list[IPv4Network | IPv6Network]:
    return [network for cidr in cidrs if (network := ip_network(cidr, strict=False)).version == version]


def _share(blocks: Sequence[Object], version: int) -> float:
    """Return the share of all addresses that the blocks allow."""

    def share(cidrs: Sequence[str]) -> float:
        return sum(0.5**network.prefixlen for network in _networks(cidrs, version))

    return sum(share([block["cidr"]]) - share(block.get("except") or []) for block in blocks)


def _has_private(blocks: Sequence[Object], version: int) -> bool:
    private = _networks(_PRIVATE, version)[0]
    left_out = [network for block in blocks for network in _networks(block.get("except") or [], version)]
    return not any(each.prefixlen <= private.prefixlen and private.network_address in each for each in left_out)
