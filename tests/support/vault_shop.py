# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An environment with a folder in the real Vault, whose cluster is an API server without nodes."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import from_object
from support import kube_api, vault
from support.actions import run

SESSION = [{"name": "session"}]


@dataclass
class Shop:
    server: vault.Server
    api: kube_api.KubeApi
    folder: Path
    path: str
    more: dict[str, Any] = field(default_factory=dict)

    @property
    def settings(self) -> dict[str, Any]:
        return self.server.settings(path=self.path) | self.more

    @property
    def kubeconfig(self) -> str:
        return str(self.api.kubeconfig(self.folder))

    @property
    def client(self) -> Client:
        return Client(connect(Path(self.kubeconfig)))

    @property
    def store(self) -> dict[str, Any]:
        """The option ``store`` of the modules for own secrets."""
        places = {"kubeconfig": self.kubeconfig, "namespace": "slipway-secrets", "waiting_dir": str(self.folder / "waiting")}
        return {"provider": "vault", "vault": self.settings, "prefix": "", **places}

    def local(self, secrets: list[dict[str, Any]] = SESSION, module: str = "secret_store", **more: Any) -> dict[str, Any]:
        """Deliver these secrets to the namespace shop."""
        deliveries = [{"name": each["name"], "secret": each["name"], "namespace": "shop"} for each in secrets]
        return run(module, kubeconfig=self.kubeconfig, secrets=secrets, deliveries=deliveries, set="services", **more)

    def tries(self, secrets: list[dict[str, Any]] = SESSION, **more: Any) -> dict[str, Any]:
        return self.local(secrets, "vault_secrets", vault=self.settings, **more)

    def runs(self, secrets: list[dict[str, Any]] = SESSION, **more: Any) -> dict[str, Any]:
        result = self.tries(secrets, **more)
        assert not result.get("failed"), result
        return result

    def refusal(self, secrets: list[dict[str, Any]] = SESSION, **more: Any) -> str:
        """Return the message of a run that must fail, and must change nothing in the cluster."""
        before = len(self.api.writes())
        result = self.tries(secrets, **more)
        assert (result.get("failed"), len(self.api.writes())) == (True, before), result
        assert not [value for entries in self.delivered.values() for value in entries.values() if len(value) > 8 and value in str(result)]
        return str(result["msg"])

    @property
    def delivered(self) -> dict[str, dict[str, str]]:
        found = [from_object(each) for path, each in self.api.objects.items() if path.startswith("/api/v1/namespaces/shop/secrets/")]
        return {each.name: dict(each.data) for each in found}

    @property
    def in_vault(self) -> dict[str, Any]:
        return {name: entries for name, entries in self.server.secrets(self.path).items() if name != "_index"}

    def write(self, name: str, **entries: Any) -> None:
        """Write a new version, as a person would."""
        path = f"secret/data/{self.path}/{name}"
        version = self.server.send("GET", path).json().get("data", {}).get("metadata", {}).get("version", 0)
        self.server.post(path, data=entries, options={"cas": version})

    def lose_cluster(self) -> None:
        self.api.objects.clear()
