# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The environment with a receiver of alerts, for all tests."""

from __future__ import annotations

import pytest
from observe.clock import hurry
from observe.world import HERE, World
from support.tree import CHECKOUT


@pytest.fixture(scope="session")
def world() -> World:
    made = World(CHECKOUT / ".slipway/observe")
    made.apply_file(HERE / "receiver.yml")
    made.kubectl("rollout", "status", f"--namespace={made.namespace}", "deployment/receiver", "--timeout=80s")
    hurry(made)
    return made
