# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import HEADER, Share, changed_services, compose
from support import score
from support.rollout import SCORE, version

CALLER = """
apiVersion: score.dev/v1b1
metadata: {name: desk}
containers: {app: {image: ., readinessProbe: {httpGet: {path: /, port: 80}}}}
service: {ports: {http: {port: 80}}}
resources: {shop: {type: service}}
"""


@pytest.fixture
def releases(tmp_path):
    return [version(tmp_path, digit).definitions for digit in "12"]


def named(manifests, kind, name):
    return next(m for m in manifests if (m["kind"], m["metadata"]["name"]) == (kind, name))


def selects(selector, labels):
    return selector.items() <= labels.items()


def release(folder, digit, **texts):
    services = [score.write(folder / digit / name, text) for name, text in texts.items()]
    return score.render(services, images={name: f"localhost:5001/{name}@sha256:{digit * 64}" for name in texts}, bindings=[], secrets=[]).definitions


def admitted(step, service, caller):
    labels = named(step, "Deployment", caller)["spec"]["template"]["metadata"]["labels"]
    peers = [peer for rule in named(step, "NetworkPolicy", service)["spec"].get("ingress", []) for peer in rule["from"]]
    return any("namespaceSelector" not in peer and selects(peer["podSelector"]["matchLabels"], labels) for peer in peers)


def test_only_changed_services_are_rolled_out(releases):
    old, new = releases
    assert changed_services(old, new, ["shop", "absent"]) == ["shop"]
    assert changed_services(old, old, ["shop"]) == []


def test_no_version_gets_the_requests_of_the_other(releases):
    step = compose(*releases, {"shop": Share(5, 1)})
    for name, other in (("shop", "shop-next"), ("shop-next", "shop")):
        service, own, others = named(step, "Service", name), named(step, "Deployment", name), named(step, "Deployment", other)
        assert selects(service["spec"]["selector"], own["spec"]["template"]["metadata"]["labels"])
        assert not selects(service["spec"]["selector"], others["spec"]["template"]["metadata"]["labels"])
        assert not selects(own["spec"]["selector"]["matchLabels"], others["spec"]["template"]["metadata"]["labels"])


def test_the_old_version_stays_as_it_is(releases):
    old, new = releases
    step = compose(old, new, {"shop": Share(5, 1)})
    assert named(step, "Deployment", "shop") == named(old, "Deployment", "shop")
    assert named(step, "Deployment", "shop-next")["spec"]["template"]["spec"] != named(old, "Deployment", "shop")["spec"]["template"]["spec"]


def test_an_autoscaler_removes_no_pods_of_the_old_version(tmp_path):
    scaled = SCORE.replace("  slipway:\n", "  slipway:\n    autoscaling: {min: 2, max: 9}\n")
    old, new = (version(tmp_path, digit, scaled).definitions for digit in "12")
    assert named(compose(old, new, {"shop": Share(50, 3, old=6)}), "HorizontalPodAutoscaler", "shop")["spec"]["minReplicas"] == 6
    assert named(compose(old, new, {"shop": Share(50, 3, old=6, last=True)}), "HorizontalPodAutoscaler", "shop")["spec"]["minReplicas"] == 2


@pytest.mark.parametrize(("weight", "expected"), [(0, {"shop": 100, "shop-next": 0}), (5, {"shop": 95, "shop-next": 5}), (100, {"shop": 0, "shop-next": 100})])
def test_the_route_divides_the_requests(releases, weight, expected):
    testers, *_, users = named(compose(*releases, {"shop": Share(weight, 1)}), "HTTPRoute", "shop-web")["spec"]["rules"]
    assert {each["name"]: each["weight"] for each in users["backendRefs"]} == expected
    assert [each["name"] for each in testers["backendRefs"]] == ["shop-next"]
    assert {match["headers"][0]["name"] for match in testers["matches"]} == {HEADER, "Cookie"}


def test_a_new_route_leads_to_the_new_version(tmp_path, releases):
    more = SCORE + '  admin: {type: route, params: {host: "${resources.dns.host}", path: /admin, port: http}}\n'
    step = compose(releases[0], version(tmp_path, "2", more).definitions, {"shop": Share(5, 1)})
    users = named(step, "HTTPRoute", "shop-admin")["spec"]["rules"][-1]
    assert {each["name"]: each["weight"] for each in users["backendRefs"]} == {"shop": 0, "shop-next": 100}


def test_new_pods_may_call_what_the_old_ones_may(tmp_path):
    """The service desk calls shop, and both are rolled out."""
    old, new = (release(tmp_path, digit, shop=SCORE, desk=CALLER) for digit in "12")
    step = compose(old, new, {"shop": Share(5, 1), "desk": Share(5, 1)})
    for name in ("shop", "shop-next"):
        assert admitted(step, name, "desk-next")


STOCK = CALLER.replace("name: desk", "name: stock").partition("resources:")[0]


@pytest.mark.parametrize("others", [{"stock": STOCK}, {}], ids=["no longer called", "removed"])
def test_the_old_version_keeps_the_services_that_it_calls(tmp_path, others):
    old = release(tmp_path, "1", shop=SCORE + "  stock: {type: service}\n", stock=STOCK, unused=STOCK.replace("stock", "unused"))
    step = compose(old, release(tmp_path, "2", shop=SCORE, **others), {"shop": Share(5, 1)})
    assert admitted(step, "stock", "shop")
    assert sorted(m["metadata"]["name"] for m in step if m["kind"] == "Service") == ["shop", "shop-next", "stock"]


def test_the_old_version_admits_a_new_caller(tmp_path):
    step = compose(release(tmp_path, "1", shop=SCORE), release(tmp_path, "2", shop=SCORE, desk=CALLER), {"shop": Share(5, 1)})
    assert admitted(step, "shop", "desk")


def test_the_name_of_the_new_version_must_be_free(tmp_path):
    old, new = (version(tmp_path, digit, more=["shop-next"]).definitions for digit in "12")
    with pytest.raises(InvalidInput, match="shop-next"):
        compose(old, new, {"shop": Share(5, 1)})
