# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Go programs for tests, compiled once for their source and kept in the project's cache."""

from __future__ import annotations

import functools
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._images.go import programs


@functools.cache
def program(source: Path, name: str, package: str = ".", extends: str = "") -> Path:
    request = programs.Request(source, (programs.Program(name, package, extends),), build_cache.cache_dir())
    return Path(programs.ensure(request, False, print).programs[name].path)
