# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The choice of history and state, and the states that may expire."""

from __future__ import annotations

import random
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import point_in_time
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.notes import SECRETS, Notes
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.choose import RecoveryCatalog, source
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.saved import Snapshot, expired, holding
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound

MONDAY = datetime(2020, 1, 6, tzinfo=UTC)
DAYS = {"h1": [0, 2], "h2": [5, 6], "h3": []}


def day(number: float) -> datetime:
    return MONDAY + timedelta(days=number)


def states(history: str) -> list[Snapshot]:
    return [Snapshot(f"s{each}", "state", day(each), "", "launch" if each == 2 else "") for each in DAYS[history]]


def chosen(current: str = "", history: str = "", to: point_in_time.RecoveryTarget = point_in_time.LATEST, lost: Any = (), **notes: Any) -> Any:
    found = source(RecoveryCatalog(list(DAYS), current, states, Notes(current, **notes), current in ("", "h3"), lost), history, to)
    return found and (found.history, found.snapshot.id, found.only, found.over)


def test_each_situation_has_its_source() -> None:
    assert chosen() == chosen("h3") == ("h2", "s6", None, True), "a history without a state is that of a run that did not end"
    assert chosen("h2") == ("h1", "s2", None, True), "after an empty start"
    assert chosen("h2", rebuilt=True) is chosen("h1") is None
    assert chosen("h2", lost=["shop-db"]) == ("h2", "s6", ["shop-db"], False)
    assert chosen("h2", earlier="h1", emptied=["shop-db"]) == ("h1", "s2", ["shop-db"], False)
    assert chosen("h2", earlier="h1", emptied=[SECRETS]) == ("h1", "s2", [SECRETS], True)
    assert chosen("h2", to=day(5.5)) == ("h2", "s5", None, True)
    assert chosen(to=day(1)) == ("h1", "s0", None, True)
    assert chosen(to="launch") == chosen(history="h1") == ("h1", "s2", None, True)


def test_a_source_that_the_store_lacks_is_refused() -> None:
    with pytest.raises(InvalidInput, match="outside the kept range of the backup chain h2, which begins after 2020-01-11T00:00:00Z"):
        chosen(history="h2", to=day(1))
    with pytest.raises(InvalidInput, match=r"no restore point lunch of the whole environment; its newest restore points are launch"):
        chosen(to="lunch")
    with pytest.raises(NotFound, match="the backup chain h3 has no saved secrets"):
        chosen(history="h3")


def test_expiry_keeps_the_state_of_each_moment_in_the_kept_range() -> None:
    chance = random.Random(2)
    for _ in range(200):
        all_ = [Snapshot(str(each), "state", day(each), "") for each in sorted(chance.sample(range(60), chance.randint(1, 8)))]
        limit = chance.uniform(0, 90)
        left = [each for each in all_ if each not in expired(all_, day(limit))]
        assert all_[-1] in left
        assert sum(each.at < day(limit) for each in left) <= 1
        assert all(holding(left, day(moment)) == holding(all_, day(moment)) for moment in (limit, chance.uniform(limit, 99)))
