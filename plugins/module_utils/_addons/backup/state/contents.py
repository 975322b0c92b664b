# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of an environment: all that is neither the data of a target nor made again from the git repository."""

from __future__ import annotations

import base64
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, fields, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget, declared
from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import RELEASE, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import spec_store
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import shape, versions
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import cache, history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results

FORMAT = stored.Format("saved state of an environment")


@dataclass(frozen=True)
class State:
    """``secrets``: those of the secret store, and ``copies``: those that services mount; both as objects of Kubernetes.

    ``managed``: the secrets in AWS, each ``{text, tags}``, by name without the prefix. ``documents``: by ``<group>/<name>``; the group ``files`` has the
    CA and the roles' results. ``keys``: the files of signers, by setting.
    """

    secrets: Sequence[Object] = field(default=(), repr=False)
    copies: Sequence[Object] = field(default=(), repr=False)
    managed: Mapping[str, Mapping[str, Any]] = field(default_factory=dict, repr=False)
    documents: Mapping[str, bytes] = field(default_factory=dict, repr=False)
    keys: Mapping[str, bytes] = field(default_factory=dict, repr=False)
    revisions: Sequence[Revision] = ()

    def group(self, name: str) -> dict[str, bytes]:
        return {path.partition("/")[2]: content for path, content in sorted(self.documents.items()) if path.startswith(f"{name}/")}

    @property
    def results(self) -> Mapping[str, Mapping[str, Any]]:
        """The results by role."""
        return Results.among(cache.results_in(self.group(cache.GROUP))).by_role

    @property
    def targets(self) -> list[BackupTarget]:
        return [target for target in declared(self.results) if not target.dispensable]

    @property
    def registry(self) -> str:
        return str(self.results.get("registry", {}).get("host", ""))

    def mounted(self) -> dict[tuple[str, str], dict[str, bytes]]:
        """Return the entries of each Secret that services mount, by namespace and name."""
        entries = [{key: base64.b64decode(value) for key, value in each["data"].items()} for each in self.copies]
        return {(each["metadata"]["namespace"], each["metadata"]["name"]): data for each, data in zip(self.copies, entries, strict=True)}

    def encode(self) -> bytes:
        """Return equal bytes for equal states."""
        value = {
            **vars(self),
            **{name: {key: base64.b64encode(content).decode() for key, content in getattr(self, name).items()} for name in ("documents", "keys")},
            "revisions": list(map(_stored, self.revisions)),
        }
        return json.dumps({stored.FIELD: FORMAT.version, **value}, sort_keys=True).encode()

    @classmethod
    def decode(cls, content: bytes | str, where: str) -> State:
        value = read_json(content, where, RELEASE)
        value = FORMAT.open(value, value.pop(stored.FIELD), where)
        value |= {name: {key: base64.b64decode(text) for key, text in value[name].items()} for name in ("documents", "keys")}
        revisions = [Revision(**each | {"manifests": tuple(each["manifests"]), "changes": frozenset(each["changes"])}) for each in value["revisions"]]
        return cls(**value | {"revisions": revisions})


def _stored(revision: Revision) -> dict[str, Any]:
    """Leave out the verdict on its seals, which holds only for this cluster."""
    kept = {each.name: getattr(revision, each.name) for each in fields(revision) if each.compare}
    return kept | {"changes": sorted(revision.changes)}


def moved(state: State, registry: str) -> State:
    """Return the state for an environment whose registry has another address, as in another region or account. Signed records stay as they are."""
    if not state.registry or not registry or state.registry == registry:
        return state

    def move(text: str) -> str:
        return text.replace(f'"{state.registry}/', f'"{registry}/')

    revisions, shapes = [], dict[str, str]()
    for each in state.revisions:
        manifests = tuple(read_json(move(json.dumps(each.manifests)), "a release", RELEASE))
        shapes |= {shape(each.manifests, name): shape(manifests, name) for name in versions(manifests)}
        revisions.append(replace(each, manifests=manifests, digest=history.digest_of(manifests)))
    documents = dict(state.documents)
    for path in documents.keys() & {
        f"{spec_store.GROUP}/{spec_store.INDEX}",
        *(f"{cache.GROUP}/results/{role}_result.json" for role in ("image", "release")),
    }:
        text = move(documents[path].decode())
        for old, new in shapes.items():
            text = text.replace(f'"{old}"', f'"{new}"')
        documents[path] = text.encode()
    return replace(state, revisions=revisions, documents=documents)
