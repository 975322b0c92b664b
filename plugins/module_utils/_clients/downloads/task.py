# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the module ``pinned_program``."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, platforms
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch, pins


@dataclass(frozen=True)
class Result:
    """``path`` is empty if this machine has no package. ``version`` is empty unless the program comes from the package."""

    changed: bool
    path: str
    version: str


def pinned_program(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result:
    name, cache = params["name"], build_cache.cache_dir()
    if platforms.is_foreign(architecture := params.get("architecture", "")):
        package = fetch.for_images(name, architecture, cache, None if check_mode else Ticker(progress))
        return Result(package.built, str(package.path / name), pins.PACKAGES[name].version)
    if installed := fetch.from_wheel(name):
        return Result(False, str(installed), "")
    if not fetch.available(name):
        return Result(False, "", "")
    folder = fetch.place(name, cache)
    changed = not folder.is_dir() if check_mode else fetch.ensure(name, cache, Ticker(progress)).built
    return Result(changed, str(folder / name), fetch.version(name))
