# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The values that an environment had before it moved to a folder: in its cluster, or in AWS Secrets Manager."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.variable import known
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import Unreadable, read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SECRET, Kind
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import object_name
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws import store as in_aws
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.mirror.folder import Entries, Folder, Secret
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import BINDING, NAME, SET, STORE, Delivery, Stored, from_object
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.resources import ID
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.stores import Saved

_FORMER = {"type": "dict", "options": {name: {"type": "str"} for name in ("prefix", "region", "profile")} | {"names": {"type": "list", "elements": "str"}}}
_EXTERNAL_SECRET = Kind("external-secrets.io", "v1", "ExternalSecret", "externalsecrets", True)


@dataclass(frozen=True)
class Former:
    """A secret outside of the folder. ``place``: for messages.

    ``discard``: the command that gives its value up; empty for a mirror, over which the folder wins.
    """

    entries: Entries = field(default_factory=dict, repr=False)
    id: str = ""
    place: str = ""
    discard: str = ""
    in_cluster: bool = True

    @property
    def moves_unasked(self) -> bool:
        """Whether it moves although no service asks for it now. Other roles keep secrets in the cluster, too, but none with just a ``value``."""
        return bool(self.discard) and (not self.in_cluster or self.entries.keys() == {"value"})


def find(stored: Mapping[str, Stored], aws: Mapping[str, Any], folder: Folder, progress: Progress) -> dict[str, Former]:
    """Return the secrets by name. ``aws``: the option ``former``; empty unless Secrets Manager kept them until now."""
    found = in_cluster(stored, folder)
    moved = {name for name, each in found.items() if not each.discard}
    managed = _in_aws(aws, folder, progress) if aws else {}
    return found | {name: each for name, each in managed.items() if name not in moved}


def in_backup(saved: Saved, folder: Folder) -> dict[str, Former]:
    """Return the saved mirrors of the folder's secrets, or the secrets from before the move to it."""
    stored = in_cluster({each.name: each for each in map(from_object, saved.in_cluster)}, folder)
    own = {name: old for name, old in stored.items() if not old.discard or old.moves_unasked or name in saved.asked}
    return own | _of_aws(saved.exported, saved.prefix, folder)


def in_cluster(stored: Mapping[str, Stored], folder: Folder) -> dict[str, Former]:
    def discard(each: Stored) -> str:
        is_mirror = each.labels.get(STORE) == folder.provider
        return "" if is_mirror else f"kubectl delete secret --namespace {each.namespace} {each.name}"

    others = [each for each in stored.values() if not each.type.startswith(BINDING)]
    return {each.name: Former(each.data, each.labels.get(ID, ""), "the cluster's store", discard(each)) for each in others}


def _in_aws(option: Mapping[str, Any], folder: Folder, progress: Progress) -> dict[str, Former]:
    given = known(option, _FORMER, "former")
    if not given["prefix"]:
        raise InvalidInput("former.prefix: write the prefix of the names in Secrets Manager, such as slipway/prod")
    manager, prefix = in_aws.open_store(given, progress), f"{given['prefix']}/"
    found = manager.export(given["names"])
    if lacking := ", ".join(prefix + name for name in sorted(set(given["names"]) - found.keys())):
        raise Conflict(
            f"the secrets are to move from Secrets Manager to {folder.product}, but {manager.aws.region} has no value "
            f"of {lacking}: restore them, and keep aws_region and aws_profile until the move is done"
        )
    return _of_aws(found, prefix, folder)


def _of_aws(exported: Mapping[str, Mapping[str, Any]], prefix: str, folder: Folder) -> dict[str, Former]:
    """Convert secrets of Secrets Manager, where their names and the ids in their tags begin with ``prefix``."""

    def convert(name: str, text: str, tags: Mapping[str, str]) -> Former:
        try:
            data = read_json(text, "a secret")
        except Unreadable:
            data = None
        entries = Secret(data=data if isinstance(data, dict) else {"value": text}).entries
        file = f"file://<the entries in {folder.product}>"
        discard = f"aws secretsmanager put-secret-value --secret-id {prefix}{name} --secret-string {file}"
        return Former(entries, tags.get(ID, "").removeprefix(prefix), "Secrets Manager", discard, in_cluster=False)

    return {name: convert(name, each["text"], each["tags"]) for name, each in exported.items() if not object_name(name)}


def operators_copies(client: Client, deliveries: Sequence[Delivery], state: store.State) -> dict[tuple[str, str], Stored]:
    """Return the copies that the External Secrets Operator has delivered. They have no resource version, since letting them go changes it."""
    found = client.map(lambda key: client.get(SECRET, *key), sorted({each.key for each in deliveries} - state.copies.keys()))
    theirs = [each for each in map(from_object, filter(None, found)) if NAME in each.labels and SET not in each.labels]
    return {(each.namespace, each.name): replace(each, resource_version="") for each in theirs}


def let_go(client: Client, copies: Iterable[tuple[str, str]]) -> None:
    """Delete the ExternalSecrets of these copies, and keep the copies, which pods use."""
    for namespace, name in copies:
        with suppress(NotFound):
            client.request("DELETE", _EXTERNAL_SECRET.path(namespace, name), body={"propagationPolicy": "Orphan"}, what=f"ExternalSecret {name}")
