# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reply of a pod is its final response, however that is framed."""

from __future__ import annotations

import random
import socket

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.answers import replies
from ansible_collections.slipway.platform.plugins.module_utils._delivery.answers.requests import Request


def reply_to(response, contains=""):
    ours, theirs = socket.socketpair()
    with theirs:
        theirs.sendall(response)
        theirs.shutdown(socket.SHUT_WR)
        return replies.of_pod(Request("shop.example.org", "/", "/", 8000, contains=contains), lambda: ours)


def test_interim_responses_and_many_headers_hide_neither_status_nor_text():
    chance = random.Random(91)
    framings = [
        b"Content-Length: 7\r\n\r\nwelcome",
        b"Transfer-Encoding: chunked\r\n\r\n3\r\nwel\r\n4\r\ncome\r\n0\r\n\r\n",
        b"\r\nwelcome",
    ]
    for _ in range(60):
        status, links = chance.choice([200, 404, 500]), b"Link: </a.css>\r\n" * chance.choice([0, 1, 99, 300])
        interim = [b"HTTP/1.1 %d Wait\r\n%s\r\n" % (chance.choice([100, 102, 103]), links)] * chance.randint(0, 2)
        reply = reply_to(b"".join([*interim, b"HTTP/1.1 %d X\r\n" % status, links, chance.choice(framings)]), "welcome")
        assert (reply.status, reply.has_text) == (status, True)


@pytest.mark.parametrize(
    ("response", "problem"),
    [
        (b"HTTP/1.1 200 OK\r\nContent-Length: 5000\r\n\r\nshort", "stops before the end"),
        (b"HTTP/1.1 103 Early Hints\r\n\r\n", "closed"),
        (b"", "closed"),
        (b"SSH-2.0\r\n", "not HTTP"),
    ],
)
def test_half_a_response_is_no_answer(response, problem):
    reply = reply_to(response)
    assert (reply.is_silence, problem in reply.problem) == (True, True), reply
