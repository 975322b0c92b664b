# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the module ``go_program``."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._images.go import programs


def go_program(params: dict[str, Any], check_mode: bool, progress: Progress) -> programs.Result:
    request = programs.Request(
        source=Path(params["source"]).absolute(),
        programs=tuple(programs.Program(program["name"], program["package"], program["extends"] or "") for program in params["programs"]),
        symbols={name: str(value) for name, value in params["symbols"].items()},
        modules=tuple(params["modules"]),
        cache=build_cache.cache_dir(),
    )
    return programs.ensure(request, check_mode, progress)
