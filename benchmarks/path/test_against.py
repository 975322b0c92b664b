# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test the comparison of two commits, with stand-ins for their clones."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, field
from itertools import combinations
from pathlib import Path
from types import SimpleNamespace

import pytest

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from path import against, usage, walk
from path.figures import Figure
from path.walk import Failed, Made, Moment


@dataclass
class Clone:
    """Each command takes ``seconds``, apart from the soak."""

    seconds: float
    fails: str = ""
    commands: list[str] = field(default_factory=list)

    def run(self, *argv: str, ends: int = 0) -> Made:
        self.commands.append(" ".join(argv))
        if self.fails in argv:
            raise Failed(f"{self.fails} failed:\nits output")
        soak = walk.SOAK if argv == walk.SHIP and not ends else 0
        return Made([Moment("", self.seconds + soak, 0)], [])

    def changed_variable(self) -> object:
        return nullcontext(lambda: True)


@pytest.fixture
def clones(monkeypatch: pytest.MonkeyPatch) -> dict[str, Clone]:
    found = {"earlier": Clone(100), "HEAD": Clone(55)}

    @contextmanager
    def clone(_cold: bool, commit: str) -> Iterator[Clone]:
        monkeypatch.setattr(usage, "idle_minute", lambda: found[commit].seconds)
        yield found[commit]

    monkeypatch.setattr(against, "clone", clone)
    monkeypatch.setattr(against, "tell", print)
    monkeypatch.setattr(against, "_resolved", str)
    monkeypatch.setattr(against, "time", SimpleNamespace(sleep=lambda _: None))
    return found


def compared(*chosen: str, warm: bool = False) -> Iterator[Figure]:
    return against.compare("earlier", chosen, warm, SimpleNamespace(take=lambda: None))


@pytest.mark.usefixtures("clones")
def test_each_measure_is_judged_by_its_goal() -> None:
    figures = list(compared(*against.MEASURES))
    assert [round(each.measured, 2) for each in figures] == [0.55, 0.55, 0.55, 0.55, 0.33, 0.55, 0.55, 0.55]
    assert [each.name.split()[0] for each in figures if each.missed({})] == ["status;", "deploy", "ship"]


@pytest.mark.usefixtures("clones")
@pytest.mark.parametrize("warm", [False, True])
def test_any_choice_gives_its_figures_and_no_others(warm: bool) -> None:
    for chosen in (*combinations(against.MEASURES, 1), *combinations(against.MEASURES, 2)):
        goals = [against.MEASURES[name].goal for name in chosen] + [against.FLOOR_RATIO] * ("deploy" in chosen)
        assert sorted(each.goal for each in compared(*chosen, warm=warm)) == sorted(goals)


def test_only_the_first_run_ignores_warm_caches() -> None:
    assert against.clones(["local", "ship"], warm=True) == [({"local"}, True), ({"ship"}, False)]
    assert against.clones(["local", "ship"], warm=False) == [({"local", "ship"}, True)]


@pytest.mark.parametrize("commit", ["earlier", "HEAD"])
def test_a_failure_keeps_the_other_figures_and_fails_the_run(clones: dict[str, Clone], commit: str) -> None:
    clones[commit].fails = "test"
    figures = compared("status", "test")
    assert next(figures).name.startswith("status")
    with pytest.raises(Failed, match=f"{commit}: test failed"):
        next(figures)


def test_the_changes_fit_the_sample(tmp_path: Path) -> None:
    checkout = walk.Walk(tmp_path, {})
    changes = {"hello/page.html": checkout.changed_page, "score.yaml": checkout.changed_variable}
    for name, change in changes.items():
        original, copy = (walk.CHECKOUT / "examples/hello" / name).read_text(), tmp_path / "examples/hello" / name
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_text(original)
        with change():
            assert copy.read_text().count("Changed at") == 1
        assert copy.read_text() == original
