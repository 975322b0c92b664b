# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables of backups and clones, their dangers, and the refusal of data that a recovery would lack."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.velero import declaration as velero
from ansible_collections.slipway.platform.plugins.module_utils._base import switches
from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature, Variables
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import declaration as secrets
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing import declaration as existing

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


def effective(value: Callable[[str], Any]) -> object:
    """Return the value of ``slipway_backups`` that applies. The embedded cluster needs no settings to save."""
    given = value("slipway_backups")
    if switches.is_off(given):
        return {}
    if given is None or given == "" or switches.is_on(given):
        return dict(_OF_EMBEDDED) if value("cluster_provider") == "kind" else None
    return given


def view(environment: EnvironmentLike) -> dict[str, Any]:
    """Return the option ``backups`` of modules, without a person's key; empty if backups are off."""
    settings = environment.settings
    if not settings.slipway_backups:
        return {}
    access = {"region": settings.aws_region, "profile": settings.aws_profile, "account": settings.aws_account_id}
    return {
        "settings": settings.slipway_backups,
        "environment": environment.name,
        "project_dir": settings.slipway_project_dir,
        "state_dir": settings.slipway_state_dir,
        "state_namespace": settings.slipway_state_namespace,
        "kubeconfig": environment.kubeconfig,
        "embedded": settings.embedded_name if settings.cluster_provider == "kind" else "",
        "eks": settings.eks_name if settings.cluster_provider == "eks" else "",
        "aws": {**access, **existing.iam(environment)},
        "secrets": secrets.view(environment),
        "image": environment.results.of("backup").get("image", ""),
        "velero_namespace": velero.namespace(settings),
    }


def has_backups(environment: EnvironmentLike) -> bool:
    return bool(environment.settings.slipway_backups or environment.results.of("backup").get("scheduled"))


def saves_files(environment: EnvironmentLike) -> bool:
    """Tell whether pods must run restic. Without them, a first run need not build its image."""
    settings = environment.settings.slipway_backups
    targets = [target for role, declared in environment.results.owned("backups") if role != "backup" for target in declared if target.get("kind") != "postgres"]
    targets += claims_in(settings)
    has_charts = bool(velero.view(environment)["namespaces"])  # only the cluster knows whether they have claims
    return bool(settings) and (has_charts or any(not target.get("dispensable") for target in targets))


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
    declared = [each for each in claims_in(settings.slipway_backups) if not each.get("dispensable")]
    has_claims = any(each.get("namespace") == settings.slipway_namespace for each in declared)
    if isinstance(store, Mapping) and store.get("credentials") and (has_claims or any(_volumes_of(environment.score))):
        cause = f"would reach the namespace {settings.slipway_namespace} to save its volumes"
        cause += ", so whoever may read Secrets there could delete all backups"
        remedy = "let the server lock objects or keep their versions (docs/operate/backups.md)"
        problem = Problem.about("slipway_backups.store.credentials", cause, remedy)
        yield from settings.waivers.problems(SHARED_CREDENTIALS, environment.name, problem)


def claims_in(settings: object) -> list[Mapping[str, Any]]:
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


def _prerequisites(value: Any, environment: str, project_dir: Path) -> Iterator[Problem]:
    from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import prerequisites

    return prerequisites.problems(value, environment, project_dir)


_VARIABLES: Variables = {
    "slipway_backups": (
        (
            "Storage, recipients, retention, RPO and RTO of the backups, or V(false) for none. Without it, the embedded"
            " cluster keeps seven days in a folder, and any other environment refuses services with data."
        ),
        {"like": "_addons.backup.settings.VARIABLE"},
    ),
    "slipway_clone": (
        "Environments whose data C(clone.yml) may copy into this one, and the masks for it.",
        {"like": "backup_clone.settings"},
    ),
}
FEATURE = Feature(
    _VARIABLES,
    effective={"slipway_backups": effective},
    prerequisites={"slipway_backups": _prerequisites},
    view={"backups": view, "saves_files": saves_files, "unsaved": unsaved},
    conditions={"has_backups": has_backups},
    dangers=(IMAGES_IN_OWN_ACCOUNT, SHARED_CREDENTIALS, UNKNOWN_REGION, UNMASKED_WAL),
)
