# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a program inside a pod (``pods/exec`` over WebSocket, subprotocol v5.channel.k8s.io: KEP-4006)."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol
from urllib.parse import quote, urlencode

from ansible_collections.slipway.platform.plugins.module_utils._base import fence
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Denied, Missing, NotFound, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubeconfig import Access, read

try:
    import websocket
except ImportError as error:
    _MISSING: ImportError | None = error
else:
    _MISSING = None

_V5, V4 = "v5.channel.k8s.io", "v4.channel.k8s.io"
_STDIN, _STDOUT, _STDERR, _STATUS, _CLOSE = 0, 1, 2, 3, 255
_SHOWN_LINES = 20
# A kubelet that was just restarted does not know its pods yet. It did not start the program, so asking again is safe.
_KUBELET_STARTS = "unable to upgrade connection: pod does not exist"
_KUBELET_SECONDS, _PAUSE = 30.0, 1.0

OnOutput = Callable[[bytes], None] | None


@dataclass(frozen=True)
class Target:
    """A container of a pod."""

    namespace: str
    pod: str
    container: str

    def __str__(self) -> str:
        return f"{self.namespace}/{self.pod}[{self.container}]"


class Execute(Protocol):
    """Run ``argv`` in a container, for ``timeout`` seconds at most, and return its standard output.

    Pass secrets through ``stdin``, because the API server's audit log keeps ``argv``. Only servers with v5 close ``stdin``; a program that has to
    run on older ones must recognize the end of its input. Raise ``CommandFailed`` if the program ends with a status other than 0.

    ``heard`` gets all output and errors as they come, also those of a program that fails or does not end.
    """

    def __call__(
        self,
        target: Target,
        argv: Sequence[str],
        timeout: float,
        stdin: bytes = b"",
        heard: OnOutput = None,
    ) -> str: ...


def connect(kubeconfig: Path, sleep: Callable[[float], None] = time.sleep) -> Execute:
    """Return a function that runs programs in pods of the cluster in the kubeconfig's current context."""
    _require_websocket()
    return _Execute(read(kubeconfig), sleep)


def with_access(access: Access) -> Execute:
    """Return such a function for a client's access. A missing package is the error of its first call."""
    return _Execute(access, time.sleep)


def _require_websocket() -> None:
    if _MISSING is not None:
        raise Missing(f"the Python package {_MISSING.name} is missing; install it with: pip install kubernetes", package=_MISSING.name)


class _Execute:
    def __init__(self, access: Access, sleep: Callable[[float], None]) -> None:
        self._access, self._sleep = access, sleep

    def __call__(
        self,
        target: Target,
        argv: Sequence[str],
        timeout: float,
        stdin: bytes = b"",
        heard: OnOutput = None,
    ) -> str:
        patience = time.monotonic() + min(timeout, _KUBELET_SECONDS)
        while True:
            fence.RUN.check(writes=True)
            try:
                return self._run(target, argv, timeout, stdin, heard)
            except CommandFailed as error:
                if _KUBELET_STARTS not in error.message or time.monotonic() > patience:
                    raise
            self._sleep(_PAUSE)

    def _run(self, target: Target, argv: Sequence[str], timeout: float, stdin: bytes, heard: OnOutput) -> str:
        deadline = time.monotonic() + timeout
        what = f"{argv[0]} in {target}"
        streams = ("stdout", "stderr", "stdin") if stdin else ("stdout", "stderr")
        socket = open_stream(self._access, path_of(target, argv, streams), what, timeout)
        try:
            if stdin:
                socket.send_binary(bytes([_STDIN]) + stdin)
                if socket.getsubprotocol() == _V5:
                    socket.send_binary(bytes([_CLOSE, _STDIN]))
            return _read(socket, what, timeout, deadline, heard)
        except (OSError, websocket.WebSocketException) as error:
            raise Unreachable(f"{what}: the connection was lost ({error})") from None
        finally:
            socket.close()


def path_of(target: Target, argv: Sequence[str], streams: Sequence[str]) -> str:
    """Return the path of the request that starts a program with these of its standard streams."""
    opened = [(stream, "1") for stream in streams]
    query = urlencode([("container", target.container), *opened, *(("command", word) for word in argv)])
    return f"/api/v1/namespaces/{quote(target.namespace)}/pods/{quote(target.pod)}/exec?{query}"


def open_stream(access: Access, path: str, what: str, timeout: float, protocols: Sequence[str] = (_V5, V4)) -> Any:
    """Return a WebSocket to a subresource of a pod."""
    _require_websocket()
    headers = [f"{name}: {value}" for name, value in access.headers().items()]
    options = {"context": access.tls, **({"server_hostname": access.server_name} if access.server_name else {})} if access.tls else {}
    url = access.host.replace("http", "ws", 1) + path
    try:
        return websocket.create_connection(url, timeout=timeout, header=headers, subprotocols=list(protocols), sslopt=options, http_no_proxy=["*"])
    except websocket.WebSocketBadStatusException as error:
        kind = {401: Denied, 403: Denied, 404: NotFound}.get(error.status_code, Unreachable)
        raise kind(f"{what}: the API server answered {error.status_code}", status=error.status_code) from None
    except (OSError, websocket.WebSocketException) as error:
        raise Unreachable(f"{what}: no connection to {access.host} ({error})") from None


def _read(socket: Any, what: str, timeout: float, deadline: float, heard: OnOutput = None) -> str:
    streams = {_STDOUT: b"", _STDERR: b"", _STATUS: b""}
    while not streams[_STATUS]:
        remaining = deadline - time.monotonic()
        if remaining <= 0:
            raise Unreachable(f"{what}: it did not end within {timeout:.0f} s")
        socket.settimeout(remaining)
        frame = socket.recv()
        data = frame.encode() if isinstance(frame, str) else frame
        if not data:
            raise Unreachable(f"{what}: the connection ended without a status")
        if data[0] in streams:
            streams[data[0]] += data[1:]
        if heard and data[0] in (_STDOUT, _STDERR):
            heard(data[1:])
    status = read_json(streams[_STATUS], what)
    if status.get("status") != "Success":
        words = streams[_STDERR].decode(errors="replace").strip().splitlines()[-_SHOWN_LINES:]
        message = f"{what}: {status.get('message', 'it failed')}" + "".join(f"\n{line}" for line in words)
        raise CommandFailed(message, last_lines=words, status=_exit_status(status))
    return streams[_STDOUT].decode(errors="replace")


def _exit_status(status: Mapping[str, Any]) -> int | None:
    """Return the program's exit status; None if the node could not run it to its end."""
    codes = (str(each.get("message")) for each in (status.get("details") or {}).get("causes") or () if each.get("reason") == "ExitCode")
    return next((int(code) for code in codes if code.isdecimal()), None)
