# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask services, visit their pages, and judge each answer by the version before."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage, Verdict
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import POD
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import asking, comparison, logins
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.asking import Answers, Asker, Patience
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.comparison import Comparison, Difference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.judge import Answer
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Page, Rank, Role, Survey, Visit
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.visiting import Depth, Visitor

_LEAST_PAUSE, _LONGEST_PAUSE = 0.1, 5.0
_TOO_MANY = 429


def examine(
    asker: Asker,
    requests: Mapping[str, Sequence[Request]],
    patience: Patience,
    standards: Mapping[str, Survey],
    depth: Depth,
) -> Answers:
    """Examine all services at the same time. ``requests`` and ``standards``: by the name of the Deployment."""

    def examine_one(name: str, request: Request) -> Answer:
        before = standards.get(name, Survey()).find(request.host, request.target)
        was_flaky = bool(before and before.entry.is_flaky)
        # Such a page may never answer several rounds in a row. Its visit counts the requests.
        answer = asker.ask_one(name, request, replace(patience, rounds=1) if was_flaky else patience)
        is_redirect = 300 <= answer.status < 400  # only its end tells whether users get a page
        if not (request.has_page and (before or depth.assets or is_redirect)):
            return answer
        if answer.good:
            return _compared(asker, Visitor(asker, name, request, answer), answer, before, depth)
        if _may_be_flaky(answer) and (depth.samples or was_flaky):
            return _weighed(answer, before, Visitor(asker, name, request, answer).visit(depth, before))
        return answer

    return asking.side_by_side(requests, examine_one)


def survey_of(answers: Sequence[Answer]) -> Survey:
    return Survey(tuple(answer.visit for answer in answers if answer.visit))


def line_to_write(answers: Sequence[Answer]) -> str:
    """Return the advice for pages that look removed or are slower; empty if there are none."""
    failures = [failure for answer in answers for failure in answer.comparison.failures]
    removed = comparison.line_to_write(failures, [path for answer in answers for path in answer.request.removed])
    slower = comparison.line_for_slower(failures, [path for answer in answers for path in answer.request.slower])
    lines = {"it was removed on purpose": removed, "it may take that long": slower}
    place = "below metadata.slipway in score.yaml"
    return "; ".join(f"if {case}, write {place}: {line}" for case, line in lines.items() if line)


def _compared(asker: Asker, visitor: Visitor, answer: Answer, before: Visit | None, depth: Depth) -> Answer:
    """Repeat a visit that fails, at least once, and until the pods have had their time to start."""
    visit = visitor.visit(depth, before)
    judged, is_last = _judged(answer, before, visit), False
    while judged.bad and not is_last:
        left = answer.deadline - asker.clock.monotonic()
        if left > _LONGEST_PAUSE:
            asker.progress(Passing(f"{judged.line}; asking for another {left:.0f} s"))
        asker.clock.sleep(min(_LONGEST_PAUSE, max(_LEAST_PAUSE, left)))
        is_last = left <= _LONGEST_PAUSE
        visit = _continued(visit, visitor.visit(depth, before))
        judged = _judged(answer, before, visit)
    return replace(judged, log=_log(asker, answer.pod)) if judged.bad else judged


def _continued(earlier: Visit, later: Visit) -> Visit:
    """While a page goes on failing now and then, all its requests count. Otherwise, luck would pass the version."""
    if later.entry.rank is Rank.UNKNOWN:
        return earlier
    login = _continued(earlier.login, later.login) if earlier.login and later.login else later.login
    entry, *referred = (_with_earlier(earlier.page_like(page), page) for page in later.pages)
    return replace(later, entry=entry, referred=tuple(referred), login=login)


def _with_earlier(earlier: Page | None, later: Page) -> Page:
    is_sampled = later.role in (Role.ENTRY, Role.PRIVATE)
    return earlier + later if is_sampled and earlier and earlier.is_flaky and later.failures else later


def _judged(answer: Answer, before: Visit | None, visit: Visit) -> Answer:
    request = answer.request
    if visit.entry.rank is Rank.UNKNOWN:
        if answer.status == _TOO_MANY and before:  # this run's own requests may have caused that
            return replace(answer, verdict=Verdict.UNKNOWN, reason="answers only 429, so it can't be compared")
        return _remarked(answer, Comparison(), [f"the pages of {request.url}"])
    compared = comparison.of_visit(before, visit, request.removed)
    answer = replace(answer, visit=visit, comparison=compared)
    faults = [Difference(visit.entry)] if visit.entry.rank is Rank.FAULT else []
    if failures := compared.failures or faults or compared.faults:
        status = visit.entry.status if answer.outside != answer.status else answer.status
        return replace(answer, verdict=Verdict.BAD, reason=comparison.reasons(failures), status=status)
    if compared.doubts:
        return replace(answer, verdict=Verdict.UNKNOWN, reason=comparison.reasons(compared.doubts))
    answer = _remarked(_with_account(answer, visit), compared, visit.gaps)
    return replace(answer, reason=f"{answer.reason}; {logins.LINES_TO_WRITE}") if visit.ends_at_login else answer


def _with_account(answer: Answer, visit: Visit) -> Answer:
    count = sum(page.role is Role.PRIVATE for page in visit.login.referred) if visit.login else 0
    pages = "its page" if count == 1 else f"its {count} pages"
    return replace(answer, reason=f"{answer.reason}, and gives the test account {pages}") if count else answer


def _remarked(answer: Answer, compared: Comparison, gaps: Sequence[str]) -> Answer:
    reason = f"{answer.reason}, but {comparison.reasons(compared.notes)}" if compared.notes else answer.reason
    left_out = Coverage.of(without=gaps)
    return replace(answer, reason=left_out.told(reason), coverage=answer.coverage + left_out)


def _may_be_flaky(answer: Answer) -> bool:
    """A smoke request must always get what it expects."""
    has_error = max(answer.status, answer.outside) >= 500
    return has_error and not (answer.request.status or answer.request.contains)


def _weighed(answer: Answer, before: Visit | None, visit: Visit) -> Answer:
    """Pass the errors of a page that has had as many before."""
    if visit.entry.rank >= Rank.FAULT:
        return answer
    if not (before and before.entry.is_flaky):
        return replace(answer, visit=visit)
    status, coverage = visit.entry.status, Coverage.of(answer.request.url)
    good = Answer(answer.request, Verdict.GOOD, f"answers {status}", status, outside=status, coverage=coverage)
    return _judged(replace(good, pod=answer.pod, log=answer.log), before, visit)


def _log(asker: Asker, name: str) -> tuple[str, ...]:
    if asker.cluster and name:
        with suppress(SlipwayError):
            pod = asker.cluster.need(POD, asker.namespace, name)
            return asking.last_lines(asker.cluster.client, asker.namespace, pod)
    return ()
