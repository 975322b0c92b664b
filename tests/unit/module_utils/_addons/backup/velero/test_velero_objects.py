# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The location and schedules of Velero, on an API server without nodes. The real Velero runs in tests/integrations."""

from __future__ import annotations

import base64
import itertools
import random
import re
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import settings
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.velero import task
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.velero.objects import Objects
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound, NotReady
from support import backup_store
from support.backup_store import Site, quiet

STORE = {"bucket": "shop", "endpoint": "https://127.0.0.1:1", "credentials": "saver"}
OBJECTS = "/apis/velero.io/v1/namespaces/theirs"


def install(site: Site, namespace: str, phase: str = "Available") -> None:
    site.api.define("velero.io", "BackupStorageLocation", "backupstoragelocations", namespaced=True)
    site.api.define("velero.io", "Schedule", "schedules", namespaced=True)
    site.api.put(f"/api/v1/namespaces/{namespace}", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}})
    metadata = {"name": "velero", "namespace": namespace, "labels": {"component": "velero"}}
    site.api.put(f"/apis/apps/v1/namespaces/{namespace}/deployments/velero", {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata})
    seconds = itertools.count()

    def validate(_api: Any, path: str, live: dict[str, Any]) -> None:
        if "backupstoragelocations/" in path:
            live["status"] = {"phase": phase, "message": "no plugin", "lastValidationTime": stamp(utc_now() + timedelta(seconds=next(seconds)))}

    site.api.on_write = validate


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    with backup_store.site(tmp_path) as made:
        made.settings = {"store": STORE, "velero": {}}
        (tmp_path / ".slipway/shop/secrets").mkdir(parents=True)
        (tmp_path / ".slipway/shop/secrets/saver").write_text("name:planted\n")
        yield made


def run(site: Site, *namespaces: str, check_mode: bool = False, required: bool = True) -> task.Result:
    option = site.option()
    home = {"kubeconfig": option["kubeconfig"], "namespace": "kube-system", "environment": "shop"}
    return task.backup_velero({"backups": option, "state_backend": home, "namespaces": list(namespaces), "required": required}, check_mode, quiet)


def test_the_objects_follow_the_inventory_into_the_namespace_of_a_teams_velero(site: Site) -> None:
    install(site, "theirs")
    assert run(site, "charts", check_mode=True).changed
    assert site.api.writes() == []
    first = run(site, "charts", "mail")
    assert first.velero["schedules"] == {"charts": "slipway-shop-charts", "mail": "slipway-shop-mail"}
    login = site.api.objects["/api/v1/namespaces/theirs/secrets/slipway-shop"]["data"]["cloud"]
    assert b"aws_secret_access_key=planted\n" in base64.b64decode(login)
    assert not [secret for secret in ("planted", login) if secret in repr(first)]
    assert site.api.objects[f"{OBJECTS}/schedules/slipway-shop-mail"]["spec"]["template"]["excludedResources"] == ["secrets"]
    assert not run(site, "charts", "mail").changed
    site.settings["velero"] = {"secrets": True, "namespaces": ["typo"]}
    assert "names typo, which does not exist" in run(site, "charts").warnings[0]
    assert "excludedResources" not in site.api.objects[f"{OBJECTS}/schedules/slipway-shop-charts"]["spec"]["template"]
    assert f"{OBJECTS}/schedules/slipway-shop-mail" not in site.api.objects
    del site.settings["velero"]
    assert [run(site).changed for _ in range(2)] == [True, False]
    assert [path for path in site.api.objects if "/theirs/" in path] == ["/apis/apps/v1/namespaces/theirs/deployments/velero"]


def test_a_velero_that_is_missing_or_fails_is_never_fine(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(NotFound, match="has no Velero"):
        run(site)
    assert "has no Velero" in run(site, required=False).warnings[0]
    install(site, "theirs", "Unavailable")
    with pytest.raises(NotReady, match=r"can't use https://127.0.0.1:1/shop/velero/shop: no plugin. Check slipway_backups.store, the secret saver"):
        run(site)
    monkeypatch.setattr(task, "_SECONDS", -1)
    site.api.objects[f"{OBJECTS}/backupstoragelocations/slipway-shop"]["status"] = {"phase": "Available", "lastValidationTime": "2020-01-01T00:00:00Z"}
    with pytest.raises(NotReady, match="see whether it runs"):
        run(site)
    install(site, "second")
    with pytest.raises(Conflict, match="second and theirs"):
        run(site)


def test_names_are_labels_and_the_prefix_is_veleros_alone() -> None:
    chance = random.Random(5)

    def word() -> str:
        return "a" + "".join(chance.choices("ab1-", k=chance.randrange(62))) + "z"

    for _ in range(200):
        environment, prefix, saved = word(), chance.choice(["", "velero", "team/shop"]), sorted({word() for _ in range(4)})
        read = settings.read({"store": STORE | {"prefix": prefix}, "velero": {}}, environment, Path("/project"))
        assert read.velero
        location, *schedules = Objects(environment, "velero", read.velero, read.keep).all(saved, None, "")
        assert location["spec"]["objectStorage"]["prefix"].removeprefix(f"{prefix}/") == f"velero/{environment}"
        names = {location["metadata"]["name"], *(f"{each['metadata']['name']}-20260101000000" for each in schedules)}
        assert len(names) == len(saved) + 1
        assert all(re.fullmatch(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?", name) for name in names)


@pytest.mark.parametrize(
    ("velero", "told"),
    [
        ({}, "velero needs a bucket"),
        (True, "velero has the wrong type"),
        ({"store": {"endpoint": "https://s3.example.com"}}, "velero.store.bucket is ''"),
        ({"store": STORE | {"credentials": "name:planted"}}, "velero.store.credentials is no name"),
        ({"store": STORE | {"lock": "1d"}}, "velero.store.lock: unknown key"),
        ({"store": STORE, "namespaces": ["*"]}, "velero.namespaces is '*'"),
        ({"store": STORE, "rpo": "daily"}, "velero.rpo is 'daily'"),
    ],
)
def test_a_mistake_is_named(velero: Any, told: str) -> None:
    with pytest.raises(InvalidInput, match=re.escape(f"slipway_backups.{told}")):
        settings.read({"velero": velero}, "shop", Path("/project"))
