# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out what an environment serves, with which descriptions, and whether it has received a promotion.

The history in the cluster tells what runs. The records tell it only if the cluster pulls its state, has no release yet, or gives no answer.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.declaration import CHECKOUT
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import FACTS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import copies, ledger, options, way_back
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.bundle import Bundle
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import Rejections
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.spec_store import Kept
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import gitops_repository
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import Served, described, versions
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.shared import state_of
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision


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
        if not self.scope["gitops"]:
            return self.current.manifests if self.current else ()
        return gitops_repository.services_in(Path(self.scope["gitops"], self.environment))

    def served(self, listed: Collection[str]) -> dict[str, Served]:
        """Return the services. Older records do not tell which were removed, so there only those in ``listed`` or in the tree count."""
        if not self.wanted:
            written = versions(self.present)
            found = {name: self._recorded(name, written.get(name)) for name in sorted({*listed, *written})}
            return {name: each for name, each in found.items() if each}
        return versions(self.wanted, self.kept.entries)

    def bundle(self, served: Served) -> Bundle | None:
        """Return the description of a service as it is attached to its image; None if it was not kept."""
        description = self.kept.description(served.entry) if served.entry else None
        return Bundle.of(served.entry, description) if served.entry and description else None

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
        return described(name, Served(str(after["reference"]), str(after["version"])), self.kept.entries)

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

    @property
    def guarded(self) -> bool:
        """Whether the environment takes new versions only by a promotion or a bypass."""
        return (self._asks_for_promotions and not self._is_waived) or self.promoted

    @property
    def takes_any_checkout(self) -> bool:
        """Whether a waiver sets the policy aside for this run."""
        return self._is_waived and self.scope["purpose"] != "promote" and not self.promoted

    @property
    def _is_waived(self) -> bool:
        return waivers.of_task().cover(CHECKOUT, self.environment)

    @cached_property
    def _asks_for_promotions(self) -> bool:
        """A policy with a mistake may ask for them."""
        try:
            rules = self.rejections.rules
        except InvalidInput:
            return True
        if rules is None:
            return Path(self.scope["rejections"].get("policy") or "").is_file()
        return rules.asks_for_promotions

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
        """Ask the registry whether these images were promoted. Any signer counts: the record permits nothing."""
        try:
            with self.anybody.connect() as connect:
                found = [self.anybody.facts(image, ["promoted"], connect) for image in images]
        except InvalidInput as error:
            self.doubt = error.message
            return False
        self.doubt = next(filter(None, (each.unknown.get(FACTS) for each in found)), "")
        return any(fact.type == "promoted" and fact.environment == self.environment for each in found for fact in each.facts)


def built_images(manifests: Iterable[Object]) -> dict[str, str]:
    """Return the images of the services that have versions."""
    return {name: each.image for name, each in versions(manifests).items() if each.tag}
