# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules ``secret_mirror`` and ``vault_secrets``."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.mirror import ensure, former
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.mirror.folder import open_folder
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.ensure import Result
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.task import asked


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
    return secret_mirror({**params, "provider": "vault", "settings": params["vault"]}, check_mode, progress)


def secret_mirror(params: dict[str, Any], check_mode: bool, progress: Progress) -> Result | Removed:
    folder = open_folder(params["provider"], params["settings"], params["default_path"])
    if params["state"] != "present":
        return Removed(list(map(folder.title, ensure.remove(folder, params["state"] == "absent", check_mode))))
    request, client = asked(params, check_mode)
    formers = partial(former.find, aws=params["former"], folder=folder, progress=progress)
    return ensure.ensure(request, folder, client, lambda state: formers(state.store), check_mode)
