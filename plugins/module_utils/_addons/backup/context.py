# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The option ``environment``, from which a module opens the environment for the kinds of targets."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.store import opened
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results


def context_of(option: Mapping[str, Any], progress: Progress, with_store: bool = True, check_mode: bool = False) -> BackupContext:
    """Raise if backups are off, or their store can't be used. Without ``with_store``, only the steps beside the live data work."""
    store = opened(Given.of(option["backups"]), progress, check_mode) if with_store else None
    if store and option.get("history"):
        store = store.at(option["history"])
    of_server = documented.fragment("postgres_server") | documented.fragment("postgres_server.login")
    defaults = documented.defaults(of_server)
    state = option["state"]
    params = {**defaults, **option["aws"], **option, "kubeconfig": state["kubeconfig"]}
    return BackupContext(state["environment"], Path(state["kubeconfig"]), Results.among(option["results"]).by_role, store, progress, params)
