# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create a pooled HTTP transport with deadlines from a kubeconfig."""

from __future__ import annotations

import warnings
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Protocol
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.proxies import credentials
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubeconfig import Access, read

with suppress(ImportError):  # it comes with the package kubernetes, whose absence `read` reports
    import urllib3

CONNECT_SECONDS = 5.0


@dataclass(frozen=True)
class Answer:
    """An HTTP response: status, body, and the seconds to wait before the next try (``Retry-After``), if given."""

    status: int
    body: bytes
    retry_after: float | None = None


class Transport(Protocol):
    """Sends a request to an API server and waits for the response, ``timeout`` seconds at most.

    Raises ``Unreachable`` if there is none. Its fact ``refused`` tells that the connection failed at once.
    """

    host: str
    access: Access

    def send(self, method: str, path: str, *, headers: Mapping[str, str], body: bytes | None, timeout: float) -> Answer: ...


def connect(kubeconfig: Path, connections: int = 16, context: str = "") -> Transport:
    """Return the transport to a context of a kubeconfig, by default the current one."""
    return _Pool(read(kubeconfig, context), connections)


def pool(access: Access, connections: int, retries: urllib3.Retry | bool = False) -> urllib3.PoolManager:
    """Return connections with the TLS settings and the proxy of a kubeconfig."""
    options: dict[str, Any] = {"maxsize": connections, "retries": retries, "num_pools": 2}
    if access.tls is not None:
        options |= {"ssl_context": access.tls, "server_hostname": access.server_name}
    if access.proxy:
        return urllib3.ProxyManager(access.proxy, proxy_headers=credentials(urlsplit(access.proxy)), **options)
    return urllib3.PoolManager(**options)


class _Pool:
    def __init__(self, access: Access, connections: int) -> None:
        self.host = access.host
        self.access = access
        self._pool = pool(access, connections)

    def send(self, method: str, path: str, *, headers: Mapping[str, str], body: bytes | None, timeout: float) -> Answer:
        limits = urllib3.Timeout(connect=min(CONNECT_SECONDS, timeout), read=timeout)
        try:
            with warnings.catch_warnings():
                warnings.simplefilter("ignore")  # the kubeconfig decides whether the server is verified
                answer = self._pool.request(method, self.host + path, headers={**headers, **self.access.headers()}, body=body, timeout=limits)
        except urllib3.exceptions.HTTPError as error:
            refused = isinstance(error, urllib3.exceptions.NewConnectionError)
            message = f"{method} {self.host}{path}: no answer ({reason(error)})"
            raise Unreachable(message, host=self.host, refused=refused) from None
        wait = answer.headers.get("Retry-After", "")
        return Answer(answer.status, answer.data, float(wait) if wait.isdecimal() else None)


def reason(error: Exception) -> str:
    """Return the innermost cause in plain words, because urllib3 wraps it in object representations."""
    text = str(error.__cause__ or error.__context__ or error)
    return text.rpartition(">: ")[2] or type(error).__name__
