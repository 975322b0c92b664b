# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find mistakes in the values of an inventory, all at once and before anything is changed."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import values
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import declaration as secrets
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import PAGES_LOGIN, Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import FEATURES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import OBSERVERS, PROFILES, PROVIDERS, Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns import declaration as dns

COMMON = ("slipway_environment", "slipway_namespace", "slipway_domain", "slipway_services", "slipway_secrets", "slipway_project_dir", "slipway_state_dir")
"""Settings of every environment, besides its providers."""

_ACCOUNT = ("aws_account_id", "aws_region")
_NEEDED_BY = {
    ("cluster_provider", "existing"): ("cluster_kubeconfig",),
    ("cluster_provider", "eks"): (*_ACCOUNT, "eks_name", "eks_zones"),
    ("registry_provider", "existing"): ("registry_host", "registry_auth_file", "registry_pull_secret_file"),
    ("registry_provider", "ecr"): _ACCOUNT,
    ("postgres_provider", "rds"): _ACCOUNT,
    **{("secrets_provider", name): needs for name, needs in secrets.NEEDS.items()},
    ("ingress_provider", "aws"): (*_ACCOUNT, "ingress_aws"),
    ("ingress_provider", "existing"): ("ingress_gateway",),
}


def missing(settings: Settings) -> list[str]:
    """Return the names of variables that the environment or its providers need, but that have no value."""
    needed = [name for name in (*COMMON, *PROVIDERS) if name != "slipway_domain" or not settings.asks_router]
    for name in PROVIDERS:
        needed += _NEEDED_BY.get((name, getattr(settings, name)), ())
    if settings.postgres_provider == "rds" and settings.cluster_provider != "eks":
        needed.append("aws_network")
    return [name for name in dict.fromkeys(needed) if name in settings.unset]


def without_value(settings: Settings) -> dict[str, str | None]:
    """Return the missing variables as the option ``settings`` of ``preflight``: each empty, or not set at all."""
    return {name: "" if name in settings.empty else None for name in missing(settings)}


def mistakes(settings: Settings) -> list[Problem]:
    """Return a problem for each invalid value."""
    found = [*settings.mistyped, *_unknown_providers(settings), *_observability(settings), *_secrets_of_resources(settings)]
    found += _names(settings)
    found += (mistake for feature in FEATURES for mistake in feature.mistakes(settings))
    if settings.ingress_provider == "openshift" and settings.cluster_provider != "existing":
        cause = "is openshift, but only clusters of OpenShift have its router"
        remedy = "write cluster_provider: existing, and cluster_kubeconfig"
        found.append(Problem.about("ingress_provider", cause, remedy))
    if settings.on_aws:
        found += [*_account(settings), *_zones(settings), *_domain(settings)]
    if settings.shares_cluster:
        found += _sharing(settings)
    return found


def renamed(settings: Settings, name: str) -> list[Problem]:
    """Refuse another name for an embedded cluster that exists as ``name``: two clusters would use the same data."""
    end = f"-{settings.slipway_environment}"
    if not settings.runs_cluster or not name.endswith(end) or name == settings.embedded_name:
        return []
    project = name.removesuffix(end).removeprefix("slipway").removeprefix("-")
    remedy = f'write slipway_project: "{project}"; you can change it after `teardown.yml`'
    return [Problem("slipway_project", f"the embedded cluster exists as {name} and keeps that name", remedy)]


def taken(environment: Environment) -> list[Problem]:
    """Refuse a namespace for metrics and logs that has another purpose: its network policies admit nothing else."""
    others = dict(environment.namespaces)
    name, settings = others.pop("observability"), environment.settings
    if name != settings.observability_namespace:
        return []
    if {name, f"{name}-agents"} & {settings.slipway_namespace, settings.slipway_state_namespace, *others.values(), "default"} or name.startswith("kube-"):
        remedy = f"write a name of its own, such as observability-{environment.name}"
        return [Problem.about("observability_namespace", f"is {name}, which has another purpose", remedy)]
    fault = values.label_name(name, 63 - len("-agents"))
    return [Problem.of_value("observability_namespace", *fault)] if fault else []


def _names(settings: Settings) -> Iterator[Problem]:
    """Check the names that become labels, and parts of the names of objects."""
    # The longest names are those of the node slipway-<name>-control-plane, and of the namespace observability-<name>-agents on a shared cluster.
    longest = 41 if settings.cluster_provider == "kind" else 42 if settings.shares_cluster else 63

    def environment(text: str) -> values.Fault | None:
        dotted = not settings.shares_cluster and len(text) <= longest and not values.object_name(text)
        return None if dotted else values.label_name(text, longest)

    rules = {
        "slipway_environment": environment,
        "slipway_project": lambda text: values.label_name(text, max(40 - len(settings.slipway_environment), 1)),
        "aws_cluster_environment": values.object_name,  # a part of the Lease's name
        "slipway_guest_of": values.label_name,
        "slipway_namespace": values.label_name,
        "slipway_state_namespace": values.label_name,
        "slipway_domain": values.host,
    }
    for name, rule in rules.items():
        if (text := getattr(settings, name)) and (fault := rule(text)):
            yield Problem.of_value(name, *fault)


def _unknown_providers(settings: Settings) -> Iterator[Problem]:
    for name, known in PROVIDERS.items():
        given = getattr(settings, name)
        if given and given not in known:
            yield Problem.about(name, f"is {given}", f"write {' or '.join(known)}")
    for name, given in settings.server_providers.items():
        if given != "local":
            yield Problem.about(name, f"is {given}", "write local")


def _secrets_of_resources(settings: Settings) -> list[Problem]:
    secrets = [item.get("secrets") for item in settings.slipway_resources if isinstance(item, Mapping)]
    named = {str(name) for each in secrets if isinstance(each, Mapping) for name in each.values()}
    return settings.unlisted_secrets("slipway_resources", named)


def _observability(settings: Settings) -> Iterator[Problem]:
    listed = [item for item in settings.slipway_secrets if isinstance(item, Mapping)]
    created = [item.get("name") for item in listed if not item.get("existing")]
    if PAGES_LOGIN in created and settings.profile != "off" and settings.observer == "local":
        yield Problem.about(
            "slipway_secrets",
            f"has {PAGES_LOGIN}, which is the password of the monitoring UI",
            "choose another name",
        )
    if settings.profile not in PROFILES:
        yield Problem.about(
            "observability_profile",
            f"is {settings.profile}",
            f"write {', '.join(PROFILES[:-1])} or {PROFILES[-1]}",
        )
    if settings.observer not in OBSERVERS:
        yield Problem.about("observability_provider", f"is {settings.observer}", f"write {' or '.join(OBSERVERS)}")
    elif settings.profile != "off" and settings.observer == "aws" and settings.cluster_provider != "eks":
        yield Problem.about(
            "observability_provider",
            "is aws, but CloudWatch's add-on needs cluster_provider: eks",
            "write local",
        )
    elif settings.profile != "off" and (settings.observer, settings.cluster_provider, settings.ingress_provider) == ("local", "existing", "openshift"):
        yield Problem(
            "observability_provider",
            "OpenShift admits no log agent of Slipway's, and its router serves no monitoring UI",
            'write observability_provider: existing for its own monitoring, or observability_profile: "off"',
        )


def _account(settings: Settings) -> Iterator[Problem]:
    account, region = settings.aws_account_id, settings.aws_region
    if account and not re.fullmatch("[0-9]{12}", account):
        yield Problem(
            "aws_account_id",
            f"aws_account_id is {account}: an account ID has 12 digits",
            "write it in quotes, or YAML drops a leading 0",
            separator="; ",
        )
    if region and not re.fullmatch("[a-z]{2}(-[a-z]+)+-[0-9]+", region):
        yield Problem.about("aws_region", f"is {region}, which is not a region", "write a name such as eu-central-1")


def _zones(settings: Settings) -> Iterator[Problem]:
    if settings.cluster_provider != "eks":
        return
    zones, region = settings.eks_zones, settings.aws_region
    # The region may come from Ansible Vault, and a zone contains it. So the messages quote neither.
    for index, zone in enumerate(zones):
        if not re.match(re.escape(region) + "[a-z-]", str(zone)):
            yield Problem.about(
                f"eks_zones[{index}]",
                "is not in aws_region",
                "write the region and a letter, such as eu-central-1a, or correct aws_region",
            )
    if len(zones) and len(set(map(str, zones))) < 2:
        yield Problem.at(
            "eks_zones",
            "EKS needs two zones, and three tolerate the loss of one",
            "write a list such as [eu-central-1a, eu-central-1b]",
        )


def _domain(settings: Settings) -> Iterator[Problem]:
    if settings.ingress_provider != "aws" or not settings.ingress_aws or dns.is_manual(settings):
        return
    domain, zone = settings.slipway_domain, settings.zone
    if zone and not f".{domain}".endswith(f".{zone}"):
        yield Problem(
            "slipway_domain",
            f"slipway_domain is {domain}, which is not in the zone {zone} (ingress_aws.zone), so it would get neither a record nor a certificate",
            "set the zone of this domain, or a domain in this zone",
            separator="; ",
        )
    if not zone and not settings.ingress_aws.get("zone_id"):
        yield Problem("ingress_aws.zone", "", f"set it to the hosted zone of {domain} in Route 53")


def _sharing(settings: Settings) -> Iterator[Problem]:
    shared_by = "slipway_guest_of" if settings.slipway_guest_of else "aws_cluster_environment"
    others = f"and other environments are on this cluster ({shared_by} is {settings.cluster_environment})"
    others = "and others are on this cluster (eks_cluster is existing)" if settings.borrows_eks else others
    namespace = settings.slipway_namespace
    if not namespace.endswith(f"-{settings.slipway_environment}"):
        yield Problem(
            "slipway_namespace",
            f"slipway_namespace is {namespace}, {others}: they would replace each other's services",
            f"write {namespace}-{settings.slipway_environment}",
            separator="; ",
        )
    # In front of an existing cluster, a team's load balancer can lead to other ports for each environment. A guest is behind its host's gateway.
    in_front = settings.cluster_provider == "existing" or settings.slipway_guest_of
    if settings.ingress_provider not in ("aws", "existing") and not (settings.ingress_provider == "local" and in_front):
        yield Problem(
            "ingress_provider",
            f"ingress_provider is {settings.ingress_provider}, {others}: their gateways would use the same ports on its nodes",
            "write aws, or give each environment a cluster of its own",
            separator="; ",
        )
