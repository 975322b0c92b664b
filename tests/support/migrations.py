# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A model of what migrations have done to a service's data, and the smallest Job of one."""

from __future__ import annotations

from collections.abc import Callable, Hashable
from typing import Any


def job(number: int, files: str = "", service: str = "shop") -> dict[str, Any]:
    labels = {"app.kubernetes.io/name": service, "app.kubernetes.io/component": "migration", "applyset.kubernetes.io/part-of": "set"}
    template = {"metadata": {"annotations": {"slipway.platform/migration-inputs": files} if files else {}}}
    return {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": f"{service}-migrate-{number:08x}", "labels": labels}, "spec": {"template": template}}


class Data:
    """Keeps every event since the data was last replaced. ``work``: what a version's migration does; versions with the same files do the same."""

    def __init__(self, work: Callable[[Any], Hashable] = lambda key: key) -> None:
        self._work = work
        self._events: list[tuple[str, Hashable]] = []

    def start(self, key: Hashable, forced: bool = False) -> None:
        self._events.append(("forced" if forced else "started", key))

    def complete(self, key: Hashable) -> None:
        self._events.append(("completed", key))

    def prove(self, key: Hashable) -> None:
        """Another version has done the work of this one."""
        if not self.has(key):
            self.complete(key)

    def has_alike(self, key: Hashable) -> bool:
        return any(event == "completed" and self._work(other) == self._work(key) for event, other in self._events)

    def replace(self) -> None:
        self._events = []

    def has(self, key: Hashable) -> bool:
        return ("completed", key) in self._events

    def outrun(self, key: Hashable) -> bool:
        """Tell whether a migration has completed, and another one has started since. A forced one may have undone it, so then that is unknown."""
        since = self._events[::-1][: self._events[::-1].index(("completed", key))] if self.has(key) else []
        others = {event for event, other in since if self._work(other) != self._work(key)}
        return bool(others) and "forced" not in others
