# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A visit sends the requests that a browser would send, and refuses what a browser would refuse."""

import base64
import hashlib
import random
from html.entities import html5

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.response import Response
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import comparison, markup
from support.site import NOT_FOUND, Site, html, redirect, visitor

FORM = '<form method="post" action="/session"><input name="user"><input type="password" name="word"></form>'


@pytest.fixture
def visit(monkeypatch):
    with visitor(monkeypatch, sample=1) as visit:
        yield visit


def asked(visit, entry):
    site = Site({"/": entry}, (200, b"x", {}))
    visit(site)
    return site.asked[1:]


def failures(visit, old, new):
    before = visit(old)
    return comparison.reasons(comparison.compare(before, visit(new, before)).failures)


def test_a_parameter_that_begins_like_an_entity_stays_a_parameter(visit):
    without_semicolon = sorted(name for name in html5 if not name.endswith(";"))
    names = random.Random(120).sample(without_semicolon, 12)
    paths = [f"/a.js?v=2&{name}{rest}=1" for name in names for rest in ("", "ion")]
    assert sorted(asked(visit, html("".join(f'<script src="{path}"></script>' for path in paths)))) == sorted(paths)


@pytest.mark.parametrize(
    ("written", "requested"),
    [
        ("/a.js?v=2&amp;x=1", "/a.js?v=2&x=1"),
        ("\\static\\a.js", "/static/a.js"),
        (" /sta\ntic/../a b.js#top ", "/a%20b.js"),
        ("HTTPS://SHOP.localhost:443/a.js", "/a.js"),
        ("/%2e/a.js", "/a.js"),
    ],
)
def test_an_address_is_resolved_as_in_a_browser(visit, written, requested):
    assert asked(visit, html(f'<script src="{written}"></script>')) == [requested]


@pytest.mark.parametrize(
    ("codec", "content_type", "head", "query"),
    [
        ("latin-1", "text/html; charset=ISO-8859-1", "", "%F6"),
        ("latin-1", 'text/html;Charset="latin1"', '<meta charset="utf-8">', "%F6"),
        ("cp1252", "text/html", '<meta http-equiv="content-type" content="text/html; charset=windows-1252">', "%F6"),
        ("utf-16", "text/html; charset=utf-8", "", "%C3%B6"),
        ("utf-8", "text/html; charset=nonsense", "", "%C3%B6"),
    ],
)
def test_a_page_is_read_in_its_character_set(visit, codec, content_type, head, query):
    body = f'{head}<link rel="stylesheet" href="größe.css?q=ö"><p>Größe &amp;\n Maß'.encode(codec)
    assert asked(visit, (200, body, {"Content-Type": content_type})) == [f"/gr%C3%B6%C3%9Fe.css?q={query}"]
    response = Response(200, {"content-type": content_type}, body)
    assert (markup.has_text(response, "Größe & Maß"), markup.has_text(response, "Grösse")) == (True, False)


@pytest.mark.parametrize("link", ['href="#"', 'href="/dark.css" disabled', 'href="data:text/css,"'])
def test_a_style_that_a_script_switches_on_is_not_requested(visit, link):
    assert asked(visit, html(f'<link rel="stylesheet" {link}>')) == []


UNREACHABLE = ("localhost:5173", "127.1", "0x7f.0.0.9", "[::1]:3000", "0.0.0.0", "shop:8000", "shop.shop.svc", "undefined", "[")


@pytest.mark.parametrize("host", UNREACHABLE)
def test_an_address_that_only_the_pod_has_is_broken_without_a_request(visit, host):
    good = Site.of("/a.js")
    moved = good.having({"/": html(f'<script src="https://{host}/a.js"></script>')})
    assert "which is at an address that users can't reach" in failures(visit, good, moved)
    assert moved.asked == ["/"]
    assert "an address that users can't reach" in failures(visit, good, Site({"/": redirect(f"https://{host}/")}))


def test_a_script_on_another_host_fails_only_without_tls(visit):
    pages = {scheme: Site({"/": html(f'<script src="{scheme}://cdn.example.org/a.js"></script>')}) for scheme in ("http", "https")}
    assert failures(visit, Site.of(), pages["https"]) == ""
    assert "is named with http://" in failures(visit, Site.of(), pages["http"])


def test_a_redirect_in_the_head_of_a_page_is_followed(visit):
    moved = Site({"/": html('<meta http-equiv="refresh" content="0; url=start">'), "/start": NOT_FOUND})
    assert "answers 404" in failures(visit, Site.of(), moved)
    assert failures(visit, Site.of(), Site({"/": html('<meta http-equiv="refresh" content="0"><p>busy')})) == ""


def test_the_bytes_of_a_location_are_kept(visit):
    assert asked(visit, redirect("/größe".encode().decode("latin-1"))) == ["/gr%C3%B6%C3%9Fe"]


@pytest.mark.parametrize(
    ("name", "attributes", "is_dropped"),
    [
        ("token", "Domain=.example.org", True),
        ("token", "Domain=hop.localhost", True),
        ("token", "Path=/admin", True),
        ("token", "SameSite=None", True),
        ("token", "samesite=none; HttpOnly", True),
        ("__Host-token", "Secure; Path=/; Domain=shop.localhost", True),
        ("__Secure-token", "Path=/", True),
        ("token", "Domain=shop.localhost; SameSite=Strict", False),
        ("token", "SameSite=None; Secure; Path=/session", False),
        ("__Host-token", "Secure; Path=/; Max-Age=60", False),
    ],
)
def test_a_cookie_that_the_form_would_no_longer_send_fails(visit, name, attributes, is_dropped):
    def site(more):
        status, body, headers = html(FORM)
        return Site({"/": (status, body, headers | {"Set-Cookie": f"{name}=a; {more}"})})

    assert (f"the cookie {name}" in failures(visit, site("Secure; Path=/"), site(attributes))) == is_dropped
    assert failures(visit, site(attributes), site(attributes)) == ""


def test_an_asset_gets_the_cookies_of_its_page(visit):
    site = Site.of("/a.js")
    status, body, headers = site.pages["/"]
    visit(site.having({"/": (status, body, headers | {"Set-Cookie": "a=1"})}))
    assert visit.server.headers["Cookie"] == "a=1"


def test_a_form_has_the_fields_that_name_it_and_the_action_of_its_button():
    page = """<input form="in" name="user"><form id="in"></form><input form="in" type="password" name="word">
    <button form="in" formaction="/session" formmethod="POST">Go</button>"""
    form = markup.Document(Response(200, {}, page.encode())).login_form
    assert (form.username, form.password, form.action, form.is_posted) == ("user", "word", "/session", True)


def digest(algorithm, content):
    return f"{algorithm}-{base64.b64encode(hashlib.new(algorithm, content).digest()).decode()}"


@pytest.mark.parametrize(
    ("attributes", "media_type", "said"),
    [
        ("", "text/plain", ""),
        ('type="module"', "text/plain", "answers 200 with the type text/plain"),
        (f'integrity="{digest("sha256", b"old")} {digest("sha512", b"new")}?x"', "text/javascript", ""),
        ('integrity="md5-unknown"', "text/javascript", ""),
        (f'integrity="{digest("sha384", b"old")}"', "text/javascript", "does not match its attribute integrity"),
    ],
)
def test_a_script_must_meet_the_demands_of_its_element(visit, attributes, media_type, said):
    page = html(f'<script src="/new.js" {attributes}></script>')
    new = Site({"/": page, "/new.js": (200, b"new", {"Content-Type": media_type})})
    assert failures(visit, Site.of("/old.js"), new) == (said and f"needs the script /new.js, which {said}")


@pytest.mark.parametrize(
    ("headers", "said"),
    [
        ({"Set-Cookie": "__Host-id=1; Path=/; Secure; Domain=shop.localhost"}, "sets the cookie __Host-id so that"),
        ({"Content-Type": "application/octet-stream"}, "so browsers download it"),
    ],
)
def test_a_header_that_spoils_a_page_fails(visit, headers, said):
    status, body, usual = html("Shop")
    old = Site({"/": (status, body, usual | {"Set-Cookie": "id=1"})})
    assert said in failures(visit, old, Site({"/": (status, body, usual | headers)}))
