# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide what the run of each playbook does with a sleeping environment."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import Run

WAKES, GOES_ON, STOPS = "wakes", "goes on", "stops"


def meeting(run: Run) -> str:
    """Decide what a run does with a sleeping environment. It wakes it, unless it needs nothing that sleeps, or may change nothing."""
    if run.row.asleep:
        wanted: str = run.row.asleep
    elif run.reads or (run.needs is None and not run.uses_cluster):
        wanted = GOES_ON
    else:
        wanted = WAKES
    # A schedule resumes a waiting promotion every few minutes, which would keep the environment awake.
    return STOPS if wanted == WAKES and (run.checks or run.resumes) else wanted
