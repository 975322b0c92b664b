# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Injected faults: the kind of failure, the operations that it hits, and how often."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, fields
from fnmatch import fnmatchcase
from typing import Any

from simulator import error_responses
from simulator.eks.faults import LATER
from simulator.error_responses import Answer
from simulator.routing import Route

# dropped and lost: the connection ends before (dropped) or after (lost) AWS has carried out the call.
KINDS = ("throttled", "failed", "error", "absent", "expired", "unrecognized", "dropped", "lost", "fails_later")


@dataclass
class Fault:
    """A fault to inject.

    ``kind``: throttled, failed (5xx), error (``code``, ``status``), absent (not found), expired, unrecognized (credentials), dropped, lost, or fails_later.
    With fails_later the call is accepted, and its work ends with ``code`` and ``message``: an add-on DEGRADED, a cluster FAILED, an update Failed.

    ``service``, ``operation``: patterns ("eks", "Describe*"). ``where``: parameters that a call must have. ``times``: None means always. ``after``: a pattern;
    the fault waits until such an operation of the same service has succeeded. So ``Fault("absent", "eks", "DescribeCluster", times=3, after="CreateCluster")``
    hides a new cluster from three reads.
    """

    kind: str
    service: str = "*"
    operation: str = "*"
    times: int | None = 1
    where: Mapping[str, Any] = field(default_factory=dict)
    after: str = ""
    code: str = ""
    status: int = 0
    message: str = ""

    def __post_init__(self) -> None:
        if self.kind not in KINDS:
            raise ValueError(f"a fault's kind is one of {', '.join(KINDS)}; not {self.kind!r}")
        if self.kind == "error" and not self.code:
            raise ValueError("a fault of kind error needs a code, such as ResourceInUseException")
        if self.kind == "fails_later" and (self.service != "eks" or self.operation not in LATER or not self.code):
            raise ValueError(f"a fault of kind fails_later needs service eks, one operation of {', '.join(LATER)}, and a code, such as AccessDenied")

    @property
    def is_served(self) -> bool:
        """Whether the call is carried out despite the fault."""
        return self.kind in ("lost", "fails_later")

    def fits(self, route: Route, parameters: Mapping[str, Any]) -> bool:
        named = fnmatchcase(route.service, self.service) and fnmatchcase(route.name, self.operation)
        return named and self.times != 0 and not self.after and all(parameters.get(key) == value for key, value in self.where.items())

    def answer(self, route: Route) -> Answer | None:
        """Return the fault's answer, or None to drop the connection."""
        match self.kind:
            case "throttled":
                return error_responses.throttled(route)
            case "failed":
                return error_responses.failed(route, self.status or 500)
            case "error":
                return error_responses.error(route, self.status or 400, self.code, self.message or "On demand")
            case "absent":
                return error_responses.absent(route, self.code)
            case "expired":
                return error_responses.expired(route)
            case "unrecognized":
                return error_responses.unrecognized(route)
        return None


def read(documents: Any) -> list[Fault]:
    """Read faults from a JSON list of objects with a fault's fields. Raises ValueError, which describes the invalid fault."""
    known = {each.name for each in fields(Fault)}
    if not isinstance(documents, list) or not all(isinstance(each, dict) for each in documents):
        raise ValueError("faults are a list of objects")
    for number, each in enumerate(documents, 1):
        if "kind" not in each or each.keys() - known:
            raise ValueError(f"fault {number}: it has {', '.join(sorted(each)) or 'nothing'}; kind is needed, and there are {', '.join(sorted(known))}")
    return [Fault(**each) for each in documents]


def due(faults: Iterable[Fault], route: Route, parameters: Mapping[str, Any]) -> Fault | None:
    """Return the first matching fault, and count one use of it."""
    found = next((fault for fault in faults if fault.fits(route, parameters)), None)
    if found and found.times is not None:
        found.times -= 1
    return found


def succeeded(faults: Iterable[Fault], route: Route) -> None:
    """Arm the faults that waited for this operation to succeed."""
    for fault in faults:
        if fault.after and fnmatchcase(route.service, fault.service) and fnmatchcase(route.name, fault.after):
            fault.after = ""
