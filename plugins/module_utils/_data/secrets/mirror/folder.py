# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The folder of an environment on a server that keeps secrets in versions. A new store is a subclass of ``Folder``."""

from __future__ import annotations

import json
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Literal

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.stores import PROVIDERS, load

INDEX = "_index"
"""The secrets that Slipway has written, each with its resource's id or "". So no run needs to list the folder, and a purge takes nothing of others."""
_TRIES = 8

Entries = Mapping[str, str]
Action = Literal["put", "forget", "undo"]


@dataclass(frozen=True)
class Secret:
    """The newest version of a secret; 0 if it never had one. ``gone``: "deleted" or "destroyed" if that version can't be read."""

    version: int = 0
    data: Mapping[str, Any] = field(default_factory=dict, repr=False)
    gone: str = ""

    @cached_property
    def entries(self) -> dict[str, str]:
        """Vault's web page also stores numbers and objects."""
        return {key: value if isinstance(value, str) else json.dumps(value) for key, value in self.data.items() if value is not None}

    def has(self, entries: Entries) -> bool:
        return entries.items() <= self.entries.items()


class Folder(ABC):
    """``provider``: its name in the table. ``server``: for messages. A subclass takes the result of its ``read``."""

    def __init__(self, provider: str, server: str) -> None:
        self.provider, self.server, self.product = provider, server, PROVIDERS[provider].title

    @abstractmethod
    def title(self, name: str) -> str:
        """Return the path of a secret, for messages."""

    @abstractmethod
    def advice(self, action: Action, name: str, version: int = 0) -> str:
        """Return the command by which a person sets a secret, deletes all its versions, or goes back to ``version``."""

    @abstractmethod
    def read(self, name: str, also_gone: bool = False) -> Secret:
        """Raise ``Conflict`` for a deleted version, unless the caller will replace it."""

    @abstractmethod
    def write(self, name: str, data: Mapping[str, Any], seen: int) -> int:
        """Return the new version, or 0 if the secret is no longer in the version ``seen``."""

    @abstractmethod
    def delete(self, name: str, for_good: bool) -> None:
        """Delete the newest version, which can be undone, or all versions."""

    def update(self, name: str, seen: Secret, wanted: Callable[[Secret], Entries]) -> Secret:
        """Give a secret the entries that ``wanted`` computes from it, and keep its others. If somebody wrote since ``seen``, begin again with that."""
        for _ in range(_TRIES):
            entries = wanted(seen)
            if seen.has(entries):
                return seen
            data = {**seen.data, **{key: value for key, value in entries.items() if not seen.has({key: value})}}
            if version := self.write(name, data, seen.version):
                return Secret(version, data)
            seen = self.read(name, bool(seen.gone))
        raise Busy(f"{self.title(name)} in {self.server} keeps changing: find out who else writes it, and repeat this command")

    def note(self, ids: Entries) -> None:
        """Add names to the index. That comes before their values, so that an interrupted run leaves none that it lacks."""
        if ids:
            self.update(INDEX, self.read(INDEX), lambda index: {name: id_ or index.entries.get(name, "") for name, id_ in ids.items()})


def open_folder(provider: str, settings: Mapping[str, Any], default_path: str) -> Folder:
    """``settings``: the value of ``secrets_<provider>``."""
    row = PROVIDERS.get(provider)
    if row is None or not row.mirrored:
        raise InvalidInput(f"provider: write {' or '.join(name for name, each in PROVIDERS.items() if each.mirrored)}")
    folder: Folder = load(row.folder)(load(row.settings).read(settings, default_path))
    return folder
