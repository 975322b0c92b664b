# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A test account gets behind the login, and a version fails if that account then gets less than before."""

import base64
import itertools
import json
import random
import re
from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import (
    Denied,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import (
    comparison,
    visiting,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.account import (
    Account,
)
from support.members import FIELDS, JSON, NAME, PASSWORD, Members
from support.site import NOT_FOUND, REQUEST, Site, html, redirect, visitor

SECRET = [{"secret": "shop-tester", "key": "value"}]
BY_FORM = Account(("/", "/orders"), values={"username": [NAME], "password": SECRET})
BY_JSON = Account(
    ("/orders",),
    post="/api/login",
    values={"json": {"user": {"mail": [NAME], "word": SECRET}}},
)
BY_TOKEN = Account(("/orders",), header="Authorization: Token", values={"token": SECRET})
SCRIPT = (200, b"let a;", {"Content-Type": "text/javascript"})
PAGES = {
    "/": html('<script src="/app.js"></script><a href="/help">Help</a>'),
    "/orders": html("Pears"),
    "/app.js": SCRIPT,
    "/help": html("Help"),
}


@pytest.fixture
def visit(monkeypatch):
    with visitor(monkeypatch, sample=1) as visit:
        visit.secret = f"{PASSWORD}\n"
        visit.asker.cluster.need = lambda *_: {"data": {"value": base64.b64encode(visit.secret.encode())}}
        yield visit


def members(pages=None, **changes):
    return Members(PAGES | (pages or {}), **changes)


def compared(visit, old, new, account=BY_FORM, links=True):
    request = replace(REQUEST, account=account)
    before = visit(old, None, links, request) if old else None
    after = visit(new, before, links, request)
    assert PASSWORD not in json.dumps(after.to_json(), ensure_ascii=False) + repr(after)
    return comparison.of_visit(before and before.visits[0], after.visits[0])


FAULTS = {
    "no longer lets the test account in: the login form comes back": {"password": "hashed another way"},
    "no longer lets the test account in: browsers drop its cookie session": {"session_cookie": "Domain=example.org"},
    "no longer lets the test account in: its pages still ask": {
        "session_cookie": "Max-Age=0",
        "after": "/bye",
        "public": {"/bye": html("Hi")},
    },
    "no longer lets the test account in: the login answers 403": {"headers": {"Referrer-Policy": "no-referrer"}},
    "no longer lets the test account in: the login form comes back, and the cookie session is for another": {"session_cookie": "Path=/login"},
    "has / behind the login, which strangers get once": {"caches": True},
    "its pages lead to no login form": {"fields": "<p>Try later"},
    "answers 500 (before: 200 with 55 bytes) after the login of the test account": {"crash": True},
    "answers 404 (before: 200 with 55 bytes) after the login of the test account": {"after": "/gone"},
    "redirects to an address that users can't reach": {"after": "http://localhost:8000/"},
    "has /orders behind the login, which answers 500": {"pages": {"/orders": html("oops", 500)}},
    "has /orders behind the login, which answers 403": {"pages": {"/orders": html("no", 403)}},
    "has /orders behind the login, which answers 200 with an empty body": {"pages": {"/orders": html("")}},
    "has /orders behind the login, which treats the test account as a stranger": {"pages": {"/orders": redirect("/login")}},
    "has /orders behind the login, which strangers now get, too": {"public": {"/orders": PAGES["/orders"]}},
    "needs the script /app.js on / behind the login, which answers 404": {"pages": {"/app.js": NOT_FOUND}},
    "links to /help on / behind the login, which answers 500": {"pages": {"/help": html("oops", 500)}},
}


@pytest.mark.parametrize("said", FAULTS)
def test_a_fault_behind_the_login_fails_with_its_cause(visit, said):
    assert said in comparison.reasons(compared(visit, members(), members(**FAULTS[said])).failures)


SHUT_OUT = [said for said in FAULTS if "lets" in said or "no login form" in said]
ERRORS = [said for said in FAULTS if re.match("answers 500|has .*(500|403|stranger|once)$", said)]


@pytest.mark.parametrize("said", [*SHUT_OUT, *ERRORS])
def test_a_fault_that_was_there_before_undoes_nothing_but_never_passes(visit, said):
    for old in (None, members(**FAULTS[said])):
        found = compared(visit, old, members(**FAULTS[said]))
        assert (found.failures, bool(found.faults or found.doubts)) == (
            (),
            True,
        )


GOOD_CHANGES = {
    "a moved login": {"login": "/accounts/sign_in"},
    "another status for a wrong login": {"wrong": 422},
    "another page after the login": {"after": "/orders"},
    "new text": {"pages": {"/orders": html("Pears and apples")}},
    "a front page for strangers": {"greeting": html("Welcome to the shop, with all its news. " * 9)},
    "a page to change the password": {"pages": {"/orders": html('<form method="post"><input type="password" name="new"></form>')}},
    "more fields": {"fields": f'<input name="trap" tabindex="-1">{FIELDS}<input type="checkbox" name="stay"><input name="code">'},
    "a search button in the form": {"fields": f'<input name="q"><button name="find">Find</button>{FIELDS}'},
    "a field against autofill": {"fields": f'<input type="password" hidden>{FIELDS}'},
    "a stricter policy": {
        "headers": {"Referrer-Policy": "no-referrer, same-origin"},
        "session_cookie": "Path=/; SameSite=Strict",
    },
}


@pytest.mark.parametrize("change", GOOD_CHANGES)
def test_a_good_change_passes(visit, change):
    new = members(**GOOD_CHANGES[change])
    assert compared(visit, members(), new) == comparison.Comparison()
    assert [(post["word"], post["go"]) for post in new.posts] == [(PASSWORD, "1")]


def test_a_session_that_only_some_pods_know_fails(visit, monkeypatch):
    monkeypatch.setattr(visiting, "SAMPLE", 50)
    turns = itertools.cycle([False, False, True])
    account = replace(BY_FORM, pages=("/orders",))
    found = compared(
        visit,
        members(),
        members(forgets=lambda: next(turns)),
        account,
        links=False,
    )
    assert "requests, the last with the session lost (before: 0 of 50)" in comparison.reasons(found.failures)


def test_a_user_who_stays_signed_in_notices_a_lost_session(visit):
    site = visit.server.site = members()
    user = visiting.Visitor(visit.asker, "shop", replace(REQUEST, account=BY_FORM))
    depth = visiting.Depth(samples=False, stays_signed_in=True)
    before = user.visit(depth)
    assert comparison.of_visit(before, user.visit(depth, before)).failures == ()
    site.sessions.clear()
    assert "as a stranger" in comparison.reasons(comparison.of_visit(before, user.visit(depth, before)).failures)
    assert len(site.posts) == 1


def test_pages_that_need_no_login_prove_nothing(visit):
    site = members(public={"/about": html("About us")})
    found = compared(visit, None, site, replace(BY_FORM, pages=("/about",), form="/login"))
    assert "name a page that needs the login" in comparison.reasons(found.doubts)


@pytest.mark.parametrize("account", [BY_JSON, BY_TOKEN], ids=["json", "token"])
def test_an_api_gets_its_token(visit, account):
    def api(orders, **changes):
        scheme = account.header.rpartition(" ")[2]
        return Members(
            {"/orders": (orders, b"[]", JSON)},
            scheme=scheme,
            **{"sessions": {"abc"}, **changes},
        )

    visit.secret = PASSWORD if account.post else "abc\n"
    assert compared(visit, api(200), api(200), account) == comparison.Comparison()
    assert "/orders behind the login, which answers 500" in comparison.reasons(compared(visit, api(200), api(500), account).failures)
    locked = api(200, password="other", sessions=set())
    assert "no longer lets the test account in" in comparison.reasons(compared(visit, api(200), locked, account).failures)


def test_a_token_that_no_header_can_carry_is_not_quoted(visit):
    visit.secret = "first line\nsecond line"
    said = comparison.reasons(compared(visit, None, members(), BY_TOKEN).doubts)
    assert ("no header can carry" in said, "first" in said) == (True, False)


@pytest.mark.parametrize(
    "form",
    [
        'method="post" action="https://other.localhost/login"',
        'method="post" action="http://shop.localhost/login"',
        'action="/login"',
    ],
)
def test_the_password_goes_only_into_a_post_to_the_own_host(visit, form):
    site = Site({}, html(f"<form {form}>{FIELDS}</form>"))
    site.take = lambda *_: pytest.fail("it was posted")
    assert compared(visit, None, site).doubts
    assert not [path for path in site.asked if "word" in path]


def test_a_secret_that_can_not_be_read_is_unknown(visit):
    def refuse(*_):
        raise Denied("secrets is forbidden")

    visit.asker.cluster.need = refuse
    assert "secrets is forbidden" in comparison.reasons(compared(visit, members(), members()).doubts)


def test_without_an_account_a_made_up_name_is_tried_once_where_links_may_be_followed(
    visit,
):
    site = members()
    (found,) = visit(site, links=False).visits
    assert (found.gaps, site.posts) == (
        ("everything behind the login of https://shop.localhost/ (no test account)",),
        [],
    )
    visit(site)
    assert [post["mail"].endswith("@example.invalid") for post in site.posts] == [True]


def test_the_answer_to_a_made_up_name_is_compared(visit):
    for status in random.Random(120).sample([200, 400, 401, 403, 422], 3):
        assert compared(visit, members(), members(wrong=status), None) == comparison.Comparison()
    for change, status in (
        ({"crash": True}, 500),
        ({"headers": {"Referrer-Policy": "no-referrer"}}, 403),
    ):
        said = comparison.reasons(compared(visit, members(), members(**change), None).failures)
        assert said.startswith(f"answers {status}")
        assert said.endswith("after a login with a made-up name")


@pytest.mark.parametrize(
    ("content", "headers"),
    [
        ({"IdToken": "other", "RefreshToken": "other", "AccessToken": "right"}, {}),
        ({"user": {"device_token": "other"}, "data": {"token": "right"}}, {}),
        ({"id_token": "right"}, {}),
        ("right", {}),
        ({"user": {}}, {"Authorization": "Bearer right"}),
    ],
)
def test_the_token_of_an_api_is_found(visit, content, headers):
    api = Members(PAGES, sessions={"right"})
    api.take = lambda *_: (200, json.dumps(content).encode(), JSON | headers)
    assert compared(visit, None, api, BY_JSON) == comparison.Comparison()
