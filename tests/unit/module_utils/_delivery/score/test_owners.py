# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No service takes the host name or the secret of another owner in silence."""

from __future__ import annotations

import itertools
import json
from fnmatch import fnmatchcase
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops.flagger import analysis
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import ApplySet
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import owners
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.service_info import gather
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support import score
from support.tree import CHECKOUT, load_yaml

OWN = "${resources.dns.host}"
SETTINGS = {"slipway_domain": "example.org", "slipway_secrets": [{"name": "mail-key"}]}
RESERVED = {
    "hosts": {"observe.example.org": "the pages"},
    "secrets": {"observability-login": "the pages", "mail-key": "the inventory"},
}


def service(folder, name, resources, **slipway):
    metadata = {"name": name, **({"slipway": slipway} if slipway else {})}
    data = {"apiVersion": "score.dev/v1b1", "metadata": metadata, "containers": {"web": {"image": "."}}}
    data |= {"service": {"ports": {"http": {"port": 80}}}, "resources": resources}
    return score.write(folder / name, json.dumps(data))


def route(host=OWN, path="/", **dns):
    web = {"type": "route", "params": {"host": host, "port": "http", "path": path}}
    return {"web": web} | ({"dns": {"type": "dns", **dns}} if OWN in host else {})


def outcome(*services):
    """Return "refused", "warned" or "silent", and the text."""
    try:
        found = gather(services, "shop", "example.org", Path(), [], reserved=RESERVED)
    except InvalidInput as error:
        return "refused", error.message
    told = [text for text in found.warnings if "gets requests and cookies" in text]
    return "warned" if told else "silent", "\n".join(told)


def winner(routes, host, path):
    """Choose as Traefik does: the longest path, and then the exact host name."""
    here = [each for each in routes if fnmatchcase(host, each[1])]
    matching = [each for each in here if f"{path}/".startswith(each[2].rstrip("/") + "/")]
    return max(matching, key=lambda each: (len(each[2]), "*" not in each[1]), default=[None])[0]


PATHS = ("/", "/account", "/account/orders", "/accounting")
HOSTS = ("shop.example.org", "*.example.org", "*.shop.example.org", "my-shop.example.org")


@pytest.mark.parametrize("guarded", [False, True])
@pytest.mark.parametrize("own", PATHS[:2])
def test_each_request_that_goes_to_a_neighbour_is_told(tmp_path, own, guarded):
    shop = service(tmp_path, "shop", route(path=own), **({"login": []} if guarded else {}))
    for host, path in itertools.product(HOSTS, PATHS):
        if (host, path) == ("shop.example.org", own) or (host == "*.example.org" and path != "/"):
            continue  # a single URL twice, and the pages
        alone, both = [("shop", HOSTS[0], own)], [("shop", HOSTS[0], own), ("news", host, path)]
        lost = [winner(alone, HOSTS[0], each) for each in PATHS if winner(both, HOSTS[0], each) == "news"]
        expected = "refused" if guarded and "shop" in lost else "warned" if lost else "silent"
        found, text = outcome(shop, service(tmp_path, "news", route(host, path)))
        assert found == expected, (host, path, text)
        assert found == "silent" or ("news/score.yaml" in text and "shop.example.org" in text)


@pytest.mark.parametrize("wildcard", ["*.example.com", f"*.{OWN}"])
def test_a_wildcard_with_a_longer_path_passes_a_login(tmp_path, wildcard):
    shop = service(tmp_path, "shop", route(), login=[]) | {"host": "shop.example.com"}
    home = {"host": "example.com"} if OWN in wildcard else {}
    found, text = outcome(shop, service(tmp_path, "news", route(wildcard, "/account")) | home)
    assert (found, "would pass the login of shop" in text) == ("refused", True)


@pytest.mark.parametrize(("owner", "guest"), list(itertools.product([OWN, "www.example.org"], repeat=2)))
def test_a_login_holds_however_both_services_got_their_host(tmp_path, owner, guest):
    def named(name, host, path, **slipway):
        made = service(tmp_path, name, route(host, path), **slipway)
        return made | ({"host": "www.example.org"} if host == OWN else {})

    found, text = outcome(named("shop", owner, "/", login=[]), named("news", guest, "/reports"))
    assert (found, "/reports would pass the login of shop" in text) == ("refused", True)


@pytest.mark.parametrize("host", ["a.t.example.com", "*.eu.t.example.com"])
@pytest.mark.parametrize("path", ["/", "/admin/x", "/%61dmin", "/shop"])
def test_a_narrower_host_passes_a_login_with_any_path_that_overlaps(tmp_path, host, path):
    tenants = service(tmp_path, "tenants", route("*.t.example.com", "/admin"), login=[])
    found, _ = outcome(tenants, service(tmp_path, "news", route(host, path)))
    assert found == ("warned" if path == "/shop" else "refused")


def test_a_wildcard_claims_only_names_that_no_service_was_given(tmp_path):
    tenants = service(tmp_path, "tenants", route("*.example.org"), login=[])
    assert outcome(tenants, service(tmp_path, "news", route()))[0] == "silent"
    assert outcome(tenants, service(tmp_path, "news", route("acme.example.org")))[0] == "refused"


@pytest.mark.parametrize(("ids", "expected"), [(("site", "site"), "silent"), (("site", "other"), "refused")])
def test_only_the_same_id_opens_a_path_behind_a_login(tmp_path, ids, expected):
    shop = service(tmp_path, "shop", route(id=ids[0]), login=[])
    news = service(tmp_path, "news", route(path="/public", id=ids[1]))
    assert outcome(*(each | {"host": "www.example.org"} for each in (shop, news)))[0] == expected


def test_a_host_without_an_owner_gives_a_single_warning(tmp_path):
    first, second = (route("www.example.org", path) for path in ("/", "/news"))
    found, text = outcome(service(tmp_path, "shop", first), service(tmp_path, "news", second))
    assert (found, text.count("score.yaml"), "the host of shop" in text) == ("warned", 1, True)


def test_a_release_refuses_a_route_past_a_login_too(tmp_path):
    shop = service(tmp_path, "shop", route(), login=[]) | {"host": "shop.example.org"}
    with pytest.raises(InvalidInput, match="would pass the login of shop"):
        score.render([shop, service(tmp_path, "news", route("shop.example.org", "/account"))])


@pytest.mark.parametrize(
    ("name", "resources", "inventory", "expected"),
    [
        ("board", route("observe.example.org", "/vmui"), {}, "refused"),
        ("observe", route(), {}, "refused"),
        ("board", route(), {"host": "observe.example.org"}, "refused"),
        ("board", route("*.example.org", "/vmui"), {}, "refused"),
        ("board", route("*.example.org"), {}, "silent"),
        ("observe", route(), {"host": "watch.example.org"}, "silent"),
        ("board", route("my.observe.example.org"), {}, "silent"),
    ],
)
def test_the_pages_keep_their_host(tmp_path, name, resources, inventory, expected):
    found, text = outcome(service(tmp_path, name, resources) | inventory)
    assert (found, "observe.example.org belongs to the pages" in text) == (expected, expected == "refused")


@pytest.mark.parametrize("kind", ["secret", "postgres", "redis"])
@pytest.mark.parametrize("name", [*RESERVED["secrets"], owners.PULL_SECRET])
def test_no_resource_takes_a_reserved_name(tmp_path, kind, name):
    owner, resource = name.split("-")
    found, text = outcome(service(tmp_path, owner, {resource: {"type": kind}}))
    assert (found, f"resources.{resource}" in text, f"`{name}`" in text) == ("refused", True, True)


def test_no_resource_takes_the_name_of_a_secret_of_the_release(tmp_path):
    for name in (ApplySet("admission", "shop").parent_name, "release-shop-v12", "release-shop-v3-2", analysis.LOGIN):
        owner, resource = name.split("-", 1)
        with pytest.raises(InvalidInput, match=f"Slipway itself, `{name}`"):
            gather([service(tmp_path, owner, {resource: {"type": "secret"}})], "shop", "example.org", Path(), [], "")


def test_an_own_secret_is_shared_only_if_both_name_its_id(tmp_path):
    own = {"type": "secret", "class": "own"}
    news = service(tmp_path, "news", {"stolen": own | {"id": "shop-key"}})
    assert "`shop-key.own`" in outcome(news, service(tmp_path, "shop", {"key": own}))[1]
    assert outcome(news, service(tmp_path, "shop", {"key": own | {"id": "shop-key"}}))[0] == "silent"


def test_no_resource_takes_the_key_of_a_login(tmp_path):
    shop = service(tmp_path, "shop", route(), login=[])
    services = [shop, service(tmp_path, "shop-login", {"cookie": {"type": "secret"}})]
    with pytest.raises(InvalidInput, match="`shop-login-cookie`"):
        gather(services, "shop", "example.org", Path(), [], "client")


def test_a_renamed_service_keeps_the_names_of_its_data(tmp_path):
    store = service(tmp_path, "store", {"eu-db": {"type": "postgres"}}) | {"renamed_from": "shop"}
    assert "`shop-eu-db`" in outcome(store, service(tmp_path, "shop-eu", {"db": {"type": "secret"}}))[1]


@pytest.mark.parametrize(("profile", "pages"), [("minimal", True), ("off", False)])
def test_an_environment_reserves_the_names_that_its_roles_use(profile, pages):
    found = Environment(Settings(**SETTINGS, observability_profile=profile), Results({})).reserved
    login = load_yaml(CHECKOUT / "roles/observability/vars/main.yml")["__observability_secret"]
    assert list(found["hosts"]) == ["observe.example.org"] * pages
    assert set(found["secrets"]) == {"mail-key", *[login] * pages}
    assert load_yaml(CHECKOUT / "roles/release/vars/main.yml")["__release_pull_secret"] == owners.PULL_SECRET
