# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The way from an inventory to the cluster that keeps the environment's state."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._environment.model import checks
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import FILES, Settings

_PATHS = ("slipway_project_dir", *FILES)
"""Settings whose paths appear in results."""


def option(settings: Settings, own_kubeconfig: str = "") -> dict[str, Any]:
    """Return the option ``state_backend`` of modules; empty if the inventory has a mistake, which could lead to another cluster."""
    if checks.missing(settings) or checks.mistakes(settings):
        return {}
    provider = settings.cluster_provider
    kubeconfig = settings.cluster_kubeconfig if provider == "existing" else f"{settings.cluster_dir}/kubeconfig"
    access = {"account_id": settings.aws_account_id, "region": settings.aws_region, "profile": settings.aws_profile}
    return {
        "environment": settings.slipway_environment,
        "provider": provider,
        "kubeconfig": own_kubeconfig or kubeconfig,
        "state_dir": settings.slipway_state_dir,
        "namespace": settings.slipway_state_namespace,
        "services_namespace": settings.slipway_namespace,
        "host": settings.slipway_guest_of,
        # A guest changes nothing that others use.
        "lease": settings.slipway_environment if settings.slipway_guest_of else settings.cluster_environment,
        "cluster": settings.eks_name if provider == "eks" else settings.embedded_name,
        "api_port": settings.kind_api_port,
        "aws": {**access, **({"existing": True} if settings.borrows_eks else {})},
        "paths": {name: getattr(settings, name) for name in (*_PATHS, *(["gateway_ca_file"] if settings.gateway_ca_file else []))},
    }
