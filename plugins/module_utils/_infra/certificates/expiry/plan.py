# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of all sources. A source is a function; to add one, write the function, and add a line here and an option to the module.

    collect(parts, request, context) -> Iterator[ObservedCertificate]

It yields each certificate at once, so that memory use is the same for ten thousand, and gives every call a deadline. If it can't read something, it
yields a ``ObservedCertificate`` with a problem of the verdict unknown, and continues.
"""

from __future__ import annotations

import importlib
import os
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import Place

_HERE = __name__.rpartition(".")[0]


@dataclass(frozen=True)
class Context:
    """The system functions for sources: environment variables, a monotonic clock for deadlines (seconds), ``sleep``, and the time.

    ``now``: the real time, which decides whether responses are outdated. Certificates may be judged by another time.
    """

    environ: Mapping[str, str] = field(default_factory=lambda: dict(os.environ))
    clock: Callable[[], float] = time.monotonic
    sleep: Callable[[float], None] = time.sleep
    now: Callable[[], datetime] = utc_now
    place: Place = field(default_factory=Place)


Collect = Callable[[Sequence[Any], Request, Context], Iterator[ObservedCertificate]]
Enrich = Callable[[Iterable[ObservedCertificate], Request, Context], Iterator[ObservedCertificate]]


@dataclass(frozen=True)
class Source:
    """``name``: the value of ``ObservedCertificate.source``. ``option``: the request's field with the parts.

    ``module``: the module of ``collect``, imported when needed.
    """

    name: str
    option: str
    module: str

    def parts(self, request: Request) -> tuple[Any, ...]:
        found: tuple[Any, ...] = getattr(request, self.option)
        return found

    def collect(self, request: Request, context: Context) -> Iterator[ObservedCertificate]:
        collect: Collect = importlib.import_module(f"{_HERE}.{self.module}").collect
        return collect(self.parts(request), request, context)


@dataclass(frozen=True)
class Addition:
    """Information about certificates from other servers. ``option``: the request's field that enables it. ``module``: the module of ``enrich``."""

    option: str
    module: str

    def enrich(self, found: Iterable[ObservedCertificate], request: Request, context: Context) -> Iterator[ObservedCertificate]:
        enrich: Enrich = importlib.import_module(f"{_HERE}.{self.module}").enrich
        return enrich(found, request, context)


SOURCES = (
    Source("endpoint", "endpoints", "endpoints.run"),
    Source("file", "files", "sources.files"),
    Source("content", "content", "sources.texts"),
    Source("kubernetes", "kubernetes", "sources.kubernetes"),
    Source("cluster", "cluster", "sources.cluster"),
    Source("aws", "aws", "sources.aws"),
    Source("own", "own", "sources.own"),
)
ADDITIONS = (
    Addition("renewal_information", "ari"),
    Addition("revocation", "revocation"),
)
