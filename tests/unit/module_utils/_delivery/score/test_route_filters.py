# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Routes that redirect or rewrite: from score.yaml to each kind of gateway, and the mistakes on that way."""

from __future__ import annotations

import random
import re

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import route_filters
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import requests
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import editors
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway import balancer
from jsonschema import Draft202012Validator
from support.actions import run
from support.routes import HOST, WWW, page, redirect, rendered, rules, text
from support.score import GATEWAY, only, write
from yaml import safe_load

TO_BARE = redirect(WWW, host=HOST)


def check(folder, *texts, **options):
    items = [write(folder / str(number), each) for number, each in enumerate(texts)]
    return gather(items, "hello", "localhost", folder, [], **options)


def own_gateway(*features, protocol="HTTPS", port=443):
    listener = {"name": "web", "hostname": "", "port": port, "protocol": protocol, "obstacles": {"hello": ""}}
    named = {"name": "public", "namespace": "gateways", "listeners": [listener]}
    return {"provider": "existing", "gateway": named, "https_port": 443, "features": list(features)}


def test_www_redirects_to_the_bare_name_and_is_a_host_of_the_service(tmp_path):
    www = redirect("www.${resources.dns.host}", host="${resources.dns.host}", status=301)
    routes = {"alias": www, "web": page()}
    result = rendered(tmp_path, routes)
    settings = {"scheme": "https", "hostname": HOST, "port": 8443, "statusCode": 301}
    matches = [{"path": {"type": "PathPrefix", "value": "/"}}]
    filters = [{"type": "RequestRedirect", "requestRedirect": settings}]
    assert rules(result.definitions)["shop-alias"] == [{"filters": filters, "matches": matches}]
    assert result.services["shop"]["url"] == f"https://{HOST}:8443/"
    assert result.services["shop"]["urls"] == [f"https://{HOST}:8443/", f"https://{WWW}:8443/"]
    info = check(tmp_path, text(routes))
    assert (info.hosts, info.warnings) == ([HOST, WWW], [])
    (mistake,) = (each for each in balancer.mistakes(info.services, "", {"zone": "example.org"}) if WWW in each)
    assert "can't get a certificate" in mistake


def test_a_redirect_leaves_all_other_objects_alone(tmp_path):
    before = rendered(tmp_path, {"web": page()}).definitions
    after = rendered(tmp_path, {"alias": TO_BARE, "web": page()}).definitions
    assert [each for each in after if each["metadata"]["name"] != "shop-alias"] == before


def test_a_redirect_to_another_site_does_not_get_the_port_of_the_gateway(tmp_path):
    result = rendered(tmp_path, {"away": redirect(HOST, host="example.org")})
    settings = route_filters.redirect_in(only(result, "HTTPRoute"))
    assert settings == {"scheme": "https", "hostname": "example.org", "statusCode": 302}
    assert result.services["shop"]["url"] is None


def test_a_target_without_a_route_gets_a_warning(tmp_path):
    (warning,) = check(tmp_path, text({"api": page("/api"), "alias": TO_BARE})).warnings
    assert f"no route takes {HOST}/" in warning


def test_pods_are_asked_for_the_path_that_each_kind_of_gateway_sends(tmp_path):
    """The expressions are those of AWS's controller and OpenShift's router."""

    def of_aws(prefix, new, path):
        return re.sub(f"(^{prefix}(/)?)", new if new.endswith("/") else rf"{new}\2", path)

    def of_openshift(prefix, new, path):
        return re.sub(f"^{prefix}{'/?' if new == '/' else ''}(.*)$", rf"{new}\1", path)

    chance = random.Random(107)
    for prefix, new in ((prefix, new) for prefix in ("/", "/api", "/a/b/") for new in ("/", "/v2", "/v2/x/")):
        rest = chance.choice(["/", "/items", "/items/1/"])
        routes = {"api": page(prefix, rewrite=new, verify=prefix.rstrip("/") + rest)}
        for provider, gateway_does in (("aws", of_aws), ("openshift", of_openshift)):
            result = rendered(tmp_path, routes, gateway=GATEWAY | {"provider": provider, "cidrs": ["10.0.0.0/16"]})
            (request,) = requests.of(only(result, "Deployment"), result.definitions)
            sent = gateway_does(request.prefix, request.rewrite, request.target)
            assert request.target_at_pod == sent == new.rstrip("/") + rest


@pytest.mark.parametrize(
    ("routes", "message"),
    [
        ({"to": redirect(HOST, host=HOST)}, "redirects to itself"),
        ({"to": redirect(f"{HOST}/a", path="/a/")}, "redirects to itself"),
        ({"to": redirect(HOST, path="/app")}, f"redirects to itself: {HOST}/ -> {HOST}/app/"),
        ({"to": redirect("*.localhost", host=HOST)}, "redirects to itself"),
        ({"to": TO_BARE, "back": redirect(HOST, host=WWW)}, f"in a loop: {WWW}/ -> {HOST}/ -> {WWW}/"),
        ({"web": page(), "to": TO_BARE, "back": redirect(f"{HOST}/a", host=WWW)}, "in a loop"),
        ({"web": page(), "to": redirect("*.localhost/a", host=HOST)}, "redirects to itself"),
        ({"web": page("/a/"), "to": redirect(f"{HOST}/a", path="/b")}, "shop.web is a route for"),
        ({"to": redirect(WWW, host=f"https://{HOST}")}, f"without scheme, port and path: {HOST}"),
        ({"to": redirect(WWW, host="${resources.dns.url}")}, "use the output `host`"),
        ({"to": redirect(WWW, host="${resources.dsn.host}")}, "names no resource"),
        ({"to": redirect(WWW, host="*.example.org")}, "is not a host name"),
        ({"to": redirect(WWW, host=HOST, status=308)}, "301 (permanent) or 302"),
        ({"to": redirect(WWW)}, "`host`"),
        ({"to": TO_BARE | {"redirect": HOST}}, "redirect"),
        ({"to": TO_BARE | {"port": "http"}}, "the gateway answers a redirect itself"),
        ({"to": TO_BARE | {"rewrite": "/"}}, "the gateway answers a redirect itself"),
        ({"to": TO_BARE | {"verify": "/a"}}, "false"),
        ({"to": redirect(f"{HOST}/a", path="/b?c=d")}, "contains `?`"),
        ({"to": {"host": HOST}}, "`port` is missing"),
        ({"api": page("/api", rewrite="/$2")}, "without an expression or $1"),
        ({"api": page("/api(.*)", rewrite="/")}, "without an expression or $1"),
        ({"api": page("/api", rewrite="v2")}, "such as /"),
        ({"api": page("/api", rewrite="/a/../b")}, "contains `/..`"),
        ({"api": page("/api", rewrite="//")}, "contains `//`"),
        ({"api": page("/api", rewrite="/", verify="/health")}, "only the paths below /api"),
        ({"api": page("/api", rewrite="/", protocol="grpc")}, "names its method"),
    ],
)
def test_a_mistake_is_refused(tmp_path, routes, message):
    with pytest.raises(InvalidInput, match=re.escape(message)):
        check(tmp_path, text(routes))


@pytest.mark.parametrize(
    "routes",
    [
        {"app": page("/app"), "to": redirect(HOST, path="/app")},
        {"web": page(), "to": redirect("*.localhost", host=HOST)},
        {"web": page(), "to": TO_BARE, "blog": redirect(f"{HOST}/blog", path="/news")},
        {"web": page(), "to": redirect(f"{HOST}/a/b", path="/a")},
    ],
)
def test_a_way_that_ends_is_no_loop(tmp_path, routes):
    assert check(tmp_path, text(routes)).warnings == []


def test_a_login_takes_redirects_but_no_rewrite(tmp_path):
    check(tmp_path, text({"alias": TO_BARE, "web": page()}, login=["staff"]))
    with pytest.raises(InvalidInput, match="let the service answer below /api"):
        check(tmp_path, text({"web": page("/api", rewrite="/")}, login=["staff"]))


def test_a_smoke_request_must_reach_a_version(tmp_path):
    routes = {"web": page(), "blog": redirect(f"{HOST}/blog", path="/news")}
    with pytest.raises(InvalidInput, match="the gateway redirects /blog/1"):
        check(tmp_path, text(routes, smoke={"requests": [{"path": "/blog/1"}]}))


def test_services_can_neither_loop_together_nor_redirect_each_other_unasked(tmp_path):
    back = text({"to": redirect("mail.localhost", host=HOST)}, "mail")
    with pytest.raises(InvalidInput, match="in a loop"):
        check(tmp_path, text({"to": redirect(HOST, host="mail.localhost")}), back)
    taking = {"to": redirect(f"{HOST}/cart", host="example.org")}
    with pytest.raises(InvalidInput, match="would redirect requests for shop"):
        check(tmp_path, text({"web": page()}), text(taking, "till"))
    check(tmp_path, text({"web": page()}, dns={"id": "site"}), text(taking, "till", dns={"id": "site"}))
    with pytest.raises(InvalidInput, match="belongs to the monitoring"):
        check(tmp_path, text({"to": TO_BARE}), reserved={"hosts": {WWW: "the monitoring"}})


BLOG, API = redirect(f"{HOST}/blog", path="/news"), page("/api", rewrite="/")


@pytest.mark.parametrize(
    ("params", "options", "refusal"),
    [
        (TO_BARE, {"gateway_provider": "aws"}, ""),
        (API, {"gateway_provider": "aws"}, ""),
        (BLOG, {"gateway_provider": "aws"}, "redirect only the host"),
        (API, {"gateway_provider": "openshift"}, ""),
        (TO_BARE, {"gateway_provider": "openshift"}, "let the service redirect"),
        (TO_BARE, {"gateway": own_gateway("HTTPRoute")}, ""),
        (TO_BARE, {"gateway": own_gateway()}, "unknown whether the gateway supports HTTPRoute"),
        (TO_BARE, {"gateway": own_gateway("HTTPRoute", protocol="HTTP", port=80)}, "support HTTPRouteSchemeRedirect;"),
        (BLOG, {"gateway": own_gateway("HTTPRoute")}, "support HTTPRoutePathRedirect;"),
        (BLOG, {"gateway": own_gateway("HTTPRoute", "HTTPRoutePathRedirect")}, ""),
        (API, {"gateway": own_gateway("HTTPRoute")}, "support HTTPRoutePathRewrite; remove it"),
        (API, {"gateway": own_gateway("HTTPRoute", "HTTPRoutePathRewrite")}, ""),
    ],
)
def test_the_first_check_knows_what_the_gateway_can_do(tmp_path, params, options, refusal):
    written = text({"web": page(), "other": params})
    if not refusal:
        check(tmp_path, written, **options)
        return
    with pytest.raises(InvalidInput, match=rf"resources\.other\.params.*{refusal}"):
        check(tmp_path, written, **options)


def test_rendering_drops_no_redirect_for_openshift(tmp_path):
    with pytest.raises(InvalidInput, match="OpenShift's router"):
        rendered(tmp_path, {"web": page(), "to": TO_BARE}, gateway=GATEWAY | {"provider": "openshift"})


def test_editors_know_the_params_of_routes():
    is_valid = Draft202012Validator(editors.schema()).is_valid
    assert is_valid(safe_load(text({"web": page(), "api": API, "to": TO_BARE, "blog": BLOG})))
    for wrong in (TO_BARE | {"port": "http"}, redirect(WWW, status=301), page(rewrite="v2"), {"host": HOST}):
        assert not is_valid(safe_load(text({"web": wrong})))


def test_the_module_takes_the_kind_of_gateway(tmp_path):
    options = {"services": [write(tmp_path, text({"web": page(), "to": TO_BARE}))], "project_dir": str(tmp_path)}
    options |= {"namespace": "hello", "domain": "localhost"}
    (described,) = run("score_info", **options, gateway_provider="local")["services"]["shop"]["redirects"]
    assert (described["host"], described["to_host"]) == (WWW, HOST)
    assert "OpenShift's router" in run("score_info", **options, gateway_provider="openshift")["msg"]
