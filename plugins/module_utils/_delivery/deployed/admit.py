# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Admit a release or refuse it, right before it is applied or written, and keep the descriptions of what was admitted."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from enum import Enum, auto
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, Rejected, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import ship_command
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import bypass
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.checkout import Listed
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.declaration import CHECKOUT, UNVERIFIED_SPEC
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.listing import Listing
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.promotion import Promotion
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.release_state import ReleaseState
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import UNCHECKED, Refusals, gaining, images_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.spec_store import ServiceSpec
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.gitops_repository import Clone
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import Entry, Served, shape, versions
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import migration, smoke_pods
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history

Entries = dict[str, Entry]
"""The services of a release, by name."""


@dataclass(frozen=True)
class Admitted:
    changed: bool = False
    warnings: list[str] = field(default_factory=list)


class _Match(Enum):
    """The result of comparing a service of a release with the one that serves."""

    SAME = auto()
    DIFFERENT = auto()
    UNPROVEN = auto()
    """There is nothing to compare with. If the service passes, its description is not kept."""


class ReleaseChecks:
    """The checks of one run. Each raises an error, or adds to the warnings."""

    def __init__(self, state: ReleaseState, now: datetime, started: Started, check: bool, listing: Listing) -> None:
        self._state, self._now, self._started, self._check = state, now, started, check
        self._purpose = state.scope["purpose"]
        self._listing, self._warnings = listing, listing.warnings
        if state.unknown and not state.scope["gitops"]:
            raise Unreachable(f"nothing was released, because it is unknown what {state.environment} runs: {state.unknown}")

    def rollback(self, revision: str) -> Admitted:
        """Admit an earlier revision. If it is sealed, it has served here, so only a rejection speaks against it."""
        back = history.chosen(self._state.revisions, revision)
        of_restore = "to restore only the data, add -e keep_version=true"
        advice = of_restore if history.is_of_some(revision) else "choose another revision, with -e revision=<number>"
        self._refuse_rejected(back.manifests, advice)
        return Admitted(self._listing.before(back.manifests, back), self._warnings)

    def built(self, images: Mapping[str, Mapping[str, str]]) -> Admitted:
        """Ask for the bypass of a checkout as soon as its digests are known, so that a refused one provisions nothing."""
        wanted = {name: image["reference"] for name, image in images.items()}
        if self._state.guarded and not wanted.items() <= {name: each.image for name, each in self._state.served(wanted).items()}.items():
            bypass.granted(self._state.rejections, sorted(wanted.values()), self._now, self._started)
        return Admitted()

    def release(self, definitions: Sequence[Object], listed: Sequence[Listed], imported: Mapping[str, str]) -> Admitted:
        state, promotes = self._state, self._purpose == "promote"
        if self._is_first_checkout(listed):
            return self._without_first_checkout()
        if not (promotes and self._check):  # the gates answer for a plan
            self._refuse_rejected(definitions, "release another version; `rollout.yml -e rollout=abort` ends a rollout that has begun")
        if self._purpose == "render" and state.current:
            return Admitted(False, self._warnings)
        if not state.wanted and state.records.problem:
            raise Conflict(f"{state.scope['ledger']}, line {state.records.line}: {state.records.problem}; so the current release is unknown")
        descriptions = {each.name: _described(each, definitions) for each in listed}
        served, new = state.served(descriptions), versions(definitions)
        self._refuse_reverted(new)
        entries = {each.name: _entry(each, new[each.name], descriptions[each.name], definitions, imported) for each in listed}
        if promotes:
            entries = self._promoted(entries, served, definitions)
        elif state.guarded:
            entries = self._unpromoted(entries, served, definitions)
        elif state.doubt and state.rejections.rules and not state.rejections.unchecked:
            raise Unreachable(f"nothing was released, because it is unknown whether {state.environment} has received a promotion: {state.doubt}; {UNCHECKED}")
        stores = not self._check and self._purpose != "render"
        admits = self._listing.before(definitions)
        return Admitted((stores and state.kept.add(self._news(entries.values()), list(descriptions.values()))) or admits, self._warnings)

    def _is_first_checkout(self, listed: Sequence[Listed]) -> bool:
        """A new environment has nothing to keep, unless a rebuild brings back what it has admitted before."""
        state = self._state
        if self._purpose not in ("keep", "render") or state.promoted or state.present:
            return False
        return bool(listed and state.guarded and not state.served([each.name for each in listed]))

    def _without_first_checkout(self) -> Admitted:
        """A check of a new environment is for its prerequisites and costs, so it only foretells the refusal."""
        environment = self._state.environment
        _ = self._state.rejections  # a mistake in the policy is the better answer
        if self._check and self._purpose == "keep":
            foretold = f"a real run would release none of these services: {environment} gets them by their first promotion"
            return Admitted(False, [*self._warnings, foretold])
        raise Denied(
            f"nothing was released, because {environment} admits only what the gates of its policy have passed.\n"
            f"  The first run ends like this: {environment} gets its services by their first promotion.\n"
            f"  To promote them: {ship_command(environment, 'v1.0.0')}\n"
            f"  A checkout would pass no gate; {waivers.of_task().advice(CHECKOUT, environment)}"
        )

    def _refuse_reverted(self, new: Mapping[str, Served]) -> None:
        """A person has taken a version away with ``git revert``. Only a promotion or a rollback brings it back."""
        state = self._state
        if not state.scope["gitops"]:
            return
        written = versions(state.present)
        changing = [name for name in sorted(new.keys() & written.keys()) if new[name].image != written[name].image]
        if self._purpose == "promote":
            promotion = Promotion.of(state.scope["promotion"])
            changing = [name for name in changing if not (promotion.back or promotion.covers(name))]
        clone = Clone.at(Path(state.scope["gitops"], state.environment)) if changing else None
        for name in changing:
            if clone and (revert := clone.revert_of(name, new[name].image)):
                back = self._started.command("promote", rollback=True, version=written[name].tag, service=name)
                remedy = f"Record the way back: {back}" if state.promoted else "Release a corrected version."
                raise Conflict(
                    f"nothing was written, because the commit {revert.id[:12]} has reverted {name} {new[name].tag}, "
                    f"and this run would bring it back.\n  {remedy}\n  To have it back, revert that commit."
                )

    # -- rejections

    def _refuse_rejected(self, manifests: Sequence[Object], advice: str) -> None:
        state, guarded = self._state, self._state.promoted or self._purpose == "promote"
        if self._check and not guarded and not state.present:  # the registry may not exist yet, or not have the images
            return
        # Before the first promotion, no image comes from the source, and access to it may not be set up.
        asked = state.rejections if guarded else replace(state.rejections, source="")
        verdicts, new = asked.verdicts(images_of(manifests), self._now), gaining(manifests, [*state.present, *self._untouched(manifests)])
        gains, runs = (Refusals.among(verdict for image, verdict in verdicts.items() if (image in new) is side) for side in (True, False))
        if gains.rejected:
            raise Rejected(f"nothing was changed, because a rejected image gains no users: {gains.rejected}; {advice}")
        # render.yml only writes what the environment has admitted before.
        if gains.unknown and asked.rules and not asked.unchecked and self._purpose != "render":
            raise Unreachable(f"nothing was changed: {gains.unknown}; {UNCHECKED}")
        self._warnings += filter(None, (gains.unknown, runs.unknown))
        if runs.rejected:
            self._warnings.append(f"a rejected image runs, and stays: {runs.rejected}; replace it with {self._started.command('rollback')}, or by a release")

    def _untouched(self, manifests: Sequence[Object]) -> list[Object]:
        """Return the services that a promotion leaves as they are. Their rollouts ask for rejections themselves, and must not block a hotfix."""
        if self._purpose != "promote":
            return []
        wanted, promotion = self._state.wanted, Promotion.of(self._state.scope["promotion"])
        same = {name for name in versions(wanted) if not promotion.covers(name) and shape(wanted, name) == shape(manifests, name)}
        return [each for each in wanted if service_of(each) in same]

    # -- descriptions

    def _promoted(self, entries: Entries, served: Mapping[str, Served], definitions: Sequence[Object]) -> Entries:
        """The gates have answered for the plan, which shows every change of the manifests."""
        promotion, found = Promotion.of(self._state.scope["promotion"]), {}
        for name, each in entries.items():
            before = served.get(name)
            kept_bypass = before.entry.bypass if before and before.entry and _same(each, before) else {}
            # A rollback that leaves a checkout as it is does not make it a promoted version.
            if each.tag and promotion.covers(name) and not (promotion.back and kept_bypass):
                found[name] = replace(each, promoted=True)
                continue
            if each.tag and before and before.entry is None and not self._fits(name, before, definitions):
                self._use_spec_of_checkout(name, is_way_back=promotion.back)
            found[name] = replace(each, promoted=self._state.promoted, bypass=kept_bypass)
        return found

    def _unpromoted(self, entries: Entries, served: Mapping[str, Served], definitions: Sequence[Object]) -> Entries:
        """Admit what serves already. A changed, added or removed service comes from a checkout, and needs a bypass."""
        matches = {name: self._match(entry, served.get(name), definitions) for name, entry in entries.items()}
        for name in sorted(name for name in entries if matches[name] is _Match.UNPROVEN):
            # Any other run has no manifests to compare with only after the cluster was lost.
            self._use_spec_of_checkout(name, is_way_back=self._purpose != "render" and not self._state.scope["pulls"])

        different = {name for name in entries if matches[name] is _Match.DIFFERENT}
        removed = served.keys() - entries.keys()
        changes = sorted(different | removed)
        if changes and self._purpose != "checkout":
            raise Denied(self._refusal(changes, served))
        bypasses = self._require_bypasses(entries) if changes else {}

        admitted = {}
        for name, entry in entries.items():
            if matches[name] is _Match.SAME:
                kept = served[name].entry
                admitted[name] = replace(entry, promoted=self._state.promoted, bypass=kept.bypass if kept else {})
            elif matches[name] is _Match.DIFFERENT:
                admitted[name] = replace(entry, promoted=self._state.promoted, bypass=bypasses[name])
        return admitted

    def _use_spec_of_checkout(self, name: str, is_way_back: bool) -> None:
        """A rollback or a rebuild must go on with what there is."""
        cause = f"{self._state.environment} has not kept the promoted score.yaml of {name}"
        if is_way_back:
            self._warnings.append(f"{cause}, so that of the checkout is used: check that it fits the image")
            return
        remedy = f"promote {name} again, also the same version"
        waivers.of_task().require(UNVERIFIED_SPEC, name, f"{cause}, and that of the checkout may differ", remedy)

    def _match(self, entry: Entry, served: Served | None, definitions: Sequence[Object]) -> _Match:
        if served is None:
            # Without kept entries there is only the ledger, which has just the promoted services.
            only_ledger = self._purpose == "render" and self._state.promoted and not self._state.kept.entries
            return _Match.UNPROVEN if only_ledger else _Match.DIFFERENT
        if served.entry is not None:
            return _Match.SAME if _same(entry, served) else _Match.DIFFERENT
        if served.image != entry.image:
            return _Match.DIFFERENT
        # No score.yaml of it was kept, so only the manifests can tell.
        fits = self._fits(entry.service, served, definitions)
        return {True: _Match.SAME, False: _Match.DIFFERENT, None: _Match.UNPROVEN}[fits]

    def _require_bypasses(self, entries: Entries) -> dict[str, Mapping[str, str]]:
        """Return the bypass of each service. Raise ``Denied`` unless every built image has one."""
        built = sorted(entry.image for entry in entries.values() if entry.tag)
        granted = bypass.granted(self._state.rejections, built, self._now, self._started)
        # A service without a build has no image that a bypass could name, so it shares that of another.
        return {name: granted.get(entry.image) or granted[built[0]] for name, entry in entries.items()}

    def _fits(self, name: str, served: Served, definitions: Sequence[Object]) -> bool | None:
        """Tell whether the checkout gives the manifests that serve, and so has their score.yaml. None if there are none to compare with."""
        running = self._state.wanted or self._state.present
        if versions(running).get(name, Served("", "")).image != served.image:
            return None
        return shape(running, name) == shape(definitions, name)

    def _refusal(self, names: Collection[str], served: Mapping[str, Served]) -> str:
        site, start = self._started.command("site"), f"nothing was released: {self._state.environment} receives promotions"
        if undescribed := [name for name in names if name in served and served[name].entry is None]:
            return (
                f"{start}, but no score.yaml of {', '.join(undescribed)} was kept, and this checkout gives other manifests than those that run. Run this once "
                f"from the commit that was promoted, which keeps its score.yaml; or promote a version, also the same one: {self._started.command('promote')}"
            )
        return (
            f"{start}, and this release differs from the promoted one in {', '.join(names)}. To keep that, run: {site}\n"
            f"  To release the checkout with a signed bypass, run: {self._started.command('site', checkout=True)}"
        )

    def _news(self, entries: Iterable[Entry]) -> list[Entry]:
        """Return the entries that differ from the last one of their service. A promotion of what runs already differs, too."""
        last = {each.service: each for each in self._state.kept.entries}
        promotes = self._purpose == "promote"
        entries = [self._with_alias(entry, last.get(entry.service)) for entry in entries]
        news = [each for each in entries if last.get(each.service) != each or (promotes and each.promoted and not last[each.service].promoted)]
        order = max([self._now.timestamp(), *(each.order + 1 for each in last.values())])
        return [replace(each, records=len(self._state.records.records), order=order) for each in news]

    def _with_alias(self, entry: Entry, last: Entry | None) -> Entry:
        """Note the tag that this run adds to the service's image. Without one, an unchanged entry keeps its own."""
        scope = self._state.scope
        is_built_now = (scope.get("only") or entry.service) == entry.service
        if scope.get("tag") and is_built_now:
            return replace(entry, alias=scope["tag"] if entry.tag else "")
        plain_entry = replace(entry, alias="")
        is_unchanged = last is not None and replace(last, alias="") == plain_entry
        return replace(entry, alias=last.alias) if last and is_unchanged else plain_entry


def _described(listed: Listed, definitions: Sequence[Object]) -> ServiceSpec:
    found = listed.description()
    notes = migration.note(definitions, listed.name) | smoke_pods.note(definitions, listed.name)
    return replace(found, files={**found.files, **notes})


def _entry(listed: Listed, version: Served, description: ServiceSpec, definitions: Sequence[Object], imported: Mapping[str, str]) -> Entry:
    used = images_of(each for each in definitions if service_of(each) == listed.name)
    item = {key: value for key, value in listed.item.items() if key not in ("name", "source")}
    own = {name: image for name, image in imported.items() if image in used}
    return Entry(listed.name, version.image, version.tag, description.name, shape(definitions, listed.name), item, own)


def _same(entry: Entry, served: Served) -> bool:
    """Tell whether a service keeps its version. A variable of the inventory may name another tag of an image, but no tag may get another digest."""
    kept = served.entry
    if kept is None or kept.description != entry.description or (entry.tag and entry.image != served.image):
        return False
    return all(kept.imported.get(name, image) == image for name, image in entry.imported.items())
