# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.document import suggest
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean, distance, nearest


@pytest.mark.parametrize(
    ("left", "right", "edits"),
    [
        ("", "", 0),
        ("a", "", 1),
        ("", "abc", 3),
        ("abc", "abc", 0),
        ("abc", "abd", 1),
        ("abc", "acb", 1),
        ("variabels", "variables", 1),
        ("kitten", "sitting", 3),
    ],
)
def test_distance(left: str, right: str, edits: int) -> None:
    assert distance(left, right) == distance(right, left) == edits


KEYS = ["image", "command", "args", "variables", "files", "volumes", "resources", "livenessProbe", "readinessProbe"]


@pytest.mark.parametrize(
    ("word", "expected"),
    [
        ("variabels", "variables"),
        ("variable", "variables"),
        ("Variables", "variables"),
        ("liveness_probe", "livenessProbe"),
        ("readiness-probe", "readinessProbe"),
        ("readynessProbe", "readinessProbe"),
        ("arg", "args"),
        ("ressources", "resources"),
        ("env", None),
        ("x", None),
    ],
)
def test_nearest(word: str, expected: str | None) -> None:
    assert nearest(word, KEYS) == expected


def test_nearest_of_two_is_the_same_every_time() -> None:
    assert nearest("ab", ["ac", "aa"]) == nearest("ab", ["aa", "ac"]) == "aa"


def test_nothing_near_lists_all() -> None:
    assert did_you_mean("zzz", ["b", "a"]) == "known here: a, b"
    assert did_you_mean("zzz", []) == ""


def test_thousands_of_names_are_not_all_compared(monkeypatch: pytest.MonkeyPatch) -> None:
    compared: list[str] = []
    monkeypatch.setattr(suggest, "distance", lambda left, right: compared.append(right) or distance(left, right))
    assert nearest("queue-0717x", [f"queue-{number:04}" for number in range(5000)]) == "queue-0717"
    assert nearest("x" * 100_000, ["x" * 100_001]) is None
    assert len(compared) < 100


def test_a_slip_is_found_among_hundreds_that_begin_and_end_alike() -> None:
    others = [f"europe/{first}{second}xxin" for first in "abcdefghijklm" for second in "abcdefghijklm"]
    for names in ([*others, "europe/berlin"], ["europe/berlin", *others]):
        assert nearest("europe/berlim", names) == "europe/berlin"


def test_a_long_list_is_cut() -> None:
    assert did_you_mean("zzz", [f"name-{number:04}" for number in range(1000)]).endswith("name-0049 and 950 more")
