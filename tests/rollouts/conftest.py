# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An environment for each worker of pytest, and a table of the rollouts."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import table
from rollouts.world import Lane


@pytest.fixture(scope="session")
def lane(worker_id):
    """Tests without workers get their own lane. The judge would excuse a fault for minutes if the lane had just served planted ones."""
    return Lane(3 if worker_id == "master" else int(worker_id.removeprefix("gw")))


@pytest.fixture
def row(record_property):
    """Add a row to the table at the end of the run."""

    def add(name, done, users):
        failed, reached = f"{users.failed} of {users.requests}", f"{100 * users.share(done.version):.1f} %"
        record_property("row", (name, done.outcome, f"{done.seconds:.1f}", reached, failed, done.reason))

    return add


def pytest_terminal_summary(terminalreporter):
    reports = [*terminalreporter.getreports("passed"), *terminalreporter.getreports("failed")]
    rows = [value for report in sorted(reports, key=lambda each: each.nodeid) for name, value in report.user_properties if name == "row"]
    for line in table.lines(("VERSION", "OUTCOME", "SECONDS", "ITS REQUESTS", "FAILED REQUESTS", "REASON"), rows) if rows else ():
        terminalreporter.write_line(line)
