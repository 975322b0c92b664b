# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The provider ``vault``: a folder in a KV engine of version 2. Every write names the version that it has read.

Source: https://developer.hashicorp.com/vault/api-docs/secret/kv/kv-v2
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import object_name
from ansible_collections.slipway.platform.plugins.module_utils._clients.vault.client import Vault
from ansible_collections.slipway.platform.plugins.module_utils._clients.vault.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.mirror.folder import INDEX, Action, Folder, Secret

_SURROGATE = re.compile("[\ud800-\udfff]")


class Engine(Folder):
    def __init__(self, settings: Settings) -> None:
        if not settings.path:
            raise InvalidInput(f"{settings.where}.path: write the folder of this environment's secrets, such as slipway/prod")
        self.vault, self.settings = Vault(settings), settings
        self._checked = False
        super().__init__("vault", self.vault.name)

    def title(self, name: str) -> str:
        return f"{self.settings.mount}/{self.settings.path}/{name}"

    def advice(self, action: Action, name: str, version: int = 0) -> str:
        verb = {"put": "put", "forget": "metadata delete", "undo": f"rollback -version={version}"}[action]
        return self._command(verb, name) + (" @FILE" if action == "put" else "")

    def _command(self, verb: str, name: str) -> str:
        namespace = self.settings.namespace and f" -namespace={self.settings.namespace}"
        return f"vault kv {verb}{namespace} -mount={self.settings.mount} {self.settings.path}/{name}"

    def read(self, name: str, also_gone: bool = False) -> Secret:
        path = self._path("data", name)
        answer = self.vault.request("GET", path)
        if answer.status == 404 and answer.body == {"errors": []}:
            return Secret()
        about, data = answer.data.get("metadata") or {}, answer.data.get("data")
        if not isinstance(about.get("version"), int):
            raise self.vault.failure(answer, path)
        if answer.status == 200 and isinstance(data, dict):
            return Secret(about["version"], data)
        found = Secret(about["version"], gone="destroyed" if about.get("destroyed") else "deleted")
        if not also_gone:
            raise self._is_gone(name, found)
        return found

    def delete(self, name: str, for_good: bool) -> None:
        path = self._path("metadata" if for_good else "data", name)
        if (answer := self.vault.request("DELETE", path)).status not in (200, 204):
            raise self.vault.failure(answer, path)

    def write(self, name: str, data: Mapping[str, Any], seen: int) -> int:
        path, values = self._path("data", name), Secret(data=data).entries.values()
        if any(map(_SURROGATE.search, values)):
            raise InvalidInput(f"the secret {name} has a value that is not UTF-8 text, which Vault would change: encode it, for example with base64")
        self.vault.hide(*values)
        answer = self.vault.request("POST", path, {"options": {"cas": seen}, "data": data})
        if answer.status == 400 and "check-and-set" in answer.errors:
            return 0
        if not isinstance(answer.data.get("version"), int):
            raise self.vault.failure(answer, path)
        return int(answer.data["version"])

    def _path(self, kind: str, name: str) -> str:
        if name != INDEX and (fault := object_name(name)):
            raise InvalidInput(f"a secret in Vault: {fault}")
        self._check_engine()
        return f"{self.settings.mount}/{kind}/{self.settings.path}/{name}"

    def _check_engine(self) -> None:
        """Version 1 would call every secret absent, and take every write. Any token with a right below the mount may ask this, as Vault's command does."""
        if self._checked:
            return
        mount, where = self.settings.mount, self.settings.where
        path = f"sys/internal/ui/mounts/{mount}"
        answer = self.vault.request("GET", path, needs=f"read on {mount}/data/{self.settings.path}/*, or {where}.mount names no engine")
        if "type" not in answer.data:
            raise self.vault.failure(answer, path)
        if (answer.data["type"], answer.data.get("path"), (answer.data.get("options") or {}).get("version")) != ("kv", f"{mount}/", "2"):
            raise InvalidInput(f"{mount} in {self.vault.name} is no KV engine of version 2: write the path of one as {where}.mount, and a folder as path")
        self._checked = True

    def _is_gone(self, name: str, secret: Secret) -> Conflict:
        steps = [f"{self._command(f'undelete -versions={secret.version}', name)}  # bring it back"] if secret.gone == "deleted" else []
        steps.append(f"{self.advice('put', name)}  # or store the entries of a JSON file")
        said = f"version {secret.version} of {self.title(name)} in {self.vault.name} is {secret.gone}; no run replaces it by itself"
        return Conflict("\n".join([said, *(f"  next:  {step}" for step in steps)]), secret=name)
