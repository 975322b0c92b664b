# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Visit the page of each route with what it needs, and those behind its login. Count failures, and time them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from functools import partial, reduce
from operator import add
from typing import TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import ASSETS, LINKS, MARKUP_BYTES, size_text
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.endpoint import REQUEST_SECONDS
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.response import End
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import browsing, comparison, logins, timing
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.asking import Asker
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.browsing import Loaded, Session, Target
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.judge import Answer
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import ASSET_ROLES, Outcome, Page, Rank, Role, Survey, Visit
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.ways import Way

Result = TypeVar("Result")
Load = Callable[[], Loaded]

SAMPLE = 50
"""Requests for a page, however long they take. With none failing before, one failure in ten is then no chance."""
_AT_ONCE = 4
_IN_DOUBT = 4
"""The factor by which a sample grows if some of its requests fail."""
_TRIES, _TRIES_SECONDS = 9, 2.0
"""Requests for any other page, unless its first one works."""
_REFERRED_SECONDS = 20.0
_WITHOUT_PROGRESS = 5.0
_OF_SHIELDS = (0, 401, 403)
_WEIGHT = (*ASSET_ROLES, Role.LINK)


@dataclass(frozen=True)
class Depth:
    """``samples``: ask a page often enough to weigh occasional errors and its time. ``links`` may have effects.

    ``login``: sign in, if the service has a test account. ``stays_signed_in``: later visits use the same session.
    """

    samples: bool = True
    assets: bool = True
    links: bool = False
    login: bool = True
    stays_signed_in: bool = False


ENTRY_ONLY = Depth(samples=False, assets=False, login=False)


def visit(
    asker: Asker,
    name: str,
    requests: Sequence[Request],
    follow_links: bool = False,
    earlier: Survey | None = None,
    samples: bool = True,
) -> Survey:
    """Visit the routes of a Deployment that answers already. The links of an ``earlier`` survey are asked again."""
    visits = []
    for request in (request for request in requests if request.has_page):
        before = (earlier or Survey()).find(request.host, request.target)
        visits.append(Visitor(asker, name, request).visit(Depth(samples, links=follow_links), before))
    return Survey(tuple(visits))


class Visitor:
    """``answer``: the one that the request has just got. It tells which way leads to the service."""

    def __init__(self, asker: Asker, name: str, request: Request, answer: Answer | None = None) -> None:
        self._clock, self._progress, self._request = asker.clock, asker.progress, request
        self._way = Way.of(asker, name, request, is_exact=bool(answer and answer.is_exact))
        if answer and _is_shielded(answer):
            self._way.address = None
        self._login = logins.Login(self._way, asker.read_secret)
        self._depth = ENTRY_ONLY
        self._may_time = False

    def visit(self, depth: Depth, earlier: Visit | None = None) -> Visit:
        self._depth, self._way.is_throttled = depth, False
        is_same_place = earlier is not None and earlier.host == self._request.host
        self._may_time = bool(earlier and is_same_place and earlier.way == self._way.name)
        load = partial(browsing.load, self._way, Target(Role.ENTRY, self._request.target))
        first = load()
        # The login comes before the samples, which may use up a rate limit.
        entered = self._login.enter(first, depth.stays_signed_in) if depth.login else None
        entry = self._weighed(load, first, earlier)
        visit, seen = self._with_references(entry.page, [self._for_browsers(entry)], earlier)
        if entered:
            behind = self._behind_login(entered, visit, earlier.login if earlier and is_same_place else None)
            return replace(visit, login=behind, gaps=(*visit.gaps, *behind.gaps))
        return self._at_login(visit, seen) if depth.assets and not self._request.account else visit

    # -- logins

    def _behind_login(self, entered: logins.Entered, public: Visit, earlier: Visit | None) -> Visit:
        if not entered.pages:
            return Visit(self._request.host, entered.login)
        pages = [self._weighed(load, first, earlier) for load, first in entered.pages]
        known = {page.key for page in public.referred if page.role in ASSET_ROLES}
        visit, _ = self._with_references(entered.login, pages, earlier, known)
        return replace(visit, referred=(*(loaded.page for loaded in pages), *visit.referred))

    def _at_login(self, visit: Visit, seen: Sequence[Loaded]) -> Visit:
        """Without an account, only a wrong login can be tried, and only where requests may have effects."""
        if visit.entry.outcome is Outcome.ELSEWHERE:
            return replace(visit, gaps=(*visit.gaps, f"what lies behind the redirect of {self._request.url}"))
        if not any(loaded.asks_for_login for loaded in seen):
            return visit
        visit = replace(visit, ends_at_login=True, gaps=(*visit.gaps, logins.gap(self._request)))
        answer = self._login.try_made_up_name(seen) if self._depth.links else None
        return replace(visit, login=Visit(visit.host, answer)) if answer else visit

    # -- a single page

    def _weighed(self, load: Load, first: Loaded, earlier: Visit | None) -> Loaded:
        """Return a request that has worked, if any has, with the counts and the time of all."""
        if not self._depth.samples:
            return _summed(self._tries(load, first))
        before = earlier.page_like(first.page) if earlier else None
        loads = [first]
        while len(loads) < min(timing.REQUESTS, SAMPLE) and first.page.status and not self._way.is_throttled:
            loads.append(load())
        timed = self._timed(loads, load, before)
        if not timed.is_slower:
            loads += self._sample(load, loads, before)
            timed = self._timed_after_sample(timed, loads, load, before)
        summed = _with_time(_summed(loads), timed)
        return replace(summed, page=comparison.with_enough_requests(summed.page, before, SAMPLE))

    def _timed(self, loads: Sequence[Loaded], load: Load, before: Page | None) -> Page:
        page = replace(loads[0].page, milliseconds=timing.milliseconds(loads))
        is_judged = self._may_time and not self._request.may_be_slower(page.path)
        if not (before and is_judged and timing.is_slower(page.milliseconds, before.milliseconds)):
            return page
        self._progress(Passing(f"{self._request.url}: a page {comparison.times(page, before)}; timing it again"))
        page = timing.judged(self._way, page, before, load)
        self._may_time = not (page.is_slower or page.doubt)  # one such page decides, and each takes long
        return page

    def _timed_after_sample(self, first: Page, loads: Sequence[Loaded], load: Load, before: Page | None) -> Page:
        """The first requests may meet cold caches, and a leak shows only after some. So the later time counts."""
        latest = timing.milliseconds(loads[-timing.REQUESTS :])
        has_changed = timing.is_slower(latest, first.milliseconds) or timing.is_slower(first.milliseconds, latest)
        if not has_changed or first.doubt or self._way.is_throttled:
            return first
        # The requests of a sample may wait for each other.
        timed = self._timed([load() for _ in range(timing.REQUESTS)], load, before)
        return first if timed.milliseconds is None else timed

    def _sample(self, load: Load, known: Sequence[Loaded], before: Page | None) -> list[Loaded]:
        """Return the further requests. A program with a single worker must answer all that wait in half their time."""
        seconds = (timing.milliseconds(known) or 1) / 1000
        at_once = max(1, min(_AT_ONCE, int(REQUEST_SECONDS / 2 / seconds)))
        began, loads = self._clock.monotonic(), list(known)
        while not self._way.is_throttled:
            page = _summed(loads).page
            most = _TRIES if page.rank >= Rank.FAULT else SAMPLE * (_IN_DOUBT if page.failures else 1)
            if len(loads) >= most or (before and page.is_flaky and comparison.fails_far_more_often(page, before)):
                break
            if self._clock.monotonic() - began >= _WITHOUT_PROGRESS:
                self._progress(Passing(f"{self._request.url}: {len(loads)} of {most} requests for a page"))
            loads += _together([load] * min(at_once, most - len(loads)))
        return loads[len(known) :]

    def _tries(self, load: Load, first: Loaded) -> list[Loaded]:
        """After a fault, ask on, because a page that fails only now and then is not broken."""
        loads = [first]
        while first.page.failures and len(loads) < _TRIES and not self._way.is_throttled:
            if sum(loaded.seconds for loaded in loads) >= _TRIES_SECONDS:
                break
            loads.append(load())
        return loads

    def _for_browsers(self, entry: Loaded) -> Loaded:
        """Browsers may get a page where an API answers. The errors of that request harm no client of the API."""
        if not (self._depth.assets and entry.page.rank is Rank.WORKS and entry.page.type == "application/json"):
            return entry
        page = browsing.load(self._way, Target(Role.ENTRY, self._request.target), Session({"Accept": "text/html"}))
        return page if page.is_html else entry

    # -- assets and links

    def _with_references(
        self,
        entry: Page,
        pages: Sequence[Loaded],
        earlier: Visit | None,
        known: Collection[tuple[Role, str, str]] = (),
    ) -> tuple[Visit, list[Loaded]]:
        """Return a visit with what these pages refer to, except the ``known`` assets, and the pages that it saw."""
        visit = Visit(self._request.host, entry, way=self._way.name, is_sampled=self._depth.samples)
        visit = replace(visit, gaps=tuple(self._thin_samples(entry, pages)))
        working = [loaded for loaded in pages if loaded.page.rank is Rank.WORKS]
        if not (working and self._depth.assets):
            return visit, []
        found = _referrers(self._way, working)
        ordered = sorted(found, key=lambda target: _WEIGHT.index(target.role))
        assets = [one for one in ordered if one.role in ASSET_ROLES and one.page(Outcome.UNASKED).key not in known]
        asked = {page.page.path for page in pages}
        links = [target for target in ordered if target.role is Role.LINK and target.text not in asked]
        former = [Target(Role.LINK, page.path) for page in _links_of(earlier)]
        followed = list(dict.fromkeys([*former, *links])) if self._depth.links else []
        # The former links take no room from the present ones, or a new menu would never be examined.
        most_links = LINKS.most + len(set(former) - set(links))
        deadline = self._clock.monotonic() + _REFERRED_SECONDS

        def load(target: Target) -> Loaded:
            referrer = found.get(target, working[0])
            loaded = self._in_time(target, referrer, deadline, earlier)
            private = referrer.page.path if referrer.page.role is Role.PRIVATE else ""
            return replace(loaded, page=replace(loaded.page, is_linked=target in found, referrer=private))

        loaded_assets = _together([partial(load, target) for target in assets[: ASSETS.most]])
        loaded_links = [load(target) for target in followed[:most_links]]  # in turn, for their times
        referred = tuple(loaded.page for loaded in (*loaded_assets, *loaded_links))
        left_out = [target.role for target in (*assets[ASSETS.most :], *followed[most_links:])]
        left_out += [page.role for page in referred if page.outcome is Outcome.UNASKED]
        gaps = (*visit.gaps, *self._gaps(working, left_out))
        visit = replace(visit, referred=referred, has_assets=True, has_links=self._depth.links, gaps=gaps)
        return visit, [*working, *loaded_links]

    def _in_time(self, target: Target, referrer: Loaded, deadline: float, earlier: Visit | None) -> Loaded:
        if self._clock.monotonic() >= deadline:
            return Loaded(target.page(Outcome.UNASKED))
        load = partial(browsing.load_for, self._way, target, referrer)
        loads = self._tries(load, load())
        summed = _summed(loads)
        if target.role is not Role.LINK or not self._depth.samples:
            return summed
        before = earlier.page_like(summed.page) if earlier else None
        return _with_time(summed, self._timed(loads, load, before))

    def _thin_samples(self, entry: Page, pages: Sequence[Loaded]) -> Iterator[str]:
        sampled = [entry] if entry.role is Role.ENTRY else [loaded.page for loaded in pages]
        is_thin = any(page.rank is Rank.WORKS and page.requests < SAMPLE for page in sampled)
        if is_thin and self._depth.samples and self._way.is_throttled:
            yield f"occasional errors of {self._request.url}, whose rate limit allows too few requests"

    def _gaps(self, pages: Sequence[Loaded], left_out: Sequence[Role]) -> Iterator[str]:
        place = self._request.url + ("" if pages[0].page.role is Role.ENTRY else " behind the login")
        for role, count in Counter(left_out).items():
            yield f"{count} {role}{'s' if count > 1 else ''} of {place}"
        responses = [loaded.response for loaded in pages if loaded.is_html and loaded.response]
        if any(response.headers.get("content-encoding", "identity") != "identity" for response in responses):
            yield f"the references of {place}, which is compressed"
        elif any(response.end is End.UNREAD for response in responses):
            yield f"the references of {place} after its first {size_text(MARKUP_BYTES.most)}"


def _is_shielded(answer: Answer) -> bool:
    """Tell whether a team's own login or WAF answers at the address.

    Any other difference from the pod is the program's: many trust the gateway's headers only from loopback.
    """
    if not answer.good or answer.outside == answer.status:
        return False
    return answer.outside in _OF_SHIELDS or browsing.leads_elsewhere(answer.request, answer.location)


def _referrers(way: Way, pages: Sequence[Loaded]) -> dict[Target, Loaded]:
    """Return all that these pages refer to, each with the first page that does."""
    found: dict[Target, Loaded] = {}
    for page in pages:
        for target in browsing.targets(way, page):
            found.setdefault(target, page)
    return found


def _links_of(earlier: Visit | None) -> list[Page]:
    """Only a digest of a query is known, so such a link can't be asked again."""
    links = [page for page in earlier.referred if page.role is Role.LINK] if earlier else []
    return [page for page in links if page.is_linked and not page.query][: LINKS.most]


def _summed(loads: Sequence[Loaded]) -> Loaded:
    """Return the best of the requests for a page, with the counts of all."""
    best = min(loads, key=lambda loaded: loaded.page.rank)
    return replace(best, page=reduce(add, (loaded.page for loaded in loads)))


def _with_time(loaded: Loaded, timed: Page) -> Loaded:
    page = replace(loaded.page, milliseconds=timed.milliseconds, is_slower=timed.is_slower, doubt=timed.doubt)
    return replace(loaded, page=page)


def _together(work: Sequence[Callable[[], Result]]) -> list[Result]:
    with ThreadPoolExecutor(_AT_ONCE) as pool:
        return [future.result() for future in [pool.submit(task) for task in work]]
