# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The company's login of an environment (``slipway_login``), as the roles take it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.variable import unknown_keys
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.feature import TEXT, EnvironmentLike, Feature, SettingsLike, Variables
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc import permissions, provider

_SERVICES = ("services_client_id", "services_secret")
_FIELDS = (*provider.FIELDS, "access", *_SERVICES)

FORGEABLE_LOGIN = Danger(
    "forgeable_login",
    "services",
    "The cluster enforces no network policies, so each of its pods can call the service as any user.",
)


def login(settings: SettingsLike) -> dict[str, Any]:
    """Return the cluster's part of the settings. Developers without namespaces are those of the environment's namespace."""
    given = {name: value for name, value in settings.own["slipway_login"].items() if name not in _SERVICES}
    if not given:
        return {}
    access = [
        {"namespaces": [settings.slipway_namespace], **entry} if entry.get("role") == "developer" else dict(entry)
        for entry in (given["access"] if isinstance(given.get("access"), list) else ())
        if isinstance(entry, Mapping)
    ]
    return {**given, "access": access}


def secret(settings: SettingsLike) -> str:
    """Return the name of the secret of the login's client for services; empty if services can't have a login."""
    return str(settings.own["slipway_login"].get("services_secret") or "")


def of_services(environment: EnvironmentLike) -> dict[str, Any]:
    """Return the login for services as the gateway's role takes it; {} if it guards none."""
    settings, services = environment.settings, environment.score.get("services") or {}
    given = settings.own["slipway_login"]
    if not secret(settings) or all(service.get("login") is None for service in services.values()):
        return {}
    own = {name: given[name] for name in ("issuer_url", "groups_claim", "required_claims", "scopes", "ca_file") if given.get(name)}
    return {**own, "client_id": given.get("services_client_id") or given["client_id"]}


def to_isolate(environment: EnvironmentLike) -> list[str]:
    """Return the services behind a login, unless the cluster is known to enforce network policies."""
    is_known = environment.settings.creates_eks or environment.cluster.get("network_policy") == "enforced"
    services = environment.score.get("services") or {}
    return [] if is_known else [name for name, service in services.items() if service.get("login") is not None]


def mistakes(settings: SettingsLike) -> Iterator[Problem]:
    if settings.slipway_state_namespace.startswith(permissions.PUBLISHED):
        yield Problem.of_value(
            "slipway_state_namespace",
            f"developers may write to {permissions.PUBLISHED}*",
            "write another name",
        )
    given = settings.own["slipway_login"]
    if not given:
        return
    yield from _form(settings)
    yield from settings.unlisted_secrets("slipway_login.services_secret", filter(None, [secret(settings)]))
    if settings.cluster_provider == "eks" and given.get("ca_file"):
        yield Problem.of_value(
            "slipway_login.ca_file",
            "EKS only accepts a provider with a public certificate, at a public address",
            "remove ca_file, or write another issuer_url",
        )
    entries = given.get("access")
    developers = [entry for entry in entries if isinstance(entry, Mapping) and entry.get("role") == "developer"] if isinstance(entries, list) else []
    if settings.cluster_provider == "eks" and not settings.creates_eks and entries:
        yield Problem.at(
            "slipway_login.access",
            "Slipway lets nobody into an existing cluster",
            "remove access, and bind your own roles",
        )
    elif settings.shares_cluster and not all(entry.get("namespaces") for entry in developers):
        yield Problem.at(
            "slipway_login.access",
            "a developer has no namespaces, and other environments are on this cluster",
            "name those of all environments, since each run replaces the permissions, such as namespaces: "
            f"[{settings.slipway_namespace}] for the developers of this environment",
        )


def _form(settings: SettingsLike) -> Iterator[Problem]:
    """Yield the first mistake in the keys and their values."""
    given = settings.own["slipway_login"]
    unknown = next(unknown_keys(sorted(map(str, given)), _FIELDS, "slipway_login"), "")
    entries = given.get("access") or []
    if unknown:
        yield Problem("slipway_login", unknown)
    elif not isinstance(entries, list) or not all(isinstance(entry, Mapping) for entry in entries):
        yield Problem(
            "slipway_login.access",
            "",
            "write a list of groups, such as [{group: shop-team, role: developer}]",
        )
    else:
        try:
            provider.read(given)
            permissions.groups(login(settings)["access"], "")
        except InvalidInput as error:
            yield Problem("slipway_login", f"slipway_login.{error.message}")
        except (TypeError, AttributeError):  # the check of the inventory's schema names the value
            yield Problem.at("slipway_login", "a value has the wrong type")


_VARIABLES: Variables = {
    "slipway_login": (
        "OpenID Connect provider of the company, and the permissions of its groups.",
        {
            "like": "cluster_access.login",
            "more": {"access": {"like": "cluster_access.access"}, "services_client_id": TEXT, "services_secret": TEXT},
        },
    ),
}
FEATURE = Feature(
    _VARIABLES,
    reads={"slipway_login": {}},
    mistakes=mistakes,
    view={
        "login": lambda environment: login(environment.settings),
        "login_of_services": of_services,
        "logins_to_isolate": to_isolate,
        "login_secret": lambda environment: secret(environment.settings),
    },
    dangers=(FORGEABLE_LOGIN,),
)
