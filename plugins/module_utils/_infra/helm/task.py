# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``chart_releases``.

A release is ours if the role's list names it, unless the list has another time for its first revision: then somebody has installed it anew.
A release is shared if the whole cluster uses its program. The list notes that, because the chart may have left the inventory when it matters.
A release is Flux's from the moment at which its HelmRelease exists. It then leaves the list, and stays installed.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CONFIG_MAP, DEPLOYMENT, FLUX_TREE, HELM_RELEASE, Object
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import catalog, releases
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm.releases import Release

_PENDING = ("pending-install", "pending-upgrade", "pending-rollback")


@dataclass(frozen=True)
class Result:
    """``ours``: the time of the first revision by ``namespace/name``; "" if it is unknown. ``found``: what runs in place of a wanted release."""

    ours: dict[str, str] = field(default_factory=dict)
    unlocked: list[str] = field(default_factory=list)
    shared: list[str] = field(default_factory=list)
    found: dict[str, str] = field(default_factory=dict)
    removal: dict[str, list[str]] = field(default_factory=dict)

    @property
    def changed(self) -> bool:
        return bool(self.unlocked)


def chart_releases(params: dict[str, Any], check_mode: bool, progress: Progress, clock: Clock = Clock()) -> Result:  # noqa: B008  # it is frozen
    if check_mode and not Path(params["kubeconfig"]).exists():
        return Result()
    client = Client.open(params["kubeconfig"])
    known, were_shared = _list(client, params["namespace"])
    asked = {f"{each['namespace']}/{each['name']}": each for each in params["wanted"]}
    ours, foreign, of_flux = _by_owner(client, params, asked, known)
    selectors = {key: each["unless_running"] for key, each in asked.items() if each["unless_running"]}
    shared = {*selectors, *were_shared.difference(asked)}
    running = dict(_running(client, selectors, shared.intersection(each.key for each in ours), foreign))
    wanted = {key: each["adopt"] for key, each in asked.items() if key not in running and key not in of_flux}
    locked = [] if params["unlock_after"] is None else [each for each in ours if _is_locked(each, wanted)]
    if reasons := [*_in_the_way(foreign, wanted, params["doomed_namespaces"]), *_at_work(locked, params["unlock_after"], clock)]:
        raise Conflict("nothing was changed, because " + "; and ".join(reasons))
    for each in [] if check_mode else locked:
        releases.mark_failed(client, each)
    removal = {key: catalog.removal(*key.split("/")) for key in sorted(shared.difference(running))}
    for note in _notes(locked, foreign, known):
        progress(note)
    return Result(_times(ours), [each.key for each in locked], list(removal), running, removal)


def _by_owner(
    client: Client,
    params: Mapping[str, Any],
    asked: Mapping[str, Mapping[str, Any]],
    known: Mapping[str, str],
) -> tuple[list[Release], list[Release], set[str]]:
    """Return our releases, those of others, and the keys of Flux's."""
    found = _found(client, params, {*known, *asked})
    of_flux = _of_flux(client, found, asked)
    found = [each for each in found if each.key not in of_flux]
    ours = [each for each in found if asked.get(each.key, {}).get("adopt") or _is_listed(each, known)]
    return ours, [each for each in found if each not in ours], of_flux


def _is_locked(release: Release, wanted: Mapping[str, bool]) -> bool:
    # Helm can remove a pending release, but not upgrade it. kubernetes.core takes one that is being removed for absent.
    return release.status == "uninstalling" or (release.status in _PENDING and release.key in wanted)


def _times(ours: Iterable[Release]) -> dict[str, str]:
    # After `helm uninstall --keep-history`, the next installation begins a new release.
    return {each.key: "" if each.status == "uninstalled" else each.installed for each in ours}


def _notes(locked: Iterable[Release], foreign: Iterable[Release], known: Mapping[str, str]) -> Iterator[str]:
    for each in locked:
        yield f"the Helm release {each.key} was left {each.status}; this run marks that revision as failed, and goes on"
    for each in foreign:
        if each.key in known:
            yield f"the Helm release {each.key} stays: somebody else has installed it anew"


def _list(client: Client, namespace: str) -> tuple[dict[str, str], set[str]]:
    """Read the role's list, and its shared releases.

    A release has no time there until its installation has ended, or if the list has no ``times``.
    """
    data = (client.get(CONFIG_MAP, namespace, "charts") or {}).get("data") or {}
    times = read_json(data.get("times", "{}"), f"times in the ConfigMap {namespace}/charts")
    return {key: times.get(key, "") for key in data.get("installed", "").split()}, set(data.get("shared", "").split())


def _of_flux(client: Client, found: Iterable[Release], asked: Mapping[str, Mapping[str, Any]]) -> set[str]:
    """Return the releases that a HelmRelease of a tree has taken over. Raise ``Conflict`` if the role should install one of them."""
    keys: set[str] = set()
    for namespace in sorted({each.namespace for each in found}):
        with suppress(Denied):  # whoever gives charts to Flux may read them
            keys |= {f"{namespace}/{each['metadata']['name']}" for each in client.find(HELM_RELEASE, namespace, FLUX_TREE, optional=True)}
    for namespace, _, name in (key.partition("/") for key in sorted(keys) if key in asked and not asked[key].get("pulled")):
        raise Conflict(
            f"nothing was changed, because Flux manages the Helm release {namespace}/{name}. "
            "To take it back without uninstalling it, suspend the GitOps repository's "
            f"Kustomization for charts, run `flux suspend helmrelease {name} --namespace {namespace}`, delete the HelmRelease, and write `adopt: true`"
        )
    return keys


def _running(client: Client, selectors: Mapping[str, str], ours: set[str], foreign: Iterable[Release]) -> Iterator[tuple[str, str]]:
    """Yield the shared releases whose program was installed in another way, each with the sign of that. CRDs are no sign: they outlast their program."""
    releases_of_others = {each.key for each in foreign if each.status != "uninstalled"}
    for key, selector in selectors.items():
        if key in releases_of_others:
            yield key, f"the Helm release {key}"
        elif key not in ours and (others := [each["metadata"] for each in client.find(DEPLOYMENT, labels=selector) if _release_of(each) not in ours]):
            yield key, f"the Deployment {others[0]['namespace']}/{others[0]['name']}"


def _release_of(deployment: Object) -> str:
    notes = deployment["metadata"].get("annotations") or {}
    return f"{notes.get('meta.helm.sh/release-namespace')}/{notes.get('meta.helm.sh/release-name')}"


def _is_listed(release: Release, known: Mapping[str, str]) -> bool:
    return release.key in known and known[release.key] in ("", release.installed)


def _found(client: Client, params: Mapping[str, Any], keys: Iterable[str]) -> list[Release]:
    """Return the releases with these keys, and all in the doomed namespaces."""
    names: dict[str, set[str]] = {namespace: set() for namespace in params["doomed_namespaces"]}
    for namespace, _, name in (key.partition("/") for key in keys):
        names.setdefault(namespace, set()).add(name)
    found: list[Release] = []
    for namespace, asked in sorted(names.items()):
        stored = {each.name: each for each in releases.stored(client, namespace) if each.name in asked or namespace in params["doomed_namespaces"]}
        found += stored.values()
        # Check mode downloads no program.
        if (others := asked - set(stored)) and params["helm"] and Path(params["helm"]).exists():
            found += releases.listed(Path(params["helm"]), Path(params["kubeconfig"]), namespace, others)
    return found


def _in_the_way(foreign: Iterable[Release], wanted: Mapping[str, bool], doomed: list[str]) -> Iterator[str]:
    for each in foreign:
        whose = f"somebody else has installed the Helm release {each.key} (chart {each.chart})"
        if each.key in wanted:
            yield f"{whose}: give your chart another name or namespace, or write `adopt: true` to take the release over"
        elif each.namespace in doomed:
            yield f"{whose}, which would go with its namespace: move it, or remove it with `helm uninstall {each.name} --namespace {each.namespace}`"


def _at_work(locked: Iterable[Release], seconds: int, clock: Clock) -> Iterator[str]:
    """Yield the reasons against unlocking these releases now."""
    for each in locked:
        left = each.written + seconds - int(clock.now().timestamp())
        if each.secret is None or left > 0:
            command = f"helm {'rollback' if each.status in _PENDING[1:] else 'uninstall'} {each.name} --namespace {each.namespace}"
            later = f", or wait {left} seconds, after which a run repairs it" if each.secret else ""
            yield f"the Helm release {each.key} is {each.status}, so Helm is still at work or was interrupted: if it was interrupted, run `{command}`{later}"
