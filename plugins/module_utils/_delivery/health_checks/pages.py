# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages of a version, as a browser gets them: status, type and size, but never a body. Pure functions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, fields, replace
from enum import IntEnum, StrEnum
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput

HTML = ("text/html", "application/xhtml+xml")


class Role(StrEnum):
    """ENTRY is the page of a route's request. It refers to styles, scripts, images and links.

    LOGIN is the answer to the test account's login, and PRIVATE a page that it then asks for. FORM is the answer to a
    login with a made-up name. Neither login has a path, so that it may move.
    """

    ENTRY = "page"
    STYLE = "style"
    SCRIPT = "script"
    IMAGE = "image"
    LINK = "link"
    LOGIN = "login"
    PRIVATE = "private page"
    FORM = "form"


ASSET_ROLES = (Role.STYLE, Role.SCRIPT, Role.IMAGE)


class Outcome(StrEnum):
    """The end of a request, after its redirects."""

    CONTENT = "content"
    LOGIN = "login"
    ELSEWHERE = "elsewhere"
    """A redirect to another host, or to a path that must not be followed."""
    EMPTY = "empty"
    REFUSED = "refused"
    SIGNED_OUT = "signed out"
    """The test account is treated as a stranger."""
    WRONG_TYPE = "wrong type"
    """An asset that browsers refuse, such as the HTML that a single-page application sends for each unknown path."""
    INSECURE = "insecure"
    """A style or script that the page names with http://, which browsers block."""
    UNFINISHED = "unfinished"
    """A body that stops short or does not end. That is no fault in itself, since it may be a stream."""
    LOOP = "loop"
    ASTRAY = "astray"
    """A redirect to an address that only the pod or its cluster has, or an asset there."""
    ERROR = "error"
    SILENCE = "silence"
    UNASKED = "not asked"


class Rank(IntEnum):
    """Lower is better. A FAULT is wrong in any version; the others only if the page was better before."""

    WORKS = 0
    EMPTY = 1
    REFUSED = 2
    FAULT = 3
    UNKNOWN = 4


_RANKS = {
    **dict.fromkeys((Outcome.CONTENT, Outcome.LOGIN, Outcome.ELSEWHERE), Rank.WORKS),
    Outcome.EMPTY: Rank.EMPTY,
    **dict.fromkeys((Outcome.REFUSED, Outcome.WRONG_TYPE, Outcome.INSECURE, Outcome.UNFINISHED), Rank.REFUSED),
    Outcome.SIGNED_OUT: Rank.REFUSED,
    **dict.fromkeys((Outcome.LOOP, Outcome.ASTRAY, Outcome.ERROR, Outcome.SILENCE), Rank.FAULT),
    Outcome.UNASKED: Rank.UNKNOWN,
}


@dataclass(frozen=True)
class Page:
    """The best response to all ``requests`` for a path. ``failures``: those that were worse, or a fault.

    ``query``: a digest of the query, which may hold a token. ``size``: bytes, or None for a stream.
    ``failed_with``: the status of the last failure, or 0 for none. ``lost``: further requests, without a word of the
    service. ``is_linked``: False if only the version before refers to it.
    ``cookies`` and ``refused_cookies``: the names of those that it sets, by what a browser does with them.
    ``milliseconds``: its usual time. ``is_guarded``: a stranger is turned away from it. ``is_public``: a stranger gets
    the same as the test account.

    The fields that are not compared are not stored. ``via``: the first status and the last path of its redirects.
    ``is_slower``: than before, lastingly. ``cause``: of a failed login or a refused asset.
    ``doubt``: why it is neither good nor bad. ``referrer``: the page behind the login that needs it or links to it.
    """

    role: Role
    path: str
    outcome: Outcome
    status: int = 0
    type: str = ""
    size: int | None = None
    query: str = ""
    requests: int = 0
    failures: int = 0
    failed_with: int = 0
    lost: int = 0
    is_linked: bool = True
    cookies: tuple[str, ...] = ()
    refused_cookies: tuple[str, ...] = ()
    milliseconds: int | None = None
    is_guarded: bool = False
    is_public: bool = False
    via: str = field(default="", compare=False)
    is_slower: bool = field(default=False, compare=False)
    referrer: str = field(default="", compare=False)
    cause: str = field(default="", compare=False)
    doubt: str = field(default="", compare=False)

    @property
    def rank(self) -> Rank:
        return _RANKS[self.outcome]

    @property
    def key(self) -> tuple[Role, str, str]:
        return self.role, self.path, self.query

    @property
    def is_broken(self) -> bool:
        return self.rank in (Rank.REFUSED, Rank.FAULT)

    @property
    def is_leaked(self) -> bool:
        """Whether strangers get it only once the test account has."""
        return self.is_guarded and self.is_public

    @property
    def is_flaky(self) -> bool:
        return 0 < self.failures < self.requests

    def __add__(self, later: Page) -> Page:
        """Count the requests of both."""
        best = min(later, self, key=lambda page: page.rank)
        failures, failed_with = 0, 0
        for page in (self, later):
            is_worse = page.rank > best.rank
            if failed := page.requests if is_worse else page.failures:
                failures += failed
                failed_with = page.status if is_worse else page.failed_with
        counts = {"requests": self.requests + later.requests, "lost": self.lost + later.lost}
        counts |= {"is_guarded": self.is_guarded or later.is_guarded, "is_public": self.is_public or later.is_public}
        return replace(best, failures=failures, failed_with=failed_with, **counts)  # type: ignore[arg-type]

    def to_json(self) -> dict[str, Any]:
        defaults = {known.name: known.default for known in fields(self) if known.compare}
        values = {name: getattr(self, name) for name in defaults}
        return {name: _plain(value) for name, value in values.items() if value != defaults[name]}

    @classmethod
    def from_json(cls, value: Mapping[str, Any]) -> Page:
        numbers = ("status", "size", "requests", "failures", "failed_with", "lost", "milliseconds")
        known: dict[str, Any] = {name: int(value[name]) for name in numbers if value.get(name) is not None}
        known |= {name: str(value[name]) for name in ("type", "query") if name in value}
        known |= {name: tuple(map(str, value.get(name, ()))) for name in ("cookies", "refused_cookies")}
        known |= {name: bool(value[name]) for name in ("is_linked", "is_guarded", "is_public") if name in value}
        return cls(Role(value["role"]), str(value["path"]), Outcome(value["outcome"]), **known)


@dataclass(frozen=True)
class Visit:
    """The ``entry`` page of a request at ``host``, and the pages to which it refers.

    ``has_assets``, ``has_links``: these were asked. ``way``: the name of the way on which its times were taken.
    ``login``: a visit whose entry is a login, and which refers to the pages behind it.

    The fields that are not compared are not stored. ``is_sampled``: its pages had enough requests to weigh their
    failures. ``gaps``: what was left out, for people. ``ends_at_login``: it has met a login, and had no account.
    """

    host: str
    entry: Page
    referred: tuple[Page, ...] = ()
    has_assets: bool = False
    has_links: bool = False
    way: str = ""
    login: Visit | None = None
    is_sampled: bool = field(default=True, compare=False)
    gaps: tuple[str, ...] = field(default=(), compare=False)
    ends_at_login: bool = field(default=False, compare=False)

    @property
    def pages(self) -> tuple[Page, ...]:
        return self.entry, *self.referred

    def page_like(self, other: Page) -> Page | None:
        """Return its page at the same address, if that has been heard."""
        return next((page for page in self.pages if page.key == other.key and page.rank is not Rank.UNKNOWN), None)

    def to_json(self) -> dict[str, Any]:
        asked = {"has_assets": self.has_assets, "has_links": self.has_links}
        more = {"way": self.way, "login": self.login.to_json() if self.login else None}
        known = {name: value for name, value in more.items() if value}
        return {"host": self.host, "pages": [page.to_json() for page in self.pages], **asked, **known}

    @classmethod
    def from_json(cls, value: Mapping[str, Any]) -> Visit:
        entry, *referred = map(Page.from_json, value["pages"])
        asked = bool(value["has_assets"]), bool(value["has_links"])
        login = cls.from_json(value["login"]) if "login" in value else None
        return cls(str(value["host"]), entry, tuple(referred), *asked, str(value.get("way", "")), login)


@dataclass(frozen=True)
class Survey:
    """The visits of all routes of a version."""

    visits: tuple[Visit, ...] = ()

    def __bool__(self) -> bool:
        return bool(self.visits)

    def find(self, host: str, path: str) -> Visit | None:
        """Return the visit of an entry page. Other environments have other hosts; of those, the worst counts."""
        same_path = [visit for visit in self.visits if visit.entry.path == path]
        same_host = [visit for visit in same_path if visit.host == host]
        return max(same_host or same_path, key=lambda visit: visit.entry.rank, default=None)

    def to_json(self) -> list[dict[str, Any]]:
        return [visit.to_json() for visit in self.visits]

    @classmethod
    def from_json(cls, value: Sequence[Mapping[str, Any]]) -> Survey:
        """Leave out unknown fields. Raise ``InvalidInput`` for anything else that is unknown."""
        try:
            return cls(tuple(map(Visit.from_json, value)))
        except (AttributeError, KeyError, TypeError, ValueError):
            raise InvalidInput("the recorded answers of a version can't be read") from None


def _plain(value: object) -> object:
    if isinstance(value, tuple):
        return list(value)
    return str(value) if isinstance(value, StrEnum) else value
