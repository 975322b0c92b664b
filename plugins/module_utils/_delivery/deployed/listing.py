# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which images the cluster admits in the services' namespace: those of the release that comes, of the kept ones, and the helpers.

The list follows from the history and the inventory, so the next run corrects what an interrupted one left. A new image
of a service enters it only through ``_distrusted``, and no image leaves it while a workload uses it.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from itertools import chain
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, Unreachable, Untrusted
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import ADMITTED
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.release_state import ReleaseState, built_images
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import bypass, policy, signatures
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.gate_facts import ImageRepository, gather
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import admission
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.admission import images_in, key
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history


@dataclass
class Listing:
    """``setting``: the option ``admission``. Each public method returns whether the policy changed, or would in check mode."""

    state: ReleaseState
    setting: Mapping[str, Any] | None
    now: datetime
    check: bool
    progress: Progress
    warnings: list[str] = field(default_factory=list)

    def before(self, manifests: Sequence[Object], back: history.Revision | None = None) -> bool:
        """List the images of a release that is about to begin. ``back``: the earlier one that has these manifests."""
        state = self.state
        if self.setting is None or (state.store is None and not state.unknown):
            return False
        if state.scope["purpose"] == "render":
            self._warn_unlisted(manifests)
            return False
        if state.store is None:
            if self.setting["enabled"] and manifests and not self.check:
                self._without_cluster()
            return False
        if not self.setting["enabled"]:
            return admission.remove(state.store.client, self._namespace, self.check, self.progress)
        try:
            return self._ensure(state.store.client, manifests, back)
        except Denied as error:
            self._without_rights(state.store.client, manifests, error)
            return False

    def settle(self) -> bool:
        """Follow new helpers, and releases that have failed or left the history."""
        return self.before(())

    @property
    def _namespace(self) -> str:
        return str(self.state.scope["namespace"])

    @property
    def _helpers(self) -> list[str]:
        return list(self.setting["images"]) if self.setting else []

    @property
    def _is_rollback(self) -> bool:
        """Whether this is a rollback to a version. It must not wait for admission to begin, or for the cluster."""
        return bool((self.state.scope.get("promotion") or {}).get("rollback"))

    def _without_cluster(self) -> None:
        why = self.state.unknown
        if not self._is_rollback:
            cause = "the cluster would refuse images that it was not told of"
            raise Unreachable(f"nothing was written, because {cause}: {why}")
        kept = f"it admits only the last {history.KEEP} digests of each image"
        self.warnings.append(f"the cluster gives no answer, and {kept}; if it refuses these, run this again: {why}")

    def _ensure(self, client: Client, manifests: Sequence[Object], back: history.Revision | None) -> bool:
        state, old = self.state, admission.listed(client, self._namespace)
        running = [*state.present, *(each for revision in history.pending(state.revisions) for each in revision.manifests)]
        kept = [each.manifests for each in state.revisions if each.status in (history.DEPLOYED, history.SUPERSEDED)]
        if old is None:
            if back or self._is_rollback or not (manifests or state.present):
                return False
            admission.check_served(client)
        # Only the first list takes images from the history or the tree, which others can write, too.
        asked = [*kept, running, manifests] if old is None else [manifests]
        new = [image for image in images_in(chain(*asked)) if image not in (old or ())]
        if old is not None:
            self._refuse_unsealed(manifests, back, old)
        # Without the images that run already, neither new pods nor the way back could start.
        trusted = self._trusted(new, asked, manifests, images_in(running) if old is None else ())
        images = list(dict.fromkeys([*(old or ()), *trusted, *self._helpers]))
        if old is None and not self._may_begin(client, images, bool(manifests)):
            return False
        needed = {*images_in([*running, *manifests]), *self._helpers}
        # A rollback may not have the Lease yet, and another run may just have listed its images.
        return self._write(client, old, self._pruned(client, images, needed, set(images if back else images_in(chain(*kept)))))

    def _refuse_unsealed(self, new: Sequence[Object], back: history.Revision | None, listed: Sequence[str]) -> None:
        """Raise ``Untrusted`` if an image would enter the list only because a revision without a seal has it.

        A run also takes the images of the services that it keeps from the current revision.
        """
        source = back or self.state.current
        if source is None or source.trust == history.SEALED or (source.trust == history.FOUND and not back):
            return
        known, named = set(map(key, (*listed, *self._helpers))), images_in(source.manifests)
        if images := [printable(image) for image in images_in(new) if image in named and key(image) not in known]:
            step = "Choose another one, or release that version again" if back else "Roll back to a sealed one first"
            raise Untrusted(
                f"nothing was changed, because revision {source.number} is not sealed, and has images that "
                f"{self._namespace} does not admit: {', '.join(images)}\n  {step}."
            )

    def _trusted(
        self,
        images: Sequence[str],
        releases: Sequence[Sequence[Object]],
        manifests: Sequence[Object],
        exempt: Sequence[str],
    ) -> list[str]:
        """Return the images that may be listed. Raise ``Untrusted`` if the ``manifests`` need another."""
        distrusted = self._distrusted([image for image in images if image not in exempt], releases)
        refused = "; ".join(f"{image}: {distrusted[image]}" for image in images_in(manifests) if image in distrusted)
        if refused:
            rule = f"{self.state.environment} admits only images that a key of its policy has signed"
            step = "Promote a signed version, or build with such a key as promotion_builder."
            raise Untrusted(f"nothing was released, because {rule}: {refused}\n  {step}")
        return [image for image in images if image not in distrusted]

    def _may_begin(self, client: Client, images: Sequence[str], is_release: bool) -> bool:
        """The first list must not stop the pods of others. It waits, unless a release depends on it."""
        keys = set(map(key, (admission.NOTHING, *images)))
        foreign = [printable(image) for image in admission.of_others(client, self._namespace) if key(image) not in keys]
        if not foreign:
            return True
        text = (
            f"{self._namespace} is to admit only released images, so pods with these could no longer start: "
            f"{', '.join(foreign)}\n  Add them to slipway_admission.images, move their workloads, "
            "or set slipway_admission.enabled: false."
        )
        if is_release:
            raise Conflict(f"nothing was released: {text}")
        self.warnings.append(f"the next release will be refused: {text}")
        return False

    def _pruned(self, client: Client, images: Sequence[str], needed: set[str], kept: set[str]) -> list[str]:
        """In a full list, the oldest of the ``kept`` images make room. A rollback lists them again."""
        if self.state.scope["pulls"]:  # its history is in git, where a commit can be reverted
            services = {_repository(image) for image in needed.difference(self._helpers)}
            kept = kept.union(*([image for image in images if _repository(image) == each][-history.KEEP :] for each in services))
        if (needed | kept).issuperset(images) and len(images) <= ADMITTED.most:
            return list(images)
        used = set(map(key, admission.in_use(client, self._namespace)))
        staying = {image for image in images if image in needed or key(image) in used}
        spare = [image for image in reversed(images) if image in kept and image not in staying]
        staying.update(spare[: max(0, ADMITTED.most - len(staying))])
        return [image for image in images if image in staying]

    def _write(self, client: Client, old: Sequence[str] | None, images: Sequence[str]) -> bool:
        objects = admission.manifests(self._namespace, self.state.environment, images)
        keys = set(map(key, (admission.NOTHING, *images)))
        before = keys if old is None else set(map(key, old))
        return admission.write(client, self._namespace, objects, [image for image in images if key(image) not in before], self.check, self.progress)

    def _distrusted(self, images: Sequence[str], releases: Sequence[Sequence[Object]]) -> dict[str, str]:
        """Return the reason for each built image that the policy's keys do not vouch for. In check mode, the images may not be there yet."""
        if not images or self.check or self.state.takes_any_checkout:
            return {}
        asked = self.state.rejections
        if asked.rules is None or not self._asks_for_signatures(asked.rules):
            return {}
        policy_file = Path(self.state.scope["rejections"]["policy"])
        rules = asked.rules if asked.trust else policy.with_readable_keys(policy_file)
        built = {image for release in releases for image in built_images(release).values()}
        if foreign := [image for image in images if image not in built and image not in self._helpers]:
            self.progress(f"admitted by digest, unsigned, since no service builds them: {', '.join(foreign)}")
        return self._unsigned([image for image in images if image in built], rules)

    def _unsigned(self, images: Sequence[str], rules: policy.Policy) -> dict[str, str]:
        if not rules.keys:
            return dict.fromkeys(images, "no public key of the policy can be read")
        asked, trust = self.state.rejections, Trust.from_files(rules.keys)
        wanted = rules.part(signatures.Signatures) or signatures.Signatures(frozenset(rules.keys) - rules.people, 1)
        found: dict[str, str] = {}
        with asked.connect() as connect:
            for image in images:
                candidate, named = asked.candidate(image), Reference.parse(image)
                facts = gather(candidate, [ImageRepository(connect(named.registry), named.repository)], [], trust, rules).facts
                (verdict,) = bypass.apply([signatures.gate(wanted, candidate, facts, self.now)], bypass.read(rules.bypass, candidate, facts, self.now))
                found |= {image: verdict.reason} if verdict.outcome != "allow" else {}
        return found

    def _asks_for_signatures(self, rules: policy.Policy) -> bool:
        """Gates decide about a promoted image. A checkout passes none, so it always needs a signature."""
        is_checkout = self.state.scope["purpose"] != "promote" and not self.state.guarded
        return is_checkout or rules.part(signatures.Signatures) is not None

    def _without_rights(self, client: Client, manifests: Sequence[Object], error: Denied) -> None:
        """Go on if the policy admits the release as it is, as in a rollback."""
        if error.facts.get("status") != 403 or admission.POLICY.kind.lower() not in error.message.lower():
            raise error
        if manifests and admission.refused(client, self._namespace, [*images_in(manifests), admission.UNLISTED]) != admission.UNLISTED:
            raise Denied(
                f"nothing was released, because its images can't be listed for admission: {error.message}\n"
                f"  Ask for the rights on {admission.POLICY.plural} and their bindings (docs/deliver/supply-chain.md), or set slipway_admission.enabled: false."
            ) from None
        self.warnings.append(f"the list of admitted images stays as it is: {error.message}")

    def _warn_unlisted(self, manifests: Sequence[Object]) -> None:
        store = self.state.store if self.setting and self.setting["enabled"] and manifests else None
        if store and (image := admission.refused(store.client, self._namespace, images_in(manifests))):
            self.warnings.append(f"the cluster will refuse {image}, which was never released there: run `site.yml`, or promote it, before you commit")


def _repository(image: str) -> str:
    return image.partition("@")[0]
