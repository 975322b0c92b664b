# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scripts of the checks, with the BusyBox of both PostgreSQL images, against real servers."""

import hashlib
import random
import socket
import subprocess
import threading
import time
from contextlib import contextmanager, suppress
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.tools import Helper
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import network, programs
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.network import Peer
from support import postgres
from support.acme import free_ports
from support.waiting import until


@pytest.fixture(scope="module", params=[15, 17])
def folder(request):
    with postgres.unpacked(request.param, ["busybox"]) as unpacked:
        yield unpacked.folder


def connect(folder, *peers, timeout=5):
    def execute(_target, argv, seconds):
        return subprocess.check_output(argv, env={"PATH": str(folder)}, text=True, timeout=seconds)

    return network.connect(SimpleNamespace(execute=execute), "here", peers, timeout)


@contextmanager
def server(answer):
    """Yield a port, and what its first caller has sent."""
    heard = []

    def talk():
        with listener.accept()[0] as connection:
            heard.append(connection.recv(64))
            connection.sendall(answer)
            with suppress(ConnectionResetError):  # the caller need not read everything
                connection.recv(1)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        thread = threading.Thread(target=talk, daemon=True)
        thread.start()
        yield listener.getsockname()[1], heard
        thread.join()


def test_the_outside_address_answers_with_its_word_as_long_as_it_is_open(folder):
    [port] = free_ports(1)
    peer = Peer("outside", "127.0.0.1", port, "outside")
    with subprocess.Popen(programs.listen(port, "word"), env={"PATH": str(folder)}) as listener:
        try:
            until(lambda: connect(folder, peer)[0]["answer"], 30)
            socket.create_connection(("127.0.0.1", port)).close()  # a caller that says nothing
            first, second = connect(folder, peer, peer)
        finally:
            listener.kill()
    assert (first["answer"], second["answer"], first["error"]) == ("word", "word", "")
    (closed,) = connect(folder, peer)
    assert (closed["answer"], "refused" in closed["error"]) == ("", True)


@pytest.mark.parametrize(("answer", "shown"), [(b"S", "S"), (b"\n", "?"), (b"\0\x04\xff\x1b-ERR\r\nmore", "-ERR")])
def test_any_byte_is_an_answer_to_the_greeting(folder, answer, shown):
    with server(answer) as (port, heard):
        (tried,) = connect(folder, Peer("db", "127.0.0.1", port, "postgresql"))
    assert (tried["answer"], heard) == (shown, [network.GREETING["postgresql"]])


def test_silence_is_an_error_and_the_timeouts_overlap(folder):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        port, began = silent.getsockname()[1], time.monotonic()
        silent = [Peer("a", "127.0.0.1", port, "tcp")] * 8
        *mute, bare = connect(folder, *silent, Peer("b", "127.0.0.1", port, "provided"), timeout=2)
    assert [(tried["answer"], tried["error"]) for tried in mute] == [("", "TimeoutError: timed out")] * 8
    assert bare["answer"] == "connected"
    assert time.monotonic() - began < 16


@pytest.mark.parametrize("host", ["no-such-host.invalid", "$(echo answer a);.invalid"])
def test_a_name_that_does_not_resolve_is_an_error(folder, host):
    (tried,) = connect(folder, Peer("x", host, 1, "provided"))
    assert (tried["answer"], bool(tried["error"])) == ("", True)


def test_the_pod_prints_keyed_digests_and_never_a_value(folder, tmp_path):
    chance = random.Random(91)
    awkward = b"\n\t \\%$'\"*a\xc3\xa4"
    values = [b"planted" + bytes(chance.choices(awkward, k=chance.randint(0, 9))) for _ in range(8)] + [b""]
    variables = {f"V.{number}" if number % 2 else f"V{number}": value for number, value in enumerate(values)}
    files = {str(tmp_path / f"it's {number}"): value + b"\0" for number, value in enumerate(values)}
    for name, value in files.items():
        (tmp_path / name).write_bytes(value)
    places = [*(("variable", name) for name in variables), *(("file", name) for name in files)]
    loader = next(folder.parents[4].glob("usr/lib/*-linux-*/ld-linux*"))
    helper = Helper("here", "self", tuple(map(str, (folder.parents[4] / "usr/bin/busybox", loader))))
    argv = programs.digest(helper.busybox, [*places, ("file", str(tmp_path / "gone")), ("variable", "GONE")])
    # An old API server never ends standard input: the script reads one line and does not wait for more.
    done = subprocess.run(argv, input=b"salt\nmore", env=variables, capture_output=True, timeout=30, check=True)
    expected = [hashlib.sha256(b"salt" + value).hexdigest() for value in (*variables.values(), *files.values())]
    assert [line.split()[0] for line in done.stdout.decode().splitlines()] == [*expected, "none", "none"]
    assert b"planted" not in done.stdout + done.stderr
