# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The setting ``ingress_dns``: its mistakes, the facts that the role ingress needs for it, and the values of the chart of external-dns."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature, SettingsLike
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import values
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns import instances, registry
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import declaration as charts

NAME = "external-dns"
"""Of the provider, the release and the service account."""
_MANUAL = "manual"
_PROVIDERS = ("slipway", NAME, _MANUAL)
_HOSTS = (
    *("akamai", "alibabacloud", "aws", "aws-sd", "azure", "azure-dns", "azure-private-dns", "civo", "cloudflare", "coredns", "dnsimple", "exoscale"),
    *("gandi", "godaddy", "google", "inmemory", "linode", "ns1", "oci", "ovh", "pdns", "pihole", "plural", "rfc2136", "scaleway", "skydns", "transip"),
    "webhook",
)
"""The providers of external-dns 0.21. Others plug in as webhook."""
_WORD = re.compile(r"[A-Za-z0-9][A-Za-z0-9._/-]{0,127}")
_OF_MARKS = ("registry", "txtOwnerId", "txtPrefix", "txtSuffix")


def is_on(settings: SettingsLike) -> bool:
    return bool(settings.own["ingress_dns"].get("provider") == NAME)


def is_manual(settings: SettingsLike) -> bool:
    """Whether people create the records, wherever their DNS is."""
    return bool(settings.own["ingress_dns"].get("provider") == _MANUAL)


def view(environment: EnvironmentLike) -> dict[str, Any]:
    """Return ``slipway.dns``. ``context``: the role's input. ``awaited``: the host names that must lead to the load balancer after a release."""
    settings, result = environment.settings, _result(environment)
    item = _item(settings)
    context = {
        "environment": environment.name,
        "domain": settings.slipway_domain,
        "cluster": settings.eks_name if settings.cluster_provider == "eks" else "",
        "namespace": next((each["namespace"] for each in charts.wanted(environment) if each.get("name") == NAME), environment.namespaces["charts"]),
        "search": not item or item.get("install") is False,
        "earlier": result,
    }
    waits = is_on(settings) and result and settings.ingress_provider == "aws" and not environment.gitops
    services = (environment.results.of("release").get("services") or {}).values() if waits else ()
    awaited = sorted({str(urlsplit(url).hostname) for service in services for url in service.get("urls") or ()})
    return {"used": is_on(settings) or bool(result), "context": context, "awaited": awaited}


def chart(environment: EnvironmentLike) -> dict[str, dict[str, Any]]:
    """Return the values for an instance that publishes only this environment's routes. None, if the team's instance does that."""
    settings, result = environment.settings, _result(environment)
    if not is_on(settings) or (result.get("found") and not _item(settings)):
        return {}
    zone, zone_id = (str(result.get(key) or _zone(settings).get(key) or "") for key in ("zone", "zone_id"))
    gateway = environment.results.of("ingress").get("gateway") or {}
    hosted_by = settings.own["ingress_dns"].get("hosted_by") or "aws"
    # Slipway's own gateway takes only the environment's routes. A team's gateway has those of others, too.
    arguments = {"gateway-name": gateway.get("name"), "zone-id-filter": zone_id, "namespace": _shares_gateway(settings) and settings.slipway_namespace}
    owner = "" if result.get("found") else (result.get("registry") or {}).get("owner")
    chosen = {
        "fullnameOverride": f"{NAME}-{settings.slipway_namespace}",  # its ClusterRole has this name
        "commonLabels": {instances.LABEL: environment.name},
        "serviceAccount": {"name": NAME},
        "provider": {"name": hosted_by},
        "sources": [instances.SOURCE],
        "gatewayNamespace": gateway.get("namespace"),
        "domainFilters": [zone.lower().removesuffix(".")] if zone else [],
        "extraArgs": {name: value for name, value in arguments.items() if value},
        "txtPrefix": registry.PREFIX,
        "triggerLoopOnEvent": True,
        # The SDK needs a region, although Route 53 has none.
        "env": [{"name": "AWS_REGION", "value": settings.aws_region or "us-east-1"}] if hosted_by == "aws" else [],
        "resources": {"requests": {"cpu": "10m", "memory": "64Mi"}, "limits": {"memory": "256Mi"}},
        # Until the role ingress has named the owner, the instance must neither create nor delete a record.
        **({"policy": "sync", "txtOwnerId": owner} if owner else {"policy": "create-only", "labelFilter": "slipway.platform/no-route"}),
    }
    return {NAME: {key: value for key, value in chosen.items() if value}}


def conflicts(environment: EnvironmentLike) -> Iterator[Problem]:
    settings, roles = environment.settings, environment.roles
    given = settings.own["ingress_dns"]
    yield from _provider(given)
    if not is_on(settings):
        yield from _by_hand(settings) if is_manual(settings) else ()
        return
    if settings.ingress_provider == "openshift":
        yield Problem.at(
            "ingress_dns",
            "OpenShift has a wildcard record for its router, and an operator of its own for other names",
            "leave ingress_dns out",
        )
        return
    yield from _words(given)
    yield from _with_load_balancer(given) if settings.ingress_provider == "aws" else (*_domain(settings), *_targets(settings))
    yield from _values(_item(settings).get("values"))
    challenge = settings.ingress_acme.get("challenge")
    by_dns = isinstance(challenge, Mapping) and challenge.get("type") == "dns-01"
    if (settings.ingress_provider, settings.ingress_issuer) == ("local", "acme") and not by_dns:
        yield Problem.at(
            "ingress_dns",
            "a new name gets its record after its certificate, so the CA can't reach it",
            "write ingress_acme.challenge with type: dns-01",
        )
    if "charts" in roles and "ingress" not in roles and not _result(environment):
        yield Problem.about(
            "ingress_dns",
            "is new, and the role ingress must prepare the records for external-dns first",
            "run `site.yml --tags ingress,charts`",
        )


def _provider(given: Mapping[str, Any]) -> Iterator[Problem]:
    provider = given.get("provider") or _PROVIDERS[0]
    if provider not in _PROVIDERS:
        yield Problem.about(
            "ingress_dns.provider",
            f"is {printable(str(provider))}",
            f"write {' or '.join(_PROVIDERS)}",
        )
    elif set(given) - {"provider"} and not given.get("provider"):
        yield Problem.about(
            "ingress_dns",
            "has no provider, so its other keys would have no effect",
            f"write provider: {NAME}",
        )


def _by_hand(settings: SettingsLike) -> Iterator[Problem]:
    has_balancer, balancer = settings.ingress_provider == "aws", settings.ingress_aws
    for key in sorted(set(settings.own["ingress_dns"]) - {"provider", *([] if has_balancer else ["targets"])}):
        yield Problem.about(f"ingress_dns.{printable(key)}", "has no effect with provider: manual", "leave it out")
    if not has_balancer and settings.own["ingress_dns"].get("targets"):
        yield from _targets(settings)
    if has_balancer and not balancer.get("certificates"):
        yield Problem.at(
            "ingress_aws.certificates",
            "ACM can't validate names in your DNS",
            "list the ARNs of your certificates",
        )
    for key in ("zone", "zone_id", "overwrite_records") if has_balancer else ():
        if balancer.get(key):
            yield Problem.about(f"ingress_aws.{key}", "has no effect with ingress_dns.provider: manual", "leave it out")


def _result(environment: EnvironmentLike) -> Mapping[str, Any]:
    return environment.results.of("ingress").get("dns") or {}


def _item(settings: SettingsLike) -> Mapping[str, Any]:
    return next((item for item in settings.chart_items if item.get("name") == NAME), {})


def _zone(settings: SettingsLike) -> Mapping[str, Any]:
    return settings.ingress_aws if settings.ingress_provider == "aws" else settings.own["ingress_dns"]


def _shares_gateway(settings: SettingsLike) -> bool:
    return settings.ingress_provider == "existing"


def _words(given: Mapping[str, Any]) -> Iterator[Problem]:
    if (host := str(given.get("hosted_by") or "aws")) not in _HOSTS:
        yield Problem.about(
            "ingress_dns.hosted_by",
            f"is {printable(host)}",
            f"write a provider of external-dns, such as aws for Route 53; {did_you_mean(host, _HOSTS)}",
        )
    for key, example in (("owner", "shop-prod"), ("zone", "example.com"), ("zone_id", "Z0123456789ABCDEFGHIJ")):
        if given.get(key) and not _WORD.fullmatch(str(given[key])):
            yield Problem.about(
                f"ingress_dns.{key}",
                f"is {printable(str(given[key]))}",
                f"write at most 128 letters, digits and . _ / -, such as {example}",
            )


def _with_load_balancer(given: Mapping[str, Any]) -> Iterator[Problem]:
    reasons = dict.fromkeys(("zone", "zone_id"), "ingress_aws names the zone") | {
        "targets": "the names lead to the load balancer",
        "owner": "Slipway hands the records over, and a rebuilt cluster needs another owner than the lost one",
    }
    for key, reason in reasons.items():
        if given.get(key):
            yield Problem.at(f"ingress_dns.{key}", f"with ingress_provider: aws, {reason}", "leave it out")
    if (given.get("hosted_by") or "aws") != "aws":
        yield Problem.at(
            "ingress_dns.hosted_by",
            "with ingress_provider: aws, the zone is in Route 53, where ACM validates the certificate",
            "leave it out",
        )


def _domain(settings: SettingsLike) -> Iterator[Problem]:
    domain, zone = settings.slipway_domain, str(settings.own["ingress_dns"].get("zone") or "").lower().removesuffix(".")
    if not zone:
        yield Problem("ingress_dns.zone", "", f"set it to the DNS zone that contains {domain}")
    elif not f".{domain}".endswith(f".{zone}"):
        yield Problem.about(
            "slipway_domain",
            f"is {domain}, which is not in the zone {printable(zone)} (ingress_dns.zone), so it would get no record",
            "correct one of them",
        )


def _targets(settings: SettingsLike) -> Iterator[Problem]:
    targets = settings.own["ingress_dns"].get("targets")
    if _shares_gateway(settings):
        if targets:
            yield Problem.at(
                "ingress_dns.targets",
                "the names lead to the address of your Gateway",
                "leave it out, or annotate the Gateway (docs/environments/https.md)",
            )
    elif isinstance(targets, list) and any("," in str(each) for each in targets):
        yield Problem(
            "ingress_dns.targets",
            "",
            "write each address as an item of its own, such as [203.0.113.7, 203.0.113.8]",
        )
    elif not targets or not isinstance(targets, list):
        yield Problem.at(
            "ingress_dns.targets",
            "the gateway does not know its public address",
            "write a list with it, such as [203.0.113.7] or [lb.example.com]",
        )
    else:
        names = [str(each) for each in targets if not _is_address(str(each))]
        yield from (Problem.of_value("ingress_dns.targets", *fault) for name in names if (fault := values.host(name)))
        for name in names:
            if re.fullmatch("[0-9.]+", name):
                yield Problem.about("ingress_dns.targets", f"has {name}, which is no IP address", "correct it")
        if names and len(targets) > 1:
            yield Problem.at(
                "ingress_dns.targets",
                "a host name becomes a CNAME, which allows nothing beside it",
                "write one host name, or only IP addresses",
            )


def _is_address(text: str) -> bool:
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True


def _values(given: Any) -> Iterator[Problem]:
    if not isinstance(given, Mapping):
        return
    where = f"slipway_charts ({NAME}): values"
    for key in filter(given.__contains__, _OF_MARKS):
        remedy = "leave it out; ingress_dns.owner sets the owner"
        yield Problem.about(f"{where}.{key}", "would change the marks of the records", remedy)
    if not isinstance(given.get("extraArgs", {}), Mapping):
        yield Problem.about(
            f"{where}.extraArgs",
            "would replace the arguments that confine the instance",
            "write a mapping, such as {aws-zone-type: public}",
        )


FEATURE = Feature(reads={"ingress_dns": {}}, conflicts=conflicts, view={"dns": view}, charts=chart)
