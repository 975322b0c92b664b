# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send requests about many certificates concurrently, and each request only once."""

from __future__ import annotations

import threading
from collections import deque
from collections.abc import Callable, Hashable, Iterable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import replace
from typing import Generic, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem

T = TypeVar("T")
MOST = 32  # the requests go to a few responders, which limit their rate


def ahead(
    work: Callable[[ObservedCertificate], ObservedCertificate], items: Iterable[ObservedCertificate], workers: int, code: str
) -> Iterator[ObservedCertificate]:
    """Apply ``work`` to the rows, ``workers`` at a time, and yield them in order. If it fails for a row, add a problem with ``code`` to the row."""
    workers = min(workers, MOST)
    pool = ThreadPoolExecutor(workers)
    under_way: deque[tuple[ObservedCertificate, Future[ObservedCertificate]]] = deque()
    try:
        for item in items:
            under_way.append((item, pool.submit(work, item)))
            if len(under_way) >= 2 * workers or under_way[0][1].done():
                yield _result(*under_way.popleft(), code)
        while under_way:
            yield _result(*under_way.popleft(), code)
    finally:
        pool.shutdown(cancel_futures=True)


def _result(item: ObservedCertificate, future: Future[ObservedCertificate], code: str) -> ObservedCertificate:
    try:
        return future.result()
    except SlipwayError as error:
        text = error.message
    except Exception as error:
        text = f"the request about it ended with {type(error).__name__}, which is a bug in this collection; please report it"
    return replace(item, problems=(*item.problems, Problem(code, text)))


class Once(Generic[T]):
    """Caches the result or the exception of a function for each key. Concurrent callers wait for the first call."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._known: dict[Hashable, Future[T]] = {}

    def of(self, key: Hashable, ask: Callable[[], T]) -> T:
        with self._lock:
            known = self._known.get(key)
            mine = known is None
            future = self._known[key] = known or Future[T]()
        if mine:
            try:
                future.set_result(ask())
            except BaseException as error:
                future.set_exception(error)
        return future.result()
