# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pod for gRPC is asked in HTTP/2, here that of gRPC's own server."""

import socket
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from urllib.parse import urlsplit

import grpc
import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.answers import replies
from ansible_collections.slipway.platform.plugins.module_utils._delivery.answers.requests import Request
from support.serving import Handler, serving


def ask(port):
    request = Request(f"{'a' * 150}.example.org", "/", "/", port, 443, grpc=True)
    return replies.of_pod(request, partial(socket.create_connection, ("127.0.0.1", port)))


@contextmanager
def server(health):
    """``health``: the message of its health service; None if it has none."""
    with ThreadPoolExecutor(1) as pool:
        made = grpc.server(pool)
        if health is not None:
            check = grpc.unary_unary_rpc_method_handler(lambda _request, _context: health)
            handler = grpc.method_handlers_generic_handler("grpc.health.v1.Health", {"Check": check})
            made.add_generic_rpc_handlers([handler])
        port = made.add_insecure_port("127.0.0.1:0")
        made.start()
        yield port
        made.stop(0).wait()


@pytest.mark.parametrize(("health", "status"), [(b"\x08\x01", 200), (None, 200), (b"\x08\x02", 503)])
def test_a_server_answers_unless_it_says_that_it_does_not_serve(health, status):
    with server(health) as port:
        assert ask(port).status == status


def test_a_server_for_http_1_gives_no_answer():
    with serving(Handler) as url:
        assert ask(urlsplit(url).port).is_silence
