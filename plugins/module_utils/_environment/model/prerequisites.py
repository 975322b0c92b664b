# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings that name something which Slipway does not create, and whether a run uses each."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_on
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import promotion_settings
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import TAKES, Run
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings, Value
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.dangers import BLIND_ALARMS
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import zones
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing import declaration as existing
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc import declaration as login

SERVICES = "slipway_services"
_OF_SITE = ("build", "provision", "deploy")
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
    return [*_of_settings(environment, run, value), *_of_score_files(environment, run, value)]


def _of_score_files(environment: Environment, run: Run, value: Value) -> Iterator[Prerequisite]:
    """Leave out the runs that take a score.yaml from an earlier release, and not from the checkout."""
    settings, results = environment.settings, environment.results
    keeps_promoted = _has_only_promoted(environment) and not run.switches.checkout
    if not run.row.advises or run.promotes or keeps_promoted or value("deploy_service"):
        return
    services = Services(
        items=settings.slipway_services,
        namespace=settings.slipway_namespace,
        domain=settings.slipway_domain or "localhost",  # OpenShift's router tells it later
        resources=settings.slipway_resources,
        login_secret=login.secret(settings),
        released=results.of("release").get("services") or {},
        reserved=environment.reserved,
        policy=promotion_settings.PromotionSettings(environment, run, value).about_questions(),
        gateway_provider=settings.ingress_provider,
    )
    yield Prerequisite(SERVICES, True, vars(services), settings.slipway_project_dir or None)


def _has_only_promoted(environment: Environment) -> bool:
    return "release" in environment.results and "image" not in environment.results


def _of_settings(environment: Environment, run: Run, value: Value) -> list[Prerequisite]:
    """Return all for the stages of site.yml. A promotion or a rebuild may be urgent, and gets only those it uses."""
    if run.switches.offline or run.stage not in (*_OF_SITE, "promote", "rebuild"):
        return []
    settings, roles = environment.settings, _roles(run)
    listed = [*_of_cluster(settings, roles, value), *_of_account(settings, run, roles)]
    listed += _of_company(environment, run, roles, value)
    listed += _of_backups(settings, run, roles)
    listed += _of_source(environment, run, value)
    if run.stage in _OF_SITE:
        return [*listed, *_of_keys(environment, run, roles, value)]
    if run.promotes:
        listed += _of_record(run, value)
    if run.promotes and settings.on_aws:
        listed.append(Prerequisite("promotion_policy", True, {"signed": True}, promotion_settings.policy(value)))
    return [prerequisite for prerequisite in listed if prerequisite.used]


def _roles(run: Run) -> set[str]:
    builds_only = run.stage == "build" and not run.switches.deploys
    return _OF_BUILD.intersection(run.roles) if builds_only else set(run.roles)


def _of_cluster(settings: Settings, roles: set[str], value: Value) -> Iterator[Prerequisite]:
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


def _of_account(settings: Settings, run: Run, roles: set[str]) -> Iterator[Prerequisite]:
    if settings.creates_eks and run.stage != "rebuild":  # the plan is in us-east-1, which may be down
        yield Prerequisite("account_plan", "eks" in roles and not run.checks, {"nodes": settings.eks_nodes})
    if settings.ingress_provider == "aws":
        yield Prerequisite("ingress_aws", "ingress" in roles, settings.ingress_aws)
        yield Prerequisite("slipway_domain", False, settings.slipway_domain)
    # A failover must not wait for a switch in the standby region.
    has_alarms = settings.observer == settings.ingress_provider == "aws" and settings.profile != "off"
    sets_alarms = has_alarms and "observability" in roles and run.stage != "rebuild"
    if sets_alarms and not settings.waivers.cover(BLIND_ALARMS, settings.aws_region):
        yield Prerequisite("otel_enrichment", True)
    if settings.registry_provider == "ecr":
        yield Prerequisite("registry_pull_accounts", "registry" in roles, list(settings.registry_pull_accounts))


def _of_company(environment: Environment, run: Run, roles: set[str], value: Value) -> Iterator[Prerequisite]:
    """These lookups take seconds, so only a run that uses a setting makes them. A failover has left the region."""
    settings = environment.settings
    if not settings.on_aws or run.stage == "rebuild":
        return
    roles = set(TAKES) if run.promotes and run.switches.provision else roles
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


def _of_source(environment: Environment, run: Run, value: Value) -> Iterator[Prerequisite]:
    """A rollback takes its images from the environment's own registry."""
    written, inventory = value("promotion_from"), value("inventory_dir")
    if not isinstance(written, str) or not written:
        return
    services = [service for service in environment.settings.slipway_services if isinstance(service, Mapping)]
    source = Source(
        registry=written,
        services=[str(service["name"]) for service in services if "name" in service],
        access=promotion_settings.PromotionSettings(environment, run, value).access,
        inventories=str(Path(inventory).resolve().parent) if inventory else "",
        may_be_copied=run.resumes or run.switches.plan,
    )
    used = run.promotes and not run.rolls_back
    yield Prerequisite("promotion_from", used, asdict(source), promotion_settings.policy(value))


def _of_record(run: Run, value: Value) -> Iterator[Prerequisite]:
    """Yield the key that signs a promotion's record. The promotion's own checks say so if none is named."""
    try:
        signer = promotion_settings.signer(value, run.stage, {})
    except SlipwayError:
        return
    if signer:
        yield _signer("promotion_signer", not run.checks, signer)


def _of_backups(settings: Settings, run: Run, roles: set[str]) -> Iterator[Prerequisite]:
    """A first look at the plan and its cost needs neither keys nor the bucket."""
    if settings.slipway_backups:
        used = "backup" in roles and not run.checks
        yield Prerequisite("slipway_backups", used, settings.slipway_backups, settings.slipway_project_dir or None)


def _of_keys(environment: Environment, run: Run, roles: set[str], value: Value) -> Iterator[Prerequisite]:
    settings, only_promoted = environment.settings, _has_only_promoted(environment)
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
