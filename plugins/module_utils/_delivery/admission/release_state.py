# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out what an environment serves, with which descriptions, and whether it has received a promotion.

The history in the cluster tells what runs. The records tell it only if the cluster pulls its state, has no release yet, or gives no answer.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, read_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, objects
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import deployments, service_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import FACTS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import copies, ledger, options, way_back
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.kept import Entry, Kept
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.parcel import Parcel
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import Rejections
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.shared import state_of
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision


@dataclass(frozen=True)
class Served:
    """A version of a service. ``tag`` is empty if its score.yaml names the image. ``entry``: None if no description of it was kept."""

    image: str
    tag: str
    entry: Entry | None = None

    @property
    def label(self) -> str:
        return f"{self.tag} ({self.image.partition('@')[2][:19]})" if self.tag else self.image


@dataclass
class ReleaseState:
    """``scope``: the option of that name. ``unknown``: why the cluster gave no answer. ``doubt``: why it is unknown whether there was a promotion."""

    scope: Mapping[str, Any]
    store: Store | None
    kept: Kept
    revisions: Sequence[Revision] = ()
    unknown: str = ""
    doubt: str = field(default="", init=False)

    @classmethod
    def read(cls, option: Mapping[str, Any] | None, scope: Mapping[str, Any]) -> ReleaseState:
        state, name = Path(scope["state_dir"]), scope["namespace"]
        try:
            store = Store.of(option)
            revisions = history.read(store.client, name, name) if store and not scope["pulls"] else []
            return cls(scope, store, Kept(store, state), revisions)
        except SlipwayError as error:
            return cls(scope, None, Kept(None, state), unknown=error.message)

    @property
    def environment(self) -> str:
        return str(self.scope["rejections"]["environment"])

    @cached_property
    def rejections(self) -> Rejections:
        return Rejections.of(self.scope["rejections"])

    @cached_property
    def anybody(self) -> Rejections:
        """The way to the registries for questions that need no policy."""
        return Rejections.of({**self.scope["rejections"], "policy": "", "source": ""})

    # -- what runs

    @property
    def current(self) -> Revision | None:
        return history.current(self.revisions)

    @cached_property
    def wanted(self) -> Sequence[Object]:
        """The manifests that a run must repeat to change nothing: with the new versions of rollouts that go on. Empty if the records must tell."""
        return history.standing(self.revisions, [each for each in history.rollouts(self.revisions) if not state_of(each).returns])

    @cached_property
    def present(self) -> Sequence[Object]:
        """The manifests at the place that the run changes: the tree, or the cluster."""
        if not self.scope["tree"]:
            return self.current.manifests if self.current else ()
        files = sorted(Path(self.scope["tree"], self.environment).glob("*/*.yaml"))
        try:
            return [each for path in files if path.name != "kustomization.yaml" for each in objects.load(read_file(path, MANIFESTS), str(path))]
        except InvalidInput:  # the run writes a damaged file again
            return ()

    def served(self, listed: Collection[str]) -> dict[str, Served]:
        """Return the services. Older records do not tell which were removed, so there only those in ``listed`` or in the tree count."""
        if not self.wanted:
            written = versions(self.present)
            found = {name: self._recorded(name, written.get(name)) for name in sorted({*listed, *written})}
            return {name: each for name, each in found.items() if each}
        running = versions(self.wanted).items()
        return {name: Served(each.image, each.tag, self.entry(name, each.image, each.tag, shape(self.wanted, name))) for name, each in running}

    def entry(self, service: str, image: str, tag: str, shaped: str = "") -> Entry | None:
        """Return the newest entry of an image, among those with this shape. Two versions may differ only in files that give no manifests."""
        entries = [each for each in reversed(self.kept.entries) if (each.service, each.image) == (service, image) and shaped in ("", each.shape)]
        return min(entries, key=lambda each: each.tag != tag, default=None)

    def parcel(self, served: Served) -> Parcel | None:
        """Return the description of a service as it is attached to its image; None if it was not kept."""
        description = self.kept.description(served.entry) if served.entry else None
        return Parcel.of(served.entry, description) if served.entry and description else None

    def _recorded(self, name: str, written: Served | None) -> Served | None:
        record = next((each for each in reversed(self.records.records) if each.service == name), None)
        last = next((each for each in reversed(self.kept.entries) if each.service == name), None)
        if written is None and name in way_back.removed(self.records.records) and not (last and last.records >= len(self.records.records)):
            return None
        # In a tree, each entry was written. In a cluster, its release may have failed.
        if last and (record is None or (last.records >= record.sequence and (self.scope["pulls"] or last.bypass))):
            return Served(last.image, last.tag, last)
        if record is None:
            return written
        after = record.statement.predicate["after"]
        return Served(str(after["reference"]), str(after["version"]), self.entry(name, str(after["reference"]), str(after["version"])))

    # -- promotions

    @cached_property
    def records(self) -> ledger.Verified:
        path = Path(self.scope["ledger"])
        if not path.exists():
            return ledger.Verified(())
        try:
            trust = options.trust_if_any({"policy": self.scope["rejections"].get("policy"), "keys": {}}, self.environment)
            return ledger.verify(path, trust, self.environment)
        except SlipwayError as error:
            return ledger.Verified((), 1, error.message)

    @cached_property
    def promoted(self) -> bool:
        """Whether the environment has received a promotion. Each sign of one is enough, so that no lost file opens it to a checkout."""
        released = [each for each in self.revisions if each.status != history.FAILED]
        images = {version.image for each in released for version in versions(each.manifests).values()}
        if any(each.promoted and (each.image in images or not self.revisions) for each in self.kept.entries):
            return True
        path = Path(self.scope["ledger"])
        if (path.exists() and path.stat().st_size > 0) or (self.store and self.store.read(copies.GROUP)):
            return True
        described = {each.image for each in self.kept.entries}
        # Without any description, a rollback may have returned to images from before the first promotion.
        asked = (self.present, *(each.manifests for each in released if not described))
        return self._was_promoted(sorted({each.image for manifests in asked for each in versions(manifests).values() if each.tag} - described))

    def _was_promoted(self, images: Iterable[str]) -> bool:
        """Ask the registry about images that an earlier release of Slipway released. Whoever signed a record, it forbids and permits nothing."""
        try:
            with self.anybody.connect() as connect:
                found = [self.anybody.facts(image, ["promoted"], connect) for image in images]
        except InvalidInput as error:
            self.doubt = error.message
            return False
        self.doubt = next(filter(None, (each.unknown.get(FACTS) for each in found)), "")
        return any(fact.type == "promoted" and fact.environment == self.environment for each in found for fact in each.facts)


def versions(manifests: Iterable[Object]) -> dict[str, Served]:
    """Return the version of each service in a release. The first container is the service."""
    return {
        name: Served(each["spec"]["template"]["spec"]["containers"][0]["image"], labels.of(each).get(labels.VERSION, ""))
        for name, each in deployments(manifests).items()
    }


def built_images(manifests: Iterable[Object]) -> dict[str, str]:
    """Return the images of the services that have versions."""
    return {name: each.image for name, each in versions(manifests).items() if each.tag}


def shape(manifests: Iterable[Object], service: str) -> str:
    """Hash the objects of a service, without what replicas, flags, callers and versions of secrets change. A ConfigMap's name has a hash of its content."""
    found = []
    for each in (one for one in manifests if service_of(one) == service and one["kind"] != "PodDisruptionBudget"):
        kind, spec = each["kind"], each.get("spec", {})
        content = spec["template"]["spec"] if kind in ("Deployment", "Job") else {**spec, "minReplicas": 0, "ingress": []}
        found.append(json.dumps([kind, "" if kind == "Job" else each["metadata"]["name"], content], sort_keys=True))
    return hashlib.sha256("\n".join(sorted(found)).encode()).hexdigest()[:32]
