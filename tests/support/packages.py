# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ready-made programs for tests, downloaded once and kept in the project's cache."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Missing
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch

_CACHE = build_cache.cache_dir()  # before a test moves the cache


def packaged(name: str, program: str = "") -> Path:
    """Return a program of a package; by default the one that has the package's name.

    Skip the test if there is no such package for this system or architecture. A failed download fails it.
    """
    try:
        return fetch.program(name, _CACHE, Ticker(print)).with_name(program or name)
    except Missing as error:
        pytest.skip(f"needs {name}: {error.message}")
