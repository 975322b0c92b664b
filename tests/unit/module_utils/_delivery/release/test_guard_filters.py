# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A release asks pods for the rewritten path, and only the gateway for a redirect."""

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import parts, plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import asking, requests
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import status_probe
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import guard, release
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import health_check as verifying
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.health_check import Question, Survey
from support import shop as shops
from support.routes import HOST, page, redirect, text
from support.shop import Program
from support.site import Site, html

BLOG = text({"web": page(), "blog": redirect(f"{HOST}/blog", path="/news", status=301)})


@pytest.fixture
def shop(api, tmp_path, monkeypatch):
    with shops.running(api, tmp_path, monkeypatch) as made:
        yield made


def settings(shop, is_reachable=True):
    return guard.Settings(asking.Gateway(shop.https_port if is_reachable else 0, shop.ca_file), "busybox", links=True)


def go(shop, program, written, is_reachable=True):
    request = plan.Request("hello", "hello", tuple(shop.version(program, written).definitions))
    return release.release(shop.client, release.Request(request, asking=settings(shop, is_reachable)), shop.said.append)


def verified(shop, https_port):
    (deployment,) = parts.deployments(list(shop.api.stored().values())).values()
    own = requests.of(deployment, asking.routing_objects(shop.client, "hello"), https_port)
    with asking.equipped(shop.client, "hello", asking.Gateway(https_port, shop.ca_file), "", print) as asker:
        return verifying.check(asker, Question(deployment, own, Survey(), False))[0]


def redirecting(shop, status, location):
    passing, moved = shop.at_gateway, (status, b"", {"Location": location})
    shop.at_gateway = lambda host, path: moved if path == "/blog" else passing(host, path)


def test_pods_get_the_rewritten_paths_of_a_page_and_its_assets(shop):
    web = page("/shop", rewrite="/", verify="/shop/start?a=b")
    written = text({"web": web, "static": page("/static", rewrite="/files")})
    site = Site({"/start?a=b": html('<script src="/static/a.js"></script>'), "/files": html("files")})
    go(shop, Program(site=site), written, is_reachable=False)
    assert {path for _, _, path in shop.asked} == {"/start?a=b", "/files", "/files/a.js"}


@pytest.mark.slow
def test_a_version_that_fails_at_the_rewritten_path_is_rolled_back(shop):
    written = text({"web": page("/shop", rewrite="/v2")})
    go(shop, Program(), written, is_reachable=False)
    with pytest.raises(NotReady, match="/shop answers 500"):
        go(shop, Program(pages=(("/v2", 500),)), written, is_reachable=False)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("status", "location", "verdict"),
    [
        (301, "https://shop.localhost:{port}/news", Verdict.GOOD),
        (301, "//shop.localhost:{port}/news/", Verdict.GOOD),
        (302, "https://shop.localhost:{port}/news", Verdict.UNKNOWN),
        (301, "https://shop.localhost/news", Verdict.UNKNOWN),
        (301, "http://shop.localhost:{port}/news", Verdict.UNKNOWN),
        (301, "https://[", Verdict.UNKNOWN),
        (404, "", Verdict.UNKNOWN),
    ],
)
def test_only_the_gateway_answers_for_a_redirect_and_never_rolls_a_version_back(shop, status, location, verdict):
    redirecting(shop, status, location.format(port=shop.https_port))
    go(shop, Program(), BLOG)
    result = go(shop, Program(body=b"new"), BLOG)
    assert [answer["verdict"] for answer in result.answers] == ["good", str(verdict)]
    assert "/blog" not in {path for _, _, path in shop.asked}
    assert (verified(shop, shop.https_port).verdict == verifying.PASS) == (verdict is Verdict.GOOD)


def test_a_redirect_out_of_reach_is_a_gap_and_holds_nothing_up(shop):
    result = go(shop, Program(), BLOG, is_reachable=False)
    assert [answer["verdict"] for answer in result.answers] == ["good"]
    judgement = verified(shop, 0)
    assert judgement.verdict == verifying.PASS
    assert [gap for gap in judgement.gaps if "the redirect of" in gap and gap.endswith("/blog")]
    assert status_probe.look(shop.client, "hello", asking.Gateway()).of("shop")[0] is Verdict.GOOD


@pytest.mark.slow
def test_a_version_beside_the_old_one_may_lack_a_page_that_it_redirects(shop):
    start = html('<a href="/blog">blog</a>')
    go(shop, Program(site=Site({"/": start, "/blog": html("posts")})), text({"web": page()}))
    before = list(shop.api.stored().values())
    asker = guard.Guard(shop.client, "hello", settings(shop), shop.said.append)
    baseline = asker.baseline(before, ["shop"])
    moved = shop.running["shop"] = Program(site=Site({"/": start, "/news": html("posts")}))
    with pytest.raises(NotReady, match="links to /blog"):
        asker.judge_beside(shop.version(moved, text({"web": page()})).definitions, "shop", "shop", baseline)
    asker.judge_beside(shop.version(moved, BLOG).definitions, "shop", "shop", baseline)
