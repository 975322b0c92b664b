# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Save the state with the real restic, lose the cluster and the machine's files, and bring all back."""

from __future__ import annotations

import random
import shutil
import uuid
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import notes
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Given
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import cluster_access, live, losses, saved, task
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.contents import State, moved
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import access, ensure, store
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget, Kept, Point
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, NotFound, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store as secrets
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store.model import Delivery, SecretSpec
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import spec_store
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import shape
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import results
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import cache, documents, history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.backend import StateBackend
from support import kube_api, vault
from support.actions import run

CLAIM = "/api/v1/namespaces/shop/persistentvolumeclaims/shop-files"
RESULTS = {"release_result": {"backups": [{"name": "shop-files", "kind": "volume", "namespace": "shop", "claim": "shop-files", "service": "shop"}]}}


def release(image: str) -> list[dict[str, Any]]:
    metadata = {"name": "shop", "labels": {"app.kubernetes.io/name": "shop", "app.kubernetes.io/version": "v1"}}
    return [{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": {"template": {"spec": {"containers": [{"image": image}]}}}}]


@dataclass
class Shop:
    """An environment whose cluster is an API server without nodes."""

    folder: Path
    stack: ExitStack
    provider: str = "existing"
    said: list[str] = field(default_factory=list)
    secret_store: dict[str, Any] = field(default_factory=dict)

    def lose_all(self) -> None:
        shutil.rmtree(self.folder / "state", ignore_errors=True)
        self.api = self.stack.enter_context(kube_api.running())
        self.kubeconfig = self.api.kubeconfig(self.folder)
        self.client = Client(connect(self.kubeconfig))
        for name in ("kube-system", "shop"):
            secrets.ensure_namespace(self.client, name, {})
        self.documents = documents.Store(self.client, "kube-system", "prod")

    @property
    def home(self) -> dict[str, Any]:
        places = {"kubeconfig": self.kubeconfig, "state_dir": self.folder / "state", "namespace": "kube-system", "services_namespace": "shop"}
        return {"environment": "prod", "provider": self.provider, **places}

    @property
    def backups(self) -> dict[str, Any]:
        own = {"provider": "local", "kubeconfig": str(self.kubeconfig), "namespace": "slipway-secrets", "waiting_dir": str(self.folder / "waiting")}
        own |= self.secret_store
        return {"settings": {}, "environment": "prod", "embedded": "shop", "project_dir": self.folder, "kubeconfig": str(self.kubeconfig), "secrets": own}

    def run(self, module: str, check_mode: bool = False, **given: Any) -> Any:
        site = {"backups": self.backups, "state": {"environment": "prod", "namespace": "kube-system"}, "aws": {}, "results": RESULTS, "commands": {}}
        site |= {"services_namespace": "shop", "store_namespace": "slipway-secrets"}
        site |= {"registry": {}, "signers": {"promotion_signer": {"key_file": str(self.folder / "state/sign.key")}}}
        params = documented.defaults(documented.options(module)) | {"environment": site, "state_backend": self.home}
        params |= {"scope": {"ledger": self.folder / "state/ledger.jsonl", "project_dir": self.folder, "rejections": {"environment": "prod"}}}
        return getattr(task, module)(params | given, check_mode, self.said.append)

    def open_store(self) -> store.Store:
        given = Given.of(self.backups)
        if not store.remembered(given).history:
            with pytest.MonkeyPatch.context() as patch:  # this cluster has no nodes
                patch.setattr(ensure.folder, "mount", lambda *_: [])
                ensure.ensure(given, "", False, False, self.said.append)
        return store.opened(given, self.said.append)

    def fill(self, password: str) -> None:
        self.open_store()
        state = secrets.read(self.client, "services")
        wanted = SecretSpec("shop-db", {"password": password}, type="servicebinding.io/postgresql")
        secrets.write(self.client, secrets.plan([wanted], [Delivery("shop-db", "shop", "shop-db")], "services", state).changes)
        revisions = history.read(self.client, "shop", "shop")
        history.finish(self.client, "shop", "shop", history.begin(self.client, "shop", "shop", revisions, release(f"r.test/shop@{password}"), 0))
        # Without a UID, put gives the claim of the next cluster the same one, and no volume would look lost.
        uid = self.api.objects[CLAIM]["metadata"]["uid"] if CLAIM in self.api.objects else str(uuid.uuid4())
        self.api.put(CLAIM, {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "shop-files", "namespace": "shop", "uid": uid}})
        results.keep(self.folder / "state/results", RESULTS)
        (self.folder / "state/tls").mkdir(exist_ok=True)
        (self.folder / "state/tls/ca.key").write_text(f"CA of {password}")
        cache.save(StateBackend.of(self.home), self.documents, [])

    def seen(self) -> Any:
        stored = secrets.read(self.client, "services")
        values = [(each.name, each.data, each.version) for each in (stored.store["shop-db"], *stored.copies.values())]
        files = [(self.folder / "state" / name).read_text() for name in ("tls/ca.key", "sign.key")]
        return values, files, history.read(self.client, "shop", "shop"), self.documents.read("ledger")[0].content


@pytest.fixture
def shop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Shop]:
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))
    with ExitStack() as stack:
        made = Shop(tmp_path, stack)
        made.lose_all()
        yield made


@pytest.mark.slow
def test_no_empty_start_in_silence_and_the_old_state_returns_after_one(shop: Shop) -> None:
    assert shop.run("backup_start").notes == [], "a new environment starts"
    shop.fill("first-password")
    shop.documents.write("ledger", "000000", b"record\n", None)
    (shop.folder / "state/sign.key").write_text("signing key")
    assert [shop.run("backup_state", check).changed for check in (True, False, False)] == [True, True, False]
    before, old = shop.seen(), shop.open_store()
    (shop.folder / "state/sign.key").unlink()
    assert not shop.run("backup_state").changed, "a machine without the key keeps it in the backups"
    files = {path: path.read_bytes() for path in Path(old.location, "histories").rglob("*") if path.is_file()}
    assert not any(b"first-password" in content for content in files.values())

    shop.lose_all()
    with pytest.raises(Conflict, match=rf"(?s){old.history} .* has the data of shop-files, and the secrets.*restore.yml.*site.yml -e start=empty"):
        shop.run("backup_start")
    assert "restore.yml" in shop.run("backup_start", start="empty").notes[0]
    shop.fill("second-password")
    assert "sign.key" in shop.run("backup_state").warnings[0]
    assert shop.run("backup_start").notes == []

    with pytest.MonkeyPatch.context() as patch:  # the volume's own backups are not the subject
        patch.setattr(task.rebuild.Rebuild, "restore_to", lambda *_: {})
        plan = shop.run("backup_rebuild", step="plan").plan
        shop.run("backup_rebuild", step="files", plan=plan)
    with pytest.raises(Conflict, match="a rebuild of prod has not ended"):
        shop.run("backup_start")
    assert not shop.run("backup_state").changed
    assert shop.run("backup_rebuild", step="plan").plan["snapshot"] == plan["snapshot"]
    shop.run("backup_rebuild", step="records", plan=plan)
    assert shop.seen() == before
    assert (shop.folder / "state/ledger.jsonl").read_text() == "record\n"
    assert saved.newest(shop.open_store()).mounted()["shop", "shop-db"] == {"password": b"second-password"}, "the replaced secrets stay"
    assert {path: path.read_bytes() for path in files} == files, "the old history is only read"


def test_a_rebuild_opens_the_store_through_vault_and_brings_its_secrets_back(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    with vault.running(shop.folder / "vault") as server:
        monkeypatch.setenv("VAULT_TOKEN", server.token("slipway/prod"))
        shop.secret_store = {"provider": "vault", "vault": server.settings(), "prefix": "slipway/prod"}
        shop.fill("password")
        run("vault_secrets", kubeconfig=str(shop.kubeconfig), vault=server.settings(path="slipway/prod"), secrets=[{"name": "session"}])
        shop.run("backup_state")
        before = server.secrets("slipway/prod")
        Given.of(shop.backups).settings.store.key_file.unlink()
        shop.lose_all()
        server.post("secret/destroy/slipway/prod/session", versions=[1])
        monkeypatch.setattr(task.rebuild.Rebuild, "restore_to", lambda *_: {})
        with server.sealed(), pytest.raises(Unreachable, match="sealed"):
            shop.run("backup_rebuild", step="plan")
        shop.run("backup_rebuild", step="records", plan=shop.run("backup_rebuild", step="plan").plan)
        assert server.secrets("slipway/prod") == before
        assert secrets.read(shop.client).store["session"].data == before["session"]


@pytest.mark.slow
def test_a_lost_volume_stops_the_run_until_a_new_history_is_chosen(shop: Shop) -> None:
    shop.fill("password")
    shop.run("backup_state")
    old = shop.open_store().history
    shop.api.put(CLAIM, {**shop.api.objects.pop(CLAIM), "metadata": {"name": "shop-files", "namespace": "shop"}})
    assert "shop-files: lost" in shop.run("backup_state").warnings[-2]
    for given in ({}, {"start": "empty", "whole": False}):
        with pytest.raises(Conflict, match="has shop-files, which the cluster has lost"):
            shop.run("backup_start", **given)
    shop.provider = "kind"
    assert shop.run("backup_start").again
    assert shop.open_store().history == old
    assert shop.run("backup_start", begins=True).changed
    assert shop.open_store().history != old
    assert shop.run("backup_start").notes == []


@pytest.mark.slow
@pytest.mark.parametrize("harmed", ["data/*/*", "snapshots/*"])
def test_a_named_save_repairs_the_repository_state(shop: Shop, harmed: str, monkeypatch: pytest.MonkeyPatch) -> None:
    digest, folder = "ab" * 32, shop.folder / "registry"
    layer = folder / f"docker/registry/v2/blobs/sha256/ab/{digest}/data"
    link = folder / f"docker/registry/v2/repositories/shop/_manifests/revisions/sha256/{digest}/link"
    for file, content in ((layer, random.Random(1).randbytes(300_000)), (link, f"sha256:{digest}".encode())):
        file.parent.mkdir(parents=True)
        file.write_bytes(content)
    monkeypatch.setitem(RESULTS, "registry_result", {"data_dir": str(folder)})
    shop.fill("password")
    shop.run("backup_state")
    opened, images = shop.open_store(), [f"r.test/shop@sha256:{each}" for each in (digest, "cd" * 32)]
    assert (saved.Saved(opened).fault(), saved.Saved(opened).lacks(images)) == ("", images[1:])
    file = max(Path(opened.location, opened.path("state")).glob(harmed), key=lambda each: each.stat().st_size)
    file.write_bytes(file.read_bytes()[:100] + b"wrong" + file.read_bytes()[105:])
    assert "/state is damaged" in saved.Saved(opened).fault()
    warnings = shop.run("backup_state", point="after").warnings
    assert "damaged" in " ".join([*warnings, *shop.said])
    again = saved.Saved(opened)
    assert (again.fault(), again.newest().mounted()["shop", "shop-db"]) == ("", {"password": b"password"})
    again.restore_images(shop.folder / "new")
    assert (shop.folder / "new" / layer.relative_to(folder)).read_bytes() == layer.read_bytes()


@pytest.mark.slow
def test_a_copy_that_fails_stops_no_service_and_begins_no_rebuild(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    def prepare(*_: Any) -> None:
        raise Conflict("the restored copy is damaged")

    shop.fill("password")
    shop.run("backup_state", point="monday")
    monkeypatch.setattr(task.rebuild, "kept_of", lambda *_: {"shop-files": Kept([Point("shop-files", datetime.now(UTC), "monday")])})
    monkeypatch.setattr(task.rebuild.side_by_side, "prepare", prepare)
    plan = shop.run("backup_rebuild", step="plan", to="monday").plan
    with pytest.raises(Conflict, match="the restored copy is damaged"):
        shop.run("backup_rebuild", step="files", plan=plan)
    assert (notes.read(shop.documents).plan, shop.run("backup_start").notes) == (None, [])


@pytest.mark.slow
def test_a_teardown_that_cannot_save_says_what_to_do(shop: Shop) -> None:
    shutil.rmtree(shop.open_store().location)
    for required in (True, False):
        with pytest.raises(NotFound, match=r"(?s)nothing was removed.*teardown.yml -e save=false"):
            shop.run("backup_state", before="teardown", required=required)
    assert "not all are in the backups" in shop.run("backup_state", required=False).warnings[0]


@pytest.mark.slow
def test_a_teardown_leaves_out_no_data_and_can_be_repeated(shop: Shop) -> None:
    shop.fill("password")
    shop.run("backup_state")
    shop.api.objects[CLAIM]["spec"] = {"accessModes": ["ReadWriteOnce"]}
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(access, "grant", lambda *_, **__: None)
        with pytest.raises(NotFound, match=r"(?s)nothing was removed.*shop-files: not saved: prod has no image with restic"):
            shop.run("backup_state", before="teardown")
    opened = shop.open_store()
    shutil.rmtree(Path(opened.location, "histories"))
    with pytest.raises(NotFound, match=r"nothing was removed.*lacks the backup chain of this cluster"):
        shop.run("backup_state", before="teardown")
    with pytest.raises(NotFound, match=r"not all are in the backups.*lacks the backup chain"):
        shop.run("backup_state")
    assert "lacks the backup chain" in shop.run("backup_state", required=False).warnings[0]
    del shop.api.objects["/api/v1/namespaces/shop"]
    shutil.rmtree(opened.location)
    assert not shop.run("backup_state", before="teardown").changed, "an interrupted teardown goes on without the store"


@pytest.mark.slow
def test_a_rebuild_keeps_data_that_has_outlived_its_environment(shop: Shop) -> None:
    shop.fill("password")
    shop.run("backup_state")
    claim = shop.api.objects[CLAIM]
    shop.lose_all()
    assert not shop.run("backup_rebuild", step="plan").plan["keeps"]
    shop.api.put(CLAIM, claim)
    plan = shop.run("backup_rebuild", step="plan").plan
    assert (plan["fresh"], plan["keeps"]) == (True, True)


@pytest.mark.slow
def test_the_successor_of_a_lost_rds_instance_is_no_part_of_the_history_that_is_read(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(RESULTS, "postgres_result", {"backups": [{"name": "shop-db", "kind": "rds", "service": "shop"}]})
    monkeypatch.setattr(cluster_access.ClusterAccess, "rds_name", "slipway-prod")
    monkeypatch.setattr(losses, "has_instance", lambda _: True)
    monkeypatch.setattr(task.rebuild.Rebuild, "restore_to", lambda *_: {})
    shop.fill("password")
    shop.run("backup_state")
    monkeypatch.setattr(losses, "has_instance", lambda _: False)
    plan = shop.run("backup_rebuild", step="plan").plan
    for _ in range(2):
        shop.run("backup_rebuild", step="records", plan=plan)
    assert [each.name for each in shop.open_store().chains()] == [plan["history"], shop.open_store().history]


def test_a_lost_claim_returns_without_the_points_of_its_successor(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> None:
    points = [Point("shop-files", datetime(2026, 12, day, tzinfo=UTC)) for day in (1, 2, 4)]
    monkeypatch.setattr(task.rebuild, "kept_of", lambda *_: {"shop-files": Kept(points)})
    monkeypatch.setattr(task.rebuild.Rebuild, "_store", None)
    monkeypatch.setattr(task.rebuild.Rebuild, "_swapped", [BackupTarget.of(RESULTS["release_result"]["backups"][0])])
    monkeypatch.setattr(cluster_access.ClusterAccess, "context", lambda *_: None)
    shop.api.put(CLAIM, {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "shop-files", "namespace": "shop"}})
    shop.api.objects[CLAIM]["metadata"]["creationTimestamp"] = "2026-12-03T00:00:00Z"
    for named, point in (("", points[1]), ("a-history", points[2])):
        plan = notes.Plan("a-history", "", "latest", {"to": "", "history": named})
        assert task.rebuild.Rebuild(cluster_access.ClusterAccess({}, StateBackend.of(shop.home), print), plan).restore_to(True) == {"shop-files": point}


def test_a_state_keeps_all_bytes_and_follows_its_registry() -> None:
    chance = random.Random(7)
    old, new = (history.Revision(3, history.DEPLOYED, "", tuple(release(f"{host}/shop@sha256:1")), changes=frozenset("ab")) for host in ("a.test", "b.test"))
    index = f'{{"image": "a.test/shop@sha256:1", "shape": "{shape(old.manifests, "shop")}"}}'.encode()
    result = b'{"files": {"results/registry_result.json": {"value": {"registry_result": {"host": "a.test"}}}}}'
    for _ in range(20):
        records = {"ledger/000000": b'"a.test/shop"' + chance.randbytes(chance.randrange(99))}
        files = {"services/index": index, "files/results/registry_result.json": result, **records}
        state = State(documents=files, keys={"key": chance.randbytes(40)}, revisions=[old])
        again = State.decode(state.encode(), "it")
        assert (again.documents, again.keys, again.revisions, again.encode()) == (files, state.keys, [old], state.encode())
        after = moved(again, "b.test")
        assert after.revisions[0].manifests == new.manifests
        assert after.group("ledger") == state.group("ledger")
        assert after.group(spec_store.GROUP)["index"] == f'{{"image": "b.test/shop@sha256:1", "shape": "{shape(new.manifests, "shop")}"}}'.encode()
        assert live.with_records_of(State(documents={"ledger/000000": b"", "plans/x": b"old"}), state).documents == {"plans/x": b"old", **records}
