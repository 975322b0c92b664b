# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``vault_secrets``."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.vault import settings
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.ensure import Result
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.task import asked
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.vault import ensure, former
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.vault.kv import Folder


@dataclass(frozen=True)
class Removed:
    removed: list[str]

    @property
    def changed(self) -> bool:
        return bool(self.removed)

    @property
    def diff(self) -> dict[str, str]:
        return {"before": "".join(f"{name}\n" for name in self.removed), "after": ""}


def vault_secrets(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result | Removed:
    folder = Folder(settings.read(params["vault"], params["default_path"]))
    if params["state"] != "present":
        return Removed(list(map(folder.title, ensure.remove(folder, params["state"] == "absent", check_mode))))
    request, client = asked(params, check_mode)
    return ensure.ensure(request, folder, client, lambda state: former.find(state.store, params["former"], progress), check_mode)
