# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the record of an environment's sleep in its cluster. It is written before anything stops, so any machine can finish or undo an interrupted run."""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._base import stored
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Span
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

GROUP, _NAME = "sleep", "night"
FORMAT = stored.Format("record of a sleep")
AWAKE, FALLING, ASLEEP, WAKING = "awake", "falling asleep", "asleep", "waking"
MARKER = "slipway-asleep"
"""A Deployment without pods, which exists while the environment sleeps. Every source of metrics reports Deployments, so alerts and pages can ask for it."""


@dataclass(frozen=True)
class Switch:
    """An object that the sleep turns down in its ``turn``. ``awake`` and ``asleep``: its pods; for an object without any, 1 if it works and 0 if it pauses."""

    turn: str
    api_version: str
    kind: str
    namespace: str
    name: str
    awake: int = 1
    asleep: int = 0

    def __str__(self) -> str:
        return f"{self.kind} {self.namespace}/{self.name}"


@dataclass(frozen=True)
class Night:
    """Times are RFC 3339. ``alarms``: those that the sleep has muted. ``images``: those of the services. ``earlier``: begin and end of the last nights."""

    phase: str = AWAKE
    since: str = ""
    by: str = ""
    switches: tuple[Switch, ...] = ()
    alarms: tuple[str, ...] = ()
    images: tuple[str, ...] = ()
    earlier: tuple[tuple[str, str], ...] = ()

    @property
    def told(self) -> str:
        """The state for people; empty if the environment is awake."""
        if self.phase == AWAKE:
            return ""
        return f"asleep since {self.since}, by {self.by}" + ("" if self.phase == ASLEEP else f" (it has not finished {self.phase})")

    def spans(self, now: datetime) -> list[Span]:
        """Return the last nights, oldest first. One that has not ended lasts until ``now``."""
        ended = [(datetime.fromisoformat(begin), datetime.fromisoformat(end)) for begin, end in self.earlier]
        return ended if self.phase == AWAKE else [*ended, (datetime.fromisoformat(self.since), now)]


def read(store: Store | None) -> Night:
    found = store.get(GROUP, _NAME) if store else None
    return parse(found.content) if found else Night()


def parse(content: bytes) -> Night:
    where = f"the document {GROUP}/{_NAME}"
    value = read_json(content, where, KEPT)
    try:
        value = FORMAT.open(value, value.pop(stored.FIELD, None), where)
        switches, earlier = tuple(Switch(**each) for each in value["switches"]), tuple((begin, end) for begin, end in value["earlier"])
        return Night(value["phase"], value["since"], value["by"], switches, tuple(value["alarms"]), tuple(value["images"]), earlier)
    except (AttributeError, KeyError, TypeError, ValueError):
        raise Conflict(f"{where} is damaged: delete its Secret (label slipway.platform/document-group={GROUP}), and run `site.yml`") from None


def write(store: Store, night: Night) -> Night:
    store.write(GROUP, _NAME, json.dumps({stored.FIELD: FORMAT.version, **asdict(night)}).encode(), store.get(GROUP, _NAME))
    return night
