# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Save the state and the released images of an environment; before a teardown also its targets."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import nullcontext
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import notes
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import save as restore_points
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import images, live, losses
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.cluster_access import ClusterAccess
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.contents import State
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.saved import Saved
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import moving
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.store import Store, found, remembered
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import LeaseLost, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import access
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import images_of
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import cache, documents, history


@dataclass(frozen=True)
class Request:
    """``key_files``: the files of signers, by setting. ``access``: to the environment's registry. ``hosts``: the registries with its images."""

    key_files: Mapping[str, str]
    access: Access
    hosts: frozenset[str]
    point: str = ""

    @classmethod
    def of(cls, environment: Mapping[str, Any], point: str = "") -> Request:
        signers, keys = environment["signers"].items(), ("key_file", "password_file")
        files = {f"{name}.{key}": str(Path(each[key]).expanduser()) for name, each in signers for key in keys if each.get(key)}
        registry = environment["registry"]
        # A stale result may name files that are gone.
        given = {key: registry[key] for key in ("ca_file", "auth_file") if Path(registry.get(key) or "").is_file()}
        given["aws_profile"] = registry.get("aws_profile") or ""
        hosts = frozenset(str(registry.get(key) or "").partition("/")[0] for key in ("host", "promoted"))
        return cls(files, access.access(access.defaults() | given), hosts, point)


@dataclass(frozen=True)
class Result:
    """``saved``: a phrase for each thing that was new."""

    saved: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)

    @property
    def changed(self) -> bool:
        return bool(self.saved)


def save(place: ClusterAccess, request: Request, check_mode: bool, point_name: str = "") -> Result:
    """``point_name``: also save the targets, as a point of this name. An environment that lacks data saves no state: it would hide the good one."""
    cluster = place.cluster
    if cluster is None:
        return Result()
    noted = notes.read(cluster)
    if not remembered(place.given).history:
        if point_name and not losses.is_empty(place, noted):
            raise NotFound(f"no run has turned the backups on: run {place.command('site')}")
        return Result()
    if noted.unfinished:
        return Result(warnings=[f"nothing was saved, because a rebuild has not ended; its source, the backup chain {noted.plan and noted.plan.history}, stays"])
    now = losses.holders(place, cluster.client)
    lost = losses.lost(noted.holders, now)
    warnings = (
        [f"{', '.join(lost)}: lost, and not saved again; the backup storage keeps the last backup. To bring it back: {place.command('restore')}"]
        if lost
        else []
    )
    if {notes.SECRETS, notes.RELEASES} & set(lost):  # before the store is opened: an interrupted teardown has removed its password
        return Result(warnings=warnings)
    store = found(place.given, place.progress)
    if store is None or not store.history:
        said = f"{place.given.settings.store.location} lacks the backup chain of this cluster: run {place.command('site')}, which begins one"
        if point_name or not check_mode:  # in check mode, an earlier task would have begun it
            raise NotFound(said)
        return Result(warnings=[f"nothing was saved, because {said}"])
    if _has_nothing(place, cluster, store, noted):
        return Result()
    intact = [target for target in place.targets if point_name and now[target.name] and target.name not in lost]
    points = _save_targets(place, cluster, store, intact, point_name, check_mode)
    done = _save_state(place, cluster, store, replace(request, point=point_name or request.point), check_mode)
    if not check_mode:
        warnings += moving.catch_up(store, place.targets)
        notes.write(cluster, _after_save(noted, store.history, now, lost))
    return Result([*points, *done.saved], [*warnings, *done.warnings])


def _has_nothing(place: ClusterAccess, cluster: documents.Store, store: Store, noted: notes.Notes) -> bool:
    """Before its roles have run, and after a teardown has begun, nothing may take the place of an earlier state."""
    if not losses.is_empty(place, noted):
        return False
    return len(store.chains()) > 1 or not cluster.get(cache.GROUP, "results/secrets_result.json")


def _after_save(noted: notes.Notes, current: str, now: Mapping[str, str], lost: Sequence[str]) -> notes.Notes:
    """Note the holders of the data. Lost data keeps its earlier holder and history, from which it can return."""
    holders = {name: noted.holders[name] if name in lost else now[name] for name in now if now[name] or name in lost}
    return replace(noted, history=noted.history if lost else current, holders=holders)


def _save_targets(
    place: ClusterAccess,
    cluster: documents.Store,
    store: Store,
    intact: Sequence[BackupTarget],
    name: str,
    check_mode: bool,
) -> list[str]:
    """Return the names of the saved targets. Some can't be saved before the first release, and have no data until then."""
    if check_mode or not intact:
        return [target.name for target in intact]
    namespace = place.backend.services_namespace
    early = not history.current(history.read(cluster.client, namespace, namespace))
    return [point.target for point in restore_points.save(place.context(store), intact, name, quick=True, early=early, last=True)]


def _save_state(place: ClusterAccess, cluster: documents.Store, store: Store, request: Request, check_mode: bool) -> Result:
    saved, state = Saved(store), live.read_state(place, cluster, request.key_files)
    folder = place.context(None).results.get("registry", {}).get("data_dir")

    def write(checked: bool) -> tuple[dict[str, bool], list[str]]:
        with saved.checked() if checked and not check_mode else nullcontext(list[str]()) as repairs:
            whole, absent = _with_absent_keys(state, saved, request.key_files)
            # The images come first, so that each saved release finds its own.
            new = {"the images": bool(folder) and saved.save_images(Path(str(folder)), check_mode)}
            new["the secrets, records and CA"] = saved.save(whole, request.point, check_mode)
        return new, [*repairs, *absent]

    with Ticker(place.progress).during("Saving secrets, records and images"):
        new, warnings = write(bool(request.point))
        if any(new.values()) and not (check_mode or request.point) and saved.finds_damage(utc_now()):
            saved = Saved(store)
            new, warnings = write(True)
        if any(new.values()) and not check_mode:
            _expire(saved, place)
        if second := place.given.settings.registry:
            serving = history.current(state.revisions)
            running = images_of(serving.manifests if serving else ())
            new[f"the images in {second.prefix}"], more = images.send(
                images.released(state.revisions, request.hosts), running, second, request.access, check_mode
            )
            warnings += more
    return Result([name for name, changed in new.items() if changed], warnings)


def _with_absent_keys(state: State, saved: Saved, key_files: Mapping[str, str]) -> tuple[State, list[str]]:
    """A run on a machine without a signer's key must not drop it from the backups."""
    absent = key_files.keys() - state.keys.keys()
    earlier = saved.keys() if absent else {}
    warnings = [f"{name} is not saved, because this machine has no file {key_files[name]}" for name in sorted(absent - earlier.keys())]
    return replace(state, keys={**state.keys, **{name: earlier[name] for name in absent & earlier.keys()}}), warnings


def _expire(saved: Saved, place: ClusterAccess) -> None:
    try:
        saved.expire(place.given.settings.keep, utc_now())
    except LeaseLost:
        raise
    except SlipwayError as error:
        place.progress(f"Old secrets and records stay in the backup storage until a later run: {error.message}")
