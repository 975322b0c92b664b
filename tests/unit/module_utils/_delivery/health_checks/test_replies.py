# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reply of a pod is its final response, however that is framed."""

from __future__ import annotations

import random
import socket
import threading
import time
from contextlib import contextmanager, suppress
from itertools import chain, repeat

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import HEAD_BYTES, PAGE_BYTES
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import endpoint
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import judge, replies
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request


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


@contextmanager
def sending(pieces, pause=0.0):
    """Give a socket whose other side sends these pieces, for at most five seconds."""
    ours, theirs = socket.socketpair()

    def send():
        end = time.monotonic() + 5
        with theirs, suppress(OSError):
            theirs.recv(1 << 16)
            for piece in pieces:
                theirs.sendall(piece)
                time.sleep(pause)
                if time.monotonic() > end:
                    break

    thread = threading.Thread(target=send)
    thread.start()
    with ours:
        yield ours
    thread.join()


def judged(pieces, pause=0.0, **expected):
    request = Request("shop.example.org", "/", "/", 8000, **expected)
    with sending(pieces, pause) as connection:
        reply = replies.of_pod(request, lambda: connection)
    return judge.of_round(request, judge.Round(replies.unsent("out of reach"), reply, exact=True))


CHUNKED = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
HTTP2_SETTINGS = bytes.fromhex("000000040000000000")


@pytest.mark.parametrize(
    ("start", "again", "expected"),
    [
        (b"", b"HTTP/1.1 102 Processing\r\n\r\n", {}),
        (b"HTTP/1.1 200 ", b"O", {}),
        (b"HTTP/1.1 200 OK\r\n", b"Link: </a>\r\n", {}),
        (b"HTTP/1.1 200 OK\r\nContent-Length: 9000\r\n\r\n", b"x", {}),
        (CHUNKED, b"1\r\nx\r\n", {"contains": "welcome"}),
        (CHUNKED, b"0", {"contains": "welcome"}),
        (CHUNKED + b"0\r\n", b"Trailer: x\r\n", {"contains": "welcome"}),
        (b"", HTTP2_SETTINGS, {"grpc": True}),
        (bytes.fromhex("003000010400000001"), b"\x88", {"grpc": True}),
    ],
)
def test_no_part_of_a_response_outlasts_the_deadline(monkeypatch, start, again, expected):
    monkeypatch.setattr(endpoint, "REQUEST_SECONDS", 0.1)
    began = time.monotonic()
    answer = judged(chain([start], repeat(again)), 0.005, **expected)
    assert time.monotonic() - began < 3
    assert (answer.bad, "within 10 s" in answer.reason) == (True, True), answer.reason


def test_a_stream_is_an_answer():
    assert judged(chain([CHUNKED], repeat(b"1\r\nx\r\n")), 0.005).good


@pytest.mark.parametrize("again", [b"a" * 9000, b"A: %s\r\n" % (b"a" * 60_000), b"\r\nHTTP/1.1 103 Hints\r\n" * 500])
def test_endless_headers_end_at_their_limit(again):
    answer = judged(chain([b"HTTP/1.1 103 Hints\r\n"], repeat(again)))
    assert answer.reason == "gives no answer: the headers of the response are larger than 256 KiB"


def test_a_long_header_within_the_limit_is_no_fault():
    assert judged([b"HTTP/1.1 200 OK\r\nA: %s\r\n\r\n" % (b"a" * (HEAD_BYTES.most - 100))]).good


def test_a_text_is_found_up_to_the_limit_and_unknown_beyond_it():
    dice, most = random.Random(105), PAGE_BYTES.most
    for before in (0, dice.randrange(1 << 20, most - 7), most - 7, most - 6, most + dice.randrange(99_999)):
        for text in (b"welcome", b"goodbye"):
            page = b"x" * before + text
            head = b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n" % len(page)
            answer = judged([head, page], status=200, contains="welcome")
            within = Verdict.GOOD if text == b"welcome" else Verdict.BAD
            assert answer.verdict is (within if len(page) <= most else Verdict.UNKNOWN)
            assert ("first 8 MiB" in answer.reason) == (len(page) > most)


def test_a_pod_may_pass_on_the_headers_of_a_load_balancer():
    assert judged([b"HTTP/1.1 500 Error\r\nServer: awselb/2.0\r\n\r\n"]).bad
