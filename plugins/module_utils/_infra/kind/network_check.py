# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Require that the pods of a cluster reach each other. A success holds until the nodes or the firewall change."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import firewall, firewall_rule, machine_settings, network_probe, record
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.config import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import IMPORT, Engine
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.model import Request, digest
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.network_probe import Report

_RECORDED = "pods_reached_each_other"
"""Field of a cluster's record with the circumstances of the last success."""
_ATTEMPTS = 3
"""After a start, routes and the rules of Services may come late. A failed attempt takes 15 seconds."""
_BOOT = Path("/proc/sys/kernel/random/boot_id")


def passes(request: Request, engine: Engine, image: str, probe: Callable[[], Report], progress: Progress) -> bool:
    """Return False if the pods of ``image``, which ``probe`` runs, can't tell. Raise an error if they fail."""
    cluster, made = request.cluster, record.read(request) or {}
    circumstances = _circumstances(engine.processes(cluster.name), image)
    last_success = made.pop(_RECORDED, "")
    if last_success == circumstances and not request.recheck_network:
        return True
    record.write(cluster.state, made)
    with Ticker(progress).during(f"cluster {cluster.name}: checking that its pods reach each other"):
        _share(request, engine, image)
        report = _without_failures(cluster, engine, probe)
    if report.has_passed:
        record.write(cluster.state, {**made, _RECORDED: circumstances})
    return report.has_passed


def _circumstances(processes: Mapping[str, int], image: str) -> str:
    """Return a digest that changes with each start of a node, with the image, and with the firewall."""
    boot = _BOOT.read_text() if _BOOT.exists() else ""
    facts = [boot, sorted(processes.items()), image, firewall_rule.fingerprint()]
    return digest(json.dumps(facts))


def _share(request: Request, engine: Engine, image: str) -> None:
    """With a pulled node image, only the control plane's node has an image of ours."""
    provisioner = request.volumes
    if provisioner and provisioner.image == image and provisioner.archive:
        archive = provisioner.archive.read_bytes()
        for node in request.cluster.node_names[1:]:
            engine.shell(node, "importing the probe", IMPORT, image, deadline=300, stdin=archive)


def _without_failures(cluster: Cluster, engine: Engine, probe: Callable[[], Report]) -> Report:
    for _ in range(_ATTEMPTS):
        report = probe()
        if not report.failures:
            return report
        obstacles = machine_settings.obstacles(engine, cluster)
        if any(obstacle.stops for obstacle in obstacles):
            break
    raise network_probe.error(cluster, report, obstacles, firewall.filters_bridges())
