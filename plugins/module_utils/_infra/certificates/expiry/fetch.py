# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""HTTP requests to URLs in certificates. Time and size are limited, because a certificate may contain any URL."""

from __future__ import annotations

import io
from collections.abc import Mapping
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import urls
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.messages import Request, Response
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.transport import PLAIN_HTTP_HINT, Pool, redirected, trust
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import Request as Asked
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context


class Fetch:
    """Sends HTTP requests with the timeout of probes. Safe for threads."""

    def __init__(self, asked: Asked, context: Context) -> None:
        self._clock, self._seconds = context.clock, asked.timeout
        self._pool = Pool(partial(trust, asked.ca_file, asked.system_roots or asked.ca_file is None), context.clock)

    def get(self, url: str, limit: int = 1 << 20) -> Response:
        """Send a GET with at most three redirects. Return any response, including errors. Raise ``Unreachable``, or ``InvalidInput`` for the URL."""
        ends = self._clock() + self._seconds
        return redirected(lambda each: self._send("GET", each, {}, None, limit, ends), url)

    def post(self, url: str, body: bytes, kind: str, limit: int = 1 << 20) -> Response:
        return self._send("POST", url, {"Content-Type": kind}, body, limit, self._clock() + self._seconds)

    def __enter__(self) -> Fetch:
        return self

    def __exit__(self, *error: object) -> None:
        self._pool.close()

    def _send(self, method: str, url: str, headers: Mapping[str, str], body: bytes | None, limit: int, ends: float) -> Response:
        _check(url)
        sink = _Bounded(url, limit)
        left = ends - self._clock()
        if left <= 0:
            raise Unreachable(f"{method} {url}: no answer within {self._seconds:.0f} s")
        try:
            answer = self._pool.send(Request(method, url, headers, body, left), sink)
        except Unreachable as error:
            raise Unreachable(error.message.removesuffix(PLAIN_HTTP_HINT), **error.facts) from None
        except ValueError:  # invalid labels in the host name
            raise InvalidInput(f"{url} is not a valid URL") from None
        return Response(answer.status, answer.headers, sink.getvalue(), answer.url) if answer.status == 200 else answer


class _Bounded(io.BytesIO):
    def __init__(self, url: str, limit: int) -> None:
        super().__init__()
        self._url, self._limit = url, limit

    def write(self, data: bytes, /) -> int:  # type: ignore[override]
        if self.tell() + len(data) > self._limit:
            raise Unreachable(f"GET {self._url}: the answer is larger than {self._limit / (1 << 20):.0f} MiB")
        return super().write(data)


def _check(url: str) -> None:
    """Allow HTTP URLs only, and no link-local addresses, where clouds serve the credentials of a machine."""
    if urls.is_link_local(urls.origin(url).host):
        raise InvalidInput(f"{url} is a link-local address, which a certificate must not refer to")
