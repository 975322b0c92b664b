# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All rule files of an environment, in the format of Prometheus."""

from __future__ import annotations

import functools
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.collection import ROOT
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import OBSERVABILITY, read_file
from ansible_collections.slipway.platform.plugins.module_utils._base.yaml import read_one
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import alerts, asleep, backups, expression, objectives, tuning
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.inputs import MonitoredEnvironment
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.scrape import Target

Config = dict[str, Any]

CERTIFICATES = ROOT / "docs" / "certificates.rules.yml"
"""The alerts on certificates. People who run a Prometheus of their own use this file, too."""


def files(monitored: MonitoredEnvironment, targets: Iterable[Target], own: Mapping[str, Config], metricsql: bool = True) -> dict[str, Config]:
    """Return the rules of the platform and those of the teams (``own``), by file name. All get the label ``environment``.

    Services that are not deployed yet have no targets, so only those of the platform must exist. ``metricsql``: whether VictoriaMetrics evaluates them.
    """
    groups = [group for service in monitored.services if (group := objectives.group(service, metricsql))]
    of_platform = [target for target in targets if target.stage == "provision"]
    found = {
        "platform.rules.yml": {"groups": alerts.groups(of_platform, monitored.tunings)},
        CERTIFICATES.name: _certificates(),
        **({"objectives.rules.yml": {"groups": groups}} if groups else {}),
        **({"backups.rules.yml": {"groups": [backups.group(monitored.backups)]}} if monitored.backups else {}),
    }
    tuned = {name: tuning.groups(content["groups"], monitored.tunings) for name, content in found.items()}
    found = {**{name: {"groups": groups} for name, groups in tuned.items() if groups}, **own}
    if monitored.sleeps:
        found = {name: {"groups": [asleep.muted(group, monitored.namespace) for group in content["groups"]]} for name, content in found.items()}
    taken: set[str] = set()
    return {name: {"groups": [_labelled(_apart(group, name, taken), monitored.environment) for group in content["groups"]]} for name, content in found.items()}


def alert_names(rule_files: Iterable[Config]) -> set[str]:
    groups = (group for content in rule_files for group in content["groups"])
    return {rule["alert"] for group in groups for rule in group["rules"] if "alert" in rule}


def is_read(metric: str) -> bool:
    """Whether alerts of the platform depend on a metric. Rollouts read those of the gateway, and vmalert restores its alerts from its own."""
    return (
        metric in (*objectives.RECORDED, "ALERTS", "ALERTS_FOR_STATE")
        or metric.startswith(("traefik_router_", "traefik_service_", *backups.FIGURES))
        or metric in _metrics()
    )


@functools.cache
def _metrics() -> frozenset[str]:
    groups = [*alerts.groups(()), *_certificates()["groups"]]
    return frozenset(name for group in groups for rule in group["rules"] for name in expression.metrics(rule["expr"]))


def _certificates() -> Config:
    found: Config = read_one(read_file(CERTIFICATES, OBSERVABILITY), CERTIFICATES.name, OBSERVABILITY)
    return found


def _apart(group: Config, file: str, taken: set[str]) -> Config:
    """Add the file to a group's name if that is taken. Alerts get it as the label alertgroup; with equal labels, two would end and inhibit each other."""
    name = group["name"]
    while name in taken:
        name += f" ({file.removesuffix('.rules.yml')})"
    taken.add(name)
    return {**group, "name": name}


def _labelled(group: Config, environment: str) -> Config:
    """Add the environment, because most expressions drop the label of the metrics."""
    return {**group, "labels": {"environment": environment, **group.get("labels", {})}}
