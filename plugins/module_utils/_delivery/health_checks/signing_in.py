# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sign in to a service as a browser or an API's client does, and tell whether a page then knows the user."""

from __future__ import annotations

import json
import re
import secrets
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any
from urllib.parse import urlencode, urljoin

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import Unreadable, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.response import Response
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import browsing
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.account import Account
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.browsing import Loaded, Post, Session, Target
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Outcome, Page, Rank, Role
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import target_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.ways import Way

_FOR_BROWSERS, _FOR_APIS = "text/html,*/*;q=0.8", "application/json,*/*;q=0.8"
_FORM_TYPE = "application/x-www-form-urlencoded"
_NAMES_OF_TOKENS = (
    re.compile(r"(?i)access(_?token)?|token|jwt"),
    re.compile(r"(?i)(?!.*(refresh|csrf|xsrf|id_?token))(.*(token|jwt)|key)"),
    re.compile(r"(?i)id_?token"),
)
"""The likeliest first."""
_TOKEN = re.compile(r"[ -~]+")
_SAME_SIZE = 0.2
"""The share by which two answers with the same content may differ, as by a name or a time."""


def new_session(account: Account) -> Session:
    is_api = account.post or "token" in account.values
    return Session({"Accept": _FOR_APIS if is_api else _FOR_BROWSERS})


def attempt(way: Way, account: Account, credentials: Mapping[str, Any], outside: Iterable[Loaded]) -> Loaded:
    """Return the end of the login, with its session. ``outside``: pages as a stranger gets them.

    Only the pages tell whether it has worked: programs answer a good and a bad login in all kinds of ways.
    """
    if "token" in credentials:
        needless = Loaded(Page(Role.LOGIN, "", Outcome.CONTENT, requests=1), session=new_session(account))
        return _with_token(needless, account, credentials["token"])
    if account.post:
        return _at_api(way, account, credentials)
    if account.form:
        outside = [browsing.load(way, Target(Role.LOGIN, target_of(account.form)), new_session(account))]
    seen = list(outside)
    with_form = next((loaded for loaded in seen if loaded.login_form), None)
    if with_form is None:
        return _without_form(account, seen[0])
    names = (credentials.get("username", ""), credentials["password"])
    return _submit(way, Role.LOGIN, with_form, *names, credentials.get("fields", {}))


def try_made_up_name(way: Way, with_form: Loaded) -> Page | None:
    """Return the answer to a wrong login; None if only a script or another host takes the form."""
    assert with_form.login_form
    name = f"slipway-{secrets.token_hex(4)}" + ("@example.invalid" if with_form.login_form.wants_email else "")
    answer = _submit(way, Role.FORM, with_form, name, secrets.token_urlsafe(12), {})
    if answer.page.outcome is Outcome.SIGNED_OUT:
        return None
    # Frameworks differ in the status with which the form comes back.
    is_asked_again = answer.asks_for_login and answer.page.rank < Rank.FAULT
    return replace(answer.page, outcome=Outcome.LOGIN) if is_asked_again else answer.page


def as_signed_in(inside: Loaded, outside: Loaded, login: Loaded) -> Loaded:
    """Judge a page in the session of ``login`` by what a stranger gets there."""
    is_at_login = inside.login_form is not None and inside.path in (outside.path, login.path)
    is_sent_back = is_at_login and _is_redirected(inside)
    is_turned_away = _ends_alike(inside, outside) and _turns_away(outside)
    if inside.page.outcome is Outcome.LOGIN or is_turned_away or is_sent_back:
        return replace(inside, page=replace(inside.page, outcome=Outcome.SIGNED_OUT))
    return inside


def with_exposure(inside: Loaded, before: Loaded, after: Loaded) -> Loaded:
    """Note what strangers get ``before`` and ``after`` the account's request, since a cache may keep its answer."""
    is_same = _ends_alike(inside, after) and _is_as_large(inside, after)
    is_public = is_same and inside.page.outcome is Outcome.CONTENT
    is_guarded = _turns_away(before) or before.page.outcome is Outcome.REFUSED
    return replace(inside, page=replace(inside.page, is_guarded=is_guarded, is_public=is_public))


def concluded(login: Loaded, pages: Iterable[tuple[Loaded, Loaded]]) -> Page:
    """Return the outcome of a login. ``pages``: each in its session, and as a stranger gets it."""
    heard = [(inside, outside) for inside, outside in pages if inside.page.rank is not Rank.UNKNOWN]
    known = [(inside, outside) for inside, outside in heard if inside.page.outcome is not Outcome.SIGNED_OUT]
    if any(not _ends_alike(inside, outside) for inside, outside in known):
        return login.page
    if len(known) < len(heard) or login.page.is_broken or login.asks_for_login:
        return replace(login.page, outcome=Outcome.SIGNED_OUT, cause=_cause(login, [inside.page for inside, _ in heard]))
    doubt = "treats the test account and strangers alike: name a page that needs the login in smoke.login.pages"
    return replace(login.page, doubt=doubt)


def _turned_away(cause: str) -> Loaded:
    return Loaded(Page(Role.LOGIN, "", Outcome.SIGNED_OUT, requests=1, cause=cause))


def _without_form(account: Account, first: Loaded) -> Loaded:
    if first.page.rank >= Rank.FAULT:
        return replace(first, page=replace(first.page, role=Role.LOGIN, path=""))
    place = f"{account.form} has no login form" if account.form else "its pages lead to no login form"
    advice = "name its page in smoke.login.form, or use smoke.login.post if a script makes it"
    return _turned_away(f"{place}; {advice}")


def _submit(
    way: Way,
    role: Role,
    with_form: Loaded,
    username: str,
    password: str,
    more: Mapping[str, Any],
) -> Loaded:
    form, action = with_form.login_form, with_form.login_action
    assert form
    assert with_form.document
    if not form.is_posted:
        return _turned_away("a script sends its login form; name that request in smoke.login.post")
    if action is None or not action.is_at(way.request):
        return _turned_away("its login form goes to another host, which gets no password")
    typed = {form.username: username, form.password: password, **more}
    fields = [(name, value) for name, value in form.fields if name not in typed]
    fields += [(name, value) for name, value in typed.items() if name]
    body = urlencode(fields, encoding=with_form.document.codec, errors="xmlcharrefreplace").encode()
    post = Post(body, {"Content-Type": _FORM_TYPE, **_origin(way, with_form)})
    target = Target(role, action.target, None if action.is_secure else Outcome.INSECURE)
    answer = browsing.load(way, target, with_form.session, post)
    refused = (*with_form.page.refused_cookies, *answer.page.refused_cookies)
    return replace(answer, page=replace(answer.page, path="", refused_cookies=refused))


def _origin(way: Way, with_form: Loaded) -> dict[str, str]:
    """Return the headers by which programs know their own forms."""
    assert with_form.response
    assert with_form.document
    policy = with_form.document.meta("referrer") or with_form.response.headers.get("referrer-policy", "")
    if policy.rpartition(",")[2].strip().lower() == "no-referrer":
        return {"Origin": "null", "Sec-Fetch-Site": "same-origin"}
    return {"Origin": f"https://{way.request.authority}", "Referer": with_form.url, "Sec-Fetch-Site": "same-origin"}


def _at_api(way: Way, account: Account, credentials: Mapping[str, Any]) -> Loaded:
    if "json" in credentials:
        body, media_type = json.dumps(credentials["json"]), "application/json"
    else:
        body, media_type = urlencode(credentials["fields"]), _FORM_TYPE
    post = Post(body.encode(), {"Content-Type": media_type, "Origin": f"https://{way.request.authority}"})
    answer = browsing.load(way, Target(Role.LOGIN, target_of(account.post)), new_session(account), post)
    answer = replace(answer, page=replace(answer.page, path=""))
    token = _token_in(answer.response, account) if answer.response else ""
    return _with_token(answer, account, token) if token else answer


def _token_in(response: Response, account: Account) -> str:
    """Return "" if it has none: the session may be in a cookie."""
    header, _, scheme = account.header.partition(":")
    if in_header := response.headers.get(header.lower()):
        return in_header.removeprefix(scheme.strip()).strip()
    try:
        content = read_json(response.body, "the login's answer")
    except Unreadable:
        return ""
    if isinstance(content, str):
        return "" if response.cookies else content  # beside a cookie, it is a message
    texts = list(_texts(content))
    named = (text for pattern in _NAMES_OF_TOKENS for name, text in texts if pattern.fullmatch(name))
    return next(named, "")


def _texts(value: Any) -> Iterator[tuple[str, str]]:
    for name, inner in value.items() if isinstance(value, dict) else ():
        if isinstance(inner, str):
            yield name, inner
        yield from _texts(inner)


def _with_token(login: Loaded, account: Account, token: str) -> Loaded:
    if not _TOKEN.fullmatch(token):  # the error of http.client would quote it
        return _turned_away("its token is empty, or has characters that no header can carry")
    name, _, scheme = account.header.partition(":")
    headers = {**login.session.headers, name: f"{scheme} {token}".strip()}
    return replace(login, session=replace(login.session, headers=headers))


def _cause(login: Loaded, pages: Sequence[Page]) -> str:
    if login.page.refused_cookies:
        return f"browsers drop its cookie {login.page.refused_cookies[0]}"
    if login.page.status and (login.page.is_broken or login.page.outcome is Outcome.LOGIN):
        return f"the login answers {login.page.status}"
    seen = "the login form comes back" if login.asks_for_login else "its pages still ask for the login"
    unsent = _unsent_cookies(login, pages)
    return f"{seen}, and the cookie {unsent[0]} is for another path" if unsent else seen


def _unsent_cookies(login: Loaded, pages: Sequence[Page]) -> list[str]:
    if not login.url:
        return []
    sent = {name for page in pages for name in login.session.jar.names(urljoin(login.url, page.path))}
    return [name for name in login.page.cookies if name not in sent]


def _ends_alike(inside: Loaded, outside: Loaded) -> bool:
    def ending(loaded: Loaded) -> tuple[int, str, bool]:
        return loaded.page.status, loaded.path, loaded.login_form is not None

    return ending(inside) == ending(outside)


def _turns_away(outside: Loaded) -> bool:
    is_sent_on = outside.page.outcome is Outcome.ELSEWHERE or _is_redirected(outside)
    return outside.page.rank < Rank.FAULT and (is_sent_on or outside.asks_for_login)


def _is_redirected(loaded: Loaded) -> bool:
    asked = loaded.page.path.partition("?")[0]
    return bool(loaded.url) and loaded.path.rstrip("/") != asked.rstrip("/")


def _is_as_large(inside: Loaded, outside: Loaded) -> bool:
    """Many front pages greet strangers and show users their data, at the same address."""
    if inside.page.size is None or outside.page.size is None:
        return False
    return abs(inside.page.size - outside.page.size) <= _SAME_SIZE * inside.page.size
