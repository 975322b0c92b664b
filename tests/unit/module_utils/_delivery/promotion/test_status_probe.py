# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`status` and the end of a soak ask a service that runs."""

from datetime import UTC, datetime
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import SoakProbeResult
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.asking import Gateway
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import soak_probe, status
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.environments import Source
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import release
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from support import shop as shops
from support.k8s_fixtures import api  # noqa: F401 - a fixture
from support.shop import SCORE, Program


@pytest.fixture
def shop(api, tmp_path, monkeypatch):  # noqa: F811
    with shops.running(api, tmp_path, monkeypatch) as made:
        monkeypatch.setattr(soak_probe.asking, "_PAUSE", 0.01)
        monkeypatch.setattr(soak_probe.asking, "SETTLED", soak_probe.asking.Patience(0, 0, 3))
        monkeypatch.setattr(soak_probe.asking, "GLANCE", soak_probe.asking.Patience(0, 0, 1))
        yield made


def released(shop, program, text=SCORE):
    manifests = tuple(shop.version(program, text).definitions)
    release.release(shop.client, release.Request(plan.Request("hello", "hello", manifests)), lambda _: None)
    return Source("stage", None, shop.folder / "kubeconfig", "hello")


def health(shop, source, ca=True):
    told = {"stage": status.Told(gateway=Gateway(shop.https_port, shop.ca_file if ca else None))}
    writes = shop.api.writes()
    result = status.status([source], {}, lambda _: Trust({}), datetime.now(UTC), told)
    assert shop.api.writes() == writes
    return result.healthy, "\n".join(status.lines(result))


@pytest.mark.parametrize(("code", "healthy"), [(200, "yes"), (404, "yes"), (500, "no"), (503, "no")])
def test_ready_pods_are_healthy_only_if_they_answer(shop, code, healthy):
    found, lines = health(shop, released(shop, Program(code)))
    assert (found, f"answers {code}" in lines) == (healthy, healthy == "no")


def test_health_is_unknown_if_nobody_could_ask(shop):
    shop.forwards = False
    found, lines = health(shop, released(shop, Program()), ca=False)
    assert (found, "its health is unknown" in lines) == ("unknown", True)


@pytest.mark.parametrize(("started", "healthy"), [(None, "unknown"), ("2020-01-01T00:00:00Z", "yes")])
def test_a_service_without_a_route_must_have_stayed_up(shop, started, healthy):
    source = released(shop, Program(), SCORE.partition("resources:")[0])
    pod = shop.api.objects["/api/v1/namespaces/hello/pods/shop"]
    running = pod["status"]["containerStatuses"][0]["state"]["running"]
    running["startedAt"] = started or running["startedAt"]
    assert health(shop, source)[0] == healthy


def heard(shop, source=None, ca=True):
    request = Request("shop.localhost", "/", "/", 8000, shop.https_port).to_json() | {"of_a_later_release": 1}
    predicate = {"requests": [request], "ca": shop.ca_file.read_text() if ca else None}
    return soak_probe.probe("shop", SimpleNamespace(predicate=predicate), source)


def test_the_end_of_a_soak_is_asked_at_the_signed_address(shop):
    source = released(shop, Program())
    assert heard(shop) == SoakProbeResult()
    assert "can't reach the address" in heard(shop, ca=False).unasked
    assert heard(shop, source, ca=False) == SoakProbeResult()
    shop.gateway = 503
    assert "the address answers 503" in heard(shop).failure
    shop.gateway = 0
    released(shop, Program(500))
    assert "answers 500" in heard(shop).failure
    assert soak_probe.probe("shop", SimpleNamespace(predicate={}), source) is None
