# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names in AWS that a run is about to use for the first time: the option ``wanted`` of ``aws_ownership``.

A name in the result of an earlier run is left out, so a run that finds everything makes no call for this.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_on
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.profiles import known_profile
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import ecr
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import OWN_REPOSITORIES, Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Value
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing import declaration as existing
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Kind
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns import declaration as dns

Claim = dict[str, Any]
_CLOUDWATCH = "amazon-cloudwatch-observability"


def of_cluster(environment: Environment) -> dict[str, Any]:
    """Return the claim of the cluster alone, for a run that would empty it."""
    settings = environment.settings
    cluster = _claim(kinds.CLUSTER, [settings.eks_name], _cluster_tags(environment))
    return {**_place(environment), "claims": [] if settings.borrows_eks else [cluster]}


def of(environment: Environment, roles: Collection[str], value: Value, with_hosts: bool = True) -> dict[str, Any]:
    """``with_hosts``: also claim the DNS records."""
    roles = {*roles, *(["registry"] if "image" in roles else [])}  # a build pushes images, also without that role
    by_role = {
        "registry": _of_registry(environment),
        "eks": _of_cluster(environment, value),
        "ingress": _of_dns(environment),
        "postgres": _of_database(environment, value),
        "secrets": _of_secrets(environment),
        "observability": _of_observability(environment, value),
        "backup": _of_backups(environment),
    }
    claims = [claim for role, its_claims in by_role.items() if role in roles for claim in its_claims if claim["names"]]
    hosts = _hosts(environment) if "ingress" in roles and with_hosts else None
    return {**_place(environment), "claims": claims, "hosts": hosts}


def _place(environment: Environment) -> dict[str, str]:
    return {"region": environment.settings.aws_region, "profile": environment.settings.aws_profile}


def _claim(kind: Kind, names: Iterable[str], tags: Mapping[str, str], **place: str) -> Claim:
    return {"kind": kind.noun, "names": list(names), "tags": dict(tags), **place}


def _cluster_tags(environment: Environment) -> Mapping[str, str]:
    return dict(environment.observability_cluster.get("tags") or {})


def _of_registry(environment: Environment) -> Iterator[Claim]:
    if environment.settings.registry_provider != "ecr":
        return
    is_new = environment.results.of("registry").get("provider") != "ecr"
    names = environment.repositories if is_new else _unused_repositories(environment)
    yield _claim(kinds.REPOSITORY, names, environment.registry_tags)


def _unused_repositories(environment: Environment) -> list[str]:
    """Return the repositories of services that no earlier run has built, imported or released."""
    images, release = environment.results.of("image"), environment.results.of("release")
    references = (images.get("imported") or {}).values()
    imported = [re.split("[:@]", str(reference).partition("/")[2])[0] for reference in references]
    used = {*OWN_REPOSITORIES, *(images.get("images") or ()), *imported, *(release.get("services") or ())}
    return [name for name in environment.repositories if name not in used]


def _of_cluster(environment: Environment, value: Value) -> Iterator[Claim]:
    settings, earlier = environment.settings, environment.results.of("eks")
    name, tags = settings.eks_name, _cluster_tags(environment)
    if settings.cluster_provider == "eks":
        accounts = [f"{settings.slipway_namespace}/{service}" for service in existing.service_roles(environment)]
        yield _claim(kinds.ASSOCIATION, accounts, environment.tags, within=name)
    if not settings.creates_eks:
        return
    if environment.shares_volumes and not earlier.get("shared_storage_class"):
        yield _claim(kinds.FILE_SYSTEM, [name], tags)
        yield _claim(kinds.ROLE, [f"{name}-aws-efs-csi-driver"], tags)
    if earlier.get("arn"):
        return
    listed = value("eks_addons")
    addons = [addon for addon in listed if isinstance(addon, Mapping)] if isinstance(listed, list) else []
    holders = ["cluster", "nodes", *(addon.get("name") for addon in addons if "policies" in addon)]
    holders += ["aws-ebs-csi-driver"] if settings.eks_nodes == "managed" else []
    yield _claim(kinds.CLUSTER, [name], tags)
    yield _claim(kinds.ROLE, [f"{name}-{holder}" for holder in holders], tags)
    yield _claim(kinds.KEY, [f"{name}-secrets"], tags)
    yield _claim(kinds.LOG_GROUP, [f"/aws/eks/{name}/cluster"], tags)


def _of_dns(environment: Environment) -> Iterator[Claim]:
    earlier = environment.results.of("ingress").get("dns") or {}
    is_on_eks = environment.settings.cluster_provider == "eks"
    if dns.is_on(environment.settings) and is_on_eks and not earlier.get("registry"):
        yield _claim(kinds.ROLE, [f"slipway-{environment.name}-external-dns"], environment.tags)


def _hosts(environment: Environment) -> dict[str, Any] | None:
    """external-dns has records of its own, with marks that its module reads."""
    settings = environment.settings
    is_new = settings.cluster_provider == "eks" and "eks" not in environment.results
    may_replace = is_on(settings.ingress_aws.get("overwrite_records")) or dns.is_on(settings)
    if settings.ingress_provider != "aws" or not is_new or may_replace or dns.is_manual(settings):
        return None
    zone = {"zone": settings.zone, "zone_id": settings.ingress_aws.get("zone_id") or ""}
    return {"names": environment.hosts, "cluster": settings.eks_name, **zone}


def _of_database(environment: Environment, value: Value) -> Iterator[Claim]:
    settings, tags = environment.settings, environment.tags
    name, earlier_arn = settings.rds_names[0], str(environment.results.of("postgres").get("instance_arn", ""))
    if settings.postgres_provider != "rds" or earlier_arn.endswith(f":db:{name}"):
        return
    yield _claim(kinds.DATABASE, [name], tags)
    yield _claim(kinds.SUBNET_GROUP, [name], tags)
    yield _claim(kinds.PARAMETER_GROUP, [f"{name}-postgres[0-9][0-9]"], tags)
    if value("postgres_log_exports") != []:
        yield _claim(kinds.LOG_GROUP, [f"/aws/rds/instance/{name}/*"], tags)
    if not value("postgres_kms_key"):
        yield _claim(kinds.KEY, [f"{name}-database"], tags)
    if settings.standby_region:
        yield _claim(kinds.KEY, [f"{name}-database"], tags, region=settings.standby_region)
    if vpc := environment.network.get("vpc_id"):
        yield _claim(kinds.SECURITY_GROUP, [f"{name}-database"], tags, within=vpc)


def _of_secrets(environment: Environment) -> Iterator[Claim]:
    settings, tags, earlier = environment.settings, environment.tags, environment.results.of("secrets")
    if settings.secrets_provider != "aws":
        return
    is_new = earlier.get("provider") != "aws"
    items = [*settings.slipway_secrets, *(environment.score.get("resources") or {}).get("secret", ())]
    names = {_stored_name(item) for item in items if isinstance(item, Mapping) and "existing" not in item}
    new_names = names if is_new else names.difference(earlier.get("names") or ())
    yield _claim(kinds.SECRET, [f"slipway/{environment.name}/{name}" for name in sorted(new_names)], tags)
    if is_new:
        yield _claim(kinds.ROLE, [f"slipway-{environment.name}-external-secrets"], tags)
        operator = f"{environment.namespaces['operator']}/external-secrets"
        yield _claim(kinds.ASSOCIATION, [operator], tags, within=settings.eks_name)


def _stored_name(secret: Mapping[str, Any]) -> str:
    """The role secrets stores an item with an id under the name of its delivery."""
    delivery = secret.get("deliver") if "id" in secret else None
    delivered = delivery.get("secret") if isinstance(delivery, Mapping) else None
    return str(delivered or secret.get("name"))


def _of_observability(environment: Environment, value: Value) -> Iterator[Claim]:
    """The names of alarms and dashboards are known only later, so their whole prefix must be free."""
    settings, tags = environment.settings, environment.tags
    if settings.observer != "aws" or settings.profile == "off" or environment.results.of("observability").get("alarms"):
        return
    cluster, cluster_tags = settings.eks_name, _cluster_tags(environment)
    logs = [f"/aws/otel/containerinsights/{cluster}/{source}" for source in ("application", "host")]
    in_dashboards = re.sub("[^A-Za-z0-9-]", "-", environment.name.replace(".", "--"))
    if value("observability_addon") != "existing":
        yield _claim(kinds.ROLE, [f"{cluster}-{_CLOUDWATCH}"], cluster_tags)
        yield _claim(kinds.LOG_GROUP, [*logs, f"/aws/cwagent/{cluster}/otlp"], cluster_tags)
        yield _claim(kinds.ADDON, [_CLOUDWATCH], cluster_tags, within=cluster)
    yield _claim(kinds.TOPIC, [f"slipway-{environment.name}-{severity}" for severity in ("page", "ticket")], tags)
    yield _claim(kinds.ALARM, [f"slipway/{environment.name}/*"], tags)
    yield _claim(kinds.DASHBOARD, [f"slipway_{in_dashboards}_*"], tags)


def _of_backups(environment: Environment) -> Iterator[Claim]:
    settings, is_new = environment.settings, "backup" not in environment.results
    if settings.slipway_backups and settings.cluster_provider == "eks" and is_new:
        # Long names of environments are cut in these, so the tags name no environment to compare.
        of_pods = f"slipway-{environment.name[:26]}-{'[0-9a-f]' * 16}-backups"
        yield _claim(kinds.ROLE, [of_pods, f"{of_pods}-read"], {"slipway:backups-of": environment.name})
    second = settings.slipway_backups.get("registry")
    if not isinstance(second, Mapping):
        return
    host, _slash, folder = str(second.get("host")).partition("/")
    profile = second.get("profile") or ""
    if ecr.is_ecr(host) and profile == known_profile(profile):  # without its profile, a run creates nothing there
        sources = environment.repositories if is_new else _unused_repositories(environment)
        names = ["/".join(filter(None, (folder, source))) for source in sources]
        place = {"region": ecr.region_of(host), "profile": profile}
        yield _claim(kinds.BACKUP_REPOSITORY, names, {}, **place)
