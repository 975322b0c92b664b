# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A CA without keyUsage is trusted on every version of Python. Names, dates and issuers still count."""

from __future__ import annotations

import json
import socket
import ssl
from datetime import UTC, datetime

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import transport
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import HttpEndpoint
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import kubeconfig
from support import pki, tls_zoo
from support.pki import DAY

TODAY = datetime.now(UTC)
VALID = {"begins": TODAY - 2 * DAY, "ends": TODAY + DAY}
OLD_CA = pki.authority("Old Root", **VALID)
SERVERS = {
    "": pki.issue("server", OLD_CA, names=["127.0.0.1"], identifiers=False, **VALID),
    "mismatch": pki.issue("server", OLD_CA, names=["other.test"], **VALID),
    "has expired": pki.issue("server", OLD_CA, names=["127.0.0.1"], **VALID | {"ends": TODAY - DAY}),
    "local issuer": pki.issue("server", pki.authority("Stranger", **VALID), names=["127.0.0.1"], **VALID),
}


def as_cluster(ca_file, port):
    cluster = {"server": f"https://127.0.0.1:{port}", "certificate-authority": str(ca_file)}
    content = {
        "clusters": [{"name": "old", "cluster": cluster}],
        "contexts": [{"name": "old", "context": {"cluster": "old"}}],
        "current-context": "old",
    }
    ca_file.with_name("kubeconfig").write_text(json.dumps(content))
    shake_hands(kubeconfig.read(ca_file.with_name("kubeconfig")).tls, port)


def as_registry(ca_file, port):
    shake_hands(transport.trust(ca_file), port)


def as_gateway(ca_file, port):
    HttpEndpoint(f"https://127.0.0.1:{port}", ca_file).get("/")


def shake_hands(context, port):
    with socket.create_connection(("127.0.0.1", port), timeout=10) as connection:
        context.wrap_socket(connection, server_hostname="127.0.0.1").close()


@pytest.fixture(autouse=True)
def strict_python(monkeypatch):
    create = ssl.create_default_context

    def as_in_3_13(**options):
        context = create(**options)
        context.verify_flags |= ssl.VERIFY_X509_STRICT
        return context

    monkeypatch.setattr(ssl, "create_default_context", as_in_3_13)


def refusal(folder, connect, trusted, server):
    """Return the reason why a client that trusts this CA refuses this server, or ""."""
    (folder / "ca.crt").write_bytes(trusted.pem)
    (folder / "server.pem").write_bytes(server.key_pem + server.pem)
    context, cage = tls_zoo.context(folder / "server.pem"), tls_zoo.Cage()

    def answer(connection):
        with context.wrap_socket(connection, server_side=True) as secured:
            secured.recv(4096)
            secured.sendall(b"HTTP/1.1 204 No Content\r\n\r\n")

    cage.add("server", answer)
    with cage.open():
        try:
            connect(folder / "ca.crt", cage.ports["server"])
        except OSError as error:
            return str(error)
    return ""


@pytest.mark.parametrize("connect", [as_cluster, as_registry, as_gateway])
@pytest.mark.parametrize("flaw", SERVERS)
def test_only_a_real_flaw_stops_a_connection(tmp_path, connect, flaw):
    reason = refusal(tmp_path, connect, OLD_CA, SERVERS[flaw])
    assert flaw in reason if flaw else not reason


@pytest.mark.parametrize("connect", [as_cluster, as_registry, as_gateway])
def test_an_intermediate_ca_vouches_for_its_own_servers_alone(tmp_path, connect):
    intermediate = pki.authority("Issuing", OLD_CA, **VALID)
    server = pki.issue("server", intermediate, names=["127.0.0.1"], **VALID)
    assert refusal(tmp_path, connect, intermediate, server) == ""
    assert "local issuer" in refusal(tmp_path, connect, intermediate, SERVERS[""])
