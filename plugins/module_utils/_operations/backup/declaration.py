# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables of backups and clones."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature, Variables

_OF_EMBEDDED = {"keep": "7d"}
_WITH_DATA = ("postgres", "mysql", "s3")


def is_off(given: object) -> bool:
    """Tell whether a value of ``slipway_backups`` is false, also as the text of a command line."""
    return str(given).lower() in ("false", "no", "off")


def effective(given: object, cluster_provider: object) -> object:
    """Return the value of ``slipway_backups`` that applies. The embedded cluster needs no settings to save."""
    if is_off(given):
        return {}
    if given is None or given == "" or str(given).lower() in ("true", "yes", "on"):
        return dict(_OF_EMBEDDED) if cluster_provider == "kind" else None
    return given


def unsaved(environment: EnvironmentLike) -> str:
    """Return the refusal of an environment whose services have data that nobody saves or gives up; else nothing."""
    settings = environment.settings
    if settings.slipway_backups or settings.backups_off or settings.cluster_provider == "kind":
        return ""
    if not (names := sorted(set(_data_of(environment.score)))):
        return ""
    return (
        f"{environment.name} has data ({', '.join(names)}), and no backups: write a store in slipway_backups "
        "(docs/operate/backups.md). If the data may be lost, or you save it in another way, write "
        "`slipway_backups: false`"
    )


def _data_of(score: Mapping[str, Any]) -> Iterator[str]:
    """Yield the resources that Slipway creates and would save."""
    for kind, items in (score.get("resources") or {}).items():
        for item in items:
            if kind in _WITH_DATA or (kind, item.get("class")) == ("redis", "persistent"):
                yield f"{item['service']}.{item['resource']}"
    for name, service in (score.get("services") or {}).items():
        for key, item in (service.get("resources") or {}).items():
            if item["type"] == "volume" and item.get("class") != "ephemeral":
                yield f"{name}.{key}"


def saves_files(environment: EnvironmentLike) -> bool:
    """Tell whether pods must run restic. Without them, a first run need not build its image."""
    settings = environment.settings.slipway_backups
    parts = [part for role, declared in environment.results.owned("backups") if role != "backup" for part in declared if part.get("kind") != "postgres"]
    wishes = settings.get("claims") if isinstance(settings, Mapping) else None
    parts += [each for each in wishes if isinstance(each, Mapping)] if isinstance(wishes, list | tuple) else []
    return bool(settings) and any(not part.get("dispensable") for part in parts)


_VARIABLES: Variables = {
    "slipway_backups": (
        (
            "Storage, recipients, retention, RPO and RTO of the backups, or V(false) for none. Without it, the embedded"
            " cluster keeps seven days in a folder, and any other environment refuses services with data."
        ),
        {"like": "_operations.backup.settings.VARIABLE"},
    ),
    "slipway_clone": (
        "Environments whose data C(clone.yml) may copy into this one, and the masks for it.",
        {"like": "backup_clone.settings"},
    ),
}
FEATURE = Feature(_VARIABLES, view={"saves_files": saves_files})
