# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verification compares a version with the last one that passed, or with itself in the environment before."""

import json
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import asking, standards
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, soak_probe, status_probe
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import guard, release
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import run
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.request import Request
from support import shop as shops
from support import stored
from support.k8s_fixtures import api  # noqa: F401 - a fixture
from support.shop import SCORE, Program
from support.site import NOT_FOUND, Site, redirect

RECORD = "/api/v1/namespaces/hello/configmaps/slipway.answers.shop"


@pytest.fixture
def shop(api, tmp_path, monkeypatch):  # noqa: F811
    with shops.running(api, tmp_path, monkeypatch) as made:
        yield made


def arrives(shop, program, text=SCORE, asks=False):
    """Without ``asks``, nobody has seen the version before, as under GitOps."""
    settings = guard.Settings(gateway(shop), "busybox") if asks else None
    manifests = tuple(shop.version(program, text).definitions)
    release.release(shop.client, release.Request(plan.Request("hello", "hello", manifests), asking=settings), print)


def gateway(shop):
    return asking.Gateway(shop.https_port, shop.ca_file)


def verified(shop, upstream=None):
    lists = dict.fromkeys(("peers", "break_command", "restore_command", "calls"), ())
    params = {"kubeconfig": "", "namespace": "hello", "service": "shop", "url": "", "checks": ["answer"], **lists}
    params |= {"ca_file": shop.ca_file, "https_port": shop.https_port, "path": shop.folder, "observability": {}}
    params |= {"store_namespace": "", "guarded": False, "upstream_answers": upstream}
    (verdict,) = run.verify([Request.from_params(params)], asking.cluster_of(shop.client), image="busybox").verdicts
    return verdict


@pytest.mark.slow
def test_a_version_that_no_release_has_compared_fails_until_it_is_repaired(shop):
    arrives(shop, Program())
    assert verified(shop).good
    arrives(shop, Program(404))
    assert "answers 404 (before: 200 with 7 bytes)" in verified(shop).reason
    assert status_probe.look(shop.client, "hello", gateway(shop)).of("shop")[0] == "bad"
    arrives(shop, Program(404, b"another"), asks=True)
    assert "removed: [/]" in verified(shop).reason, "a further release does not make the fault the standard"
    arrives(shop, Program(404), SCORE.replace("drainSeconds: 1", "removed: [/]"))
    assert verified(shop).good


@pytest.mark.slow
def test_a_first_release_is_compared_with_the_signed_verdict_of_the_environment_before(shop):
    site = Site.of("/a.css")
    arrives(shop, Program(site=site))
    signed = attestations.predicate(
        "verified",
        {"environment": "stage", "passed": True, "answers": list(verified(shop).answers)},
        "stage",
        datetime.now(UTC),
    )
    assert [(page["status"], page["type"]) for page in signed["answers"][0]["pages"]] == [(200, "text/html"), (200, "text/css")]
    upstream = soak_probe.signed_answers([SimpleNamespace(predicate=json.loads(json.dumps(signed).replace("shop.", "shop.stage.")), time=0)])
    del shop.api.objects[RECORD]
    arrives(shop, Program(site=site.having({"/a.css": NOT_FOUND})))
    assert "needs the style /a.css, which answers 404 (before: 200" in verified(shop, upstream).reason
    assert verified(shop).verdict == "bad", "asking again does not help"


@pytest.mark.parametrize(
    ("program", "cause"),
    [
        (Program(hosts=("localhost",)), "the program refuses its host name"),
        (Program(site=Site.of("/in").having({"/": redirect("http://shop.localhost/in")})), "redirects its users wrongly"),
        (Program(site=Site({"/": redirect("/a"), "/a": redirect("/")})), "redirects in a loop"),
    ],
)
@pytest.mark.slow
def test_a_finding_is_no_pass_for_a_first_version(shop, program, cause):
    arrives(shop, program)
    verdict = verified(shop)
    assert (verdict.verdict, cause in verdict.reason) == ("bad", True)


def test_an_api_without_a_start_page_passes(shop):
    arrives(shop, Program(404))
    assert verified(shop).good


def test_the_first_format_opens(shop):
    [(path, record)] = json.loads((stored.STORED / "answers-1.json").read_text()).items()
    shop.api.put(path, record)
    opened = standards.read(shop.client, "hello", "shop")
    assert [page.path for page in opened.replaced.visits[0].pages] == ["/", "/a.css", "/orders"]
    assert opened.standard("another image") == opened.replaced
