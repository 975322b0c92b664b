# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The mesh check of ``verify``: its verdict on what the probes saw, and how it reads a pod's identity over TLS."""

from __future__ import annotations

import socket
import ssl
import threading
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import mesh
from cryptography import x509
from support import pki

# A service that passes. Each case below changes some of these fields.
GOOD = mesh.Seen(
    account="ns/a/sa/shop",  # the ServiceAccount shop in the namespace a
    identity="spiffe://cluster.local/ns/a/sa/shop",  # the name in the pod's certificate
    error="",
    ports=[80, 90],
    exempt=[],  # ports at which plain text is allowed
    admitted=[80, 90],  # ports that answered a permitted pod in the mesh
    plain=[],  # ports that answered a request without TLS
    forbidden=[],  # ports that answered a pod which no policy names
)


@pytest.mark.parametrize(
    ("changes", "verdict", "reason"),
    [
        ({}, "PASS", "a plain request was refused at ports 80 and 90"),
        ({"identity": "spiffe://example.com/ns/a/sa/shop"}, "PASS", "example.com"),
        ({"exempt": [80], "plain": [80]}, "PASS", "refused at port 90; plain text is allowed at port 80"),
        ({"ports": [], "admitted": []}, "PASS", "no TCP port"),
        ({"exempt": [80], "plain": [80, 90]}, "FAIL", "answered at port 90"),
        ({"forbidden": [90]}, "FAIL", "no policy names"),
        ({"identity": "spiffe://cluster.local/ns/a/sa/shop2"}, "FAIL", "should end with"),
        ({"identity": "", "error": "SSLCertVerificationError: unknown"}, "FAIL", "no certificate"),
        ({"identity": "", "error": "TimeoutError: timed out"}, "UNKNOWN", "no certificate"),
        ({"admitted": []}, "UNKNOWN", "proves nothing"),
    ],
)
def test_verdicts(changes, verdict, reason):
    judgement = mesh.judge(replace(GOOD, **changes))
    assert judgement.verdict == verdict, judgement.reason
    assert reason in judgement.reason


@pytest.mark.parametrize("trusted", [True, False])
def test_the_identity_is_read_through_any_connection(tmp_path, trusted):
    """The pod demands a client certificate and ends the handshake, but it has shown its own certificate by then."""
    name = "spiffe://cluster.local/ns/hello/sa/hello"
    now = datetime.now(UTC)
    valid = {"begins": now - timedelta(days=1), "ends": now + timedelta(days=1)}
    root, other = pki.authority("root", **valid), pki.authority("other", **valid)
    names = x509.SubjectAlternativeName([x509.UniformResourceIdentifier(name)])
    leaf = pki.issue("pod", root, extensions=[(names, False)], **valid)
    (tmp_path / "pod.pem").write_bytes(leaf.pem + leaf.key_pem)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "pod.pem")
    context.verify_mode = ssl.CERT_REQUIRED
    ours, theirs = socket.socketpair()

    def refuse():
        with suppress(OSError), theirs:
            context.wrap_socket(theirs, server_side=True).close()

    server = threading.Thread(target=refuse)
    server.start()
    shown, error = mesh.identity(ours, (root if trusted else other).pem.decode())
    server.join()
    assert (shown, error.partition(":")[0]) == ((name, "") if trusted else ("", "SSLCertVerificationError"))
