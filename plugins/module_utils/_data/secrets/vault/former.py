# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The values that an environment had before it moved to Vault: in the store in its cluster, or in AWS Secrets Manager."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.variable import known
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import Unreadable, read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Kind
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import object_name
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.aws import read
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import BINDING, NAME, SET, STORE, Delivery, Stored, from_object
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.resources import ID
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.vault.kv import Entries, Secret

VAULT = "vault"
"""Value of the label ``STORE`` on a secret in the cluster that only mirrors one in Vault."""
_FORMER = {"type": "dict", "options": {name: {"type": "str"} for name in ("prefix", "region", "profile")} | {"names": {"type": "list", "elements": "str"}}}
_EXTERNAL_SECRET = Kind("external-secrets.io", "v1", "ExternalSecret", "externalsecrets", True)


@dataclass(frozen=True)
class Former:
    """A secret outside of Vault. ``place``: for messages. ``discard``: the command that gives its value up; empty for a mirror, over which Vault wins."""

    entries: Entries = field(default_factory=dict, repr=False)
    id: str = ""
    place: str = ""
    discard: str = ""
    in_cluster: bool = True

    @property
    def moves_unasked(self) -> bool:
        """Whether it moves although no service asks for it now. Other roles keep secrets in the cluster, too, but none with just a ``value``."""
        return bool(self.discard) and (not self.in_cluster or self.entries.keys() == {"value"})


def find(stored: Mapping[str, Stored], aws: Mapping[str, Any], progress: Progress) -> dict[str, Former]:
    """Return the secrets by name. ``aws``: the option ``former``; empty unless Secrets Manager kept them until now."""
    found = in_cluster(stored)
    moved = {name for name, each in found.items() if not each.discard}
    return found | {name: each for name, each in (_in_aws(aws, progress) if aws else {}).items() if name not in moved}


def in_cluster(stored: Mapping[str, Stored]) -> dict[str, Former]:
    def discard(each: Stored) -> str:
        return "" if each.labels.get(STORE) == VAULT else f"kubectl delete secret --namespace {each.namespace} {each.name}"

    others = [each for each in stored.values() if not each.type.startswith(BINDING)]
    return {each.name: Former(each.data, each.labels.get(ID, ""), "the cluster's store", discard(each)) for each in others}


def _in_aws(option: Mapping[str, Any], progress: Progress) -> dict[str, Former]:
    given = known(option, _FORMER, "former")
    if not given["prefix"]:
        raise InvalidInput("former.prefix: write the prefix of the names in Secrets Manager, such as slipway/prod")
    aws, prefix = Aws(Access(given["region"], given["profile"]), progress), f"{given['prefix']}/"
    found = read.below(aws, prefix, given["names"])
    if lacking := sorted(set(given["names"]) - found.keys()):
        raise Conflict(
            f"the secrets are to move from Secrets Manager to Vault, but {aws.region} has no value of {', '.join(prefix + name for name in lacking)}: "
            "restore them, and keep aws_region and aws_profile until the move is done"
        )
    return {name: of_aws(name, each.text or "", each.tags, prefix) for name, each in found.items() if not object_name(name)}


def of_aws(name: str, text: str, tags: Mapping[str, str], prefix: str) -> Former:
    """Convert a secret of Secrets Manager, where its name and the id in its tag begin with ``prefix``."""
    try:
        data = read_json(text, "a secret")
    except Unreadable:
        data = None
    entries = Secret(data=data if isinstance(data, dict) else {"value": text}).entries
    discard = f"aws secretsmanager put-secret-value --secret-id {prefix}{name} --secret-string file://<the entries in Vault>"
    return Former(entries, tags.get(ID, "").removeprefix(prefix), "Secrets Manager", discard, in_cluster=False)


def operators_copies(client: Client, deliveries: Sequence[Delivery], state: store.State) -> dict[tuple[str, str], Stored]:
    """Return the copies that the External Secrets Operator has delivered. They have no resource version, since letting them go changes it."""
    found = client.map(lambda key: client.get(store.SECRET, *key), sorted({each.key for each in deliveries} - state.copies.keys()))
    theirs = [each for each in map(from_object, filter(None, found)) if NAME in each.labels and SET not in each.labels]
    return {(each.namespace, each.name): replace(each, resource_version="") for each in theirs}


def let_go(client: Client, copies: Iterable[tuple[str, str]]) -> None:
    """Delete the ExternalSecrets of these copies, and keep the copies, which pods use."""
    for namespace, name in copies:
        with suppress(NotFound):
            client.request("DELETE", _EXTERNAL_SECRET.path(namespace, name), body={"propagationPolicy": "Orphan"}, what=f"ExternalSecret {name}")
