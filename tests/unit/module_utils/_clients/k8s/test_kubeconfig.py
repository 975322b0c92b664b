# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a kubeconfig's API server is reached on a machine with a proxy."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubeconfig import read
from support.tls_zoo import Cage, proxy

SECRET = "planted-secret-value"


def kubeconfig(folder: Path, server: str, **cluster: str) -> Path:
    named = {"contexts": "context", "clusters": "cluster", "users": "user"}
    content = {"contexts": {"cluster": "a", "user": "a"}, "clusters": {"server": server, **cluster}, "users": {"token": "t"}}
    file = folder / "kubeconfig"
    file.write_text(json.dumps({"current-context": "a"} | {kind: [{"name": "a", named[kind]: content[kind]}] for kind in content}))
    return file


@pytest.mark.parametrize(
    ("server", "own", "expected"),
    [
        ("https://api.example.org", "", f"http://ada:{SECRET}@proxy.test:3128"),
        ("https://api.example.org", "http://other.test:8080", "http://other.test:8080"),
        ("https://10.1.2.3:6443", "http://other.test:8080", "http://other.test:8080"),
        ("https://10.1.2.3:6443", "", None),
        ("https://127.0.0.1:6443", "", None),
        ("http://api.example.org", "", None),
    ],
)
def test_which_proxy(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, server: str, own: str, expected: str | None) -> None:
    monkeypatch.setenv("https_proxy", f"http://ada:{SECRET}@proxy.test:3128")
    monkeypatch.setenv("no_proxy", "10.0.0.0/8")
    access = read(kubeconfig(tmp_path, server, **({"proxy-url": own} if own else {})))
    assert access.proxy == expected
    assert SECRET not in repr(access)


def test_the_proxy_is_told_who_asks(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    heard: list[bytes] = []
    cage = Cage()
    cage.add("proxy", proxy(b"HTTP/1.1 403 Forbidden\r\n\r\n", heard))
    with cage.open():
        monkeypatch.setenv("https_proxy", f"http://ada:{SECRET}@127.0.0.1:{cage.ports['proxy']}")
        transport = connect(kubeconfig(tmp_path, "https://api.example.org"))
        with pytest.raises(Unreachable) as caught:
            transport.send("GET", "/version", headers={}, body=None, timeout=5)
    assert SECRET not in caught.value.message
    (head,) = heard
    assert b"proxy-authorization: basic " in head.lower()
