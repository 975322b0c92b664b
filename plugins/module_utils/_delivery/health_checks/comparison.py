# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the pages of a version with those of the version before it. Pure functions.

Only a change for the worse fails. Nothing else undoes a release, so that a repair is never held up.
"""

from __future__ import annotations

import json
import re
from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Any
from urllib.parse import unquote

from ansible_collections.slipway.platform.plugins.module_utils._base.shares import evidence
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable, shortened
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import ASSET_ROLES, HTML, Outcome, Page, Rank, Role, Survey, Visit

_NO_CHANCE = 3.5
"""The evidence from which more failures count: chance reaches it once in 250 tests."""
_BEYOND_DOUBT = 2 * _NO_CHANCE
"""The evidence that ends a sample early. It is looked for after each request, so it must be stronger."""
_NO_CONTENT, _UNAUTHORIZED = 204, 401
_GONE = (404, 410)
_REFUSED_HOST = (400, 421)
_SHOWN_PATH = 100
_PLAIN_PATH = re.compile(r"[\w/.%~-]+", re.ASCII)
_COOKIE_PREFIX = re.compile(r"(?i)\A__(host|secure)-")
_DOWNLOAD = "application/octet-stream"
_NAMED = 3
_OF_THE_ACCOUNT = (Role.LOGIN, Role.PRIVATE)
_LOGINS = {Role.LOGIN: "the login of the test account", Role.FORM: "a login with a made-up name"}


@dataclass(frozen=True)
class Difference:
    """A ``page`` that is worse than ``before``, or wrong in itself. ``before`` is None for a new one."""

    page: Page
    before: Page | None = None

    @property
    def path(self) -> str:
        return self.page.path.partition("?")[0]

    @property
    def may_be_removed(self) -> bool:
        """Tell whether the page looks as if somebody had removed it."""
        is_gone = self.page.outcome in (Outcome.EMPTY, Outcome.REFUSED) and self.page.status not in _REFUSED_HOST
        return is_gone and self.page.role not in (*_OF_THE_ACCOUNT, Role.FORM)

    @property
    def reason(self) -> str:
        """The words that follow the address of the entry page."""
        page, path = self.page, _shown(self.page)
        said = _with_before(page, self.before)
        is_shut_out = page.role is Role.LOGIN and (page.doubt or page.outcome is Outcome.SIGNED_OUT)
        if page.role is Role.ENTRY or is_shut_out:
            return said
        if page.role in _LOGINS:
            return f"{said} after {_LOGINS[page.role]}"
        if page.role is Role.PRIVATE:
            return f"has {path} behind the login, which {said}"
        place = f" on {printable(page.referrer)} behind the login" if page.referrer else ""
        if page.role is not Role.LINK:
            return f"needs the {page.role} {path}{place}, which {said}"
        return f"{'links' if page.is_linked else 'no longer links'} to {path}{place}, which {said}"

    @property
    def subject(self) -> str:
        """The name of the page without the path of a link or an asset, which may quote a row."""
        if self.page.role in (Role.ENTRY, Role.PRIVATE):
            return _shown(self.page)
        return _LOGINS.get(self.page.role, f"a {self.page.role}")

    @property
    def line(self) -> str:
        said = _with_before(self.page, self.before)
        if self.page.role in _LOGINS:
            return f"it {self.reason}"
        kind = f"the {self.page.role} " if self.page.role in ASSET_ROLES else ""
        place = " behind the login" if self.page.role is Role.PRIVATE or self.page.referrer else ""
        return f"{kind}{_shown(self.page)}{place} {said}"

    def to_json(self) -> dict[str, Any]:
        return {"page": self.page.to_json(), **({"before": self.before.to_json()} if self.before else {})}


@dataclass(frozen=True)
class Comparison:
    """``failures``: worse than before. ``faults``: errors behind the login that are no worse than before.

    ``doubts``: neither good nor bad.
    """

    failures: tuple[Difference, ...] = ()
    notes: tuple[Difference, ...] = ()
    faults: tuple[Difference, ...] = ()
    doubts: tuple[Difference, ...] = ()

    def __add__(self, other: Comparison) -> Comparison:
        pairs = zip(vars(self).values(), vars(other).values(), strict=True)
        return Comparison(*(own + others for own, others in pairs))

    def to_json(self) -> dict[str, Any]:
        return {
            "failures": [failure.to_json() for failure in self.failures],
            "notes": [note.to_json() for note in self.notes],
        }


def compare(before: Survey, after: Survey, removed: Collection[str] = ()) -> Comparison:
    """``removed``: the paths of pages that the later version has removed on purpose."""
    pairs = [(before.find(visit.host, visit.entry.path), visit) for visit in after.visits]
    return sum((of_visit(*pair, removed) for pair in pairs), Comparison())


def of_visit(before: Visit | None, after: Visit, removed: Collection[str] = ()) -> Comparison:
    """Each environment has its own accounts, so the login of another host is no standard."""
    compared = _of_pages(before, after, removed)
    if after.login is None:
        return compared
    earlier = before.login if before and before.host == after.host else None
    return compared + _of_pages(earlier, after.login, removed)


def fails_far_more_often(page: Page, before: Page) -> bool:
    return _evidence(page, before) >= _BEYOND_DOUBT


def with_enough_requests(page: Page, before: Page | None, least: int) -> Page:
    """Doubt a page that fails more often than before, if the requests to either version are too few to tell."""
    if before is None or not page.is_flaky or min(page.requests, before.requests) >= least:
        return page
    if page.failures * before.requests <= before.failures * page.requests:
        return page
    return replace(page, doubt=f"{_with_before(page, before)}, and these are too few requests to compare")


def times(page: Page, before: Page) -> str:
    return f"takes {page.milliseconds:,} ms (before: {before.milliseconds:,} ms)"


def reasons(differences: Sequence[Difference]) -> str:
    named = [difference.reason for difference in differences[:_NAMED]]
    others = len(differences) - len(named)
    return "; ".join([*named, *([f"and {others} more"] if others else [])])


def line_to_write(failures: Iterable[Difference], removed: Collection[str]) -> str:
    """Return the line of score.yaml that accepts the pages which look removed; empty if none does.

    A page that still names a style or script is broken without it, so these get no such advice.
    """
    pages = [failure for failure in failures if failure.before and failure.page.role not in (Role.STYLE, Role.SCRIPT)]
    return _line("removed", {failure.path for failure in pages if failure.may_be_removed}, removed)


def line_for_slower(failures: Iterable[Difference], slower: Collection[str]) -> str:
    """Return the line of score.yaml that accepts the slower pages; empty if none is."""
    return _line("slower", {failure.path for failure in failures if failure.page.is_slower}, slower)


def _line(key: str, paths: Collection[str], accepted: Collection[str]) -> str:
    written = [path if _PLAIN_PATH.fullmatch(path) else json.dumps(path) for path in sorted({*paths, *accepted})]
    return f"{key}: [{', '.join(written)}]" if paths else ""


def _of_pages(before: Visit | None, after: Visit, removed: Collection[str]) -> Comparison:
    spared = _spared(before, after)
    excused = set(map(unquote, removed))
    compared = Comparison()
    for page in after.pages:
        difference = Difference(page, before.page_like(page) if before else None)
        if not (difference.may_be_removed and unquote(difference.path) in excused):
            compared += _of_page(difference, spared, after.is_sampled)
    return compared


def _of_page(difference: Difference, spared: Collection[Role], is_sampled: bool) -> Comparison:
    page, before = difference.page, difference.before
    is_of_account = page.role in _OF_THE_ACCOUNT
    if page.rank is Rank.UNKNOWN:
        return Comparison(doubts=(difference,)) if is_of_account else Comparison()
    is_weighed = is_sampled or not page.is_flaky
    has_failed = (is_weighed and _is_worse(page, before)) if before else _is_new_fault(page, spared)
    is_unlinked = not page.is_linked and page.status in _GONE  # its link may have come from the data
    if has_failed:
        return Comparison(notes=(difference,)) if is_unlinked else Comparison((difference,))
    if is_of_account and (page.rank is Rank.FAULT or page.is_leaked):
        return Comparison(faults=(difference,))
    # The account may not exist yet, or lack a right. A login may lead to a page that nobody needs.
    is_shut = is_of_account and page.is_broken and (page.role is Role.PRIVATE or page.outcome is not Outcome.REFUSED)
    if page.doubt or is_shut:
        return Comparison(doubts=(difference,))
    return Comparison(notes=(difference,)) if _is_remarkable(page) else Comparison()


def _is_worse(page: Page, before: Page) -> bool:
    if before.rank is Rank.FAULT:
        return False
    if page.is_slower or _is_laid_open(page, before) or _has_become_download(page, before):
        return True
    if page.outcome is Outcome.SIGNED_OUT and page.role is Role.LOGIN:
        return before.outcome is not Outcome.SIGNED_OUT
    if page.outcome is Outcome.EMPTY and page.role not in _LOGINS and before.outcome is not Outcome.EMPTY:
        return before.outcome is Outcome.CONTENT and (page.status != _NO_CONTENT or before.type in HTML)
    is_as_good = page.rank is Rank.EMPTY and page.role in _LOGINS  # an API's login needs no body
    if page.rank > before.rank and not is_as_good and not (page.rank is Rank.FAULT and before.failures):
        return True
    return bool(_lost_cookies(page, before)) or _evidence(page, before) >= _NO_CHANCE


def _is_laid_open(page: Page, before: Page) -> bool:
    return page.is_public and before.is_guarded and not before.is_public


def _has_become_download(page: Page, before: Page) -> bool:
    """A server does that if it no longer runs the page's PHP, or has lost its table of types."""
    return page.role in (Role.ENTRY, Role.PRIVATE) and before.type in HTML and page.type == _DOWNLOAD


def _lost_cookies(page: Page, before: Page) -> list[str]:
    """A cookie that gains a prefix must meet stricter rules."""
    same = [name for name in page.refused_cookies if name in before.cookies]
    gone = set(before.cookies) - set(page.cookies)
    return same or [name for name in page.refused_cookies if _COOKIE_PREFIX.sub("", name) in gone]


def _evidence(page: Page, before: Page) -> float:
    """Return the evidence that a page fails more often than before."""
    if not (page.failures and before.requests):
        return 0.0
    shares = (before.failures, before.requests), (page.failures, page.requests)
    return evidence(*shares, factor=1.0, margin=0.0)


def _spared(before: Visit | None, after: Visit) -> Collection[Role]:
    """Return the roles whose new, broken pages prove nothing against the version."""
    if before is None or not before.has_assets:
        return set(Role)
    present = {page.key for page in after.referred}
    renamed = Counter(page.role for page in before.referred if page.is_broken and page.key not in present)
    known = {page.key for page in before.referred}
    broken = Counter(page.role for page in after.referred if page.is_broken and page.key not in known)
    spared = {role for role in (Role.STYLE, Role.SCRIPT) if broken[role] <= renamed[role]}
    # Images often come from the data, such as an upload that somebody has deleted.
    has_lost_images = _shows_images(before) and not _shows_images(after) and broken[Role.IMAGE] > 1
    if not has_lost_images:
        spared.add(Role.IMAGE)
    return spared if before.has_links else {*spared, Role.LINK}


def _shows_images(visit: Visit) -> bool:
    return any(page.role is Role.IMAGE and page.rank is Rank.WORKS for page in visit.referred)


def _is_new_fault(page: Page, spared: Collection[Role]) -> bool:
    if page.role in (Role.ENTRY, *_LOGINS) or page.role in spared:
        return False
    return page.is_broken if page.role in ASSET_ROLES else page.rank is Rank.FAULT


def _is_remarkable(page: Page) -> bool:
    """An API may have no page at its route's path, and a link may need a login."""
    if page.failures or page.lost:
        return True
    if page.role is Role.LINK:
        return page.is_linked and page.status in _GONE
    return page.is_broken and page.role is not Role.ENTRY


def _shown(page: Page) -> str:
    return printable(shortened(page.path, _SHOWN_PATH)) + ("?…" if page.query else "")


def _with_before(page: Page, before: Page | None) -> str:
    if page.doubt and not (before and _is_worse(page, before)):
        return page.doubt
    if page.outcome is Outcome.SIGNED_OUT and page.role is Role.LOGIN:
        return _shut_out(page, before)
    if page.is_leaked:
        return "strangers get once the test account has asked for it: look for a cache that ignores the session"
    if before is None:
        return _now(page)
    if page.is_slower:
        return times(page, before)
    if _is_laid_open(page, before):
        return "strangers now get, too; if they should, take it out of smoke.login.pages"
    if _has_become_download(page, before):
        return f"has the type {page.type}, so browsers download it (before: {before.type})"
    if page.is_flaky or (page.failures and before.is_flaky):
        return f"{_now(page)} (before: {before.failures} of {before.requests})"
    if lost := _lost_cookies(page, before):
        return f"sets the cookie {lost[0]} so that browsers drop it: check its Domain, Path, Secure and SameSite"
    if before.rank is page.rank:
        return f"{_now(page)}, as before" if page.is_broken else _now(page)
    size = f" with {before.size:,} bytes" if before.size else ""
    return f"{_now(page)} (before: {before.status or 'no answer'}{size})"


def _shut_out(login: Page, before: Page | None) -> str:
    if before is not None and before.outcome is not Outcome.SIGNED_OUT and before.rank < Rank.FAULT:
        return f"no longer lets the test account in: {login.cause}"
    advice = "; create the account in this environment, or correct its password" if login.status else ""
    return f"does not let the test account in: {login.cause}{advice}"


def _now(page: Page) -> str:
    if page.is_flaky:
        is_signed_out = page.role is Role.PRIVATE and (0 < page.failed_with < 400 or page.failed_with == _UNAUTHORIZED)
        last = "the session lost" if is_signed_out else page.failed_with or "no answer"
        return f"fails {page.failures} of {page.requests} requests, the last with {last}"
    if page.rank is Rank.UNKNOWN:
        return "could not be asked"
    if page.lost and not page.is_broken:
        return f"answers {page.status}, but {page.lost} of {page.lost + page.requests} requests did not reach the service"
    if page.outcome is Outcome.ASTRAY and not page.status:
        return "is at an address that users can't reach"
    return {
        Outcome.EMPTY: f"answers {page.status} with an empty body",
        Outcome.SIGNED_OUT: "treats the test account as a stranger",
        Outcome.WRONG_TYPE: page.cause or f"answers {page.status} with the type {page.type or 'left out'}",
        Outcome.INSECURE: "is named with http://, so browsers block it",
        Outcome.UNFINISHED: f"answers {page.status}, but does not finish its body",
        Outcome.LOOP: "redirects in a loop",
        Outcome.ASTRAY: "redirects to an address that users can't reach",
        Outcome.SILENCE: "gives no answer",
    }.get(page.outcome, f"answers {page.status}")
