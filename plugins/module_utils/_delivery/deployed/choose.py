# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose for each service whether a run takes it from the checkout, keeps it as it serves, or leaves it out."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import Any, ClassVar

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.back import back, without_records
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.checkout import Listed
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.promotion import Promotion, Taken, find_candidates, verified
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.release_state import ReleaseState
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import way_back
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.release import runnable
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import Served
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history


@dataclass(frozen=True)
class Chosen:
    """``sources``: for each item of ``slipway_services``; "" leaves it out. ``unlisted``: the items of kept services that the checkout lacks.

    ``images`` and ``imported``: of the kept services. ``keeps_all``: nothing comes from the checkout. ``definitions``: what runs, for render.yml.
    ``requested`` and ``pinned``: see ``Taken``. ``way_back``: that field of a rollback's plan.
    ``candidates``: the tags that a promotion takes in the place of its version.
    """

    sources: list[str] = field(default_factory=list)
    unlisted: list[dict[str, Any]] = field(default_factory=list)
    images: dict[str, dict[str, str]] = field(default_factory=dict)
    imported: dict[str, str] = field(default_factory=dict)
    keeps_all: bool = False
    definitions: list[Object] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    requested: dict[str, dict[str, str]] = field(default_factory=dict)
    pinned: dict[str, str] = field(default_factory=dict)
    way_back: dict[str, Any] = field(default_factory=dict)
    candidates: dict[str, str] = field(default_factory=dict)
    changed: ClassVar[bool] = False


def choose(state: ReleaseState, listed: Sequence[Listed], now: datetime) -> Chosen:
    purpose = state.scope["purpose"]
    if purpose == "render" and state.current:
        # Like a rollback, the files must not run the migration of an older version against the newer schema.
        manifests = runnable(state.current.manifests, state.current if state.current.restores else None)
        return Chosen(definitions=list(manifests), warnings=history.doubts([state.current]))
    warnings = [f"the cluster gives no answer, so what runs is unknown; the records on this machine count instead: {state.unknown}"] if state.unknown else []
    if _takes_one_service(state):
        return _deploying_one(state, listed, state.scope["only"])
    if purpose != "promote" and not state.guarded:
        return Chosen(warnings=warnings if purpose == "render" else [])
    served = state.served([each.name for each in listed])
    if purpose == "promote":
        promotion = Promotion.of(state.scope["promotion"])
        taken = Taken(warnings=warnings, is_way_back=promotion.back)
        return _returning(state, listed, served, promotion, taken) if promotion.back else _promoting(state, listed, served, promotion, taken, now)
    chosen = _keeping(state, listed, served, purpose == "keep" and bool(served), warnings)
    gone = way_back.removed(state.records.records) - served.keys() if purpose == "render" else ()
    return replace(chosen, sources=["" if each.name in gone else source for each, source in zip(listed, chosen.sources, strict=True)])


def as_released(state: ReleaseState, listed: Sequence[Listed]) -> Chosen:
    """Keep every service as it was released, also in an environment without promotions."""
    return replace(_keeping(state, listed, state.served([each.name for each in listed]), True, []), notes=[])


def _takes_one_service(state: ReleaseState) -> bool:
    """A deploy takes nothing from the checkout where promotions arrive."""
    if not state.scope.get("only"):
        return False
    purpose: str = state.scope["purpose"]
    if purpose == "keep":
        return not state.guarded
    return purpose == "foresee"


def _deploying_one(state: ReleaseState, listed: Sequence[Listed], name: str) -> Chosen:
    """As in a promotion, services without a build come along, and one that has never run stays out."""
    built = [service.name for service in listed if service.built]
    if name not in built:
        raise InvalidInput(f"there is no service {name} that is built from source; there are: {', '.join(built) or 'none'}")
    if state.unknown:
        cause = f"it is unknown what the other services run, so {name} can't be deployed alone"
        raise Unreachable(f"{cause}: {state.unknown}. Deploy all services")
    names = [service.name for service in listed]
    coming = {name, *(set(names) - set(built))}
    staying = {other: served for other, served in state.served(names).items() if other not in coming}
    chosen = _keeping(state, listed, staying, False, [])
    return _leaving_out(chosen, listed, set(names) - coming - staying.keys())


def _leaving_out(chosen: Chosen, listed: Sequence[Listed], absent: Collection[str]) -> Chosen:
    sources = ["" if service.name in absent else source for service, source in zip(listed, chosen.sources, strict=True)]
    return replace(chosen, sources=sources)


def _promoting(state: ReleaseState, listed: Sequence[Listed], served: Mapping[str, Served], promotion: Promotion, taken: Taken, now: datetime) -> Chosen:
    """Services without a build have no versions: they come with the others. A promotion of all services also removes those that the checkout lacks."""
    coming = {each.name for each in listed if promotion.covers(each.name) or not each.built}
    beside = {} if coming >= {each.name for each in listed} else {name: each for name, each in served.items() if name not in coming}
    chosen = _keeping(state, listed, beside, False, [])
    taken.pin("", {name: image.partition("@")[2] for name, image in chosen.imported.items()})
    found = find_candidates(state, listed, promotion)
    candidates = {name: f"{promotion.registry}/{name}:{tag}" for name, tag in found.items()}
    verified(state, listed, replace(promotion, sources={**promotion.sources, **candidates}), taken, now)
    chosen = replace(_with(chosen, listed, taken), candidates=found)
    # A neighbour that has never arrived needs no secret and no database yet.
    absent = set() if state.unknown else {service.name for service in listed} - coming - served.keys()
    return _leaving_out(chosen, listed, absent)


def _returning(state: ReleaseState, listed: Sequence[Listed], served: Mapping[str, Served], promotion: Promotion, taken: Taken) -> Chosen:
    if not any(promotion.version.values()):  # promote.yml refuses that
        return _keeping(state, listed, served, False, taken.warnings)
    if not promotion.registry:  # promote.yml asks again when it has one
        return _keeping(state, listed, without_records(state, listed, served, promotion), False, taken.warnings)
    found = back(state, listed, served, promotion, taken)
    chosen = _with(_keeping(state, listed, found.kept, False, []), listed, taken)
    present = {*found.kept, *taken.requested}
    unlisted = {each["name"]: each for each in chosen.unlisted}
    for name, item in found.items.items():
        unlisted[name] = {**item, "name": name, "source": taken.paths.get(name) or unlisted[name]["source"]}
    sources = [source if each.name in present else "" for each, source in zip(listed, chosen.sources, strict=True)]
    return replace(chosen, sources=sources, unlisted=[unlisted[name] for name in sorted(unlisted)], way_back=found.asked)


def _with(chosen: Chosen, listed: Sequence[Listed], taken: Taken) -> Chosen:
    sources = [taken.paths.get(each.name, source) for each, source in zip(listed, chosen.sources, strict=True)]
    chosen = replace(chosen, sources=sources, requested=taken.requested, pinned=taken.pinned)
    return replace(chosen, warnings=taken.warnings, notes=taken.notes)


def _keeping(state: ReleaseState, listed: Sequence[Listed], kept: Mapping[str, Served], keeps_all: bool, warnings: list[str]) -> Chosen:
    paths = {name: str(path) for name, each in kept.items() if each.entry and (path := state.kept.source(each.entry))}
    entries = {name: each.entry for name, each in kept.items() if each.entry and name in paths}
    names = {each.name for each in listed}
    new = sorted(name for name in names - set(kept) if name and keeps_all)
    unlisted = sorted(set(entries) - names)
    return Chosen(
        ["" if each.name in new else paths.get(each.name, str(each.item.get("source") or each.path)) for each in listed],
        [{**entries[name].item, "name": name, "source": paths[name]} for name in unlisted],
        {name: {"reference": each.image, "tag": each.tag} for name, each in kept.items() if each.tag},
        {name: image for each in entries.values() for name, image in each.imported.items()},
        keeps_all,
        notes=_notes(state.environment, kept, new, unlisted) if keeps_all else [],
        warnings=warnings,
    )


def _notes(environment: str, kept: Mapping[str, Served], new: Sequence[str], unlisted: Sequence[str]) -> list[str]:
    services = ", ".join(f"{name} {each.label}" for name, each in kept.items())
    how = "each with the score.yaml of its promotion; the inventory's settings apply"
    stays = "it stays until a promotion of all services removes it"
    return [
        f"{environment} receives promotions, so this run keeps {services}, {how}",
        *(f"{name} is left out until it is promoted" for name in new),
        *(f"{name} is not in slipway_services; {stays}" for name in unlisted),
    ]
