# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill raises no false alarm while writers go on and backups are made."""

from __future__ import annotations

import pytest
from support.rows import few

DRILLS = len(few(range(20), 4))


@pytest.mark.usefixtures("saved")
def test_no_drill_fails_under_load(world):
    failed = []
    with world.writing(writers=4):
        for number in range(DRILLS):
            # In each fourth drill, a new backup arrives at some point.
            waiting = [world.save] if number % 4 == 3 else []
            drill = world.drill(meanwhile=lambda waiting=waiting: waiting.pop()() if waiting else None)
            print(f"drill {number + 1}:", {key: drill.outcome.get(key) for key in ("passed", "rpo_seconds", "files_rpo_seconds", "rto_seconds")})
            failed += [drill.shown] if drill.status else []
    assert not failed, f"{len(failed)} of {DRILLS} drills failed; the first:\n{failed[0]}"
