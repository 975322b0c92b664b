# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Flagger in an environment (``slipway_tree.rollouts``): the values of its charts, and what its objects must know of their surroundings."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import catalog

TESTER = "flagger-loadtester"
"""Name of the release of Flagger's load tester, and of its Service."""
_FLAGGER = "flagger"


def charts(environment: EnvironmentLike) -> dict[str, dict[str, Any]]:
    """Return the values by the name of the release. Flagger keeps its default labels, so that ours and a team's own behave alike."""
    if environment.settings.slipway_tree.get("rollouts") != _FLAGGER:
        return {}
    url = _metrics(environment).get("metrics_url")
    return {
        _FLAGGER: {"meshProvider": "gatewayapi:v1", "configTracking": {"enabled": False}, **({"metricsServer": url} if url else {})},
        TESTER: {
            "nameOverride": TESTER,
            "cmd": {"namespaceRegexp": f"^{environment.settings.slipway_namespace}$"},
            "securityContext": {"enabled": True, "context": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}},
            "volumes": [{"name": "tmp", "emptyDir": {"sizeLimit": "16Mi"}}],
            "volumeMounts": [{"name": "tmp", "mountPath": "/tmp"}],
        },
    }


def view(environment: EnvironmentLike) -> dict[str, Any]:
    """Return ``slipway.flagger``, the option ``flagger`` of ``manifest_tree``."""
    settings, own = environment.settings, environment.namespaces["charts"]
    moved = {str(item.get("name")): item.get("namespace") for item in settings.chart_items}
    tester = moved.get(TESTER) or own
    return {
        "namespace": moved.get(_FLAGGER) or catalog.CHARTS[_FLAGGER].namespace,
        "tester_namespace": tester,
        "tester_isolated": tester == own,
        "gateway_address": environment.results.of("ingress").get("internal_address", ""),
        "gateway_measured": settings.ingress_provider == "local",
        "gateway_cookies": settings.ingress_provider != "aws",
        **_metrics(environment),
    }


def _metrics(environment: EnvironmentLike) -> dict[str, Any]:
    if environment.observed:
        namespace = environment.namespaces["observability"]
        return {"metrics_url": f"http://metrics.{namespace}.svc:8428", "metrics_namespace": namespace}
    if not environment.settings.has_stack:
        return {}
    server = environment.settings.observability_prometheus
    login = bool(server.get("secret") or server.get("secret_file"))
    return {"metrics_url": server.get("url", ""), "metrics_environment": environment.name, "metrics_tenant": server.get("tenant", ""), "metrics_login": login}


FEATURE = Feature(view={"flagger": view}, charts=charts)
