# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``Store`` of every provider with a ``Folder``."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from functools import cached_property
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.local import InCluster
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.mirror import ensure, former
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.mirror.folder import INDEX, open_folder
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.stores import ENTRY, Saved, Store


class Mirrored(Store):
    """Until the role ``secrets`` has moved a value to the folder, it is found where it was."""

    def __init__(self, given: Mapping[str, Any], progress: Progress) -> None:
        self.given, self.progress = given, progress
        self.folder = open_folder(given["provider"], given.get("settings") or given.get("vault", {}), given["prefix"])

    def having(self, names: Collection[str]) -> set[str]:
        return {name for name in names if self.get(name)}

    def get(self, name: str) -> str | None:
        return self.folder.read(name).entries.get(ENTRY) or self._former.get(name, former.Former()).entries.get(ENTRY)

    def put(self, name: str, value: str, check_mode: bool) -> bool:
        changed = ensure.put(self.folder, name, {ENTRY: value}, "", check_mode)
        return bool(self._mirror and self._mirror.put(name, value, check_mode)) or changed

    def names(self) -> set[str]:
        return {*self.folder.read(INDEX).entries, *self._former}

    def remove(self, name: str, check_mode: bool) -> bool:
        """Write an empty version, since a deleted one is taken for an accident, and stops every run."""
        if name in self._former and not self._former[name].in_cluster:
            move = f"from Secrets Manager to {self.folder.product}"
            raise Conflict(f"the secret {name} has yet to move {move}: run `site.yml` first")
        there = bool(self.folder.read(name).entries.get(ENTRY)) and ensure.put(self.folder, name, {ENTRY: ""}, "", check_mode)
        return bool(self._mirror and self._mirror.remove(name, check_mode)) or there

    def put_back(self, saved: Saved, over: bool) -> Iterable[str]:
        return ensure.put_back(self.folder, former.in_backup(saved, self.folder), over)

    @cached_property
    def _mirror(self) -> InCluster | None:
        if not self.given["kubeconfig"]:
            return None
        return InCluster(Client.open(self.given["kubeconfig"]), self.given["namespace"], self.folder.provider)

    @cached_property
    def _former(self) -> dict[str, former.Former]:
        stored = self._mirror.read().store if self._mirror else {}
        return former.find(stored, self.given.get("former") or {}, self.folder, self.progress)
