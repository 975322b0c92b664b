# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings that name resources of a company: their mistakes, and the values that playbooks derive from them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature, SettingsLike, Variables
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem, refusal
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.dangers import AUTO_MODE_OFF, BLIND_ALARMS
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing.network import PUBLIC, Named
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing.service_access import ServiceAccess

BOUNDARY = "aws_permissions_boundary"
_POLICY = re.compile(r"arn:[a-z-]+:iam::([0-9]{12}|aws):policy/[\w+=,.@/-]+", re.ASCII)
_OF_OWN_VPC: Mapping[str, Any] = {
    **dict.fromkeys(("eks_cidr", "eks_nat"), ""),
    **dict.fromkeys(("eks_peers", "eks_isolated_subnets", "eks_interface_endpoints"), ()),
}


def access_of_services(settings: SettingsLike) -> dict[str, ServiceAccess]:
    """Return the access of each service by its place in the inventory. ``score_info`` names the malformed ones."""
    by_place = {}
    for index, item in enumerate(settings.slipway_services):
        place = f"slipway_services[{index}]"
        try:
            by_place[place] = ServiceAccess.of(item, place)
        except InvalidInput:
            continue
    return by_place


def service_roles(environment: EnvironmentLike) -> dict[str, str]:
    services = environment.score.get("services") or {}
    return {name: service["aws_role"] for name, service in services.items() if service.get("aws_role")}


def conflicts(environment: EnvironmentLike) -> Iterator[Problem]:
    settings = environment.settings
    if settings.own[BOUNDARY] and not _POLICY.fullmatch(settings.own[BOUNDARY]):
        yield Problem.about(
            BOUNDARY,
            "is not the ARN of a policy",
            "write one such as arn:aws:iam::123456789012:policy/boundary",
        )
    yield from _of_services(settings)
    if settings.cluster_provider == "eks":
        yield from _of_network(settings)
        yield from _of_balancer(settings)


def _of_balancer(settings: SettingsLike) -> Iterator[Problem]:
    """Only Auto Mode brings a controller. Without one, the run would create the cluster, and then wait in vain."""
    balancer = settings.ingress_aws
    if settings.eks_nodes != "managed" or settings.ingress_provider != "aws":
        return
    controller = str(balancer.get("controller") or "")
    is_named = bool(controller or balancer.get("class_name"))
    # A company's cluster may have Auto Mode beside its node groups.
    is_absent = settings.creates_eks and controller.startswith("eks.amazonaws.com/")
    if is_absent or not is_named:
        cause = "with eks_nodes: managed, Auto Mode creates no load balancer"
        remedy = "write gateway.k8s.aws/alb and install the AWS Load Balancer Controller, or write eks_nodes: auto"
        yield Problem.at("ingress_aws.controller", cause, remedy)


def _of_services(settings: SettingsLike) -> Iterator[Problem]:
    for place, access in access_of_services(settings).items():
        if access.role and settings.cluster_provider != "eks":
            advice = "write cluster_provider: eks, with eks_cluster: existing for a cluster of yours"
            yield Problem.about(f"{place}.aws_role", "needs Pod Identity", advice)
        if access.secrets and settings.secrets_provider != "aws":
            yield Problem.about(
                f"{place}.aws_secrets",
                "needs secrets_provider: aws",
                "write that, or set the values with `secret.yml`",
            )
        for name, reference in access.secrets.items():
            if reference.region not in ("", settings.aws_region):
                yield Problem.about(
                    f"{place}.aws_secrets.{name}",
                    "is in another region than aws_region",
                    "write the ARN of a replica",
                )


def _of_network(settings: SettingsLike) -> Iterator[Problem]:
    vpc = settings.own["eks_vpc"]
    if not vpc:
        if not settings.creates_eks:
            yield Problem.about(
                "eks_cluster",
                "is existing, so Slipway must know its network",
                "write eks_vpc, with id and subnets",
            )
        return
    yield from refusal("eks_vpc", lambda value: Named.of(value, "eks_vpc"), vpc)
    for name in _OF_OWN_VPC:
        if settings.own[name]:
            yield Problem.about(name, "is for a VPC that Slipway creates, but eks_vpc names yours", f"remove {name}")
    if _balancer_tier(settings) == PUBLIC and not vpc.get(PUBLIC):
        yield Problem.at(
            f"eks_vpc.{PUBLIC}",
            "the load balancer needs them",
            "list them, or write ingress_aws.scheme: internal",
        )


def _balancer_tier(settings: SettingsLike) -> str:
    """Return "" if the load balancer's controller finds its subnets by tags."""
    balancer = settings.ingress_aws
    if settings.ingress_provider != "aws" or not settings.own["eks_vpc"] or balancer.get("subnet_tags"):
        return ""
    return "private_subnets" if balancer.get("scheme") == "internal" else PUBLIC


def balancer_subnets(environment: EnvironmentLike) -> list[str]:
    """Subnets of a company may lack the tags for discovery, or be shared from another account, which hides them."""
    settings = environment.settings
    subnets = settings.own["eks_vpc"].get(_balancer_tier(settings))
    return sorted(set(map(str, subnets))) if isinstance(subnets, list) else []


def iam(environment: EnvironmentLike) -> dict[str, str]:
    """Return the defaults of the module ``iam_role``."""
    boundary = environment.settings.own[BOUNDARY]
    return {"permissions_boundary": boundary} if boundary else {}


def pod_roles(environment: EnvironmentLike) -> dict[str, Any]:
    """Return the input ``eks_pod_roles``. Its tags keep other associations of the namespace out of reach."""
    namespace, roles = environment.settings.slipway_namespace, service_roles(environment)
    marks = {"slipway:environment": environment.name, "slipway:name": "services"}
    listed = [{"namespace": namespace, "service_account": name, "role_arn": arn} for name, arn in roles.items()]
    return {"namespace": namespace, "associations": listed, "marks": marks, "tags": {**environment.tags, **marks}}


_VARIABLES: Variables = {BOUNDARY: ("ARN of the policy that limits every IAM role which Slipway creates.", {})}
FEATURE = Feature(
    _VARIABLES,
    reads={BOUNDARY: "", "eks_vpc": {}, **_OF_OWN_VPC},
    conflicts=conflicts,
    dangers=(AUTO_MODE_OFF, BLIND_ALARMS),
    view={"iam": iam, "pod_roles": pod_roles, "balancer_subnets": balancer_subnets},
)
