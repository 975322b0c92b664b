# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The environment for all tests, and a table of the requests that its users lost."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import table as _table
from interruptions.world import World, run

TABLE = pytest.StashKey[list[tuple[str, ...]]]()


@pytest.fixture(scope="session")
def world() -> World:
    done = run()
    assert done.returncode == 0, done.stdout
    return World()


@pytest.fixture(scope="session")
def table(pytestconfig: pytest.Config) -> list[tuple[str, ...]]:
    """Rows for the end of the run: restarted part, failed requests, time from the first to the last of them, time until everything was ready."""
    return pytestconfig.stash.setdefault(TABLE, [])


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    rows = terminalreporter.config.stash.get(TABLE, [])
    for line in _table.lines(("RESTARTED", "FAILED", "WITHIN", "READY AFTER"), rows) if rows else ():
        terminalreporter.write_line(line)
