# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Polling threads, and their reports when a poll fails."""

from __future__ import annotations

import threading

import pytest

from simulator.world import threads
from simulator.world.errors import WorldError


class Looks:
    """Raises one error after the other, and then waits to be seen."""

    def __init__(self, *errors: Exception) -> None:
        self._errors, self.done = list(errors), threading.Event()

    def __call__(self) -> None:
        if self._errors:
            raise self._errors.pop(0)
        self.done.set()


@pytest.fixture(autouse=True)
def _at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(threads, "_LOOK_SECONDS", 0.001)


def test_a_cluster_that_does_not_answer_is_asked_again() -> None:
    told: list[str] = []
    look = Looks(WorldError("no answer"), WorldError("no answer yet"))
    with threads.looking(look, "looks", told.append):
        assert look.done.wait(10)
    assert told == ["no answer", "no answer yet"]


def test_nobody_stops_looking_without_a_word(monkeypatch: pytest.MonkeyPatch) -> None:
    """The trace goes where Python writes it; whoever started the run hears of it, too."""
    ended, told = threading.Event(), list[str]()
    monkeypatch.setattr(threading, "excepthook", lambda _: ended.set())
    with threads.looking(Looks(KeyError("spec")), "looks", told.append):
        assert ended.wait(10)
    assert told == ["KeyError stopped this controller; see the traceback in the log of the simulated AWS"]
