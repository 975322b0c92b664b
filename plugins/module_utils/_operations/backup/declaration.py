# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables of backups and clones."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature, Variables
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger
from ansible_collections.slipway.platform.plugins.module_utils._operations.backup.velero import declaration as velero

IMAGES_IN_OWN_ACCOUNT = Danger(
    "images_in_own_account",
    "environments",
    "The backups outlive the environment's AWS account, but the copies of its images do not.",
)
SHARED_CREDENTIALS = Danger(
    "shared_backup_credentials",
    "environments",
    "Anybody who may read Secrets in the services' namespace has the `credentials` of the backup storage.",
)
UNKNOWN_REGION = Danger(
    "unknown_region",
    "environments",
    "A run provisions although the backup storage can't tell whether a failover has left its region.",
)
UNMASKED_WAL = Danger(
    "unmasked_wal",
    "backup targets",
    "The rows of a cloned PostgreSQL database reach this environment's WAL and backups before their mask runs.",
)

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
    """Return the refusals of a run that adds data or images which a recovery would lack; empty if there are none."""
    checks = (_without_store, _in_own_account, _shared_credentials)
    return "\n".join(str(problem) for check in checks for problem in check(environment))


def _without_store(environment: EnvironmentLike) -> Iterator[Problem]:
    settings = environment.settings
    if settings.slipway_backups or settings.backups_off or settings.cluster_provider == "kind":
        return
    if names := sorted(set(_data_of(environment.score))):
        remedy = "write a store (docs/operate/backups.md). If the data may be lost, or you save it in another way,"
        remedy += " write `slipway_backups: false`"
        yield Problem.about("slipway_backups", f"names no store, so nothing would save {', '.join(names)}", remedy)


def _in_own_account(environment: EnvironmentLike) -> Iterator[Problem]:
    """A store in another account shows that the environment is to outlive its own, for which it needs its images."""
    settings = environment.settings
    store, registry = (settings.slipway_backups.get(key) for key in ("store", "registry"))
    if not (isinstance(store, Mapping) and isinstance(registry, Mapping)):
        return
    keeper, own = str(store.get("account") or ""), settings.aws_account_id
    if keeper not in ("", own) and str(registry.get("host")).startswith(f"{own}.dkr"):
        cause = f"is in the environment's own account {own}, so no image would outlive that account"
        remedy = f"write a host in the account {keeper}, and your profile for it in registry.profile"
        problem = Problem.about("slipway_backups.registry.host", cause, remedy)
        yield from settings.waivers.problems(IMAGES_IN_OWN_ACCOUNT, environment.name, problem)


def _shared_credentials(environment: EnvironmentLike) -> Iterator[Problem]:
    """A volume is saved from its service's namespace, and Slipway can't limit named credentials to a repository."""
    settings = environment.settings
    store = settings.slipway_backups.get("store")
    declared = [each for each in _wishes(settings.slipway_backups) if not each.get("dispensable")]
    has_claims = any(each.get("namespace") == settings.slipway_namespace for each in declared)
    if isinstance(store, Mapping) and store.get("credentials") and (has_claims or any(_volumes_of(environment.score))):
        cause = f"would reach the namespace {settings.slipway_namespace} to save its volumes"
        cause += ", so whoever may read Secrets there could delete all backups"
        remedy = "let the server lock objects or keep their versions (docs/operate/backups.md)"
        problem = Problem.about("slipway_backups.store.credentials", cause, remedy)
        yield from settings.waivers.problems(SHARED_CREDENTIALS, environment.name, problem)


def _wishes(settings: object) -> list[Mapping[str, Any]]:
    """Return the entries of ``claims``, which nothing has checked yet."""
    wishes = settings.get("claims") if isinstance(settings, Mapping) else None
    return [each for each in wishes if isinstance(each, Mapping)] if isinstance(wishes, list | tuple) else []


def _data_of(score: Mapping[str, Any]) -> Iterator[str]:
    """Yield the resources that Slipway creates and would save."""
    for kind, items in (score.get("resources") or {}).items():
        for item in items:
            if kind in _WITH_DATA or (kind, item.get("class")) == ("redis", "persistent"):
                yield f"{item['service']}.{item['resource']}"
    yield from _volumes_of(score)


def _volumes_of(score: Mapping[str, Any]) -> Iterator[str]:
    for name, service in (score.get("services") or {}).items():
        for key, item in (service.get("resources") or {}).items():
            if item["type"] == "volume" and item.get("class") != "ephemeral":
                yield f"{name}.{key}"


def saves_files(environment: EnvironmentLike) -> bool:
    """Tell whether pods must run restic. Without them, a first run need not build its image."""
    settings = environment.settings.slipway_backups
    parts = [part for role, declared in environment.results.owned("backups") if role != "backup" for part in declared if part.get("kind") != "postgres"]
    parts += _wishes(settings)
    has_charts = bool(velero.view(environment)["namespaces"])  # only the cluster knows whether they have claims
    return bool(settings) and (has_charts or any(not part.get("dispensable") for part in parts))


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
FEATURE = Feature(_VARIABLES, view={"saves_files": saves_files}, dangers=(IMAGES_IN_OWN_ACCOUNT, SHARED_CREDENTIALS, UNKNOWN_REGION, UNMASKED_WAL))
