# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start the commands of suites.

A playbook keeps little more than one core busy. So the first suite with a cluster starts ahead of its turn, and the
steps of `make test` before it use the processor time that it leaves. Its output and result still come in its turn.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from . import process
from .schedule import CLEANUP_SECONDS
from .suites import Suite


def first_cluster(planned: Sequence[Suite]) -> Suite | None:
    """Return the suite that can start ahead of its turn: neither it nor those before it can be left out."""
    for number, suite in enumerate(planned):
        if not suite.quick:
            break
        if suite.needs_cluster:
            return suite if number else None
    return None


@dataclass(frozen=True)
class _Ahead:
    """``busy_elsewhere``: the machine's processor seconds at its start, without those of our ended commands."""

    suite: Suite
    command: process.Command
    busy_elsewhere: float


class Runner:
    """``logs``: the folder for the output. ``machine_busy``: the processor seconds of the whole machine so far."""

    def __init__(self, folder: Path, logs: Path, machine_busy: Callable[[], float]) -> None:
        self._folder, self._logs, self._machine_busy = folder, logs, machine_busy
        self._ahead: _Ahead | None = None

    def start_ahead(self, suite: Suite) -> None:
        print(f"{suite.name} starts now; its output follows that of the steps before it.", flush=True)
        busy_elsewhere = self._machine_busy() - _busy_in_ended_commands()
        self._ahead = _Ahead(suite, self._start(suite, suite.command), busy_elsewhere)

    def run(self, suite: Suite, command: str, seconds: float) -> tuple[int | None, str]:
        """Return the exit status, or None after a stop, and the output."""
        print(f"\n=== {suite.name}:", *(f"{name}={value}" for name, value in suite.env.items()), command, flush=True)
        if not self._ahead:
            return process.run(command, self._folder, suite.env, self._log(suite, command), seconds)
        if self._ahead.suite is suite:
            started, self._ahead = self._ahead.command, None
            return started.follow(seconds)
        started = self._start(suite, command)
        started.give_way()
        return started.follow(seconds)

    def busy(self) -> float:
        """Return the processor seconds so far. Those of a suite that runs ahead only count from its turn on."""
        if self._ahead:
            return self._ahead.busy_elsewhere + _busy_in_ended_commands()
        return self._machine_busy()

    def close(self) -> None:
        """Stop a suite whose turn has not come, and remove its cluster."""
        if not self._ahead:
            return
        suite = self._ahead.suite
        self.run(suite, suite.command, 0)
        if suite.cleanup:
            self.run(suite, suite.cleanup, CLEANUP_SECONDS)

    def _start(self, suite: Suite, command: str) -> process.Command:
        return process.Command(command, self._folder, suite.env, self._log(suite, command))

    def _log(self, suite: Suite, command: str) -> Path:
        return self._logs / (f"{suite.name}.log" if command == suite.command else f"{suite.name}.cleanup.log")


def _busy_in_ended_commands() -> float:
    times = os.times()
    return times.children_user + times.children_system
