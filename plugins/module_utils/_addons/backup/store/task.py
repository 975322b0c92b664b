# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``backup_store`` and ``backup_access``."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import access, ensure
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.store import opened
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress


@dataclass(frozen=True)
class Left:
    changed: bool


def backup_store(params: dict[str, Any], check_mode: bool, progress: Progress) -> ensure.Result | ensure.Checked | Left:
    given = Given.of(params["backups"])
    if params["state"] == "checked":
        return ensure.check(given, params["new_store"], check_mode, progress)
    if params["state"] == "left":
        return Left(ensure.leave(given, check_mode, progress))
    return ensure.ensure(given, params["history"], params["new_store"], check_mode, progress)


def backup_access(params: dict[str, Any], check_mode: bool, progress: Progress) -> access.Access:
    store = opened(Given.of(params["backups"]), progress, check_mode)
    store = store.at(params["history"]) if params["history"] else store
    return access.grant(store, params["namespace"], params["repository"], params["program"], params["read_only"], check_mode)
