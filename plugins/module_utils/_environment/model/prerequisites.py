# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings that name something which Slipway does not create, and whether a run uses each."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_on
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import promotion_settings
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import Run
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.promotion_settings import PromotionSettings
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings, Value
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.dangers import BLIND_ALARMS
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import zones
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing import declaration as existing
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc import declaration as login

SERVICES = "slipway_services"
_OF_BUILD = {"registry", "image"}


@dataclass(frozen=True)
class Prerequisite:
    """An item of the option ``prerequisites`` of ``preflight``. ``file``: the path that belongs to ``value``."""

    variable: str
    used: bool
    value: Any = None
    file: str | None = None


@dataclass(frozen=True)
class Source:
    """The value for ``promotion_from``. ``access``: see ``PromotionSettings``. ``inventories``: the folder of all.

    ``may_be_copied``: the run goes on with a plan, whose images may have arrived already.
    """

    registry: str
    services: Sequence[str]
    access: Mapping[str, str]
    inventories: str
    may_be_copied: bool


@dataclass(frozen=True)
class Services:
    """The value for ``slipway_services``: its ``items``, and the other options of ``score_info``."""

    items: Sequence[Mapping[str, Any]]
    namespace: str
    domain: str
    resources: Sequence[Mapping[str, Any]]
    login_secret: str
    released: Mapping[str, Any]
    reserved: Mapping[str, Mapping[str, str]]
    policy: Mapping[str, Sequence[str]] | None
    gateway_provider: str = ""


def of(environment: Environment, run: Run, value: Value) -> list[Prerequisite]:
    """Return those of the groups that the run names."""
    listed = [each for group in run.prerequisites for each in GROUPS[group](environment, run, value)]
    return [each for each in listed if each.used or run.names_unused]


def _of_score_files(environment: Environment, run: Run, value: Value) -> Iterator[Prerequisite]:
    """Leave out the runs that take a score.yaml from an earlier release, and not from the checkout."""
    settings, results = environment.settings, environment.results
    keeps_promoted = _has_only_promoted(environment) and not is_on(value("checkout"))
    if keeps_promoted or value("deploy_service"):
        return
    services = Services(
        items=settings.slipway_services,
        namespace=settings.slipway_namespace,
        domain=settings.slipway_domain or "localhost",  # OpenShift's router tells it later
        resources=settings.slipway_resources,
        login_secret=login.secret(settings),
        released=results.of("release").get("services") or {},
        reserved=environment.reserved,
        policy=PromotionSettings(environment, value).about_questions() if run.refuses_questions else None,
        gateway_provider=settings.ingress_provider,
    )
    yield Prerequisite(SERVICES, True, vars(services), settings.slipway_project_dir or None)


def _has_only_promoted(environment: Environment) -> bool:
    return "release" in environment.results and "image" not in environment.results


def _of_cluster(environment: Environment, run: Run, value: Value) -> Iterator[Prerequisite]:
    settings, roles = environment.settings, run.roles
    if not settings.creates_eks:
        return
    is_reached_inside = settings.own["eks_vpc"] and value("eks_endpoint_private_cidrs")
    if not (is_on(value("eks_api_reachable")) or is_reached_inside):
        yield Prerequisite("eks_endpoint_public_cidrs", "eks" in roles, value("eks_endpoint_public_cidrs"))
    # The check of eks_vpc reads the zones of its subnets.
    if zones.may_be_refused(settings.aws_region) and not settings.own["eks_vpc"]:
        yield Prerequisite("eks_zones", "eks" in roles, [str(zone) for zone in settings.eks_zones])
    yield Prerequisite("eks_access", "eks" in roles, value("eks_access"))
    if not (settings.own["slipway_login"] or value("eks_oidc")):
        yield Prerequisite("slipway_login", False, file=promotion_settings.policy(value))


def _of_account(environment: Environment, run: Run, _value: Value) -> Iterator[Prerequisite]:
    settings, roles = environment.settings, run.roles
    if settings.ingress_provider == "aws":
        yield Prerequisite("ingress_aws", "ingress" in roles, settings.ingress_aws)
        yield Prerequisite("slipway_domain", False, settings.slipway_domain)
    if settings.registry_provider == "ecr":
        yield Prerequisite("registry_pull_accounts", "registry" in roles, list(settings.registry_pull_accounts))


def _of_account_switches(environment: Environment, run: Run, _value: Value) -> Iterator[Prerequisite]:
    settings, roles = environment.settings, run.roles
    if settings.creates_eks:
        yield Prerequisite("account_plan", "eks" in roles and not run.checks, {"nodes": settings.eks_nodes})
    has_alarms = settings.observer == settings.ingress_provider == "aws" and settings.profile != "off"
    if has_alarms and "observability" in roles and not settings.waivers.cover(BLIND_ALARMS, settings.aws_region):
        yield Prerequisite("otel_enrichment", True)


def _of_company(environment: Environment, run: Run, value: Value) -> Iterator[Prerequisite]:
    """These lookups take seconds, so only a run that uses a setting makes them."""
    settings, roles = environment.settings, {*run.roles, *run.later_roles}
    if not settings.on_aws:
        return
    if "eks" in roles and settings.cluster_provider == "eks":
        yield from _of_network(environment, value)
    if (boundary := settings.own[existing.BOUNDARY]).startswith("arn:") and roles - _OF_BUILD - {"release"}:
        yield Prerequisite(existing.BOUNDARY, True, boundary)
    clients = value("postgres_clients")
    if "postgres" in roles and settings.postgres_provider == "rds" and clients and isinstance(clients, list):
        vpc_id = settings.own["eks_vpc"].get("id") or environment.network.get("vpc_id")
        yield Prerequisite("postgres_clients", True, {"clients": clients, "vpc_id": vpc_id})
    yield from _of_services(settings, roles)


def _of_network(environment: Environment, value: Value) -> Iterator[Prerequisite]:
    """The role eks checks a network again that an earlier run has used."""
    settings, vpc = environment.settings, environment.settings.own["eks_vpc"]
    if vpc and "eks" not in environment.results:
        cidr = value("eks_service_cidr") or documented.role_default("eks", "eks_service_cidr")
        services = {"eks_service_cidr": cidr} if settings.creates_eks else {}
        place = {"vpc": vpc, "zones": list(settings.eks_zones), "apart_from": services, "cluster": settings.eks_name}
        yield Prerequisite("eks_vpc", True, place)
    if settings.borrows_eks:
        cluster = {"name": settings.eks_name, "vpc_id": vpc.get("id"), "nodes": settings.eks_nodes}
        yield Prerequisite("eks_cluster", True, cluster)


def _of_services(settings: Settings, roles: set[str]) -> Iterator[Prerequisite]:
    for place, access in existing.access_of_services(settings).items():
        if access.role and "eks" in roles:
            role = {"place": place, "arn": access.role, "account": settings.aws_account_id}
            yield Prerequisite("aws_role", True, role)
        for name, reference in access.secrets.items() if "secrets" in roles else ():
            if reference.region in ("", settings.aws_region):
                secret = {"place": f"{place}.aws_secrets.{name}", "secret": reference.secret, "key": reference.key}
                yield Prerequisite("aws_secrets", True, secret)


def _of_source(environment: Environment, _run: Run, value: Value, used: bool) -> Iterator[Prerequisite]:
    written, inventory = value("promotion_from"), value("inventory_dir")
    if not isinstance(written, str) or not written:
        return
    services = [service for service in environment.settings.slipway_services if isinstance(service, Mapping)]
    source = Source(
        registry=written,
        services=[str(service["name"]) for service in services if "name" in service],
        access=PromotionSettings(environment, value).access,
        inventories=str(Path(inventory).resolve().parent) if inventory else "",
        may_be_copied=is_on(value("resume")) or value("plan") is not None,
    )
    yield Prerequisite("promotion_from", used, asdict(source), promotion_settings.policy(value))


def _of_record(environment: Environment, run: Run, value: Value) -> Iterator[Prerequisite]:
    """Yield the key that signs a promotion's record. The promotion's own checks say so if none is named."""
    with suppress(SlipwayError):
        if signer := promotion_settings.signer(value, "environment", {}):
            yield _signer("promotion_signer", not run.checks, signer)
    if environment.settings.on_aws:
        yield Prerequisite("promotion_policy", True, {"signed": True}, promotion_settings.policy(value))


def _of_backups(environment: Environment, run: Run, _value: Value) -> Iterator[Prerequisite]:
    """A first look at the plan and its cost needs neither keys nor the bucket."""
    settings = environment.settings
    if settings.slipway_backups:
        used = "backup" in run.roles and not run.checks
        yield Prerequisite("slipway_backups", used, settings.slipway_backups, settings.slipway_project_dir or None)


def _of_keys(environment: Environment, run: Run, value: Value) -> Iterator[Prerequisite]:
    settings, roles, only_promoted = environment.settings, run.roles, _has_only_promoted(environment)
    signs_images = "image" in roles and not (only_promoted or value("image_order_dir"))
    signs_release = "release" in roles and not settings.slipway_tree
    builder, signer = value("promotion_builder"), value("promotion_signer")
    if builder:
        yield _signer("promotion_builder", signs_images and not run.checks, builder)
    if signer:
        signs = signs_release or (signs_images and builder is None)
        yield _signer("promotion_signer", signs and not run.checks, signer)
    if settings.on_aws:
        yield Prerequisite("promotion_policy", False, {"signed": bool(signer)}, promotion_settings.policy(value))


def _signer(variable: str, used: bool, signer: Any) -> Prerequisite:
    key_file = signer.get("key_file") if isinstance(signer, Mapping) else None
    return Prerequisite(variable, used, signer, key_file if isinstance(key_file, str) else None)


GROUPS: Mapping[str, Callable[[Environment, Run, Value], Iterator[Prerequisite]]] = {
    "cluster": _of_cluster,
    "account": _of_account,
    "account_switches": _of_account_switches,
    "company": _of_company,
    "backups": _of_backups,
    "source": partial(_of_source, used=True),
    "later_source": partial(_of_source, used=False),
    "keys": _of_keys,
    "record": _of_record,
    "services": _of_score_files,
}
