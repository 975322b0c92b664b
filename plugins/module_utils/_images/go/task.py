# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the module ``go_program``."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, platforms
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._images.go import programs


def _program(given: dict[str, Any]) -> programs.Program:
    return programs.Program(given["name"], given["package"], given["extends"] or "", given["runs_here"])


def go_program(params: dict[str, Any], check_mode: bool, progress: Progress) -> programs.Result:
    request = programs.Request(
        source=Path(params["source"]).absolute(),
        programs=tuple(map(_program, params["programs"])),
        symbols={name: str(value) for name, value in params["symbols"].items()},
        modules=tuple(params["modules"]),
        cache=build_cache.cache_dir(),
        foreign=params["architecture"] if platforms.is_foreign(params["architecture"]) else "",
    )
    return programs.ensure(request, check_mode, progress)
