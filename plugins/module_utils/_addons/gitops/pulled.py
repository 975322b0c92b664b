# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read how far Flux has come with a tree: the commit that it has fetched, and what keeps a part from being applied."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import flux
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.pullers import Puller
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.sync import REPOSITORY
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import FLUX_OWNER, FLUX_TREE, JOB, KUSTOMIZATION, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import condition, is_true
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.gitops_repository import ADMIN

_MIGRATIONS = f"{labels.COMPONENT}=migration,{FLUX_OWNER}"
_WAITS = ("DependencyNotReady", "HealthCheckCanceled")


@dataclass(frozen=True)
class Pulled:
    """``parts``: the Kustomizations in Flux's namespace, by name. ``source``: the GitRepository; empty if there is none. ``jobs``: the migrations."""

    puller: Puller
    parts: Mapping[str, Object]
    source: Object
    jobs: Sequence[Object] = ()

    @classmethod
    def read(cls, client: Client, puller: Puller) -> Pulled | None:
        """Return None if no Kustomization of flux.yaml exists: the team may have written its own."""
        parts = {each["metadata"]["name"]: each for each in client.find(KUSTOMIZATION, puller.controller_namespace, optional=True)}
        if not (root := parts.get(flux.name(puller))) or (named := root["spec"]["sourceRef"])["kind"] != REPOSITORY.kind:
            return None
        source = client.get(REPOSITORY, named.get("namespace") or puller.controller_namespace, named["name"]) or {}
        return cls(puller, parts, source, client.find(JOB, puller.target, _MIGRATIONS))

    @property
    def fetched(self) -> str:
        return _commit(self._artifact.get("revision"))

    @property
    def fetched_at(self) -> datetime | None:
        return datetime.fromisoformat(self._artifact["lastUpdateTime"]) if self._artifact else None

    @property
    def source_problem(self) -> str:
        if not self.source:
            return "its GitRepository does not exist"
        return "its GitRepository is suspended" if self.source["spec"].get("suspend") else _problem(self.source)

    @property
    def is_early(self) -> bool:
        """Whether the applied flux.yaml has the layout with two Kustomizations for all services."""
        return not self.parts[flux.name(self.puller)]["spec"]["path"].endswith(f"/{flux.ENTRY}")

    @property
    def unlimited(self) -> list[str]:
        """The Kustomizations that apply files outside the administrators' folder with Flux's own rights."""
        root, admin = flux.name(self.puller), f"/{self.puller.environment}/{ADMIN}/"
        own = {name: each["spec"] for name, each in self.parts.items() if labels.of(each).get(FLUX_TREE) == root}
        unnamed = {name: spec for name, spec in own.items() if not spec.get("serviceAccountName")}
        return sorted(name for name, spec in unnamed.items() if admin not in f"/{spec.get('path')}/")

    def chain(self, service: str) -> list[str]:
        """Return the names of the Kustomizations that lead to a service's pods, or to the charts, in their order."""
        own = ("-charts",) if service == flux.CHARTS else ("-namespace", f".{service}.first", f".{service}")
        return [flux.name(self.puller, suffix) for suffix in (("-first", "") if self.is_early else ("", "-parts", *own))]

    def commits(self, service: str) -> tuple[str, str]:
        """Return the commit with which the service became ready last, and the one that Flux has tried last."""
        status = self.parts.get(self.chain(service)[-1], {}).get("status") or {}
        return _commit(status.get("lastAppliedRevision")), _commit(status.get("lastAttemptedRevision"))

    def failed_migration(self, service: str) -> str:
        """Return the name of the service's Job, if it belongs to the fetched commit and has failed."""
        first = self.parts.get(self.chain(service)[-2], {}).get("status") or {}
        jobs = [each for each in self.jobs if service_of(each) == service and is_true(each, "Failed")]
        return jobs[0]["metadata"]["name"] if jobs and _commit(first.get("lastAttemptedRevision")) == self.fetched else ""

    def obstacle(self, service: str) -> tuple[Verdict, str]:
        """Tell why the fetched commit is not applied."""
        chain = self.chain(service)
        for name in chain:
            part = self.parts.get(name)
            if part is None:
                return Verdict.NOT_YET, f"Flux has not created the Kustomization {name} yet"
            status = part.get("status") or {}
            if _commit(status.get("lastAppliedRevision")) == self.fetched:
                continue
            if part["spec"].get("suspend"):
                return Verdict.NOT_YET, f"the Kustomization {name} is suspended"
            if problem := _problem(part):
                waits = condition(part, "Ready").get("reason") in _WAITS
                return Verdict.NOT_YET if waits else Verdict.BAD, f"the Kustomization {name} {'waits' if waits else 'failed'}: {problem}"
            return Verdict.NOT_YET, f"the Kustomization {name} is applying {self.fetched[:7]}"
        return Verdict.NOT_YET, f"Flux is applying {self.fetched[:7]}"

    @property
    def _artifact(self) -> Object:
        return (self.source.get("status") or {}).get("artifact") or {}


def _commit(revision: str | None) -> str:
    """``main@sha1:1a2b…``"""
    return (revision or "").rpartition(":")[2]


def _problem(live: Object) -> str:
    ready = condition(live, "Ready")
    return " ".join(str(ready.get("message")).split())[:400] if ready.get("status") == "False" else ""
