# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``debian_image``, ``ecr_tags`` and ``image_build``."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import connect
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import catalog, crowded, services


def debian_image(params: dict[str, Any], check_mode: bool, progress: Progress) -> catalog.Result:
    return catalog.keep(catalog.request_from(params, build_cache.cache_dir(), check_mode, progress))


def ecr_tags(params: dict[str, Any], check_mode: bool, progress: Progress) -> crowded.Result:
    return crowded.make_room(connect(params, progress), params["images"], Path(params["project_dir"]), check_mode)


def image_build(params: dict[str, Any], check_mode: bool, progress: Progress) -> services.Result:
    cache = build_cache.cache_dir()
    return services.ensure(services.request_from(params, cache, lambda: podman.environment(cache), check_mode, progress))
