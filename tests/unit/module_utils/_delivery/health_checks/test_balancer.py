# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A refusal by a load balancer or its WAF neither blames a service nor speaks for it, whoever has asked."""

import random
import threading
from types import SimpleNamespace
from urllib.parse import urlsplit

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.load import Load
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import asking, judge, replies
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import soak_probe
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import smoke, strategy
from support import tls
from support.serving import Handler, serving

ALB = {"Server": "awselb/2.0"}
_DICE = random.Random(105)
_ANY_STATUS = [status for status in range(200, 600) if status not in (404, 502, 503, 504)]
REFUSALS = [
    *((status, ALB) for status in (200, 302, 403, 429, 500, *_DICE.sample(_ANY_STATUS, 3))),
    (202, {"x-amzn-waf-action": "challenge"}),
    (464, {}),
]


@pytest.fixture
def balancer(tmp_path, monkeypatch):
    """Answers with the status and headers of ``pages``, by path, and else with those of ``reply``."""
    monkeypatch.setattr(asking, "_PAUSE", 0.0)
    monkeypatch.setattr(asking, "SETTLED", asking.Patience(0, 0, 3))
    site = SimpleNamespace(reply=(200, {}), pages={})

    class Balancer(Handler):
        def do_GET(self):  # noqa: N802
            status, headers = site.pages.get(self.path, site.reply)
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            self.send_response_only(status)
            for name, value in {"Content-Length": "0", **headers}.items():
                self.send_header(name, value)
            self.end_headers()

    with serving(Balancer) as site.url, tls.front(urlsplit(site.url).port, tmp_path, "shop.localhost") as front:
        site.port, site.ca_file = int(front[0].rpartition(":")[2]), front[1]
        yield site


def request(balancer, **expected):
    return Request("shop.localhost", "/", "/", 8000, balancer.port, **expected)


def heard(balancer, **expected):
    predicate = {"requests": [request(balancer, **expected).to_json()], "ca": balancer.ca_file.read_text()}
    return soak_probe.probe("shop", SimpleNamespace(predicate=predicate), None)


def test_the_end_of_a_soak_stays_unknown(balancer):
    for number, balancer.reply in enumerate(REFUSALS):
        result = heard(balancer, **[{}, {"status": 200, "contains": "a"}, {"grpc": True}][number % 3])
        assert result.failure == ""
        assert f"its WAF answers {balancer.reply[0]} by itself" in result.unasked


@pytest.mark.parametrize("reply", [(502, ALB), (503, ALB), (504, ALB), (403, {"Server": "gunicorn"})])
def test_missing_pods_and_the_refusal_of_the_service_still_count(balancer, reply):
    balancer.reply = reply
    assert f"answers {reply[0]}" in heard(balancer, status=200).failure


def test_the_pod_decides_and_the_address_is_asked_again(balancer):
    asked = request(balancer, status=200)
    address = replies.Address(asked, balancer.ca_file)
    for balancer.reply in REFUSALS:
        outside = address.ask()
        good, bad = (judge.of_round(asked, judge.Round(outside, replies.Reply(own), exact=True)) for own in (200, 500))
        assert (bad.bad, good.bad, good.down) == (True, False, "")
        assert good.good == (balancer.reply[0] < 500), "nothing passes while users may get errors"
        assert not good.good or "the address" in good.coverage.unexamined
    balancer.reply = (200, {})
    assert address.ask().status == 200


def test_a_missing_route_is_no_refusal(balancer):
    balancer.reply = (404, ALB)
    outside = replies.Address(request(balancer), balancer.ca_file).ask()
    answer = judge.of_round(request(balancer), judge.Round(outside, replies.Reply(200), exact=True))
    assert (answer.good, "check the gateway and its route" in answer.reason) == (False, True)


def smoke_fault(balancer, *requests):
    times = iter(range(0, 9999, 100))
    cluster = Cluster(None, None, lambda: next(times), lambda _seconds: None)
    return smoke.fault(cluster, strategy.Smoke(requests=requests), (), balancer.url, None)


def test_a_smoke_test_neither_passes_nor_blames(balancer):
    for balancer.reply in REFUSALS:
        for status in (200, balancer.reply[0]):
            fault = smoke_fault(balancer, strategy.Request("/", status))
            assert (fault.blames, fault.unknown, "WAF" in fault.text) == (False, True, True)
    balancer.pages = {"/down": (503, ALB)}
    assert smoke_fault(balancer, strategy.Request("/"), strategy.Request("/down")).blames


@pytest.mark.parametrize(("status", "counted"), [(403, False), (503, True)])
def test_clients_count_no_refusal(balancer, status, counted):
    balancer.reply, has_asked = (status, ALB), threading.Event()
    with Load(balancer.url, None, threads=1, sleep=lambda _seconds: has_asked.set()) as load:
        assert has_asked.wait(20)
    counts = load.counts()
    assert (bool(counts.requests), bool(counts.errors), "WAF" in counts.refusal) == (counted, counted, not counted)
