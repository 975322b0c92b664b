# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resources with the same id are one, but nobody loses the data that he has."""

from __future__ import annotations

import random
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import ensure, store
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import Delivery, Stored
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.resources import Resource, shared
from support import kube_api

MYSQL = "servicebinding.io/mysql"
SHOP, STOCK, TILL = (Resource(service, "db", "n", "orders") for service in ("shop", "stock", "till"))
ALONE = Resource("stock", "db", "n")


def stored(*resources: Resource, secret_type: str = MYSQL) -> dict[str, Stored]:
    return {each.secret: Stored("store", each.secret, secret_type, {}, labels=each.labels) for each in resources}


def runs(*wanted: Resource, there: dict[str, Stored]) -> list[str]:
    """Return the names of the bindings that the resources use. The next runs, in any order, must find the same."""
    first, _ = shared(wanted, there, MYSQL)
    later = dict(there)
    for name, secret in stored(*first.values()).items():
        # An update keeps the labels that it does not name.
        later[name] = replace(secret, labels={**(there[name].labels if name in there else {}), **secret.labels})
    for again in (wanted, wanted[::-1], wanted[1:]):
        found, _ = shared(again, later, MYSQL)
        assert {each: found[each].secret for each in again} == {each: first[each].secret for each in again}
    return [each.secret for each in first.values()]


@pytest.mark.parametrize(
    ("wanted", "there", "used"),
    [
        ([SHOP, STOCK], {}, ["shop-db", "shop-db"]),
        ([STOCK, SHOP], {}, ["stock-db", "stock-db"]),
        ([SHOP, Resource("stock", "db", "n", "other")], {}, ["shop-db", "stock-db"]),
        ([SHOP, ALONE], {}, ["shop-db", "stock-db"]),
        # Both had one of their own before they got an id. A third service joins the first.
        ([STOCK, SHOP, TILL], stored(Resource("shop", "db"), ALONE), ["stock-db", "shop-db", "stock-db"]),
        # Only the second one had.
        ([SHOP, STOCK], stored(ALONE), ["stock-db", "stock-db"]),
        ([SHOP, STOCK], stored(STOCK), ["stock-db", "stock-db"]),
        # The service that it was created for is gone, has no id any more, or has another one.
        ([STOCK], stored(SHOP), ["shop-db"]),
        ([Resource("shop", "db", "n"), STOCK], stored(SHOP), ["shop-db", "shop-db"]),
        ([Resource("shop", "db", "n", "other"), STOCK], stored(SHOP), ["shop-db", "shop-db"]),
        # A resource of another type with this id.
        ([STOCK], stored(SHOP, secret_type="servicebinding.io/redis"), ["stock-db"]),
    ],
)
def test_which_resource_a_service_uses(wanted: list[Resource], there: dict[str, Stored], used: list[str]) -> None:
    assert runs(*wanted, there=there) == used


def test_two_resources_with_the_same_binding_are_refused() -> None:
    with pytest.raises(InvalidInput, match="two resources would have the same binding shop-a-b; rename"):
        shared([Resource("shop", "a-b", "n"), Resource("shop-a", "b", "n")], {}, MYSQL)


@pytest.mark.slow
def test_secrets_through_random_histories(tmp_path: Path) -> None:
    """Services come and go, and some had a secret before they got the id. None ever gets another value, and there is a warning while values differ."""
    dice = random.Random(8)
    for _ in range(8):
        with kube_api.running() as api:
            client = Client(connect(api.kubeconfig(tmp_path)))
            had: dict[str, str] = {}
            for run in range(4):
                names = dice.sample(["a-key", "b-key", "c-key", "d-key"], dice.randint(1, 2 if run == 0 else 4))
                wanted = tuple(ensure.wanted({"name": name, "id": "signing" if run else ""}) for name in names)
                request = ensure.Request(wanted, tuple(Delivery(name, "shop", name) for name in names), "services")
                result = ensure.ensure(request, client, dry_run=False)
                values = {name: copy.data["value"] for (_, name), copy in store.read(client, "services").copies.items()}
                assert all(had.setdefault(name, value) == value for name, value in values.items())
                assert len(result.warnings) == (len(set(values.values())) - 1 if run else 0)
                assert not ensure.ensure(request, client, dry_run=False).changed
            assert len(set(had.values())) <= 3
