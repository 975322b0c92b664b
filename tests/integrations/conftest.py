# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The environment that the tests of the integrations share. `make neighbours-test` removes it when all have passed."""

from __future__ import annotations

import pytest
from integrations.world import World


@pytest.fixture(scope="session")
def world() -> World:
    world = World()
    if not (world.state / "results/release_result.json").exists():
        world.succeed("site.yml")
    return world
