# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A release signs in with the account that score.yaml names."""

import base64
import json

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.asking import Gateway
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import guard, release
from support import shop as shops
from support.members import NAME, PASSWORD, Members
from support.shop import SCORE, Program
from support.site import html

SECRET = "${resources.tester.value}"


@pytest.fixture
def shop(api, tmp_path, monkeypatch):
    with shops.running(api, tmp_path, monkeypatch) as made:
        data = {"value": base64.b64encode(PASSWORD.encode()).decode()}
        api.put("/api/v1/namespaces/hello/secrets/shop-tester", {"apiVersion": "v1", "kind": "Secret", "metadata": {}, "data": data})
        yield made


def score(smoke=None, **changes):
    login = {key: value for key, value in {"username": NAME, "password": SECRET, "pages": ["/"], **changes}.items() if value}
    data = yaml.safe_load(SCORE)
    data["metadata"]["slipway"]["smoke"] = {"login": login, **(smoke or {})}
    data["resources"]["tester"] = {"type": "secret", "class": "own"}
    return yaml.safe_dump(data)


def go(shop, site, text):
    manifests = tuple(shop.version(Program(body=str(len(shop.programs)).encode(), site=site), text).definitions)
    assert PASSWORD not in json.dumps(manifests, ensure_ascii=False)
    asking = guard.Settings(Gateway(shop.https_port, shop.ca_file), "busybox")
    return release.release(shop.client, release.Request(plan.Request("hello", "hello", manifests), asking=asking), shop.said.append)


def test_a_version_in_which_nobody_can_log_in_is_rolled_back_before_the_account_is_locked(shop):
    (answer,) = go(shop, Members(), score({"requests": [{"path": "/", "status": 302}]})).answers[:1]
    assert (answer["verdict"], answer["redirects"], "not examined" in answer["reason"]) == ("good", "302 > /login 200", False)
    broken = Members(password="hashed another way")
    with pytest.raises(NotReady, match="no longer lets the test account in: the login form comes back") as raised:
        go(shop, broken, score())
    assert ("Release 1 was restored" in raised.value.message, len(broken.posts)) == (True, 2)


def test_an_account_that_does_not_exist_yet_undoes_nothing_and_proves_nothing(shop):
    go(shop, Members(), SCORE)
    result = go(shop, Members(password="nobody has one"), score())
    assert [answer["verdict"] for answer in result.answers] == ["unknown"]
    assert "does not let the test account in: the login form comes back; create the account" in result.warnings[0]


def test_a_page_that_is_broken_behind_the_login_leaves_the_others_guarded(shop):
    pages = {"/": html("Hello"), "/orders": html("oops", 500)}
    text = score(pages=list(pages))
    go(shop, Members(pages), text)
    assert [answer["verdict"] for answer in go(shop, Members(pages), text).answers] == ["bad"]
    with pytest.raises(NotReady, match=r"answers 500 .* after the login of the test account"):
        go(shop, Members(pages, crash=True), text)


def test_the_printed_lines_get_behind_the_login(shop):
    site = Members()
    (answer,) = go(shop, site, score(environments=["elsewhere"])).answers
    assert ("not examined: everything behind the login" in answer["reason"], site.posts) == (True, [])
    _, ours, _, resources, _ = answer["reason"].replace("NAME", NAME).split("`")
    data = yaml.safe_load(SCORE)
    data["metadata"]["slipway"] |= yaml.safe_load(ours)
    data["resources"] |= yaml.safe_load(resources)
    (answer,) = go(shop, site, yaml.safe_dump(data)).answers
    assert (answer["verdict"], answer["reason"]) == ("good", "answers 302, and gives the test account its page")


@pytest.mark.parametrize(
    ("changes", "said"),
    [
        ({"password": "hunter2"}, "must come from a secret"),
        ({"password": "${resources.testr.value}"}, "did you mean `tester`"),
        ({"token": SECRET}, "exactly one of"),
        ({"header": "X-Key"}, "has no effect with `password`"),
        ({"password": "", "username": "", "post": "/login"}, "needs either `json` or `fields`"),
        ({"password": "", "username": "", "post": "/login", "json": {"user": {"word": "hunter2"}}}, "must come from a secret"),
        ({"pages": ["orders"]}, "a path, for example /orders"),
        ({"pages": [f"/{number}" for number in range(11)]}, "up to 10 pages"),
    ],
)
def test_a_mistake_is_refused_with_what_to_write(shop, changes, said):
    with pytest.raises(InvalidInput) as raised:
        shop.version(Program(), score(**changes))
    assert (said in raised.value.message, "hunter2" in raised.value.message) == (True, False), raised.value.message
