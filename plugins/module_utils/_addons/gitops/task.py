# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``manifest_tree``, ``flux_sync`` and ``gitops_info``."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import (
    argocd,
    arrange,
    arrival,
    charts,
    flux,
    folder,
    layout,
    login,
    plain_text,
    secrets,
    stamps,
    sync,
)
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.arrival import Arrival
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.declaration import ROLLOUT, SMOKE
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger import adoption
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.flagger_settings import FlaggerSettings
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.objects import Carried, carry
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.folder import Change
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.lost_guards import lost_guards
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import Puller
from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.files import in_full
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Finding, Verdict, attention
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import credentials, disruption
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import VERSION
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import flatten, plain
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.secret_files import read_secrets
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import gitops_repository
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.gitops_repository import ADMIN

_ENVIRONMENT = re.compile(r"\w[\w.-]*")
_FLUX = "flux-system"
_POLL_SECONDS = 5
_LOGIN_LEFT_OUT = "repository: argocd.yaml has the address without its login; give that to Argo CD with argocd repo add, and revoke it if it was ever committed"


@dataclass(frozen=True)
class Result:
    """``files``: those that were written, or would be in check mode; ``removed`` likewise. ``message``: for the commit."""

    path: str
    files: list[str]
    removed: list[str]
    message: str
    diff: list[dict[str, str]] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)

    @property
    def changed(self) -> bool:
        return bool(self.files or self.removed)


@dataclass(frozen=True)
class Arrived:
    """``arrived``: whether all services run what is committed. ``committed``: their releases, for ``promotion_status``."""

    services: list[Arrival]
    arrived: bool
    committed: dict[str, dict[str, Any]]
    findings: list[dict[str, Any]]
    warnings: list[str]
    changed: bool = False


def manifest_tree(params: dict[str, Any], check_mode: bool, progress: Progress, started: Started) -> Result:
    """Write the files that differ, and remove those of earlier runs that are not wanted any more."""
    params = plain(params, "options")  # YAML can't represent the texts of a template engine
    gitops, environment = params["tree"], params["environment"]
    root = _root(started.folder, gitops["path"], environment, gitops["state_dir"])
    puller = Puller.of(gitops, environment, _in_repository(root / environment), params["namespace"])
    release = ApplySet(params["namespace"], params["namespace"])
    manifests = [*map(release.member, flatten(params["definitions"])), *flatten(params["others"], "others")]
    started_jobs = folder.jobs(root, environment)
    manifests = [disruption.as_started(manifest, started_jobs) for manifest in manifests]
    place, services = FlaggerSettings.of(params.get("flagger")), params.get("services") or {}
    carried = carry(manifests, services, place) if puller.rollouts else Carried(manifests, services, [])
    manifests = carried.manifests
    wanted = layout.files(puller, stamps.stamped(puller.annotate(manifests)))
    pulling, warnings = _for_controller(puller, root, manifests, params)
    waivers.refuse([*_leaks(puller, root, manifests, params), *_lost_guards(puller, carried, place, params)])
    warnings += carried.warnings
    wanted |= pulling | secrets.listing(manifests, params["namespace"], params["delivered"])
    signed = {path: folder.signed(path, text) for path, text in layout.below(environment, wanted).items()}
    found = folder.changes(root, environment, signed)
    warnings += adoption.before_commit(place, params["namespace"], manifests, {each.path: bool(each.after) for each in found}, check_mode, progress)
    if not check_mode:
        folder.apply(root, found)
    message = _message(environment, found, _versions(manifests))
    for line in [*(carried.notes if found else ()), *charts.left(found)]:
        progress(line)
    for line in [] if check_mode else _lines(started.folder, root, puller, found, message):
        progress(line)
    written, removed = ([each.path for each in found if bool(each.after) is there] for there in (True, False))
    return Result(str(root), written, removed, message, [_diff(change) for change in found], warnings)


def flux_sync(params: dict[str, Any], check_mode: bool, progress: Progress, started: Started) -> sync.Result:
    """Apply the objects of flux.yaml, or remove them with all that they have led to."""
    params = plain(params, "options")
    gitops, environment, kubeconfig = params["gitops"], params["environment"], Path(params["kubeconfig"])
    if check_mode and not kubeconfig.exists():
        return sync.Result()
    if params["state"] == "absent":
        return sync.leave(Client.open(kubeconfig), Puller.of(gitops, environment, "", params["namespace"]), check_mode)
    root = _root(started.folder, gitops.get("path"), environment, gitops.get("state_dir"))
    puller = Puller.of(gitops, environment, _in_repository(root / environment), params["namespace"])
    if unreadable := login.unreadable(puller.login_files, started.folder):
        raise InvalidInput("; ".join(map(str, unreadable)))
    files = [{"name": "login", "type": "Opaque", "key": key, "path": path} for key, path in login.paths(puller.login_files, started.folder).items()]
    return sync.point(Client.open(kubeconfig), puller, read_secrets(files, puller.controller_namespace, False), check_mode)


def gitops_info(
    params: dict[str, Any],
    check_mode: bool,
    progress: Progress,
    started: Started,
    clock: Clock = Clock(),  # noqa: B008  # it is frozen
) -> Arrived:
    """Compare what is committed with what runs, until all services have arrived, one of them can't, or the time is over."""
    params = plain(params, "options")
    puller = Puller.of(params["gitops"], params["environment"], "", params["namespace"])
    place = (started.folder / in_full(params["gitops"].get("path") or "") / params["environment"]).resolve()
    recorded, services = {name: each["image"] for name, each in params["recorded"].items()}, params["services"]
    for waited in clock.poll(params["wait"], _POLL_SECONDS):
        try:
            state = arrival.SyncState.read(puller, place, recorded, Path(params["kubeconfig"]))
            found = state.arrivals(services)
        except SlipwayError as error:
            state, found = None, [Arrival(name, "", "", Verdict.UNKNOWN, error.message) for name in services]
        pending = [one for one in found if one.verdict is not Verdict.GOOD]
        if not pending or any(one.hopeless for one in pending) or waited >= params["wait"]:
            break
        progress(Passing(f"waiting for {pending[0].service}: {pending[0].reason}"))
    found += state.charts() if state else []
    for line in arrival.lines(found):
        progress(line)
    check, now, names = "runs what is committed", clock.now(), f"{puller.environment}/"
    findings = attention(
        Finding(names + one.service, check, one.verdict, one.reason, now, {}, coverage=Coverage.of(one.service))
        for one in found  # services and charts
    )
    return Arrived(found, not pending, state.intended(services) if state else {}, findings, state.notes if state else [])


def _for_controller(
    puller: Puller,
    root: Path,
    manifests: Sequence[Object],
    params: Mapping[str, Any],
) -> tuple[dict[str, str], list[str]]:
    """Return the files that only the controller reads, and warnings."""
    wanted = params.get("charts") or ()
    if wanted and puller.controller != "flux":
        raise InvalidInput("charts are written as HelmReleases, which only Flux reads: write controller: flux")
    own = _entry_points(puller)
    if puller.controller == "flux":
        services = sorted({service_of(each) for each in manifests} - {""})
        parts = flux.files(puller, services, bool(wanted), charts.callers(manifests, wanted))
        files = layout.below(ADMIN, parts | charts.files(puller, wanted)) | layout.forwarding(root / puller.environment)
        return files | {flux.FILE: arrange.documents(own)}, []
    lost = bool(own) and params["tree"]["repository"] != puller.repository
    return {argocd.FILE: arrange.documents(own)} if own else {}, [_LOGIN_LEFT_OUT] * lost


def _entry_points(puller: Puller) -> Sequence[Object]:
    if not puller.controller:
        return []
    return argocd.once(puller) if puller.controller == "argocd" else flux.once(puller)


def _leaks(puller: Puller, root: Path, manifests: Sequence[Object], params: Mapping[str, Any]) -> Iterator[Problem]:
    """A rollback may keep a setting that only looks like a credential, if the repository has it already."""
    encrypted = params.get("encrypted") or ()
    leaks = [*plain_text.in_manifests([*manifests, *_entry_points(puller)], encrypted)]
    leaks += plain_text.in_charts(params.get("charts") or (), encrypted)
    present = gitops_repository.services_in(root / puller.environment) if params.get("has_run") and leaks else []
    known = {leak.subject for leak in plain_text.in_manifests(present, ())}
    for leak in leaks:
        if not (leak.is_guess and leak.subject in known):
            yield from leak.problems(waivers.of_task())


def _lost_guards(
    puller: Puller,
    carried: Carried,
    place: FlaggerSettings,
    params: Mapping[str, Any],
) -> Iterator[Problem]:
    """A release at once leaves out steps and smoke tests in any case."""
    if params.get("has_run"):
        return
    skipped = (ROLLOUT, SMOKE) if place.at_once else ()
    for guard in (*carried.lost, *lost_guards(carried.services, puller.controller)):
        if guard.danger not in skipped:
            yield from guard.problems(waivers.of_task())


def _root(here: Path, path: str, environment: str, state: str | None) -> Path:
    """Return the root of the tree. Raise an error if nothing may be written there."""
    if not path:
        raise InvalidInput("name the folder for the manifests, such as a clone of your repository: -e path=../cluster-config")
    if not _ENVIRONMENT.fullmatch(environment):
        raise InvalidInput(f"environment is {environment!r}, which can't be the name of a folder: write letters, digits and -")
    root = (here / in_full(path)).resolve()
    if not root.is_dir():
        reason = "is not a folder" if root.exists() else "does not exist"
        raise InvalidInput(f"{root} {reason}: name an existing folder, such as a clone of your repository", path=str(root))
    if state and root.is_relative_to(Path(state).resolve()):
        raise InvalidInput(f"{root} is in the folder of the environment's own state, which is never in git: name a folder of your repository", path=str(root))
    if (root / environment / _FLUX).exists():
        raise Conflict(f"{root / environment} is the folder from which Flux installs itself, so the manifests can't be there: choose another path")
    return root


def _in_repository(path: Path) -> str:
    """Return the path from the top of its git repository. Without one, the folder above is the top."""
    top = next((above for above in path.parents if (above / ".git").exists()), path.parent)
    return path.relative_to(top).as_posix()


def _versions(manifests: Sequence[Object]) -> dict[str, str]:
    return {each["metadata"]["name"]: each["metadata"].get("labels", {}).get(VERSION, "") for each in manifests if each["kind"] == "Deployment"}


def _message(environment: str, found: Sequence[Change], versions: Mapping[str, str]) -> str:
    """Return the subject of a commit: the services that change, with their versions."""
    paths = (change.path.replace(f"/{ADMIN}/", "/").split("/") for change in found)
    folders = dict.fromkeys(path[1] for path in paths if len(path) > 2)
    services = [name.removeprefix("_") for name in folders if name not in (flux.ENTRY, flux.PARTS, argocd.SERVICES)]
    return f"{environment}: {', '.join(' '.join(filter(None, (name, versions.get(name)))) for name in services) or 'settings'}" if found else ""


def _lines(here: Path, root: Path, puller: Puller, found: Sequence[Change], message: str) -> Iterator[str]:
    """Yield what the user should type next."""
    if not found:
        return
    near, environment = shlex.quote(_near(root, here)), puller.environment
    yield f"{root / environment} has the manifests. Commit them:"
    yield f"  git -C {near} add --all {environment} && git -C {near} commit --message {shlex.quote(message)}"
    admin = f"{environment}/{ADMIN}"
    if any(change.path == f"{admin}/{arrange.KUSTOMIZATION}" and not change.before for change in found):
        yield f"Let only administrators change {root / admin}: it is applied with all rights (docs/deliver/gitops.md)."
    for change in found:
        if change.after and change.path.count("/") == 1 and Path(change.path).stem in ("flux", "argocd") and not puller.install:
            yield "Then tell the cluster to pull them:"
            yield f"  kubectl apply --filename {shlex.quote(_near(root / change.path, here))}"


def _near(path: Path, here: Path) -> str:
    return min(os.path.relpath(path, here), str(path), key=len)


def _diff(change: Change) -> dict[str, str]:
    return {"before_header": change.path, "after_header": change.path, "before": credentials.hidden(change.before), "after": change.after}
