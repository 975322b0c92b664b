# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Browsers at a gateway that follows the routes of a canary as the Gateway API says."""

import random
import re

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import Share, compose
from support.rollout import version

ALB = "gateway.k8s.aws/v1"


@pytest.fixture(scope="module")
def releases(tmp_path_factory):
    return [version(tmp_path_factory.mktemp("shop"), digit).definitions for digit in "123"]


def rules(old, new, *share, **more):
    return next(m for m in compose(old, new, {"shop": Share(*share, 1, **more)}) if m["kind"] == "HTTPRoute")["spec"]["rules"]


def visit(step, jar, chance):
    """Return whether a browser with these cookies gets the new version."""
    sent = {"Cookie": "; ".join(["theme=dark", *(f"{name}={value}" for name, value in jar.items())])}

    def fits(match):
        return all(re.fullmatch(each["value"], sent.get(each["name"], "")) for each in match.get("headers", ()))

    backends = next(rule for rule in step if any(map(fits, rule["matches"])))["backendRefs"]
    [backend] = chance.choices(backends, [each.get("weight", 1) for each in backends])
    for each in backend.get("filters", ()):
        jar.update([each["responseHeaderModifier"]["add"][0]["value"].partition(";")[0].split("=")])
    return backend["name"] == "shop-next"


def test_users_stay_and_each_step_has_its_share(releases):
    chance, jars, before, earlier = random.Random(1), [{} for _ in range(1000)], set(), 0
    for weight in (5, 25, 50):
        step = rules(*releases[:2], weight, earlier=earlier)
        first, second = ({number for number, jar in enumerate(jars) if visit(step, jar, chance)} for _ in range(2))
        assert before <= first == second
        assert len(first) / 10 == pytest.approx(weight, abs=4)
        before, earlier = first, weight


def test_a_cookie_keeps_nobody_with_a_version_that_has_lost_its_users(releases):
    chance, jar = random.Random(1), {}
    assert visit(rules(*releases[:2], 99), jar, chance)
    assert not visit(rules(*releases[:2], 0), jar, chance)
    assert not visit(rules(releases[0], releases[2], 1), jar, chance), "this is the canary of another version"


@pytest.mark.parametrize(("weight", "cookie", "sticks"), [(5, ALB, True), (0, ALB, False), (100, ALB, False), (5, "", False)])
def test_a_load_balancer_has_its_own_cookie_while_both_versions_have_users(releases, weight, cookie, sticks):
    """With stickiness, a target group of weight 0 would keep its users."""
    step = compose(*releases[:2], {"shop": Share(weight, 1, cookie=cookie)})
    _, users = next(m for m in step if m["kind"] == "HTTPRoute")["spec"]["rules"]
    named = [each["extensionRef"]["name"] for each in users.get("filters", ())]
    assert named == [m["metadata"]["name"] for m in step if m["apiVersion"] == ALB] == ["shop-next"] * sticks
    assert not any("filters" in each for each in users["backendRefs"])
