# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The notes in the cluster that tell whether its data is still the saved one, and how far a rebuild has come."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

GROUP, _NAME = "rebuild", "notes"
FORMAT = stored.Format("notes on the saved state")
SECRETS, RELEASES = "the secrets", "the history of releases"
"""These can be lost like targets. No target has a space in its name."""


@dataclass(frozen=True)
class Plan:
    """A rebuild from the state ``snapshot`` of a history. ``to``: a moment, the name of a point, or latest. ``asked``: the variables of its command.

    ``parts``: the targets, by name. ``server``: those of them that return with their whole server, before it starts.
    ``recovers``: the role of that server must fill its volume, unless that has data. ``over``: the saved secrets and
    records replace those that exist. ``fresh``: the cluster had no data. ``swap``: the name of the swap for the other
    targets. ``keeps``: some of those had data before, which stays as a copy. ``restored``: all data is back. ``early``:
    the name of the swap for the targets whose copies were made before any service stopped.
    """

    history: str
    snapshot: str
    to: str
    asked: Mapping[str, str]
    parts: Sequence[str] = ()
    server: Sequence[str] = ()
    recovers: bool = False
    over: bool = False
    fresh: bool = False
    keeps: bool = True
    swap: str = ""
    early: str = ""
    restored: bool = False


@dataclass(frozen=True)
class Notes:
    """``holders``: by name, the identity of each claim, namespace or server that had data when the state was last saved into ``history``.

    ``emptied``: the data that was lost when its history ``earlier`` ended. ``rebuilt``: a rebuild has ended, so its repetition takes no earlier history.
    """

    history: str = ""
    holders: Mapping[str, str] = field(default_factory=dict)
    earlier: str = ""
    emptied: Sequence[str] = ()
    rebuilt: bool = False
    plan: Plan | None = None

    @property
    def unfinished(self) -> bool:
        """Whether a rebuild has begun, and some data may still be missing."""
        return bool(self.plan and not self.plan.restored)


def read(cluster: Store | None) -> Notes:
    found, where = cluster.get(GROUP, _NAME) if cluster else None, f"the document {GROUP}/{_NAME}"
    if found is None:
        return Notes()
    value = read_json(found.content, where, KEPT)
    value = FORMAT.open(value, value.pop(stored.FIELD), where)
    return Notes(**value | {"plan": value["plan"] and Plan(**value["plan"])})


def write(cluster: Store, notes: Notes) -> Notes:
    cluster.write(GROUP, _NAME, json.dumps({stored.FIELD: FORMAT.version, **asdict(notes)}, sort_keys=True).encode(), cluster.get(GROUP, _NAME))
    return notes
