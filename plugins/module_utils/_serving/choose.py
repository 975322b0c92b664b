# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose for each service whether a run takes it from the checkout, keeps it as it serves, or leaves it out."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.slipway.platform.plugins.module_utils._k8s.history import FAILED
from ansible_collections.slipway.platform.plugins.module_utils._k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._k8s.release import runnable
from ansible_collections.slipway.platform.plugins.module_utils._promotion import plan
from ansible_collections.slipway.platform.plugins.module_utils._serving.checkout import Listed
from ansible_collections.slipway.platform.plugins.module_utils._serving.scene import Scene, Served, shape


@dataclass(frozen=True)
class Chosen:
    """``sources``: for each item of ``slipway_services``; "" leaves it out. ``unlisted``: the items of kept services that the checkout lacks.

    ``images`` and ``imported``: of the kept services. ``keeps_all``: nothing comes from the checkout. ``definitions``: what runs, for render.yml.
    """

    sources: list[str] = field(default_factory=list)
    unlisted: list[dict[str, Any]] = field(default_factory=list)
    images: dict[str, dict[str, str]] = field(default_factory=dict)
    imported: dict[str, str] = field(default_factory=dict)
    keeps_all: bool = False
    definitions: list[Object] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    changed: ClassVar[bool] = False


@dataclass(frozen=True)
class Promotion:
    """``names``: the promoted services; None means all. ``back``: it returns to the ``version`` of each, which the key "" gives for all."""

    names: frozenset[str] | None
    back: bool
    version: Mapping[str, str]

    @classmethod
    def of(cls, option: Mapping[str, Any]) -> Promotion:
        if option.get("plan"):
            changes = plan.read(Path(option["plan"]).expanduser()).plan.changes
            return cls(frozenset(each.service for each in changes), any(each.rollback for each in changes), {each.service: each.version for each in changes})
        return cls(frozenset([option["service"]]) if option.get("service") else None, bool(option.get("rollback")), {"": str(option.get("version", ""))})

    def covers(self, name: str) -> bool:
        return self.names is None or name in self.names


def choose(scene: Scene, listed: Sequence[Listed]) -> Chosen:
    purpose = scene.scope["purpose"]
    if purpose == "render" and scene.current:
        # Like a rollback, the files must not run the migration of an older version against the newer schema.
        manifests = runnable(scene.current.manifests, scene.current if scene.current.restores else None)
        return Chosen(definitions=list(manifests))
    warnings = [f"the cluster gives no answer, so what runs is unknown; the records on this machine count instead: {scene.unknown}"] if scene.unknown else []
    if purpose != "promote" and not scene.promoted:
        return Chosen(warnings=warnings if purpose == "render" else [])
    served = scene.served([each.name for each in listed])
    if purpose == "promote":
        return _keeping(scene, listed, _beside(scene, listed, served, Promotion.of(scene.scope["promotion"])), False, warnings)
    return _keeping(scene, listed, served, purpose == "keep" and bool(served), warnings)


def as_released(scene: Scene, listed: Sequence[Listed]) -> Chosen:
    """Keep every service as it was released, also in an environment without promotions."""
    return replace(_keeping(scene, listed, scene.served([each.name for each in listed]), True, []), notes=[])


def _beside(scene: Scene, listed: Sequence[Listed], served: Mapping[str, Served], promotion: Promotion) -> dict[str, Served]:
    """Return the services whose description a promotion does not take from the checkout. Those without a build have no versions: they come with the others."""
    if promotion.back:
        earlier = {name: _earlier(scene, name, promotion) for name in {*served, *(each.name for each in listed)} if promotion.covers(name)}
        unbuilt = {name for name, each in served.items() if not each.tag}
        return {name: each for name, each in {**served, **earlier, **{name: served[name] for name in unbuilt}}.items() if each}
    coming = {each.name for each in listed if promotion.covers(each.name) or not each.built}
    if coming >= {each.name for each in listed}:  # a promotion of all services also removes those that the checkout lacks
        return {}
    return {name: each for name, each in served.items() if name not in coming}


def _earlier(scene: Scene, name: str, promotion: Promotion) -> Served | None:
    version = promotion.version.get(name, promotion.version.get(""))
    entries = [each for each in scene.kept.entries if (each.service, each.tag) == (name, version)]
    served = {shape(each.manifests, name) for each in scene.revisions if each.status != FAILED}  # a later attempt with that version may have failed
    last = next(reversed([each for each in entries if each.shape in served] or entries), None)
    return Served(last.image, last.tag, last) if last else None


def _keeping(scene: Scene, listed: Sequence[Listed], kept: Mapping[str, Served], keeps_all: bool, warnings: list[str]) -> Chosen:
    paths = {name: str(path) for name, each in kept.items() if each.entry and (path := scene.kept.source(each.entry))}
    entries = {name: each.entry for name, each in kept.items() if each.entry and name in paths}
    names = {each.name for each in listed}
    new = sorted(name for name in names - set(kept) if name and keeps_all)
    unlisted = sorted(set(entries) - names)
    notes = [
        f"{scene.environment} receives promotions, so this run keeps {', '.join(f'{name} {each.label}' for name, each in kept.items())}, each with the "
        "score.yaml of its promotion; the inventory's settings apply",
        *(f"{name} is left out until it is promoted" for name in new),
        *(f"{name} is not in slipway_services; it stays until a promotion of all services removes it" for name in unlisted),
    ]
    return Chosen(
        ["" if each.name in new else paths.get(each.name, str(each.item.get("source") or each.path)) for each in listed],
        [{**entries[name].item, "name": name, "source": paths[name]} for name in unlisted],
        {name: {"reference": each.image, "tag": each.tag} for name, each in kept.items() if each.tag},
        {name: image for each in entries.values() for name, image in each.imported.items()},
        keeps_all,
        notes=notes if keeps_all else [],
        warnings=warnings,
    )
