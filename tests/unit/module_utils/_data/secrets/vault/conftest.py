# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real Vault, and an environment with a folder in it whose cluster is an API server without nodes."""

from __future__ import annotations

import os
import uuid
from collections.abc import Iterator
from pathlib import Path

import pytest
from support import kube_api, vault
from support.vault_shop import Shop


@pytest.fixture(scope="session")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[vault.Server]:
    with vault.running(tmp_path_factory.mktemp("vault")) as made:
        for method in ("approle", "jwt"):
            made.post(f"sys/auth/{method}", type=method)
        made.post("sys/mounts/transit", type="transit")
        yield made


@pytest.fixture
def shop(server: vault.Server, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Shop]:
    for name in [name for name in os.environ if name.startswith(("VAULT_", "BAO_", "ACTIONS_"))]:
        monkeypatch.delenv(name)
    path = f"slipway/v{uuid.uuid4().hex[:8]}"
    monkeypatch.setattr(Path, "home", lambda: tmp_path)
    monkeypatch.setenv("VAULT_TOKEN", server.token(path))
    with kube_api.running() as api:
        yield Shop(server, api, tmp_path, path)
