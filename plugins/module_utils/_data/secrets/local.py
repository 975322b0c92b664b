# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The provider ``local``: the store in the cluster."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import SECRET
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import SecretSpec
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.stores import ENTRY, Store, Waiting


def open_store(given: Mapping[str, Any], _progress: Progress) -> Store:
    if not given["kubeconfig"]:
        return Waiting(Path(given["waiting_dir"]))
    return InCluster(Client.open(given["kubeconfig"]), given["namespace"])


@dataclass(frozen=True)
class InCluster(Store):
    client: Client
    namespace: str
    source: str = "local"

    def read(self) -> store.State:
        return store.read(self.client, namespace=self.namespace)

    def having(self, names: Collection[str]) -> set[str]:
        return {name for name, each in self.read().store.items() if name in names and ENTRY in each.data}

    def get(self, name: str) -> str | None:
        found = self.read().store.get(name)
        return found.data.get(ENTRY) if found else None

    def put(self, name: str, value: str, check_mode: bool) -> bool:
        changes = store.plan([SecretSpec(name, {ENTRY: value}, source=self.source)], (), "", self.read()).changes
        if not check_mode:
            store.write(self.client, changes)
        return bool(changes)

    def names(self) -> set[str]:
        return set(self.read().store)

    def remove(self, name: str, check_mode: bool) -> bool:
        there = name in self.names()
        if there and not check_mode:
            self.client.delete(SECRET, self.namespace, name)
        return there
