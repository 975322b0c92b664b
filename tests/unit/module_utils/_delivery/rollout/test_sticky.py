# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""During a canary, a cookie keeps each user with one version.

``visit`` plays both the browser and a gateway that follows the rules of the HTTPRoute as the Gateway API specifies.
"""

import random
import re

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import Share, compose
from support.rollout import version

ALB = "gateway.k8s.aws/v1"  # the apiVersion of the objects that configure AWS's load balancer
USERS = 1000


@pytest.fixture(scope="module")
def releases(tmp_path_factory):
    """The manifests of three versions of the service shop."""
    return [version(tmp_path_factory.mktemp("shop"), digit).definitions for digit in "123"]


def rules(old, new, *, weight, earlier=0):
    """Return the route's rules when ``new`` gets ``weight`` per cent of the users, after ``earlier`` per cent."""
    manifests = compose(old, new, {"shop": Share(weight=weight, replicas=1, earlier=earlier)})
    return next(m for m in manifests if m["kind"] == "HTTPRoute")["spec"]["rules"]


def visit(step, jar, chance):
    """Return whether a browser gets the new version under the rules ``step``. Update its cookies in ``jar``."""
    sent = {"Cookie": "; ".join(["theme=dark", *(f"{name}={value}" for name, value in jar.items())])}

    def fits(match):
        return all(re.fullmatch(each["value"], sent.get(each["name"], "")) for each in match.get("headers", ()))

    backends = next(rule for rule in step if any(map(fits, rule["matches"])))["backendRefs"]
    [backend] = chance.choices(backends, [each.get("weight", 1) for each in backends])
    for each in backend.get("filters", ()):
        set_cookie = each["responseHeaderModifier"]["add"][0]["value"]
        name, value = set_cookie.partition(";")[0].split("=")
        jar[name] = value
    return backend["name"] == "shop-next"


def test_users_stay_and_each_step_has_its_share(releases):
    chance = random.Random(1)
    jars = [{} for _ in range(USERS)]
    before, earlier = set(), 0  # the new version's users and weight in the previous step
    for weight in (5, 25, 50):
        step = rules(*releases[:2], weight=weight, earlier=earlier)
        first, second = ({number for number, jar in enumerate(jars) if visit(step, jar, chance)} for _ in range(2))
        assert before <= first, "nobody returns to the old version"
        assert first == second, "a second visit gets the same version"
        assert 100 * len(first) / USERS == pytest.approx(weight, abs=4)
        before, earlier = first, weight


def test_a_cookie_keeps_nobody_with_a_version_that_has_lost_its_users(releases):
    chance, jar = random.Random(1), {}
    assert visit(rules(*releases[:2], weight=99), jar, chance)
    assert not visit(rules(*releases[:2], weight=0), jar, chance)
    assert not visit(rules(releases[0], releases[2], weight=1), jar, chance), "this is the canary of another version"


@pytest.mark.parametrize(("weight", "cookie", "sticks"), [(5, ALB, True), (0, ALB, False), (100, ALB, False), (5, "", False)])
def test_a_load_balancer_has_its_own_cookie_while_both_versions_have_users(releases, weight, cookie, sticks):
    """With stickiness, a target group of weight 0 would keep its users."""
    step = compose(*releases[:2], {"shop": Share(weight=weight, replicas=1, cookie=cookie)})
    _, users = next(m for m in step if m["kind"] == "HTTPRoute")["spec"]["rules"]
    named = [each["extensionRef"]["name"] for each in users.get("filters", ())]
    assert named == [m["metadata"]["name"] for m in step if m["apiVersion"] == ALB] == (["shop-next"] if sticks else [])
    assert not any("filters" in each for each in users["backendRefs"])
