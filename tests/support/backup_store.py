# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An environment with a backup store, on the API server of the tests, with the real age and restic."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import ensure, store
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from support import kube_api


def quiet(_line: str) -> None:
    pass


@dataclass
class Site:
    project: Path
    api: kube_api.KubeApi
    settings: dict[str, Any] = field(default_factory=lambda: {"keep": "7d"})
    facts: dict[str, Any] = field(default_factory=lambda: {"embedded": "slipway-none"})

    def option(self, **more: Any) -> dict[str, Any]:
        kubeconfig, state = str(self.api.kubeconfig(self.project)), self.project / ".slipway/shop"
        secrets = {"provider": "local", "kubeconfig": kubeconfig, "namespace": "slipway-secrets", "waiting_dir": str(state / "secrets"), "tags": {}}
        place = {"environment": "shop", "project_dir": str(self.project), "state_dir": str(state), "kubeconfig": kubeconfig}
        return {"settings": self.settings, "secrets": secrets, **place, **self.facts, **more}

    def given(self, **more: Any) -> Given:
        return Given.of(self.option(**more))

    def ensure(self, history: str = "", new_store: bool = False, check_mode: bool = False, **more: Any) -> ensure.Result:
        return ensure.ensure(self.given(**more), history, new_store, check_mode, quiet)

    def opened(self, **more: Any) -> store.Store:
        return store.opened(self.given(**more), quiet)

    def lose_cluster(self) -> None:
        self.api.objects.clear()

    def person(self, name: str) -> str:
        """Write ``name`` and ``name``.pub, keys of SSH, and return the path of the private one."""
        key = Ed25519PrivateKey.generate()
        (self.project / name).write_bytes(key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.OpenSSH, serialization.NoEncryption()))
        public = key.public_key().public_bytes(serialization.Encoding.OpenSSH, serialization.PublicFormat.OpenSSH)
        (self.project / f"{name}.pub").write_bytes(public + b" a comment\r\n")
        return str(self.project / name)

    def files(self) -> dict[Path, bytes]:
        return {path: path.read_bytes() for path in self.project.rglob("*") if path.is_file() and path.name != "kubeconfig"}


def _bind(api: kube_api.KubeApi, _path: str, live: dict[str, Any]) -> None:
    """Bind a claim to the volume that it names, as the controller of volumes would."""
    if live["kind"] == "PersistentVolumeClaim" and f"/api/v1/persistentvolumes/{live['spec'].get('volumeName')}" in api.objects:
        live["status"] = {"phase": "Bound"}


@contextmanager
def site(project: Path) -> Iterator[Site]:
    with kube_api.running() as api, pytest.MonkeyPatch.context() as patch:
        patch.setenv("XDG_DATA_HOME", str(project / "data"))
        api.on_write = _bind
        yield Site(project, api)
