# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A team's own gateway (``ingress_provider: existing``), as the playbooks need it."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import Run
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway import gateway_spec


def view(environment: Environment, run: Run) -> dict[str, Any]:
    """``kubeconfig``: the cluster in which the first check reads the gateway; "" if it does not. ``addresses``: those of all routes."""
    settings = environment.settings
    if not settings.has_gateway:
        return {"kubeconfig": "", "addresses": []}
    routes = [route for service in (environment.score.get("services") or {}).values() for route in service["routes"]]
    addresses = [{"namespace": settings.slipway_namespace, "host": route["host"], "path": route["path"]} for route in routes]
    pages = [{"namespace": environment.namespaces["observability"], "host": environment.observability_host}] if environment.observed else []
    return {"kubeconfig": environment.kubeconfig if _checks_first(settings, run) else "", "addresses": [*addresses, *pages]}


def _checks_first(settings: Settings, run: Run) -> bool:
    """A cluster that pulls its state may be out of reach of a release."""
    releases = ("release" in run.roles or run.stage == "promote") and not settings.slipway_tree.get("path")
    return releases or "ingress" in run.roles


def mistakes(settings: Settings) -> Iterator[str]:
    if settings.has_gateway and "ingress_gateway" not in settings.unset:
        yield from gateway_spec.mistakes(settings.ingress_gateway)
