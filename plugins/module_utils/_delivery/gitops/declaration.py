# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of ``slipway_tree`` for Flux: its installation, and the charts that it installs in place of the role."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature, SettingsLike, Variables
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_option_on
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import credentials, values
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gitops import dangers
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gitops.login import unreadable

ARGUMENTS = ("--requeue-dependency=5s", "--concurrent=10", "--feature-gates=CancelHealthCheckOnNewRevision=true")
"""For kustomize-controller. By default, it looks at a dependency twice a minute, and a correction waits for the pods that it should replace."""
_LOGINS: tuple[set[str], ...] = ({"username", "password"}, {"bearerToken"}, {"identity", "known_hosts"}, {"identity", "known_hosts", "password"}, set())


def installs(settings: SettingsLike) -> bool:
    tree = settings.slipway_tree
    return bool(tree.get("path")) and tree.get("controller") == "flux" and is_option_on(tree.get("install"))


def chart(environment: EnvironmentLike) -> dict[str, dict[str, Any]]:
    """Return the values of Flux's chart."""
    if not installs(environment.settings):
        return {}
    unused = {name: {"create": False} for name in ("imageAutomationController", "imageReflectionController")}
    return {"flux": {**unused, "kustomizeController": {"container": {"additionalArgs": list(ARGUMENTS)}}}}


def is_pulled(settings: SettingsLike, item: Mapping[str, Any]) -> bool:
    """Tell whether a chart of the team becomes a HelmRelease."""
    return _takes_charts(settings) and not _obstacle(item) and (item.get("pulled") is None or is_option_on(item["pulled"]))


def notes(environment: EnvironmentLike, own: list[Mapping[str, Any]]) -> list[str]:
    """Name the charts of the team that Flux can't install."""
    staying = [item for item in own if _takes_charts(environment.settings) and item.get("pulled") is None and _obstacle(item)]
    return [f"runs install the chart {item.get('name')}, not Flux, because {_obstacle(item)}" for item in staying]


def conflicts(environment: EnvironmentLike) -> Iterator[Problem]:
    settings, login = environment.settings, environment.settings.slipway_tree.get("login_files")
    yield from _installation(settings)
    yield from _pulled_charts(settings)
    # Only a run that points Flux at the tree needs the files; a pipeline that releases has none.
    if "charts" in environment.roles and installs(settings) and isinstance(login, Mapping):
        yield from unreadable(login, Path.cwd())


def _installation(settings: SettingsLike) -> Iterator[Problem]:
    tree, login = settings.slipway_tree, settings.slipway_tree.get("login_files")
    for key in (key for key in ("install", "charts") if is_option_on(tree.get(key))):
        if tree.get("controller") != "flux" or not tree.get("path"):
            yield Problem.about(
                f"slipway_tree.{key}",
                "is for a Flux that pulls every release",
                "also write controller: flux, and path: <a clone of the repository>",
            )
    if installs(settings):
        yield from _source(tree)
    if tree.get("controller") == "flux" and tree.get("source") and values.object_name(str(tree["source"])):
        yield Problem.about(
            "slipway_tree.source",
            "is no name of a GitRepository",
            "write the name alone, such as flux-system; an address belongs in repository",
        )
    if login and not (installs(settings) and tree.get("repository")):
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


def _source(tree: Mapping[str, Any]) -> Iterator[Problem]:
    repository, login = str(tree.get("repository") or ""), tree.get("login_files") or ()
    if not repository:
        if not tree.get("source"):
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
    tree = settings.slipway_tree
    return bool(tree.get("path")) and tree.get("controller") == "flux" and is_option_on(tree.get("install") if tree.get("charts") is None else tree["charts"])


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
FEATURE = Feature(_VARIABLES, conflicts=conflicts, charts=chart, dangers=dangers.ALL)
