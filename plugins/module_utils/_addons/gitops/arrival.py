# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell what is committed from what runs. A release is written, committed, pushed, fetched, applied and ready, and may stand at each of these steps."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import flux, stamps
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pulled import Pulled
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import Puller
from ansible_collections.slipway.platform.plugins.module_utils._base import table
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, read_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import objects, primaries
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import DEPLOYMENT, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import VERSION
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import images_by_container
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import running
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.gitops_repository import ADMIN, Clone

_EARLY = "the cluster has an earlier flux.yaml, with which a failed migration holds back all services: apply the committed one (docs/deliver/gitops.md)"


@dataclass(frozen=True)
class Arrival:
    """``committed``, ``running``: versions; empty if there is none, or it is unknown. ``hopeless``: only a person can bring it further."""

    service: str
    committed: str
    running: str
    verdict: Verdict
    reason: str
    hopeless: bool = False


@dataclass
class SyncState:
    """The files, their repository and the cluster at one moment.

    ``recorded``: the image that the last run wrote for each service.
    ``hashes``: those of each service's manifests in the cluster. They count if Flux does not tell its commit.
    """

    puller: Puller
    folder: Path
    recorded: Mapping[str, str]
    live: running.Running
    pulled: Pulled | None = None
    notes: list[str] = field(default_factory=list)
    hashes: Mapping[str, set[str]] = field(default_factory=dict)

    @classmethod
    def read(cls, puller: Puller, folder: Path, recorded: Mapping[str, str], kubeconfig: Path) -> SyncState:
        state = cls(puller, folder, recorded, running.read({"kubeconfig": str(kubeconfig), "name": puller.target, "namespace": puller.target}))
        if kubeconfig.exists():
            client = Client.open(kubeconfig)
            with suppress(Denied):
                state.pulled = Pulled.read(client, puller) if puller.controller == "flux" else None
            state.hashes = {} if state.pulled else stamps.running(client.find(DEPLOYMENT, puller.target))
        state.notes += state.upgrade_notes()
        state.notes += [] if state.clone else [f"the committed versions are unknown, because {folder} is not in a clone of the repository"]
        return state

    @cached_property
    def clone(self) -> Clone | None:
        return Clone.at(self.folder)

    @cached_property
    def _present(self) -> set[str]:
        """The parts that the folder has."""
        return {each.name for pattern in ("*", f"{ADMIN}/*") for each in self.folder.glob(pattern)}

    def upgrade_notes(self) -> Iterator[str]:
        """Yield the steps that are missing until Flux applies the services with their account alone."""
        if self.pulled and self.pulled.is_early:
            yield _EARLY
        elif self.pulled and (names := self.pulled.unlimited):
            yield (
                f"the Kustomization {names[0]} gives each commit the rights of the cluster's administrator: "
                "write the files again, commit them, and apply their flux.yaml (docs/deliver/gitops.md)"
            )

    def arrivals(self, services: Sequence[str]) -> list[Arrival]:
        return [self._arrival(service) for service in services]

    def charts(self) -> list[Arrival]:
        """Return a verdict on all HelmReleases together, if the tree has some."""
        if not self.pulled or not (flux.CHARTS in self._present or flux.name(self.puller, "-charts") in self.pulled.parts):
            return []
        stands = (Verdict.NOT_YET, "only a newer flux.yaml applies them") if self.pulled.is_early else self._on_the_way(flux.CHARTS)
        return [Arrival("(charts)", "", "", *(stands or (Verdict.GOOD, self._remark(flux.CHARTS))))]

    def intended(self, services: Sequence[str]) -> dict[str, dict[str, Any]]:
        """Return the committed release of each service, as ``promotion_status`` takes it; none for which the clone is behind."""
        found: dict[str, dict[str, Any]] = {}
        for service in (each for each in services if not self._is_behind(each)):
            if self.clone and (deployment := self._committed(service)) and (last := self.clone.last(service)):
                found[service] = {"version": _version(deployment), "image": _image(deployment), "since": last.time.isoformat(), "author": last.author}
                found[service] |= {"template": {"containers": self._containers(self.clone, deployment)}}
        return found

    def _containers(self, clone: Clone, deployment: Object) -> list[dict[str, str]]:
        paths = [f"{deployment['metadata']['name']}/{kind}.yaml" for kind in ("deployment", "statefulset")]
        workloads = [each for path in paths for each in objects.load(clone.text(path), str(self.folder / path))]
        return [{"name": name, "image": image} for name, image in images_by_container(deployment, workloads).items()]

    def _arrival(self, service: str) -> Arrival:
        committed, live = self._committed(service), self.live.services.get(service)
        told = self.live.images.get(service) or {}
        runs = "" if not live else told["tag"] if told.get("reference") == live["image"] else _short(live["image"])
        return Arrival(service, _version(committed), runs, *self._judge(service, _image(committed), live))

    def _judge(self, service: str, committed: str, live: Mapping[str, Any] | None) -> tuple[Any, ...]:
        written, recorded = _image(self._written(service)), self.recorded.get(service, "")
        reverted = bool(recorded) and recorded != committed == written and self._reverts(service, recorded)
        wanted = committed if reverted else recorded or ("" if self._is_behind(service) else written)
        there = live is not None and live["image"] == (wanted or live["image"])
        stands = () if there else self._not_committed(service, wanted, written, committed)
        if stands := stands or self._on_the_way(service) or _held_by_flagger(live, wanted):
            return stands
        if not there or not live:
            return self._not_running(service, wanted)
        if not live["as_wanted"]:
            return Verdict.NOT_YET, f"{live['ready_replicas']} of {live['replicas']} pods are ready, and not all of its pods run the new image yet"
        if not wanted and not self.pulled:
            return Verdict.UNKNOWN, "there is nothing to compare it with"
        if stands := self._other_settings(service):
            return stands
        again = "the commit was reverted: record the way back with a rollback (docs/deliver/gitops.md)"
        return Verdict.GOOD, again if reverted else self._remark(service)

    def _other_settings(self, service: str) -> tuple[Any, ...]:
        """Return the verdict if the image runs, but not with the committed manifests."""
        if self.pulled:
            return ()
        deployment = self._committed(service) or self._written(service)
        if not deployment:
            return Verdict.UNKNOWN, f"its image runs, but its settings are unknown without the files in {self.folder}"
        if not stamps.of(deployment):
            return Verdict.UNKNOWN, "its image runs, but its files have no hash of the settings: write them again"
        if self.hashes.get(service) == {stamps.of(deployment)}:
            return ()
        if service in self._unpushed:
            return Verdict.NOT_YET, "it is committed, but not pushed"
        return Verdict.NOT_YET, "its pods do not run the committed settings; if others have pushed since: git pull"

    def _not_committed(self, service: str, wanted: str, written: str, committed: str) -> tuple[Any, ...]:
        """Return the verdict if the wanted image is not in the clone's last commit."""
        if not self.clone or not wanted or wanted == committed:
            return ()
        if wanted == written:
            version = _version(self._written(service))
            return Verdict.NOT_YET, f"{version} is written, but not committed: commit and push {self.folder}"
        lacks = f"the last run wrote {_short(wanted)}, which {self.folder} lacks"
        advice = "push or merge its commit, or write the files again"
        return () if self._is_behind(service) else (Verdict.NOT_YET, f"{lacks}: {advice}")

    def _not_running(self, service: str, wanted: str) -> tuple[Any, ...]:
        if service in self._unpushed and not self.pulled:
            return Verdict.NOT_YET, "it is committed, but not pushed"
        sure = self.pulled or self.recorded.get(service)  # otherwise the clone may be behind
        return Verdict.NOT_YET if sure else Verdict.UNKNOWN, f"the cluster does not run {_short(wanted) or 'it'}"

    def _on_the_way(self, part: str) -> tuple[Any, ...]:
        """Return the verdict if Flux has not applied the committed files of a part yet."""
        if not (pulled := self.pulled):
            return ()
        if not pulled.fetched or self._lacks(part):
            if part in self._unpushed:
                return Verdict.NOT_YET, "it is committed, but not pushed"
            if problem := pulled.source_problem:
                return Verdict.BAD, f"Flux can't fetch the repository: {problem}"
            return Verdict.NOT_YET, "it is committed, but Flux has not fetched that commit"
        if all(self._is_as_fetched(commit) for commit in pulled.commits(part)):
            return ()
        if job := pulled.failed_migration(part):
            kubectl = f"kubectl --namespace {self.puller.target}"
            return Verdict.BAD, f"its migration failed: read `{kubectl} logs job/{job}`, then commit a correction, or `{kubectl} delete job {job}`", True
        return pulled.obstacle(part)

    def _remark(self, part: str) -> str:
        if self.pulled and self.pulled.source_problem:
            return f"Flux fetches no further commit: {self.pulled.source_problem}"
        if self._is_behind(part):
            return "the cluster has a commit that this clone lacks: git pull"
        return "its files have changes that are not committed" if part in self._uncommitted else ""

    def _lacks(self, part: str) -> bool:
        """Tell whether the clone has a commit for this part that Flux has not fetched."""
        return part in self._apart[0]

    def _is_behind(self, part: str) -> bool:
        return part in self._apart[1] or "" in self._apart[1]

    @cached_property
    def _apart(self) -> tuple[set[str], set[str]]:
        """The parts in which the clone is ahead of Flux, and those in which it is behind; "" stands for all."""
        clone, pulled = self.clone, self.pulled
        if not clone or not pulled or not pulled.fetched_at:
            return set(), set()
        if clone.knows(pulled.fetched):
            differing = clone.between(pulled.fetched)
            ahead = differing & clone.since(pulled.fetched)
            return ahead, differing - ahead
        last = clone.last(".")
        # A shallow clone lacks older commits, too.
        return (self._present, set()) if last and last.time > pulled.fetched_at else (self._unpushed, {""})

    def _is_as_fetched(self, commit: str) -> bool:
        """Commits to other folders of the repository change nothing here."""
        fetched, clone = self.pulled.fetched if self.pulled else "", self.clone
        return commit == fetched or bool(clone and clone.knows(commit) and clone.knows(fetched) and not clone.between(commit, fetched))

    def _reverts(self, service: str, image: str) -> bool:
        return bool(self.clone and self.clone.revert_of(service, image))

    @cached_property
    def _uncommitted(self) -> set[str]:
        return self.clone.uncommitted() if self.clone else set()

    @cached_property
    def _unpushed(self) -> set[str]:
        return self.clone.unpushed() if self.clone else set()

    def _written(self, service: str) -> Object:
        path = self.folder / service / "deployment.yaml"
        return _deployment(read_file(path, MANIFESTS), service, path) if path.is_file() else {}

    def _committed(self, service: str) -> Object:
        if not self.clone:
            return {}
        path = f"{service}/deployment.yaml"
        return _deployment(self.clone.text(path), service, self.folder / path)


def lines(found: Sequence[Arrival]) -> Iterator[str]:
    rows = [(one.service, one.committed or "-", one.running or "-", "yes" if one.verdict is Verdict.GOOD else str(one.verdict)) for one in found]
    yield from table.lines(("service", "committed", "running", "arrived"), rows)
    yield from table.lines((), [(f"{one.service}: {one.reason}",) for one in found if one.reason])


def _held_by_flagger(live: Mapping[str, Any] | None, wanted: str) -> tuple[Any, ...]:
    flagger = (live or {}).get("flagger", {})
    if not flagger.get("reason") or flagger["image"] != (wanted or flagger["image"]):
        return ()
    rejected = flagger["state"] == primaries.REJECTED
    return Verdict.BAD if rejected else Verdict.NOT_YET, flagger["reason"], rejected


def _deployment(text: str | bytes, service: str, path: Path) -> Object:
    return next((each for each in objects.load(text, str(path)) if each["metadata"]["name"] == service), {})


def _image(deployment: Object) -> str:
    return str(deployment["spec"]["template"]["spec"]["containers"][0]["image"]) if deployment else ""


def _version(deployment: Object) -> str:
    return str(deployment["metadata"].get("labels", {}).get(VERSION) or _short(_image(deployment))) if deployment else ""


def _short(image: str) -> str:
    return f"sha256:{image.partition('@sha256:')[2][:12]}" if "@sha256:" in image else image
