# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A version fails if a page is worse than before, and only then. The sites are generated, and really served."""

import gzip
import json
import random

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import ASSETS, LINKS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import comparison, visiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import Outcome, Page, Role, Survey, Visit
from support.site import HTML, NOT_FOUND, Site, html, redirect, visitor

LOGIN = html('<form><input type="password"></form>')
NAMES = ("orders", "news", "help", "über-uns", "a/b", "x_1")


@pytest.fixture
def visit(monkeypatch):
    with visitor(monkeypatch, sample=1) as visit:
        yield visit


def compared(visit, old, new, removed=()):
    before = visit(old)
    return comparison.compare(before, visit(new, before), removed)


def generated(chance):
    """Return the paths of a style, a script, an image and a link."""
    assets = [f"/static/{chance.randrange(999)}.{suffix}" for suffix in ("css", "js", "png")]
    return [*assets, f"/{chance.choice(NAMES).encode('ascii', 'ignore').decode()}"]


def breakages(path):
    errors = [html("no", status) for status in (400, 403, 404, 410, 421, 500, 502, 503)]
    misleading = [redirect(path), redirect(f"http://shop.localhost{path}"), redirect("http://localhost:8000/")]
    cut_off = (200, b"5\r\nhello\r\n", HTML | {"Transfer-Encoding": "chunked"})
    compressed = (200, gzip.compress(b""), HTML | {"Content-Encoding": "gzip"})
    return [*errors, *misleading, cut_off, compressed, redirect("/nowhere"), (200, b"", HTML), (200, b" \n", HTML), (0, b"", {})]


@pytest.mark.parametrize("seed", range(3))
def test_each_breakage_of_each_page_fails_and_names_that_page(visit, seed):
    chance = random.Random(seed)
    paths = generated(chance)
    good = Site.of(*paths)
    before = visit(good)
    for path in ("/", *paths):
        for breakage in chance.sample(breakages(path), 5):
            found = comparison.compare(before, visit(good.having({path: breakage}), before))
            assert [failure.path for failure in found.failures] == [path], breakage


@pytest.mark.parametrize("seed", range(2))
def test_a_page_that_was_broken_before_fails_nothing(visit, seed):
    chance = random.Random(seed)
    paths = generated(chance)
    for path in ("/", *paths):
        broken = Site.of(*paths).having({path: chance.choice(breakages(path))})
        assert compared(visit, broken, broken).failures == ()
        assert compared(visit, broken, Site.of(*paths)).failures == ()


GOOD_CHANGES = {
    "new text": Site.of("/a.css", "/a.js", "/a.png", "/orders", text="Sale! " * 999),
    "renamed assets": Site.of("/b.css", "/b.js?v=2", "/b.png", "/orders"),
    "no assets": Site.of("/orders"),
    "a login": Site({"/login": LOGIN}, redirect("/login")),
    "a login with its assets behind it": Site({"/login": html('<script src="/a.js"></script>')}, redirect("/login")),
    "a login elsewhere": Site({}, redirect("https://login.example.org/")),
    "basic authentication": Site({}, (401, b"", {})),
    "a form with 403": Site({}, (403, *LOGIN[1:])),
    "a moved page": Site.of("/en/orders").having({"/orders": redirect("en/orders", 301)}),
    "a new broken image among good ones": Site.of("/a.png", "/upload.png", "/orders").having({"/upload.png": NOT_FOUND}),
    "an only image that is broken": Site.of("/upload.png", "/orders").having({"/upload.png": NOT_FOUND}),
    "markup as text": Site.of("/orders").having({"/": html('<textarea><script src="/x.js"></script></textarea>')}),
    "a page that went with its link": Site.of("/a.css"),
}


@pytest.mark.parametrize("change", GOOD_CHANGES)
def test_a_good_change_passes(visit, change):
    assert compared(visit, Site.of("/a.css", "/a.js", "/a.png", "/orders"), GOOD_CHANGES[change]).failures == ()


@pytest.mark.parametrize(
    ("new", "said"),
    [
        (Site.of("/b.css").having({"/b.css": NOT_FOUND}), "needs the style /b.css, which answers 404"),
        (Site({"/": Site.of("/b.js").pages["/"]}, html("app")), "needs the script /b.js, which answers 200 with the type text/html"),
        (
            Site({"/": Site.of("/b.png", "/c.png").pages["/"]}),
            "needs the image /b.png, which answers 404; needs the image /c.png, which answers 404",
        ),
        (
            Site.of("/a.css").having({"/": html('<link rel="stylesheet" href="http://shop.localhost/a.css">')}),
            "needs the style /a.css, which is named with http://, so browsers block it (before: 200 with 7 bytes)",
        ),
        (Site.of("/new").having({"/new": html("", 500)}), "links to /new, which answers 500"),
    ],
)
def test_a_new_reference_that_is_broken_fails(visit, new, said):
    assert comparison.reasons(compared(visit, Site.of("/a.css", "/a.js", "/a.png"), new).failures) == said


@pytest.mark.parametrize("path", ["/a.css", "/a.js"])
@pytest.mark.parametrize(
    "response",
    [redirect("/login"), (401, b"", {}), (200, b"x", {"Content-Type": "text/plain", "X-Content-Type-Options": "nosniff"}), NOT_FOUND],
)
def test_an_asset_that_browsers_can_not_use_fails_without_an_excuse(visit, path, response):
    good = Site.of(path).having({"/login": LOGIN})
    failures = compared(visit, good, good.having({path: response})).failures
    assert ([failure.path for failure in failures], comparison.line_to_write(failures, [])) == ([path], "")


def test_references_are_found_in_a_compressed_page_and_in_one_that_only_browsers_get(visit):
    _, page, _ = Site.of("/a.css").pages["/"]
    for entry in (
        (200, gzip.compress(page), HTML | {"Content-Encoding": "gzip"}),
        lambda: html(page.decode()) if "html" in visit.server.headers["Accept"] else (200, b"{}", {"Content-Type": "application/json"}),
    ):
        assert [referred.path for referred in visit(Site({"/": entry})).visits[0].referred] == ["/a.css"]


def test_a_sample_leaves_a_small_rate_limit_to_the_users(visit, monkeypatch):
    monkeypatch.setattr(visiting, "SAMPLE", 50)
    site = Site({"/": (200, b"hi", {"X-RateLimit-Remaining": "99"})})
    visit(site)
    assert site.asked == ["/"]


def test_a_broken_asset_may_get_a_new_name_but_is_shown(visit):
    old, new = (Site.of(path).having({path: NOT_FOUND}) for path in ("/1.css", "/2.css"))
    found = compared(visit, old, new)
    assert (found.failures, [note.line for note in found.notes]) == ((), ["the style /2.css answers 404"])


def test_a_cookie_is_sent_back_within_a_redirect(visit):
    site = Site({})
    site.other = lambda: html("hi") if visit.server.headers["Cookie"] == "a=1" else redirect("/", **{"Set-Cookie": "a=1; Secure"})
    assert visit(site).visits[0].entry.outcome is Outcome.CONTENT


@pytest.mark.parametrize("path", ["/", "/old", "/a,b", "/x:%20[y]"])
def test_the_printed_line_accepts_a_removed_page_but_no_error(visit, path):
    old = Site.of(path) if path != "/" else Site.of()
    gone = old.having({path: NOT_FOUND})
    line = comparison.line_to_write(compared(visit, old, gone).failures, ["/earlier"])
    removed = yaml.safe_load(line)["removed"]
    assert set(removed) == {"/earlier", path}
    assert compared(visit, old, gone, removed) == comparison.Comparison()
    for status in (400, 500):
        failures = compared(visit, old, old.having({path: html("no", status)}), removed).failures
        assert (len(failures), comparison.line_to_write(failures, [])) == (1, "")


UNSAFE = [
    '<a href="/x" rel="noopener NoFollow">more</a>',
    '<a href="/x" data-method="delete">more</a>',
    '<a href="/x" data-turbo-method="post">more</a>',
    '<a href="/x" onclick="return confirm()">more</a>',
    '<a href="/x" rel="nofollow">more</a><a href="/x">more</a>',
    '<a href="/x" download>more</a>',
    '<a href="/x"><b>Sign out</b></a>',
    '<a href="/x"><i class="fa fa-trash"></i></a>',
    '<a href="/x">more</a><a href="/x" title="Remove">more</a>',
    '<a href="/accounts/logout/">bye</a>',
    '<a href="/x?action=%64elete&id=1">more</a>',
    '<a href="/users/deleteUser/1">more</a>',
    '<meta name="robots" content="noindex, nofollow"><a href="/x">more</a>',
    '<template><a href="/x">more</a><img src="/x"></template>',
    '<!-- <a href="/x">more</a> -->',
    '<a href="//other.localhost/x">more</a><img src="https://shop.localhost.example.org/x">',
    '<base href="https://cdn.example.org/"><script src="x"></script>',
    '<a href="mailto:a@shop.localhost">more</a><a href="#top">up</a><a href="http://[">more</a>',
]


def test_nothing_is_requested_that_may_have_an_effect_or_is_elsewhere(visit):
    for markup in UNSAFE:
        site = Site({"/": html(markup)})
        visit(site)
        assert site.asked == ["/"], markup
    site = Site.of("/leave").having({"/leave": redirect("/logout")})
    visit(site)
    assert site.asked == ["/", "/leave"]


def test_links_are_followed_only_with_consent(visit):
    site = Site.of("/a.css", "/orders")
    visit(site, earlier=visit(Site.of("/orders")), links=False)
    assert site.asked == ["/", "/a.css"]


def test_references_past_the_limits_are_named_as_not_examined(visit):
    site = Site.of(*(f"/{number}.png" for number in range(40)), "/last.css", *(f"/p{number}" for number in range(12)))
    (found,) = visit(site).visits
    assert len(site.asked) == 1 + ASSETS.most + LINKS.most
    assert "/last.css" in site.asked
    assert found.gaps == ("11 images of https://shop.localhost/", "2 links of https://shop.localhost/")


def test_neither_a_body_nor_a_query_is_recorded(visit):
    survey = visit(Site.of("/a.png?token=planted", text="planted"))
    assert "planted" not in json.dumps(survey.to_json())
    assert [(page.status, page.type, page.size) for page in survey.visits[0].referred] == [(200, "image/png", 7)]


def test_a_rate_limit_ends_the_sample_and_fails_nothing(visit, monkeypatch):
    monkeypatch.setattr(visiting, "SAMPLE", 50)
    site = Site({})
    site.other = lambda: html("hi") if len(site.asked) < 3 else html("slow down", 429)
    assert compared(visit, Site({"/": (200, b"", {})}), site).failures == ()
    assert len(site.asked) < 10


def sampled(chance, share):
    """Return a survey with the counts that a visit gets from a page with this share of errors."""
    failures = sum(chance.random() < share for _ in range(visiting.SAMPLE))
    requests = visiting.SAMPLE * (4 if failures else 1)
    failures += sum(chance.random() < share for _ in range(requests - visiting.SAMPLE))
    return Survey((Visit("shop", Page(Role.ENTRY, "/", Outcome.CONTENT, 200, requests=requests, failures=failures)),))


@pytest.mark.parametrize(
    ("old", "new", "least", "most"),
    [(0.02, 0.02, 0, 1), (0.1, 0.1, 0, 2), (0.5, 0.5, 0, 1), (0.3, 0.1, 0, 0), (0, 0.15, 97, 100), (0.1, 0.4, 97, 100)],
)
def test_occasional_errors_are_weighed_against_those_before(old, new, least, most):
    chance = random.Random(105)
    results = [comparison.compare(sampled(chance, old), sampled(chance, new)) for _ in range(500)]
    percent_failed = sum(bool(result.failures) for result in results) / 5
    assert least <= percent_failed <= most


def test_of_the_hosts_of_another_environment_the_worst_is_the_standard():
    def survey(**statuses):
        outcomes = {200: Outcome.CONTENT, 404: Outcome.REFUSED}
        pages = {host: Page(Role.ENTRY, "/", outcomes[status], status, requests=1) for host, status in statuses.items()}
        return Survey(tuple(Visit(host, page) for host, page in pages.items()))

    assert comparison.compare(survey(stage=200), survey(prod=404)).failures
    assert not comparison.compare(survey(stage=200, stage_api=404), survey(prod=200, prod_api=404)).failures
    assert comparison.compare(survey(www=200, api=404), survey(www=404, api=404)).failures
