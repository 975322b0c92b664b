# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The secret store as version 1 wrote it (tests/fixtures/stored) opens, and nothing in it is made anew."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.content import Generator
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.ensure import Request, Result, ensure
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import Delivery, SecretSpec
from support import kube_api, stored
from support.kube_api import KubeApi

SECRET = SecretSpec("hello-db", {"host": "db"}, {"password": Generator()}, {"uri": "x://${password}@${host}"}, "servicebinding.io/postgresql", {"team": "a"})
PLACES = pytest.mark.parametrize(("namespace", "place"), [("x", ""), ("stage", "slipway-secrets-stage")], ids=["the only environment", "one of several"])


@pytest.fixture
def api() -> Iterator[KubeApi]:
    with kube_api.running() as found:
        stored.cluster(found, "cluster-1.json")
        yield found


@pytest.fixture
def client(api: KubeApi, tmp_path: Path) -> Client:
    return Client(connect(api.kubeconfig(tmp_path)))


def run(client: Client, namespace: str, place: str, *secrets: SecretSpec) -> Result:
    deliveries = tuple(Delivery(secret.name, namespace, secret.name, service="hello", resource="db") for secret in secrets)
    more = {"store": place} if place else {}
    return ensure(Request(secrets, deliveries, "services", **more), client, False)


@PLACES
def test_what_is_wanted_still_is_there_already(api: KubeApi, client: Client, namespace: str, place: str) -> None:
    assert not run(client, namespace, place, SECRET).changed
    assert api.writes() == []
    assert set(store.read(client, "services", place or "slipway-secrets").store["hello-db"].data) == {"host", "password", "uri"}


@PLACES
def test_a_copy_that_is_not_wanted_any_more_is_found(api: KubeApi, client: Client, namespace: str, place: str) -> None:
    assert run(client, namespace, place).pruned == [{"namespace": namespace, "secret": "hello-db"}]
    assert f"/api/v1/namespaces/{place or 'slipway-secrets'}/secrets/hello-db" in api.objects


def test_what_a_newer_release_wrote_is_left_alone(api: KubeApi, client: Client) -> None:
    api.objects["/api/v1/namespaces/slipway-secrets/secrets/hello-db"]["metadata"]["annotations"]["slipway.platform/format"] = "2"
    with pytest.raises(Conflict, match="Secret slipway-secrets/hello-db: this was written by a newer release"):
        run(client, "x", "", SECRET)
    assert api.writes() == []


def test_the_entry_that_the_store_keeps_for_itself_is_not_given_away(api: KubeApi, client: Client) -> None:
    with pytest.raises(InvalidInput, match=r"the secret mine has an entry \.salt.*rename the entry"):
        run(client, "x", "", SECRET, SecretSpec("mine", {".salt": "of the sea"}))
    assert api.writes() == []
