# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``slipway_backups.velero``: the values of Velero's chart, and the namespaces of the charts that it saves.

``_addons/backup/settings.py`` checks its form.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature, SettingsLike
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import catalog

_NAME = "slipway_backups.velero"
_VERSION = "v1.18.3"
_PLUGIN = "docker.io/velero/velero-plugin-for-aws:v1.14.3"


def values(environment: EnvironmentLike) -> dict[str, dict[str, Any]]:
    """Return the chart's values. They are the same for all environments of a cluster, and have no location and no credentials."""
    if _given(environment.settings) is None or any(map(_is_teams_velero, environment.settings.chart_items)):
        return {}
    plugin = {"name": "velero-plugin-for-aws", "image": _PLUGIN, "volumeMounts": [{"name": "plugins", "mountPath": "/target"}]}
    return {
        "velero": {
            "image": {"tag": _VERSION},
            "initContainers": [plugin],
            "serviceAccount": {"server": {"name": catalog.VELERO_ACCOUNT}},
            "resources": {"requests": {"cpu": "50m", "memory": "128Mi"}, "limits": {"memory": "1Gi"}},
            "credentials": {"useSecret": False},
            "backupsEnabled": False,  # only leaves out the chart's own location
            "snapshotsEnabled": False,
        }
    }


def view(environment: EnvironmentLike) -> dict[str, Any]:
    """``namespaces``: those of the team's charts. The inventory alone brings back a maker's chart."""
    own = [item for item in environment.settings.chart_items if str(item.get("name")) not in catalog.CHARTS and item.get("install") is not False]
    namespaces = {str(item.get("namespace") or environment.namespaces["charts"]) for item in own}
    return {"wanted": _given(environment.settings) is not None, "namespaces": sorted(namespaces)}


def has_velero(environment: EnvironmentLike) -> bool:
    return _given(environment.settings) is not None or bool(environment.results.of("backup").get("velero"))


def namespace(settings: SettingsLike) -> str:
    """Return the namespace of Velero's chart."""
    chosen = (str(item["namespace"]) for item in settings.chart_items if item.get("name") == "velero" and item.get("namespace"))
    return next(chosen, catalog.CHARTS["velero"].namespace)


def conflicts(environment: EnvironmentLike) -> Iterator[Problem]:
    settings, given = environment.settings, _given(environment.settings)
    if given is None:
        if settings.slipway_backups.get("velero", {}) is None:
            yield Problem.about(
                _NAME,
                "has no value, so Velero would save nothing",
                "write velero: {}, or remove the line",
            )
        return
    store = given.get("store") or settings.slipway_backups.get("store")
    if settings.shares_cluster and isinstance(store, Mapping) and store.get("bucket") and not store.get("credentials"):
        yield Problem.about(
            _NAME,
            "needs credentials, because the environments of this cluster share one Velero, which can have only one identity in AWS",
            "add store: {bucket: ..., region: ..., credentials: ...} to it",
        )
    if given.get("secrets") is True:
        named = given["namespaces"] if isinstance(given.get("namespaces"), list | tuple) else ()
        ours = {settings.slipway_namespace, settings.slipway_state_namespace, *environment.namespaces.values()} - {environment.namespaces["charts"]}
        for name in sorted(ours & {*map(str, named), *view(environment)["namespaces"]}):
            yield Problem.about(
                f"{_NAME}.secrets",
                f"would save Slipway's own passwords and keys in {name} without encryption",
                "remove secrets, or that namespace",
            )


def _given(settings: SettingsLike) -> Mapping[str, Any] | None:
    given = settings.slipway_backups.get("velero")
    return given if isinstance(given, Mapping) else None


def _is_teams_velero(item: Mapping[str, Any]) -> bool:
    """Tell whether an item installs Velero with locations of its own. Our values would switch them off."""
    own = item["values"].get("configuration") if isinstance(item.get("values"), Mapping) else None
    return bool(item.get("name") == "velero" and item.get("chart") and isinstance(own, Mapping) and own.get("backupStorageLocation"))


FEATURE = Feature(conflicts=conflicts, view={"velero": view}, conditions={"has_velero": has_velero}, charts=values)
