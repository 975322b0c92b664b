# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service for gRPC is asked in HTTP/2, here that of gRPC's own server."""

import socket
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from urllib.parse import urlsplit

import grpc
import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import HttpEndpoint
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import replies
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca import ca, ca_spec
from support.serving import Handler, serving


def ask(port):
    request = Request(f"{'a' * 150}.example.org", "/", "/", port, 443, grpc=True)
    return replies.of_pod(request, partial(socket.create_connection, ("127.0.0.1", port)))


@contextmanager
def server(health, folder=None):
    """``health``: the message or error of its health service; None if it has none. With a ``folder``, it uses TLS."""

    def answer(_request, context):
        return health if isinstance(health, bytes) else context.abort(health, "kein Platz für mehr")

    with ThreadPoolExecutor(1) as pool:
        made = grpc.server(pool)
        if health is not None:
            check = grpc.unary_unary_rpc_method_handler(answer)
            handler = grpc.method_handlers_generic_handler("grpc.health.v1.Health", {"Check": check})
            made.add_generic_rpc_handlers([handler])
        if folder:
            ca.ensure(ca_spec.Request(folder, (ca_spec.Leaf("web", dns=("api.localhost",)),)))
            pair = ((folder / "web.key").read_bytes(), (folder / "web.crt").read_bytes())
            port = made.add_secure_port("127.0.0.1:0", grpc.ssl_server_credentials([pair]))
        else:
            port = made.add_insecure_port("127.0.0.1:0")
        made.start()
        yield port
        made.stop(0).wait()


HEALTH = [
    (b"\x08\x01", 200),
    (None, 200),
    (grpc.StatusCode.UNAUTHENTICATED, 200),
    (b"\x08\x02", 503),
    (grpc.StatusCode.INTERNAL, 500),
]


@pytest.mark.parametrize(("health", "status"), HEALTH)
def test_an_address_that_takes_only_http_2_is_heard(tmp_path, health, status):
    with server(health, tmp_path) as port:
        request = Request("api.localhost", "/", "/", 1, port, grpc=True)
        reply = replies.Address(request, tmp_path / "ca.crt").ask()
        assert (reply.status, reply.of_grpc) == (status, True)
        assert HttpEndpoint(request.url, tmp_path / "ca.crt").get("/")[0] == 200, "the clients of verify get through"


@pytest.mark.parametrize(("health", "status"), HEALTH)
def test_a_server_answers_unless_it_says_that_it_does_not_serve(health, status):
    with server(health) as port:
        assert ask(port).status == status


def test_a_server_for_http_1_gives_no_answer():
    with serving(Handler) as url:
        assert ask(urlsplit(url).port).is_silence
