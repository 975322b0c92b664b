# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The judges of this package by the key of their item, and the probes that act."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records import delivery, images, observed, services
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records.sources import Records, judge
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext


def _recovery(topic: str, records: Records) -> Iterable[Fact]:
    if not records.environment["backups"]:
        fix = "set slipway_backups in its inventory (docs/operate/backups.md)"
        return [unknown(records, "Slipway saves nothing of it", fix)]
    # Only this file needs the add-on backup, so an audit also works without that.
    from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.records import recovery

    return recovery.facts(records, topic)


JUDGES: Mapping[str, Callable[[AuditContext], Iterable[Fact]]] = {
    "network-policies": judge(services.network),
    "images-scanned": judge(images.scanned),
    "images-signed": judge(images.signed, of_all=True),
    "health-checks": judge(services.readiness),
    "backups": judge(partial(_recovery, "backups")),
    "logs": judge(observed.logs),
    "metrics": judge(observed.metrics),
    "dashboards": judge(observed.dashboards),
    "alerts": judge(observed.alerts),
    "tests": judge(images.tested, of_all=True),
    "pipeline-scan": judge(delivery.pipeline_scan, of_all=True),
    "rollback": judge(delivery.rollback, of_all=True),
    "approval": judge(delivery.approval, of_all=True),
    "as-code": judge(delivery.as_code),
    "environments": judge(delivery.environments, of_all=True),
    "recovery-plan": judge(partial(_recovery, "plan")),
    "recovery-goals": judge(partial(_recovery, "goals")),
    "build-pipeline": judge(images.built, of_all=True),
    "deploy-pipeline": judge(delivery.deployed, of_all=True),
    "registry": judge(images.registry, of_all=True),
    "secret-store": judge(services.secrets),
    "ingress": judge(services.https),
    "api-gateway": judge(services.gateway),
    "service-mesh": judge(services.mesh),
    "catalogue": judge(services.catalogue),
    "single-sign-on": judge(services.sign_on),
}

PROBES: Mapping[str, str] = {
    "network": "opens connections from a pod of each service, and starts a copy of that pod in a namespace that it creates and removes",
    "mesh": "starts two pods beside each service, and admits them to it for a minute; without slipway_mesh, it does nothing",
    "readiness": "makes one pod of each service unready for some seconds, while it sends requests to the service",
    "secrets": "runs a program in a pod of each service, which compares its secrets with the secret store by their hashes",
    "observability": "sends 20 requests to each service, and looks for them in metrics, logs and traces",
    "alert": "sends a test alert, which pages the receivers of Slipway's Alertmanager; on AWS, or with a team's own stack, it does nothing",
}
"""The name of each probe that acts, and a sentence on what it does to the cluster. All but the last are checks of verify.yml."""
