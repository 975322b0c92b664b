# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge the replies to a request. Pure functions.

The address tells what users get, and the pod tells who has said it. Only the service's own failure is bad.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Covered, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import PAGE_BYTES, size_text
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable, shortened
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import REQUEST_SECONDS
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.response import NO_POD_ANSWERS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.comparison import Comparison
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Rank, Visit
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.replies import Reply
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request

REPEATS = 3
"""Failures among the last rounds that make a verdict."""
_LAST_ROUNDS = 12
_SHOWN_WAY = 60
OFF = "not asked, because score.yaml switches the request off"


@dataclass(frozen=True)
class Round:
    """The replies of the ``address`` and of a ``pod``, at the same time.

    ``exact``: the pod was asked where its requests arrive, so its silence counts. ``probed``: the kubelet reaches the
    port there. Without both, a program that listens only on 127.0.0.1 would look good.
    """

    address: Reply
    pod: Reply
    exact: bool = False
    probed: bool = False


@dataclass(frozen=True)
class Answer(Covered):
    """The verdict on a request. ``status``: the service's own; 0 if none is known.

    ``down``: the error that users get at the address, whoever causes it. ``log``: the last lines of a failing pod.
    ``outside``: the status at the address, and ``location`` its redirect. ``pod``: the one that was asked last.
    ``cut_off``: the pod answers well, but that answer does not arrive at the address.
    ``is_exact``: the pod was asked at its own address. ``deadline``: the end of its time to start, by the asker's clock.
    ``visit`` and ``comparison``: its pages, and how they differ from those of the version before.
    ``is_out_of_reach``: a redirect could not be asked. Like the address of any route, it then leaves only a gap.
    """

    request: Request
    verdict: Verdict
    reason: str
    status: int = 0
    down: str = ""
    log: tuple[str, ...] = ()
    outside: int = 0
    location: str = ""
    pod: str = ""
    cut_off: bool = False
    is_exact: bool = False
    deadline: float = 0.0
    visit: Visit | None = None
    comparison: Comparison = field(default_factory=Comparison)
    is_out_of_reach: bool = False

    @property
    def counts(self) -> bool:
        """Whether it has a part in the verdict on its service."""
        return not (self.request.off or self.is_out_of_reach)

    @property
    def good(self) -> bool:
        return self.verdict is Verdict.GOOD

    @property
    def bad(self) -> bool:
        return self.verdict is Verdict.BAD

    @property
    def has_only_old_faults(self) -> bool:
        """Whether it is bad only for errors behind the login that no change has brought."""
        has_page = self.visit is not None and self.visit.entry.rank < Rank.FAULT
        return self.bad and has_page and bool(self.comparison.faults) and not self.comparison.failures

    @property
    def line(self) -> str:
        return f"{self.request.url} {self.reason}"

    def to_json(self, service: str) -> dict[str, Any]:
        """Leave out the log, because results are stored."""
        said = {"status": self.status, "verdict": str(self.verdict), "reason": self.reason}
        if self.visit and self.visit.entry.via:
            said["redirects"] = printable(shortened(f"{self.visit.entry.via} {self.visit.entry.status}", _SHOWN_WAY))
        has_remark = self.coverage.unexamined or self.comparison.notes or _hint(self.request, self.status)
        is_remarkable = not self.good or bool(has_remark or self.request.redirect)
        marks = {"remarkable": is_remarkable, "cut_off": self.cut_off, "fails": self.bad or self.cut_off}
        return {"service": service, "url": self.request.url, **said, **marks}


def unasked(request: Request, why: str) -> Answer:
    return Answer(request, Verdict.UNKNOWN, f"could not be asked: {why}")


def switched_off(request: Request) -> Answer:
    return Answer(request, Verdict.UNKNOWN, OFF)


def of_round(request: Request, seen: Round) -> Answer:
    is_down = seen.address.is_silence or (seen.address.status >= 500 and seen.address.status != request.status)
    answer = _with_pod(request, seen) if seen.pod.status else _without_pod(request, seen)
    answer = replace(answer, cut_off=not answer.bad and _is_cut_off(seen))
    down = _told(seen.address) if is_down else ""
    return replace(answer, down=down, outside=seen.address.status, location="" if request.guarded else seen.address.location)


def of_rounds(answers: Sequence[Answer]) -> Answer:
    """Judge a request whose last round was not good."""
    failures = [answer for answer in answers[-_LAST_ROUNDS:] if answer.bad]
    needed = min(REPEATS, len(answers))
    # A service that fails only some requests may do so at the address, while its pod happens to answer.
    own_statuses = {failure.status for failure in failures if failure.status >= 500}
    echoes = [answer for answer in answers[-_LAST_ROUNDS:] if not answer.bad and answer.outside in own_statuses]
    if len(failures) + len(echoes) >= needed:
        return failures[-1]
    last = answers[-1]
    if sum(bool(answer.down) for answer in answers[-_LAST_ROUNDS:]) < needed:
        last = replace(last, down="")
    return replace(last, verdict=Verdict.UNKNOWN, reason=f"{last.reason}, but not repeatedly") if last.bad else last


def worst(answers: Iterable[Answer]) -> Verdict | None:
    """Return the verdict on a service; None if it has no request to send."""
    verdicts = {answer.verdict for answer in answers if answer.counts}
    return next((verdict for verdict in (Verdict.BAD, Verdict.UNKNOWN, Verdict.GOOD) if verdict in verdicts), None)


def needs_exact_reply(request: Request, seen: Round) -> bool:
    """Tell whether only a request to the pod's own address can decide."""
    if seen.exact:
        return False
    if seen.pod.status:
        is_reached = seen.probed or request.guarded or _agrees(seen)
        return not (is_reached or _fault(request, seen.pod))
    return not _speaks_for_service(request, seen.address)


def _with_pod(request: Request, seen: Round) -> Answer:
    address, status = seen.address, seen.pod.status
    for reply in (seen.pod, address) if address.of_grpc else (seen.pod,):
        if fault := _fault(request, reply):
            return Answer(request, Verdict.BAD, fault, reply.status)
    if seen.pod.has_text is None:
        return _too_large(request, status)
    if _agrees(seen) and not request.guarded:
        return _good(request, status)
    if not (seen.exact or seen.probed or request.guarded):
        doubt = f"answers {status} on the pod's loopback address, but {_told(address)}"
        return Answer(request, Verdict.UNKNOWN, doubt, status)
    if address.refusal >= 500:  # all users may get that error
        return Answer(request, Verdict.UNKNOWN, f"answers {status} inside the cluster, but {_told(address)}", status)
    if not address.sent:
        return _good(request, status, f" inside the cluster; {_told(address)}", "the address")
    if address.is_silence or address.doubtful or address.status >= 500:
        causes = "check the gateway and its route, and that the program always answers, in HTTP without TLS"
        doubt = f"answers {status} inside the cluster, but {_told(address)}: {causes}"
        return Answer(request, Verdict.UNKNOWN, doubt, status)
    if request.guarded:
        return _good(request, status, " behind the login")
    return _good(request, status, f" inside the cluster; {_told(address)}", "the way from the gateway to the pod")


def _without_pod(request: Request, seen: Round) -> Answer:
    address, pod = seen.address, seen.pod
    if pod.is_silence and seen.exact:
        return Answer(request, Verdict.BAD, f"gives no answer: {pod.problem}")
    if _speaks_for_service(request, address):
        if fault := _fault(request, address):
            return Answer(request, Verdict.BAD, fault, address.status)
        return _good(request, address.status) if address.has_text else _too_large(request, address.status)
    has_no_answer = address.is_silence or address.status in NO_POD_ANSWERS
    if pod.is_silence and has_no_answer and not request.guarded:
        return Answer(request, Verdict.BAD, f"gives no answer: {pod.problem}")
    outside = "the login answers at the address" if request.guarded and address.status else _told(address)
    if address.doubtful and not request.guarded:
        outside += ", as a gateway does by itself"
    return unasked(request, f"{outside}; inside the cluster: {pod.problem}")


def _is_cut_off(seen: Round) -> bool:
    address, pod = seen.address, seen.pod
    # A program that listens only on 127.0.0.1 answers a forwarded port, and refuses the gateway.
    may_refuse_gateway = address.status == 502 and not (seen.exact or seen.probed)
    is_lost = not address.status or (address.doubtful and address.status != pod.status)
    return bool(pod.status) and is_lost and not may_refuse_gateway


def _agrees(seen: Round) -> bool:
    return seen.address.status == seen.pod.status and seen.address.has_text is not False


def _speaks_for_service(request: Request, address: Reply) -> bool:
    return bool(address.status) and not (address.doubtful or request.guarded)


def _fault(request: Request, reply: Reply) -> str:
    if request.status and reply.status != request.status:
        return f"answers {reply.status} instead of {request.status}"
    if not request.status and reply.status >= 500:
        failed_call = "says that it is not serving" if reply.status == 503 else "fails with an internal error"
        return failed_call if reply.of_grpc else f"answers {reply.status}"
    if reply.has_text is not False:
        return ""
    in_time = f" within {REQUEST_SECONDS:.0f} s" if reply.is_late else ""
    return f"answers {reply.status} without the text {request.contains!r}{in_time}"


def _too_large(request: Request, status: int) -> Answer:
    return Answer(request, Verdict.UNKNOWN, f"answers {status}, but {unsearched(request.contains)}", status)


def unsearched(text: str) -> str:
    return f"only the first {size_text(PAGE_BYTES.most)} of the page are searched, and they lack the text {text!r}"


def _good(request: Request, status: int, how: str = "", gap: str = "") -> Answer:
    said = "answers gRPC" if request.grpc else f"answers {status}"
    coverage = Coverage.of(request.url, without=[gap])
    return Answer(request, Verdict.GOOD, f"{said}{how}{_hint(request, status)}", status, coverage=coverage)


def _hint(request: Request, status: int) -> str:
    if status != 400 or request.status:
        return ""
    example = "as with ALLOWED_HOSTS: ${resources.dns.host}"
    return f"; usually, the program refuses the host name {request.host}: let it accept that name, {example}"


def _told(address: Reply) -> str:
    if address.refusal:
        return address.problem
    if not address.sent:
        return f"this machine can't reach the address ({address.problem})"
    return f"the address answers {address.status}" if address.status else f"at the address, {address.problem}"
