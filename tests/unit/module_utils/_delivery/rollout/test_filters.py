# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Redirects and rewrites stay in force in each step of a release, as the real API server and Traefik confirm."""

from __future__ import annotations

import itertools
from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.flagger_settings import FlaggerSettings
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger.objects import carry
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import route_filters
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import deployments, id_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import redirecting, replies, requests
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import cutover
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import sticky
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import HEADER, NEXT, Share, compose
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from support import gateway_api
from support.routes import HOST, WWW, page, redirect, rendered, rules
from support.score import GATEWAY

ALL = {
    "alias": redirect(WWW, host=HOST),
    "api": page("/api", rewrite="/"),
    "old": page("/v1", rewrite="/"),
    "blog": redirect(f"{HOST}/blog", path="/news"),
}
BALANCER = "gateway.k8s.aws/v1beta1"
SHARES = [Share(weight, 1, earlier=5, cookie=way) for weight in (0, 25, 100) for way in (sticky.GATEWAY, BALANCER, "")]
LAST = Share(100, 1, last=True)
FORMS = [None, page("/api"), page("/api", rewrite="/"), page("/v2", rewrite="/x"), redirect(f"{HOST}/api", path="/b")]


@pytest.fixture(scope="module")
def cluster():
    with gateway_api.running() as started:
        yield started


def version(folder, digit, form):
    return rendered(folder, {"web": page(), **({"api": form} if form else {})}, digit).definitions


def under_flagger(folder, routes):
    manifests = rendered(folder, routes, rollout={"strategy": "canary"}).definitions
    services = gather([{"source": str(folder / "shop")}], "hello", "localhost", folder, []).services
    return manifests, carry(manifests, services, FlaggerSettings())


def test_each_step_keeps_the_filters(tmp_path):
    old, new = (rendered(tmp_path, ALL, digit).definitions for digit in "12")
    for share in (*SHARES, LAST):
        step = rules(compose(old, new, {"shop": share}))
        assert all(step[name] == rules(new)[name] for name in ("shop-alias", "shop-blog"))
        assert {route_filters.rewrite_of(rule) for rule in step["shop-api"]} == {"/"}
        assert step["shop-api"][-1]["backendRefs"][-1]["weight"] == share.weight


def test_each_version_gets_only_the_paths_that_it_expects(tmp_path):
    for before, after in itertools.product(FORMS, repeat=2):
        old, new = version(tmp_path, "1", before), version(tmp_path, "2", after)
        expected = {"shop": (before or {}).get("rewrite", ""), "shop-next": (after or {}).get("rewrite", "")}
        for share in SHARES:
            step = rules(compose(old, new, {"shop": share})).get("shop-api", [])
            for rule in step:
                asked = [each["name"] for each in rule.get("backendRefs", ()) if each.get("weight", 1)]
                assert all(route_filters.rewrite_of(rule) == expected[name] for name in asked), (before, after, share)
            assert any(map(route_filters.redirect_of, step)) == ("redirect" in (before or {}))
        last = rules(compose(old, new, {"shop": LAST})).get("shop-api", [])
        assert any(map(route_filters.redirect_of, last)) == ("redirect" in (after or {}))


def test_a_changed_filter_waits_for_the_new_pods(tmp_path):
    live = {id_of(each): each for each in version(tmp_path, "1", page("/api"))}
    starting, serving, _ = cutover.steps(live, version(tmp_path, "2", page("/api", rewrite="/")), "hello")
    assert "shop-api" not in rules(starting)
    assert route_filters.rewrite_of(rules(serving)["shop-api"][0]) == "/"


def test_a_redirect_that_turns_round_never_takes_its_own_target(tmp_path):
    old = rendered(tmp_path, {"web": page(), "alias": redirect(WWW, host=HOST)}).definitions
    new = rendered(tmp_path, {"web": page(host=WWW), "alias": redirect(HOST, host=WWW)}).definitions
    for step in cutover.steps({id_of(each): each for each in old}, new, "hello"):
        assert all(each["spec"]["hostnames"] == [HOST] for each in step if id_of(each) == ("HTTPRoute", "shop-alias"))


def test_flagger_gets_the_rewrite_and_leaves_redirects_alone(tmp_path):
    before, carried = under_flagger(tmp_path, ALL)
    (service,) = (each["spec"]["service"] for each in carried.manifests if each["kind"] == "Canary")
    assert (service["hosts"], service["match"]) == ([HOST], [{"uri": {"prefix": "/api"}}])
    assert service["rewrite"] == {"type": "ReplacePrefixMatch", "uri": "/"}
    for name in ("shop-alias", "shop-blog", "shop-old"):
        assert rules(carried.manifests)[name] == rules(before)[name]
    assert ["shop-old" in each for each in carried.notes if "single rule" in each] == [True]


@pytest.mark.slow
def test_the_api_server_accepts_every_step(cluster, tmp_path):
    steps = [under_flagger(tmp_path, ALL)[1].manifests]
    for before, after in itertools.product(FORMS, repeat=2):
        old, new = version(tmp_path, "1", before), version(tmp_path, "2", after)
        steps += [compose(old, new, {"shop": share}) for share in (*SHARES, LAST)]
        steps += cutover.steps({id_of(each): each for each in old}, new, "hello")
    routes = {repr(each["spec"]): each for step in steps for each in step if each["kind"] == "HTTPRoute"}
    for route in routes.values():
        cluster.create(route | {"metadata": {"name": "tried", "namespace": "hello"}}, "&dryRun=All")
    (rule,) = rules(version(tmp_path, "1", page("/api", rewrite="/")))["shop-api"]
    with pytest.raises(AssertionError, match="exactly one PathPrefix"):
        cluster.create(route | {"spec": {"rules": [rule | {"matches": rule["matches"] * 2}]}}, "&dryRun=All")


@pytest.mark.slow
def test_traefik_answers_as_the_checks_expect_also_during_a_canary(cluster, tmp_path):
    routes = ALL | {"web": page(rewrite="/app"), "slashed": page("/a/b/", rewrite="/c/")}
    with gateway_api.serving_routes(cluster, tmp_path, (HOST, WWW), ("shop", "shop-next")) as gateway:
        result = GATEWAY | {"https_port": gateway.port}
        old, new = (rendered(tmp_path, routes, digit, result).definitions for digit in "12")
        gateway.show(compose(old, new, {"shop": Share(50, 1)}))
        own = requests.of(deployments(new)["shop"], new, gateway.port)
        assert len(own) == len(routes)
        for request in own:
            if request.redirect:
                answer = redirecting.of_reply(request, replies.Address(request, gateway.ca_file).ask())
                assert answer.good, answer.line
                continue
            for rest in ("", "/", "/items/1?a=b"):
                asked = replace(request, path=request.prefix.rstrip("/") + rest or "/")
                assert gateway.get(HOST, asked.target).body.split()[1] == asked.target_at_pod.encode()
        for headers in ({HEADER: NEXT}, {"Cookie": f"{HEADER}={NEXT}"}):
            assert gateway.get(HOST, "/api/items", headers).body == b"shop-next /items"
        first = gateway.get(HOST, "/api/items")
        cookie = {"Cookie": first.cookies[0].partition(";")[0]}
        assert {gateway.get(HOST, "/api/items", cookie).body for _ in range(10)} == {first.body}
        for host, path, target in ((WWW, "/a?b=c", "/a?b=c"), (HOST, "/blog/1?b=c", "/news/1?b=c")):
            assert gateway.get(host, path).headers["location"] == f"https://{HOST}:{gateway.port}{target}"
