# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variable ``slipway_tree``, its dangers, and its rules for Flux: the installation, and the charts it installs."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature, SettingsLike, Variables
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_option_on
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import credentials, values
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import declaration as charts

PLAIN_TEXT = Danger(
    "plain_text_in_git",
    "settings, as the refusal names them",
    "A value that ansible-vault encrypts, or that is named like a credential, is written to the GitOps repository.",
)
ROLLOUT = Danger(
    "gitops_without_rollout",
    "services",
    "With GitOps, users get a new version without all the checks of its canary or blue/green rollout.",
)
SMOKE = Danger("gitops_without_smoke", "services", "With GitOps, users get a new version without its smoke tests.")
MIGRATION_PLAN = Danger(
    "gitops_without_migration_plan",
    "services",
    "With GitOps, a migration runs although nothing has checked its SQL.",
)
ORDER = Danger(
    "gitops_without_order",
    "services",
    "The files name no controller, so new pods may start before their migration has ended.",
)
ARGUMENTS = ("--requeue-dependency=5s", "--concurrent=10", "--feature-gates=CancelHealthCheckOnNewRevision=true")
"""For kustomize-controller. By default, it looks at a dependency twice a minute, and a correction waits for the pods that it should replace."""
_LOGINS: tuple[set[str], ...] = ({"username", "password"}, {"bearerToken"}, {"identity", "known_hosts"}, {"identity", "known_hosts", "password"}, set())


def installs(settings: SettingsLike) -> bool:
    gitops = settings.slipway_tree
    return bool(gitops.get("path")) and gitops.get("controller") == "flux" and is_option_on(gitops.get("install"))


def chart(environment: EnvironmentLike) -> dict[str, dict[str, Any]]:
    """Return the values of Flux's chart."""
    if not installs(environment.settings):
        return {}
    unused = {name: {"create": False} for name in ("imageAutomationController", "imageReflectionController")}
    return {"flux": {**unused, "kustomizeController": {"container": {"additionalArgs": list(ARGUMENTS)}}}}


def is_pulled(settings: SettingsLike, item: Mapping[str, Any]) -> bool:
    """Tell whether a chart of the team becomes a HelmRelease."""
    return _takes_charts(settings) and not _obstacle(item) and (item.get("pulled") is None or is_option_on(item["pulled"]))


def notes(environment: EnvironmentLike) -> Iterator[str]:
    """Say that the release is not running yet, and name the charts of the team that Flux can't install."""
    if not (path := environment.gitops.get("path")):
        return
    yield f"with GitOps, the cluster runs this release after you have committed and pushed {path}"
    for item in charts.own(environment):
        if _takes_charts(environment.settings) and item.get("pulled") is None and _obstacle(item):
            yield f"runs install the chart {item.get('name')}, not Flux, because {_obstacle(item)}"


def conflicts(environment: EnvironmentLike) -> Iterator[Problem]:
    settings, login = environment.settings, environment.settings.slipway_tree.get("login_files")
    yield from _installation(settings)
    yield from _pulled_charts(settings)
    # Only a run that points Flux at the repository needs the files; a pipeline that releases has none.
    if "charts" in environment.roles and installs(settings) and isinstance(login, Mapping):
        from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.login import unreadable

        yield from unreadable(login, Path.cwd())


def _installation(settings: SettingsLike) -> Iterator[Problem]:
    gitops, login = settings.slipway_tree, settings.slipway_tree.get("login_files")
    for key in (key for key in ("install", "charts") if is_option_on(gitops.get(key))):
        if gitops.get("controller") != "flux" or not gitops.get("path"):
            yield Problem.about(
                f"slipway_tree.{key}",
                "is for a Flux that pulls every release",
                "also write controller: flux, and path: <a clone of the repository>",
            )
    if installs(settings):
        yield from _source(gitops)
    if gitops.get("controller") == "flux" and gitops.get("source") and values.object_name(str(gitops["source"])):
        yield Problem.about(
            "slipway_tree.source",
            "is no name of a GitRepository",
            "write the name alone, such as flux-system; an address belongs in repository",
        )
    if login and not (installs(settings) and gitops.get("repository")):
        yield Problem.about(
            "slipway_tree.login_files",
            "has no effect without install: true and repository",
            "write both, or remove it",
        )
    if isinstance(login, Mapping) and set(login) - {"ca.crt"} not in _LOGINS:
        yield Problem(
            "slipway_tree.login_files",
            "",
            "write the files for username and password, for bearerToken, or for identity and known_hosts; ca.crt may be added",
        )


def _pulled_charts(settings: SettingsLike) -> Iterator[Problem]:
    for item in (item for item in settings.chart_items if is_option_on(item.get("pulled"))):
        if why := _obstacle(item) or ("" if _takes_charts(settings) else "slipway_tree has neither install: true nor charts: true"):
            yield Problem.at(
                "slipway_charts",
                f"{item.get('name')} can't be pulled, because {why}",
                "remove its key pulled",
            )


def _source(gitops: Mapping[str, Any]) -> Iterator[Problem]:
    repository, login = str(gitops.get("repository") or ""), gitops.get("login_files") or ()
    if not repository:
        if not gitops.get("source"):
            yield Problem.about(
                "slipway_tree.install",
                "needs the repository",
                "write repository: <URL>, or source: <a GitRepository of yours>",
            )
    elif credentials.without_login(repository) != repository:
        yield Problem.about(
            "slipway_tree.repository",
            "has a login or parameters",
            "write the address alone, and name the files with the login in slipway_tree.login_files",
        )
    elif not (address := credentials.as_url(repository)).startswith(("https://", "http://", "ssh://")):
        yield Problem.about(
            "slipway_tree.repository",
            "is no address that Flux can read",
            "write one that begins with https:// or ssh://",
        )
    elif "/-/" in address:
        yield Problem.about(
            "slipway_tree.repository",
            "is a page of GitLab",
            f"write {address.partition('/-/')[0]}, and the branch in slipway_tree.revision",
        )
    elif address.startswith("ssh://") and "identity" not in login:
        yield Problem.about(
            "slipway_tree.repository",
            "is read by SSH, which needs a key",
            "write login_files: {identity: <private key>, known_hosts: <file>}",
        )


def _takes_charts(settings: SettingsLike) -> bool:
    gitops = settings.slipway_tree
    pulls_charts = gitops.get("install") if gitops.get("charts") is None else gitops["charts"]
    return bool(gitops.get("path")) and gitops.get("controller") == "flux" and is_option_on(pulls_charts)


def _obstacle(item: Mapping[str, Any]) -> str:
    reference = str(item.get("chart"))
    if item.get("unless_running"):
        return "the cluster shares it"
    if not (item.get("repository") or reference.startswith("oci://")) or not item.get("version") or "@" in reference:
        return "it is not named by repository and version"
    return ""


_VARIABLES: Variables = {
    "slipway_tree": ("Folder in the GitOps repository that gets the manifests.", {"like": "manifest_tree.tree", "optional": True}),
}
FEATURE = Feature(
    _VARIABLES,
    conflicts=conflicts,
    conditions={"installs_flux": lambda environment: installs(environment.settings)},
    charts=chart,
    installs_chart=is_pulled,
    notes=notes,
    dangers=(PLAIN_TEXT, ROLLOUT, SMOKE, MIGRATION_PLAN, ORDER),
)
