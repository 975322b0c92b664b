# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first check refuses the routes that the simulated load balancer refuses, and no others."""

from __future__ import annotations

import random

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout.compose import Share, _routes
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway.declaration import balancer_mistakes
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support import environments
from support.actions import run
from support.runs import PlaybookRun
from support.tree import CHECKOUT

from simulator.world.alb import quotas
from simulator.world.alb.attach import Attached
from simulator.world.alb.rules import rules


def mistakes(services, **more):
    given = {"ingress_provider": "aws", "ingress_aws": {"zone": "example.com", **more}, "observability_profile": "off"}
    return balancer_mistakes(Environment(Settings.read(given.get), Results({}), {"services": services}))


def service(count, host="shop.example.com", path="/", **more):
    return {"routes": [{"host": host, "path": path}] * count, **more}


def refusal(services):
    """Ask the simulator about the routes as they are during the rollouts."""
    found = [{"metadata": {"name": "redirect", "namespace": "ingress"}, "spec": {}}]
    for name, each in services.items():
        own = []
        for number, route in enumerate(each["routes"]):
            rule = {"matches": [{"path": {"value": route["path"]}}], "backendRefs": [{"name": name, "port": 80}]}
            metadata, spec = {"name": f"{name}-{number}", "namespace": "shop"}, {"hostnames": [route["host"]]}
            own.append({"kind": "HTTPRoute", "metadata": metadata, "spec": spec | {"rules": [rule]}})
        found += _routes(own, own, name, Share(10, 1, cookie="")) if "rollout" in each else own
    attached = [Attached(route=each, listener="", hostnames=each["spec"].get("hostnames", [""])) for each in found]
    return quotas.refusal(rules(attached), 0)


def test_the_check_agrees_with_the_load_balancer():
    dice, verdicts = random.Random(1), set()
    for _ in range(60):
        canaries = dice.randint(0, 33)
        host = f"{'a' * 60}.{'b' * dice.choice([1, 1, 55, 55, 56])}.example.com"
        path = "/" + "p" * dice.choice([0, 0, 125, 126])
        services = {
            "plain": service(max(dice.randint(97, 100) - 3 * canaries, 0), host, path),
            "canary": service(canaries, rollout={"strategy": "canary"}),
        }
        assert bool(mistakes(services)) == bool(refusal(services)), refusal(services)
        verdicts.add(refusal(services).partition(":")[0])
    assert verdicts == {"", "TooManyRules", "ValidationError"}


@pytest.mark.parametrize(
    ("routes", "settings", "said"),
    [
        (service(100), {}, "100 routes need 101 rules of an ALB, and AWS's quota is 100: request more (L-7EED9B64)"),
        (service(101), {"rules_quota": 200}, "101 routes need 101 target groups"),
        (service(1, "a.notexample.com"), {}, "service shop: the host name a.notexample.com is not in example.com"),
        (service(1, path="/a/*"), {}, "service shop: the path /a/* has a *"),
    ],
)
def test_the_message_names_the_quota(routes, settings, said):
    [found] = mistakes({"shop": routes}, **settings)
    assert found.startswith(said)


@pytest.mark.slow
def test_the_playbooks_get_the_mistakes_of_prod():
    services = environments.Environment("prod").of("slipway_services")
    score = run("score_info", services=services, project_dir=str(CHECKOUT), namespace="hello", domain="example.com")
    score["services"]["hello"]["routes"] *= 100
    prod = environments.Environment("prod", __slipway_score=score)
    found = prod.of("slipway.balancer_mistakes")[0]
    assert "AWS's quota is 100" in found
    for tag, refuses in (("all", True), ("release", True), ("postgres", False)):
        site = PlaybookRun("site", "prod", __slipway_score=score, ansible_run_tags=[tag])
        assert site.reaches("Refuse routes that AWS's load balancer can't take") is refuses
