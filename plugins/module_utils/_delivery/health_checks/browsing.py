# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Request a page as a browser does: keep its cookies, follow its redirects on the host, and find what it needs."""

from __future__ import annotations

import base64
import hashlib
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import REDIRECTS
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.response import End, Response
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import addresses, markup
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.addresses import Address
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.cookies import Jar
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.markup import Document, LoginForm, Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import ASSET_ROLES, HTML, Outcome, Page, Rank, Role
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.ways import FINITE, Way

_REDIRECTS = (301, 302, 303, 307, 308)
_KEEP_THE_METHOD = (307, 308)
_UNAUTHORIZED, _FORBIDDEN = 401, 403
_MEDIA_TYPE = re.compile(r"[\w.+-]{1,40}/[\w.+-]{1,80}", re.ASCII)
_COOKIE_NAME = re.compile(r"[\w.-]{1,40}", re.ASCII)
_MOST_COOKIES = 10
_LONGEST_TARGET = 2000
_DIGEST = re.compile(r"(sha256|sha384|sha512)-([\w+/-]+)", re.ASCII)
_URL_SAFE = str.maketrans("+/", "-_")
_UPGRADE = "upgrade-insecure-requests"


@dataclass(frozen=True)
class Target:
    """A path with its query, as it stands in a request. ``fate``: the outcome, if its address alone decides.

    ``reference``: the element of a page that names this asset.
    """

    role: Role
    text: str
    fate: Outcome | None = None
    reference: Reference | None = field(default=None, compare=False)

    def page(self, outcome: Outcome) -> Page:
        """The query of a page that score.yaml names is no secret."""
        is_named = self.role not in (*ASSET_ROLES, Role.LINK)
        path, _, query = (self.text, "", "") if is_named else self.text.partition("?")
        digest = hashlib.sha256(query.encode()).hexdigest()[:8] if query else ""
        return Page(self.role, path, outcome, query=digest)


@dataclass(frozen=True)
class Session:
    """The cookies and ``headers`` of a client's requests. The headers may hold a token."""

    headers: Mapping[str, str] = field(default_factory=dict, repr=False)
    jar: Jar = field(default_factory=Jar)


@dataclass(frozen=True)
class Post:
    body: bytes = field(repr=False)
    headers: Mapping[str, str]


@dataclass(frozen=True)
class Loaded:
    """A single request for a page. ``url`` and ``response`` are those after its redirects, which took ``seconds``."""

    page: Page
    url: str = ""
    response: Response | None = field(default=None, repr=False)
    session: Session = field(default_factory=Session)
    seconds: float = 0.0
    document: Document | None = field(default=None, repr=False)

    @property
    def is_html(self) -> bool:
        return self.page.rank is Rank.WORKS and self.page.type in HTML

    @property
    def path(self) -> str:
        return urlsplit(self.url).path

    @property
    def target(self) -> str:
        return urlsplit(self.url)._replace(scheme="", netloc="").geturl()

    @property
    def login_form(self) -> LoginForm | None:
        return self.document.login_form if self.document else None

    @property
    def login_action(self) -> Address | None:
        """The address to which its login form goes."""
        if not (self.document and self.login_form):
            return None
        return addresses.resolve(self.document.base, self.login_form.action or self.url, self.document.codec)

    @property
    def asks_for_login(self) -> bool:
        return self.page.outcome is Outcome.LOGIN or bool(self.document and self.document.asks_password)


def load(way: Way, target: Target, session: Session | None = None, post: Post | None = None) -> Loaded:
    """Without a ``session``, it is a new visitor's first request."""
    if target.fate:
        return Loaded(replace(target.page(target.fate), requests=1))
    began = way.clock.monotonic()
    loaded, cookies = _follow(way, target, session or Session(), post)
    seconds = way.clock.monotonic() - began
    page = loaded.page if target.role in ASSET_ROLES else _with_cookies(loaded, cookies)
    return replace(loaded, page=page, seconds=seconds)


def load_for(way: Way, target: Target, referrer: Loaded) -> Loaded:
    """Load an asset or a link of a page, in its session."""
    loaded = load(way, target, referrer.session)
    if target.role not in ASSET_ROLES or loaded.response is None:
        return loaded
    reference = target.reference or Reference(target.role, target.text)
    page = replace(loaded.page, outcome=_of_asset(loaded, referrer, reference.is_module))
    if page.outcome is Outcome.CONTENT and _is_altered(loaded.response, reference.integrity):
        page = replace(page, outcome=Outcome.WRONG_TYPE, cause="does not match its attribute integrity")
    return replace(loaded, page=page)


def targets(way: Way, loaded: Loaded) -> Iterator[Target]:
    """Yield the assets and the safe links of a page that are on its own host, and the assets that no user gets."""
    if not (loaded.is_html and loaded.response and loaded.document):
        return
    document, headers = loaded.document, loaded.response.headers
    may_follow = not markup.forbids_following(headers.get("x-robots-tag", ""))
    policies = headers.get("content-security-policy", "") + document.meta("content-security-policy")
    for reference in document.references():
        address = addresses.resolve(document.base, reference.address, document.codec)
        if address is None or len(address.target) > _LONGEST_TARGET:
            continue
        if reference.role is Role.LINK:
            if may_follow and address.is_at(way.request):
                yield Target(Role.LINK, address.target)
        elif not reference.address.startswith("#"):  # a script fills such an address in
            yield from _asset(way, reference, address, is_upgraded=_UPGRADE in policies)


def leads_elsewhere(request: Request, location: str) -> bool:
    address = addresses.of_location(request.url, location)
    return _following(request, request.url, address, ()) is Outcome.ELSEWHERE


def _asset(way: Way, reference: Reference, address: Address, is_upgraded: bool) -> Iterator[Target]:
    role, is_own = reference.role, address.is_at(way.request)
    text = address.target if is_own else address.with_host
    if address.is_astray(way.request, way.inner_hosts):
        yield Target(role, text, Outcome.ASTRAY)
    elif role is not Role.IMAGE and not (address.is_secure or is_upgraded):
        yield Target(role, text, Outcome.INSECURE)
    elif is_own:
        yield Target(role, text, reference=reference)


def _follow(way: Way, target: Target, session: Session, post: Post | None) -> tuple[Loaded, dict[str, bool]]:
    """Return the end of a request, and the cookies on its way: see ``Jar.take``."""
    text, first_status = target.text, 0
    cookies: dict[str, bool] = {}
    for _ in range(REDIRECTS.most + 1):
        url = f"https://{way.request.authority}{text}"
        response = way.send(text, _headers(url, session, post), post.body if post else None)
        if response is None:
            return Loaded(replace(target.page(Outcome.UNASKED), lost=1)), {}
        cookies |= session.jar.take(url, response.cookies)
        document = Document(response, url) if response.media_type in HTML else None
        location = _location(response, document, target.role)
        if location is None:
            via = f"{first_status} > {urlsplit(url).path}" if first_status else ""
            page = replace(_page(target, _outcome(response, document), response), via=via)
            return Loaded(page, url, response, session, document=document), cookies
        following = _following(way.request, url, addresses.of_location(url, location), way.inner_hosts)
        if isinstance(following, Outcome):
            return Loaded(_page(target, following, response), session=session), cookies
        text, first_status = following, first_status or response.status
        post = post if response.status in _KEEP_THE_METHOD else None
    assert response
    return Loaded(_page(target, Outcome.LOOP, response), session=session), cookies


def _headers(url: str, session: Session, post: Post | None) -> dict[str, str]:
    cookies = session.jar.header(url)
    return {**session.headers, **(post.headers if post else {}), **({"Cookie": cookies} if cookies else {})}


def _location(response: Response, document: Document | None, role: Role) -> str | None:
    """Return the address of a redirect, which a page may also name in its head."""
    if response.status in _REDIRECTS:
        return response.headers.get("location")
    may_refresh = role not in ASSET_ROLES and response.status < 300
    return (document.refresh or None) if document and may_refresh else None


def _following(request: Request, url: str, address: Address | None, inner_hosts: tuple[str, ...]) -> str | Outcome:
    """Return the next target, or the outcome if the redirect is not followed."""
    if address is None:
        return Outcome.ELSEWHERE
    if address.is_astray(request, inner_hosts):
        return Outcome.ASTRAY
    has_effect = markup.may_have_effect(address.path) and address.path != urlsplit(url).path
    return address.target if address.is_at(request) and not has_effect else Outcome.ELSEWHERE


def _with_cookies(loaded: Loaded, cookies: Mapping[str, bool]) -> Page:
    """A cookie is as good as refused if the login form of its page does not send it."""
    names = sorted(filter(_COOKIE_NAME.fullmatch, cookies))[:_MOST_COOKIES]
    kept = [name for name in names if cookies[name]]
    if kept and (action := loaded.login_action):
        sent = loaded.session.jar.names(f"https:{action.with_host}")
        kept = [name for name in kept if name in sent]
    refused = [name for name in names if name not in kept]
    return replace(loaded.page, cookies=tuple(kept), refused_cookies=tuple(refused))


def _outcome(response: Response, document: Document | None) -> Outcome:
    status = response.status
    if not status:
        return Outcome.SILENCE
    if status >= 500:
        return Outcome.ERROR
    if status == _UNAUTHORIZED or (status == _FORBIDDEN and document and document.asks_password):
        return Outcome.LOGIN
    if status >= 400:
        return Outcome.REFUSED
    if response.end is End.WHOLE and not response.body.strip():
        return Outcome.EMPTY
    is_late = response.end is End.LATE and response.media_type.startswith(FINITE)
    return Outcome.UNFINISHED if is_late or response.end is End.BROKEN else Outcome.CONTENT


def _of_asset(asset: Loaded, referrer: Loaded, is_module: bool) -> Outcome:
    """Tell whether a browser can use an asset. It may ask for a login only if its page does."""
    assert asset.response
    role, outcome, media_type = asset.page.role, asset.page.outcome, asset.response.media_type
    if outcome is Outcome.LOGIN:
        return outcome if referrer.page.outcome is Outcome.LOGIN else Outcome.REFUSED
    if outcome is not Outcome.CONTENT:
        return outcome
    if media_type in HTML:
        is_login = asset.path == referrer.path != referrer.page.path.partition("?")[0]
        return Outcome.LOGIN if is_login else Outcome.WRONG_TYPE
    is_strict = is_module or "nosniff" in asset.response.headers.get("x-content-type-options", "").lower()
    is_refused_style = role is Role.STYLE and media_type not in ("", "text/css")
    is_refused_script = role is Role.SCRIPT and is_strict and not media_type.endswith(("javascript", "ecmascript"))
    return Outcome.WRONG_TYPE if is_refused_style or is_refused_script else outcome


def _is_altered(response: Response, integrity: str) -> bool:
    """Tell whether a whole body has none of the digests of the strongest algorithm."""
    digests = _DIGEST.findall(integrity)
    if not digests or response.end is not End.WHOLE or "content-encoding" in response.headers:
        return False
    algorithm = max(name for name, _ in digests)
    actual = base64.urlsafe_b64encode(hashlib.new(algorithm, response.body).digest()).decode().rstrip("=")
    return (algorithm, actual) not in [(name, digest.translate(_URL_SAFE)) for name, digest in digests]


def _page(target: Target, outcome: Outcome, response: Response) -> Page:
    media_type = response.media_type if _MEDIA_TYPE.fullmatch(response.media_type) else ""
    page = replace(target.page(outcome), status=response.status, type=media_type, size=_size(response), requests=1)
    return replace(page, failures=1, failed_with=page.status) if page.rank is Rank.FAULT else page


def _size(response: Response) -> int | None:
    if response.status and response.end is End.WHOLE:
        return len(response.body)
    promised = response.headers.get("content-length", "")
    return int(promised) if re.fullmatch(r"[0-9]{1,15}", promised) else None
