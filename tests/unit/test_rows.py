# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each row of a big table gets onto the cluster in some run, and a seed repeats a run."""

import pytest
from support.rows import few


def test_the_seed_chooses_the_rows(monkeypatch):
    monkeypatch.delenv("TEST_ROWS", raising=False)
    seen = set()
    for seed in range(60):
        monkeypatch.setenv("TEST_ORDER", str(seed))
        chosen = few(range(20), 3)
        assert (len(set(chosen)), few(range(20), 3)) == (3, chosen)
        seen.update(chosen)
    assert seen == set(range(20))


def test_a_person_can_ask_for_all_rows(monkeypatch):
    monkeypatch.setenv("TEST_ROWS", "all")
    assert few("abc", 1) == ["a", "b", "c"]
    monkeypatch.setenv("TEST_ROWS", "5")
    with pytest.raises(ValueError, match="write all"):
        few("abc", 1)
