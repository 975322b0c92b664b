# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real Vault on loopback, with TLS and file storage. Tokens get the policy of docs/environments/secret-stores.md, and nothing else."""

from __future__ import annotations

import re
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

import pytest
import requests
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca import ensure
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca_spec import Leaf, Request
from support import waiting
from support.tree import CHECKOUT

TO_RUN, TO_SIGN, TO_PURGE = re.findall(r"```hcl\n(.*?)```", (CHECKOUT / "docs/environments/secret-stores.md").read_text(), re.DOTALL)
_CONFIG = """
disable_mlock = true
api_addr = "https://127.0.0.1:{port}"
storage "file" {{ path = "{folder}/data" }}
listener "tcp" {{
  address = "127.0.0.1:{port}"
  tls_cert_file = "{folder}/tls/vault.crt"
  tls_key_file = "{folder}/tls/vault.key"
}}
"""


@dataclass
class Server:
    address: str
    ca_file: str
    root: str = ""
    unseal_key: str = ""

    def send(self, method: str, path: str, body: Any = None, token: str = "") -> requests.Response:
        with requests.Session() as session:
            session.trust_env = False
            headers = {"X-Vault-Token": token or self.root}
            return session.request(method, f"{self.address}/v1/{path}", json=body, headers=headers, verify=self.ca_file, timeout=60)

    def post(self, path: str, /, **body: Any) -> Any:
        answer = self.send("POST", path, body)
        assert answer.ok, answer.text
        return answer.json() if answer.content else {}

    def settings(self, **more: Any) -> dict[str, Any]:
        return {"address": self.address, "ca_file": self.ca_file, **more}

    def policy(self, path: str, text: str = TO_RUN) -> str:
        """Write a policy for the folder ``path``, and return its name."""
        name = f"policy-{abs(hash((path, text)))}"
        self.post(f"sys/policies/acl/{name}", policy=text.replace("slipway/prod", path))
        return name

    def token(self, path: str, text: str = TO_RUN, **more: Any) -> str:
        return str(self.post("auth/token/create", policies=[self.policy(path, text)], no_default_policy=True, **more)["auth"]["client_token"])

    def secrets(self, path: str) -> dict[str, Any]:
        """Return the entries of all secrets in a folder, by name; None for a deleted version."""
        names = self.send("LIST", f"secret/metadata/{path}").json().get("data", {}).get("keys", [])
        return {name: self.send("GET", f"secret/data/{path}/{name}").json()["data"]["data"] for name in names}

    @contextmanager
    def sealed(self) -> Iterator[None]:
        self.post("sys/seal")
        try:
            yield
        finally:
            self.post("sys/unseal", key=self.unseal_key)


until = partial(waiting.until, seconds=180, despite=(requests.ConnectionError,))


@contextmanager
def running(folder: Path) -> Iterator[Server]:
    """An unsealed server with KV version 2 at ``secret``, which refuses writes without check-and-set."""
    if not fetch.available("vault"):
        pytest.skip("conda-forge has no Vault for this architecture")
    program = fetch.program("vault", build_cache.cache_dir(), Ticker(lambda _line: None))
    authority = ensure(Request(folder / "tls", (Leaf("vault", ("localhost",), ("127.0.0.1",), 1),), "test", 2, permitted=()))
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    (folder / "vault.hcl").write_text(_CONFIG.format(port=port, folder=folder))
    server = Server(f"https://127.0.0.1:{port}", str(authority.ca_file))
    argv, environ = [program, "server", "-config", folder / "vault.hcl"], {"HOME": str(folder), "AWS_EC2_METADATA_DISABLED": "true"}
    with (folder / "vault.log").open("w") as log, subprocess.Popen(argv, env=environ, stdin=subprocess.DEVNULL, stdout=log, stderr=log) as process:
        try:
            until(lambda: process.poll() is not None or server.send("GET", "sys/init").ok)
            assert process.poll() is None, (folder / "vault.log").read_text()
            made = server.post("sys/init", secret_shares=1, secret_threshold=1)
            server.root, server.unseal_key = made["root_token"], made["keys"][0]
            server.post("sys/unseal", key=server.unseal_key)
            server.post("sys/mounts/secret", type="kv", options={"version": "2"})
            until(lambda: server.send("POST", "secret/config", {"cas_required": True}).ok)
            yield server
        finally:
            process.terminate()
