# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record the settings that provisioning has applied, with author and time, and compare the wanted ones with them."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Document, Store

FORMAT = stored.Format("applied settings")
GROUP, _NAME = "settings", "applied"
_RUNS_KEPT = 50
_UNKNOWN = "no run has recorded its settings yet, so all count as new"

Settings = Mapping[str, Mapping[str, str]]
"""Texts by name, for each role: the result of the lookup ``infrastructure``."""


@dataclass(frozen=True)
class Result:
    """``change``: the lines that differ from the settings before. ``runs``: ``{author, time, change}`` of the latest runs with a change, oldest first."""

    change: list[str]
    runs: list[dict[str, Any]]

    @property
    def changed(self) -> bool:
        return bool(self.change)


def pending(store: Store | None, wanted: Settings) -> list[str]:
    """Return the change that provisioning would make, as lines with + and -."""
    document = store.get(GROUP, _NAME) if store else None
    return [*([] if document else [_UNKNOWN]), *_change(_open(document)["settings"], wanted)]


def record(store: Store | None, applied: Settings, author: str, now: datetime, check_mode: bool) -> Result:
    """Replace the settings of the given roles. Those of other roles stay."""
    document = store.get(GROUP, _NAME) if store else None
    before = _open(document)
    change = _change(before["settings"], applied)
    runs = [*before["runs"], {"author": author, "time": stamp(now), "change": change}][-_RUNS_KEPT:] if change else before["runs"]
    if change and store and not check_mode:
        value = {stored.FIELD: FORMAT.version, "settings": {**before["settings"], **applied}, "runs": runs}
        store.write(GROUP, _NAME, json.dumps(value, indent=1, sort_keys=True).encode(), document)
    return Result(change, runs)


def _open(document: Document | None) -> Any:
    if document is None:
        return {"settings": {}, "runs": []}
    where = f"the document {GROUP}/{_NAME}"
    value = read_json(document.content, where, KEPT)
    return FORMAT.open(value, value.get(stored.FIELD), where)


def _change(before: Settings, after: Settings) -> list[str]:
    lines = []
    for part in sorted(after):
        old, new = before.get(part, {}), after[part]
        for name in sorted(name for name in {*old, *new} if old.get(name) != new.get(name)):
            lines += [f"{sign} {name}: {side[name]}" for sign, side in (("-", old), ("+", new)) if name in side]
    return lines
