# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Many tests have a wait as their only assertion, so a wait must be able to fail."""

import random

import pytest
from support import waiting


@pytest.fixture
def pauses(monkeypatch):
    made = []
    monkeypatch.setattr(waiting, "sleep", made.append)
    monkeypatch.setattr(waiting, "monotonic", lambda: sum(made))
    return made


def test_a_wait_ends_soon_after_its_condition_holds(pauses):
    for chance in map(random.Random, range(50)):
        pauses.clear()
        moment = 10 ** chance.uniform(-2, 2.5)
        ended = waiting.until(lambda moment=moment: sum(pauses) >= moment and sum(pauses), 600)
        assert moment <= ended <= moment * 1.05 + waiting.SHORTEST


def test_a_wait_fails_at_its_limit_with_the_last_answer(pauses):
    with pytest.raises(AssertionError, match=r"not within 30 s, .* \[\]: a pod runs"):
        waiting.until(list, 30, "a pod runs")
    assert 30 <= sum(pauses) <= 30 + waiting.LONGEST


def test_only_the_named_errors_mean_not_yet(pauses):
    with pytest.raises(KeyError):
        waiting.until({}.popitem, despite=(OSError,))
    with pytest.raises(AssertionError, match=r"KeyError.*: the log"):
        waiting.until({}.popitem, what=lambda: "the log", despite=(KeyError,))
