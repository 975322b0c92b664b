# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The judges of this package by the key of their item."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges import (
    access,
    availability,
    guards,
    images,
    mesh,
    monitoring,
    network,
    pods,
    routes,
    storage,
    tools,
    velero,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import each_workload
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext

Judge = Callable[[AuditContext], Iterable[Fact]]

JUDGES: Mapping[str, Judge] = {
    "pod-security": pods.pod_security,
    "network-policies": partial(each_workload, judge=network.network_policies),
    "rbac": partial(each_workload, judge=access.rbac),
    "secrets-outside": access.secrets_outside,
    "resources": partial(each_workload, judge=pods.resources),
    "health-checks": partial(each_workload, judge=pods.health_checks),
    "autoscaling": availability.autoscaling,
    "disruption-budgets": partial(each_workload, judge=availability.disruption_budgets),
    "zones": availability.zones,
    "immutable-images": partial(each_workload, judge=pods.immutable_images),
    "storage": storage.storage,
    "ingress": routes.ingress,
    "service-mesh": mesh.service_mesh,
}

OF_TOOLS: Mapping[str, Judge] = {
    "images-scanned": partial(each_workload, judge=images.scanned),
    "images-signed": partial(each_workload, judge=images.signed),
    "backups": velero.backups,
    "logs": monitoring.logs,
    "metrics": monitoring.metrics,
    "dashboards": monitoring.dashboards,
    "alerts": monitoring.alerts,
    "rollback": partial(each_workload, judge=tools.rollback),
    "deploy-pipeline": partial(each_workload, judge=tools.deploy_pipeline),
    "secret-store": partial(each_workload, judge=tools.secret_store),
    "api-gateway": guards.api_gateway,
    "catalogue": tools.catalogue,
    "single-sign-on": tools.single_sign_on,
}
"""These are asked only if Slipway's own records say nothing about the item."""
