# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first check of the resources that an inventory names in a company's account. All calls only read."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from fnmatch import fnmatchcase
from ipaddress import ip_network
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws import referenced
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import state
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing import lookup
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing import network as networks
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing.service_access import ROLE

Finding = tuple[str, bool]
"""A sentence, and whether it is certain. Otherwise it is a warning."""
_PODS = "pods.eks.amazonaws.com"
_AGENT = "eks-pod-identity-agent"
_OF_PODS = ("sts:AssumeRole", "sts:TagSession")


def vpc(aws: Aws, value: Mapping[str, Any]) -> Iterator[Finding]:
    try:
        named = networks.Named.of(value["vpc"], "eks_vpc")
    except InvalidInput:
        return  # the check of the inventory names it
    try:
        network = lookup.network(aws, named)
    except InvalidInput as error:
        yield error.message, True
        return
    yield from ((mistake, True) for mistake in networks.mistakes(network, value["zones"], value["apart_from"]))
    if lacks := list(networks.crowded(network)):
        # The addresses may be in use by this very cluster.
        is_new = aws.find("eks", "describe_cluster", name=value["cluster"]) is None
        yield from ((lack, is_new) for lack in lacks)
    yield from ((doubt, False) for doubt in networks.doubts(network))


def cluster(aws: Aws, value: Mapping[str, Any]) -> Iterator[Finding]:
    name = value["name"]
    answer = aws.find("eks", "describe_cluster", name=name)
    if answer is None:
        return  # the check of the account names it
    described, settings = answer["cluster"], state.seen(answer["cluster"])
    actual_vpc = described["resourcesVpcConfig"].get("vpcId")
    if value["vpc_id"] and actual_vpc != value["vpc_id"]:
        yield f"eks_vpc.id: the cluster {name} is in {actual_vpc}: write that VPC, and its subnets", True
    nodes = "auto" if settings["auto_mode"]["enabled"] else "managed"
    if nodes != value["nodes"]:
        yield f"eks_nodes: the cluster {name} has {'' if nodes == 'auto' else 'no '}Auto Mode: write {nodes}", True
    if settings["ip_family"] != "ipv4":
        yield f"eks_name: the pods of {name} have IPv6, but Slipway's network policies need IPv4: name another", True
    if nodes == "managed" and _AGENT not in aws.listed("eks", "list_addons", "addons", clusterName=name):
        advice = f"add the add-on {_AGENT}, unless that agent runs already"
        yield f"eks_name: secrets, backups and CloudWatch need Pod Identity in {name}: {advice}", False


def boundary(aws: Aws, arn: str) -> Iterator[Finding]:
    if aws.find("iam", "get_policy", PolicyArn=arn) is None:
        yield f"aws_permissions_boundary: this account has no policy {printable(arn)}: correct the ARN", True


def service_role(aws: Aws, value: Mapping[str, str]) -> Iterator[Finding]:
    """Source: EKS user guide, "Create IAM role with trust policy required by EKS Pod Identity"."""
    where, arn = f"{value['place']}.aws_role", value["arn"]
    match = ROLE.fullmatch(arn)
    assert match is not None
    if match["account"] != value["account"]:
        yield f"{where}: Pod Identity takes only roles of the cluster's account: name one of {value['account']}", True
        return
    role = lookup.role(aws, match["name"])
    if role is None:
        yield f"{where}: there is no role {arn}: create it, or correct the ARN", True
    elif role["arn"] != arn:
        yield f"{where}: the role {match['name']} has another path: write {role['arn']}", True
    elif lacking := [action for action in _OF_PODS if not _trusts_pods(role["assume_role_policy_document"], action)]:
        yield f"{where}: the trust policy of {match['name']} must allow {' and '.join(lacking)} to {_PODS}", True


def _trusts_pods(policy: Mapping[str, Any], action: str) -> bool:
    for statement in _listed(policy.get("Statement")):
        principal = statement.get("Principal")
        services = _listed(principal.get("Service")) if isinstance(principal, Mapping) else []
        has_action = any(fnmatchcase(action.lower(), given.lower()) for given in _listed(statement.get("Action")))
        if statement.get("Effect") == "Allow" and _PODS in services and has_action:
            return True
    return False


def _listed(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [] if value is None else [value]


def secret(aws: Aws, value: Mapping[str, str]) -> Iterator[Finding]:
    try:
        arn = referenced.describe(aws, value["secret"]).arn
    except InvalidInput as error:
        yield f"{value['place']}: {error.message}", True
        return
    # The message names no entry of the secret, since even those may be secret.
    if value.get("key") and referenced.lacks_key(aws, arn, value["key"]):
        advice = "correct key, or leave it out for the whole value"
        yield f"{value['place']}: the secret is no JSON with the entry {printable(value['key'])}: {advice}", True


def database_clients(aws: Aws, value: Mapping[str, Any]) -> Iterator[Finding]:
    clients = set(map(str, value["clients"]))
    groups, lists = ({client for client in clients if client.startswith(prefix)} for prefix in ("sg-", "pl-"))
    for client in sorted(clients - groups - lists):
        if not _is_limited_network(client):
            yield f"postgres_clients has {printable(client)}: {_advice_for_client(client)}", True
    vpcs = lookup.security_groups(aws, groups) if groups else {}
    known_lists = lookup.prefix_lists(aws, lists) if lists else set()
    for unknown in sorted((groups | lists) - vpcs.keys() - known_lists):
        kind = "security group" if unknown in groups else "prefix list"
        yield f"postgres_clients: there is no {kind} {printable(unknown)} in {aws.region}: correct the id", True
    for group, vpc_id in sorted(vpcs.items()):
        if value["vpc_id"] not in (None, vpc_id):
            yield f"postgres_clients: {group} is in {vpc_id}, so AWS takes it only with a peering of both VPCs", False


def _advice_for_client(text: str) -> str:
    """An address lacks its prefix length, or has bits beyond it."""
    with suppress(ValueError):
        if (network := ip_network(text, strict=False)).prefixlen:
            return f"that is an address, not a network; write {network}"
    return "write a security group, a prefix list or a network such as 10.8.0.0/16, but not all addresses"


def _is_limited_network(text: str) -> bool:
    try:
        return "/" in text and ip_network(text).prefixlen > 0
    except ValueError:
        return False
