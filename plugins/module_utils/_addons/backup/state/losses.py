# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell which data an environment has lost since its state was last saved. Only the cluster is asked, and AWS for RDS."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.exchange import SWAPPED
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.notes import RELEASES, SECRETS, Notes
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import server
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.cluster_access import ClusterAccess
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget, Kept
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CLAIM, DEPLOYMENT, NAMESPACE, POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import OURS
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store as secrets
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import BINDING
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds import read
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history

_ANY = "any"
"""The identity of a holder that a restore has put in place."""


def is_empty(place: ClusterAccess, notes: Notes) -> bool:
    """Tell whether the environment has never held data in this cluster. Results say nothing: this machine may have kept them from another cluster."""
    if place.cluster is None:
        return True
    client, namespace = place.cluster.client, place.backend.services_namespace
    if notes.history or history.names(client, namespace) or client.find(DEPLOYMENT, namespace, OURS):
        return False
    return not any(each.type.startswith(BINDING) for each in secrets.read(client, namespace=place.option["store_namespace"]).store.values())


def holders(place: ClusterAccess, client: Client) -> dict[str, str]:
    """Return the identity of the claim, namespace or server that holds each piece of data now; "" if there is none."""
    namespaces = {SECRETS: place.option["store_namespace"], RELEASES: place.backend.services_namespace}
    found = {name: _identity(client.get(NAMESPACE, None, namespace)) for name, namespace in namespaces.items()}
    servers: dict[tuple[str, str, str], str] = {}
    for target in place.targets:
        key = (target.kind, target.namespace, target.claim)
        servers[key] = found[target.name] = servers[key] if key in servers else _holder(place, client, target)
    return found


def exists(place: ClusterAccess, target: BackupTarget) -> bool:
    """Tell whether a target has a holder, which may have outlived all else of its environment."""
    if target.kind == "rds":
        return bool(place.rds_name) and has_instance(place)
    return bool(place.cluster and _holder(place, place.cluster.client, target))


def _holder(place: ClusterAccess, client: Client, target: BackupTarget) -> str:
    if target.kind == "rds":  # a restore replaces the instance, and keeps its name
        return _ANY if has_instance(place) else ""
    if target.kind == "postgres" and lacks_server(client, target):
        return ""
    claim = client.get(CLAIM, target.namespace, target.claim)
    return _ANY if claim and _identity(claim) and SWAPPED in (claim["metadata"].get("annotations") or {}) else _identity(claim)


def _identity(holder: Object | None) -> str:
    return holder["metadata"]["uid"] if holder and not holder["metadata"].get("deletionTimestamp") else ""


def has_instance(place: ClusterAccess) -> bool:
    return read.instance(place.aws, place.rds_name) is not None


def lacks_server(client: Client, target: BackupTarget) -> bool:
    """Tell whether the volume of PostgreSQL is missing or empty. The role's result may be missing, too."""
    return not _identity(client.get(CLAIM, target.namespace, target.claim)) or server.refused(client.get(POD, target.namespace, server.POD))


def before(client: Client, target: BackupTarget, kept: Kept) -> Kept:
    """Return the points of a lost claim. A StatefulSet makes a new one at once, and the CronJob may have saved that since."""
    claim = client.get(CLAIM, target.namespace, target.claim) if target.claim and not kept.span else None
    made = claim["metadata"].get("creationTimestamp") if claim and _identity(claim) else None
    earlier = [point for point in kept.points if made and point.at < datetime.fromisoformat(made)]
    return Kept(earlier) if earlier else kept


def lost(before: Mapping[str, str], now: Mapping[str, str]) -> list[str]:
    """Return the data whose holder is gone, or was made anew. Data that the roles no longer declare was removed on purpose."""
    return [name for name, holder in now.items() if before.get(name) and holder not in (before[name], _ANY)]
