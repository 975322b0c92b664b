# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The environment for all tests, with a first backup of every part."""

from __future__ import annotations

import pytest
from backups.world import STATE, World


@pytest.fixture(scope="session")
def world() -> World:
    made = World()
    if not (STATE / "kubeconfig").exists():
        made.succeed("site.yml")
        made.save()
    return made


@pytest.fixture(scope="module")
def saved(world: World) -> None:
    """Other files begin new histories, in which a part may have no backup yet."""
    world.save()
