# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a failover around the rebuild, and the store's note of the region in which the environment runs since. None calls the lost region."""

from __future__ import annotations

import json
import re
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import notes
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.declaration import UNKNOWN_REGION
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import NAME, Bucket, Given, Settings
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import losses, rebuild
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.cluster_access import ClusterAccess
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import object_storage
from ansible_collections.slipway.platform.plugins.module_utils._base import files, stored, waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, InvalidInput, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable

FORMAT = stored.Format("note on the region")
NOTE = "region.json"
_CACHED = ("results", "shared.json", "summary.json", "kubeconfig")
"""The files of the state folder that describe a region. The kubeconfig is last, because it tells which one."""


@dataclass(frozen=True)
class Result:
    """``change``: a phrase for the question; empty if there is nothing to do. ``variables``: those of the inventory, for the standby region."""

    changed: bool = False
    change: str = ""
    variables: dict[str, object] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list)


def choose(given: Given, zones: Sequence[str], registry: str) -> Result:
    """Return the variables for the standby region. An inventory that has them already names no lost region. ``registry``: the provider."""
    settings, lost = given.settings, given.aws["region"]
    standby = settings.standby_region
    if not given.eks:
        raise InvalidInput(f"a failover builds a cluster of EKS, and {given.environment} has none: name a new cluster in the inventory, and run `restore.yml`")
    if not standby:
        raise InvalidInput(f"{NAME} names no standby region: add standby: {{region: REGION}}. The databases of RDS then come from their last dump")
    if registry == "ecr" and not settings.registry:
        raise InvalidInput(
            f"{NAME} names no second registry, and ECR is lost with its region: add registry: {{host: HOST}}, with any registry elsewhere that has the"
            " released images. With one that lacks them, the failover stops when the data is back"
        )
    if lost == standby:
        return Result(variables={"aws_region": standby, "eks_zones": list(zones)})
    if wrong := list(_needs(settings, lost)):
        raise InvalidInput("\n".join(wrong))
    return Result(variables={"aws_region": standby, "eks_zones": list(settings.standby_zones or (zone.replace(lost, standby) for zone in zones))})


def _needs(settings: Settings, lost: str) -> Iterator[str]:
    store = settings.store
    if isinstance(store, Bucket) and (_names(store.endpoint, lost) if store.endpoint else store.region == lost):
        yield f"the backup storage {store.location} is in {lost}, the region that is lost: name a copy of it in {NAME}.store, or wait for the region"
    if settings.registry and _names(settings.registry.host, lost):
        yield f"{NAME}.registry is in {lost}, the region that is lost: name a registry elsewhere that has the released images"


def _names(text: str, region: str) -> bool:
    return re.search(rf"(?<![a-z]){re.escape(region)}(?![0-9])", text) is not None


def plan(place: ClusterAccess, to: str, name: str) -> Result:
    """Show what comes back in the region of ``place``. This only reads, and not the state folder, which may lead to the lost region."""
    backend, region = place.backend, place.backend.aws["region"]
    with tempfile.TemporaryDirectory(prefix="slipway-failover-") as folder:
        there = replace(place, backend=replace(backend, state_dir=Path(folder), kubeconfig=Path(folder, "kubeconfig")))
        there.backend.find()
        if not notes.read(there.cluster).plan:
            if _noted_region(there.given, place.progress) == region and there.cluster:
                return Result()
            _refuse_old_data(there)
        rebuild.plan(there, to, name)
    place.progress(f"All of this is built in {region}, and the DNS records move there last. Nothing stops the services in the lost region.")
    return Result(change=f"move {backend.environment} to {region}")


def _refuse_old_data(place: ClusterAccess) -> None:
    """A rebuild takes data that it finds for newer than the backups. Here it would be that of the time before an earlier failover."""
    cluster = [] if losses.is_empty(place, notes.read(place.cluster)) else [f"the cluster {place.backend.cluster}"]
    instance = [f"the RDS instance {place.rds_name}"] if place.rds_name and losses.has_instance(place) else []
    if found := " and ".join(cluster + instance):
        raise Conflict(
            f"{place.backend.aws['region']} already has {found}, so nothing was changed. If {place.backend.environment} runs there, name another region in"
            f" {NAME}.standby; if that is left from an earlier time, delete it first"
        )


def leave(place: ClusterAccess) -> Result:
    """Put aside this machine's files about another region, so that no task follows them there."""
    backend = place.backend
    cached = [path for name in _CACHED if (path := backend.state_dir / name).exists()]
    if not cached or (backend.kubeconfig.exists() and _names(backend.kubeconfig.read_text(errors="replace"), backend.aws["region"])):
        return Result()
    folder = backend.state_dir / f"lost-{utc_now():%Y%m%d-%H%M%S}"
    files.make_private_folder(folder)
    for path in cached:
        path.rename(folder / path.name)
    return Result(True, notes=[f"The kubeconfig and the results of the lost region are now in {folder}"])


def move(given: Given, zones: Sequence[str], progress: Progress) -> Result:
    """Note in the store that the environment runs in this region from now on."""
    region = given.aws["region"]
    if _noted_region(given, progress) == region:
        return Result()
    note = {stored.FIELD: FORMAT.version, "region": region, "zones": list(zones), "at": stamp(utc_now())}
    object_storage.of(given, progress).write(NOTE, json.dumps(note).encode())
    return Result(True)


def check(given: Given, progress: Progress, provisions: bool = False) -> Result:
    """Refuse a run in a region that the environment has left. It would change the IAM roles and DNS records that both regions share.

    Only a run that ``provisions`` must know it, so that a release and a restore need no backup storage.
    """
    try:
        note = _note(given, progress)
    except SlipwayError as error:  # the steps that need the store say more
        cause = f"it is unknown whether a failover has moved it to another region: {error.message}"
        if provisions and isinstance(error, Unreachable | Denied):
            waivers.of_task().require(UNKNOWN_REGION, given.environment, cause, "make the backup storage answer")
        progress(f"{given.environment}: {cause}")
        return Result()
    if note and note["region"] != given.aws["region"]:
        moved = f"{given.environment} moved to {note['region']} at {note['at']}, and this run would work in {given.aws['region']}; nothing was changed"
        write = f"write aws_region: {note['region']} and eks_zones: [{', '.join(note['zones'])}] in the inventory (docs/operate/restore.md#the-region)"
        raise Conflict(printable(f"{moved}: {write}"))
    return Result()


def _noted_region(given: Given, progress: Progress) -> str:
    return str(_note(given, progress).get("region", ""))


def _note(given: Given, progress: Progress) -> Mapping[str, Any]:
    where = f"{NOTE} of the backup storage {given.settings.store.location}"
    try:
        content = object_storage.of(given, progress).read(NOTE)
    except object_storage.NoBucket:
        return {}
    value = read_json(content, where, KEPT) if content else {}
    return FORMAT.open(value, value.get(stored.FIELD), where) if value else {}
