# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A team's own gateway (``ingress_provider: existing``) and AWS's load balancer, as the playbooks need them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway import balancer, gateway_spec

UNLISTED_ROUTES = Danger(
    "unlisted_routes",
    "gateways, as NAMESPACE/NAME",
    "You may not list the gateway's routes. An older one with the same host would get your users' requests.",
)


def view(environment: EnvironmentLike) -> dict[str, Any]:
    """``addresses``: those of all routes on a team's own gateway."""
    settings = environment.settings
    if not settings.has_gateway:
        return {"addresses": []}
    services = (environment.score.get("services") or {}).values()
    routes = [route for service in services for route in (*service["routes"], *service.get("redirects", ()))]
    addresses = [{"namespace": settings.slipway_namespace, "host": route["host"], "path": route["path"]} for route in routes]
    pages = [{"namespace": environment.namespaces["observability"], "host": environment.observability_host}] if environment.observed else []
    return {"addresses": [*addresses, *pages]}


def balancer_mistakes(environment: EnvironmentLike) -> list[str]:
    """These are known only when the services have been read, which is after the check of the inventory."""
    if environment.settings.ingress_provider != "aws":
        return []
    pages = environment.observability_host if environment.observed else ""
    return list(balancer.mistakes(environment.score.get("services") or {}, pages, environment.settings.ingress_aws))


def own_certificate(environment: EnvironmentLike) -> dict[str, Any]:
    """Return the options of ``gateway_certificate_info`` for a team's certificate; {} without one."""
    settings = environment.settings
    if settings.ingress_provider == "aws" and (arns := settings.ingress_aws.get("certificates")):
        return {"acm": {"arns": arns, "region": settings.aws_region, "profile": settings.aws_profile}, "files": None}
    has_files = (settings.ingress_provider, settings.ingress_issuer) == ("local", "files")
    return {"acm": None, "files": settings.own["ingress_certificate_files"]} if has_files else {}


def conflicts(environment: EnvironmentLike) -> Iterator[Problem]:
    settings = environment.settings
    if settings.has_gateway and "ingress_gateway" not in settings.unset:
        yield from gateway_spec.mistakes(settings.ingress_gateway)


_INPUTS = {"ingress_gateway": {"like": "gateway_info.gateway", "optional": True}}
_VIEW = {"gateway": view, "balancer_mistakes": balancer_mistakes, "own_certificate": own_certificate}
FEATURE = Feature(
    inputs=_INPUTS,
    reads={"ingress_certificate_files": {}},
    conflicts=conflicts,
    view=_VIEW,
    dangers=(UNLISTED_ROUTES,),
)
