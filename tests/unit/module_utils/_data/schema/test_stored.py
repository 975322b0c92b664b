# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stored records, trails and plans keep opening, and a damaged one gives an error that a run can tell."""

from __future__ import annotations

import copy
import random
from contextlib import suppress
from typing import Any
from unittest import mock

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._data.schema import record
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.forecast import Trail, predict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import plan
from support import stored

STORED = stored.read("schema-1.json")


def test_the_record_gives_the_trail_that_was_signed() -> None:
    found = record.read(mock.Mock(get=lambda *_: STORED["record"]), "hello", "hello")
    trail = Trail.of(found, found.steps[-1].image)
    assert trail is not None
    assert trail.to_json() == STORED["signed"]


def test_the_trail_foretells_the_loss() -> None:
    trail = Trail.from_json(STORED["signed"])
    changes = predict(trail, trail.steps[0].image, {}).changes["hello-db"]
    assert [change.text() for change in changes] == ["drops articles.body", "adds articles.text"]


def test_a_plan_with_losses_keeps_its_hash() -> None:
    saved = plan.read(stored.STORED / "plan-3.json")
    assert plan.document(saved) == stored.read("plan-3.json")
    assert saved.plan.losses == ("hello-db/articles.body",)


def damage(value: Any, chance: random.Random) -> None:
    key = chance.choice(list(value) if isinstance(value, dict) else range(len(value)))
    if isinstance(value[key], dict | list) and value[key] and chance.random() < 0.8:
        damage(value[key], chance)
    else:
        value[key] = chance.choice([None, 1, True, "", "\x1b[2J", "view", [], [1], {}, {"kind": []}])


def test_a_damaged_trail_is_refused_or_harmless() -> None:
    for seed in range(300):
        damaged = copy.deepcopy(STORED["signed"])
        damage(damaged, random.Random(seed))
        with suppress(InvalidInput):
            foretold = predict(Trail.from_json(damaged), STORED["signed"]["steps"][0]["image"], {})
            assert all(change.text().isprintable() for own in foretold.changes.values() for change in own)
