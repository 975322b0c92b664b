# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore destroys nothing, wherever it is killed, and a repeated command finishes it. The data is in memory."""

from __future__ import annotations

import itertools
import json
from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import targets
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.context import context_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.rds.kind import Rds
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import save, services, task
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import Copy, Item, Kept, Point
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision
from support import kube_api

MONDAY = datetime(2020, 1, 6, tzinfo=UTC)
PARTS = [
    {"name": "shop-db", "kind": "postgres", "service": "shop", "resource": "db"},
    {"name": "files", "kind": "volume", "service": "shop", "resource": "files"},
    {"name": "files", "kind": "volume", "service": "thumbs", "resource": "files"},
    {"name": "blog-db", "kind": "postgres", "service": "blog", "resource": "db"},
    {"name": "shop-cache", "service": "shop", "resource": "cache", "dispensable": "a cache"},
]
PODS = {"shop": 3, "thumbs": 1, "blog": 2}
LIVE = {("shop-db", ""): 9, ("files", ""): 8, ("blog-db", ""): 7}


class Killed(BaseException):
    pass


class World:
    """``rows``: by target and label; "" is the live data. It is every kind, and is killed when it has used its ``steps``."""

    stops_services = True

    def __init__(self, api, folder):
        self.api, self.rows, self.steps, self.said, self.damage, self.broken = api, dict(LIVE), -1, [], [], ""
        self.site = {"state": {"kubeconfig": api.kubeconfig(folder), "namespace": "default", "environment": "prod"}, "services_namespace": "default"}
        self.site |= {"aws": {}, "results": {"some_result": {"backups": PARTS}}, "commands": {"restore": "restore.yml"}}
        for name, pods in PODS.items():
            metadata = {"name": name, "namespace": "default", "labels": {"app.kubernetes.io/managed-by": "slipway", "app.kubernetes.io/name": name}}
            api.put(self.path(name), {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": {"replicas": pods}})

    def path(self, name):
        return f"/apis/apps/v1/namespaces/default/deployments/{name}"

    def pods(self):
        return {name: self.api.objects[self.path(name)]["spec"]["replicas"] for name in PODS}

    def step(self):
        self.steps -= 1
        if self.steps == -1:
            raise Killed

    def call(self, module, check=False, **given):
        defaults = documented.defaults(documented.options(module))
        return getattr(task, module)(defaults | {"environment": self.site} | given, check, self.said.append)

    def bring(self, to="monday", service="shop", **more):
        name = self.call("backup_restore", service=service, to=to, **more).name
        self.call("backup_copy", name=name, step="swap")
        return name

    def kept(self, same, exact):
        return [Kept([Point(target.name, MONDAY, "monday"), Point(target.name, MONDAY + timedelta(1), f"only-{target.kind}")]) for target in same]

    def restore(self, same, restore_to, label):
        for target in same:
            self.step()
            self.rows[target.name, label] = restore_to.at.isoweekday()
        return [Copy(label) for _ in same]

    def fingerprint(self, target, copy=None):
        if (rows := self.rows.get((target.name, copy.label if copy else ""))) is None:
            raise CommandFailed("no such data")
        return {"orders": Item(rows, "")}

    def check(self, target, copy):
        return self.damage

    def swap(self, backup_target, label, keep_as):
        assert not any(self.pods()[name] for name in backup_target.services)
        if label == self.broken:
            raise CommandFailed("the disk is full")
        for source, target in (("", keep_as), (label, "")):
            if (backup_target.name, label) in self.rows and (backup_target.name, source) in self.rows and (backup_target.name, target) not in self.rows:
                self.step()
                self.rows[backup_target.name, target] = self.rows.pop((backup_target.name, source))

    def copies(self, target):
        return [Copy(label) for name, label in self.rows if name == target.name and label]

    def discard(self, target, copy):
        self.rows.pop((target.name, copy.label), None)


@pytest.fixture
def world(tmp_path, monkeypatch):
    with kube_api.running() as api:
        made = World(api, tmp_path)
        monkeypatch.setattr(targets, "kind_of", lambda name, site: made)
        monkeypatch.setattr(task, "context_of", lambda option, progress, with_store=True: context_of(option, progress, False))
        monkeypatch.setattr(services.Services, "wait", lambda self, workloads: None)
        yield made


def test_a_restore_shows_the_loss_keeps_the_old_data_and_can_be_undone(world):
    prepared = world.call("backup_restore", service="shop", to="2020-01-06T12:00Z")
    assert prepared.change == "return shop-db, files to 2020-01-06T12:00:00Z, also for thumbs, with which shop shares data"
    assert all(text in "\n".join(world.said) for text in ("at least 8 will be lost", "its last restore point before that moment", "shop-cache stays as it is"))
    assert LIVE.items() <= world.rows.items()
    lines = world.call("backup_copy", name=prepared.name, step="swap").lines
    assert f"  to return to it: restore.yml -e service=shop -e to={prepared.name}" in lines
    assert (world.rows["shop-db", ""], world.rows["files", ""], world.pods()) == (1, 1, PODS)
    undone = [world.bring(prepared.name, resource=resource) for resource in ("db", "files")]
    for name in undone:
        world.call("backup_copy", name=name, step="delete")
    assert (world.rows, world.call("backup_copy").lines) == (LIVE, [])


@pytest.mark.slow
@pytest.mark.parametrize(("again", "rows"), [("monday", 1), ("latest", 2)])
def test_after_a_kill_at_any_step_the_same_or_another_command_succeeds(world, monkeypatch, again, rows):
    request = Client.request

    def counted(self, method, *args, **more):
        if method != "GET":
            world.step()
        return request(self, method, *args, **more)

    monkeypatch.setattr(Client, "request", counted)
    for steps in itertools.count():
        world.rows, world.steps = dict(LIVE), steps
        try:
            world.bring()
        except Killed:
            assert {7, 8, 9} <= set(world.rows.values())
        else:
            break
        world.bring(again)
        assert (world.rows["shop-db", ""], world.rows["files", ""], world.pods()) == (rows, rows, PODS)
        assert {7, 8, 9} <= set(world.rows.values())
        for swap in task.Swaps.of(context_of(world.site, print, False)).journal.read():
            world.call("backup_copy", name=swap.name, step="delete")
        assert world.rows.keys() == LIVE.keys()
    assert steps > 10


def test_a_swap_that_cannot_end_is_named_keeps_its_data_and_blocks_no_other(world):
    name = world.call("backup_restore", service="shop", to="monday").name
    world.broken = name.replace("old", "new")
    with pytest.raises(CommandFailed, match="stay stopped"):
        world.call("backup_copy", name=name, step="swap")
    assert world.call("backup_copy").lines[0].endswith("to finish it: restore.yml -e service=shop -e to=monday")
    with pytest.raises(Conflict, match="repeat it first"):
        world.call("backup_copy", name=name, step="delete")
    world.bring("latest")
    assert (world.rows["shop-db", ""], world.pods()) == (2, PODS)


def test_a_refusal_leaves_no_copy_but_spares_kept_data(world):
    world.call("backup_copy", name=world.call("backup_restore", service="shop", to="monday").name, step="drop")
    assert world.rows == LIVE
    kept, before = world.bring(), dict(world.rows)
    world.call("backup_copy", name=world.call("backup_restore", service="shop", to=kept).name, step="drop")
    assert world.rows == before


def test_a_damaged_copy_needs_a_word_and_unreadable_live_data_none(world):
    world.damage = ["an index lacks a row"]
    with pytest.raises(Conflict, match="shop-db: an index lacks a row"):
        world.bring()
    assert world.rows == LIVE
    del world.rows["files", ""]
    world.bring(damaged=True)
    assert (world.rows["files", ""], any("loss is unknown" in line for line in world.said)) == (1, True)


def test_a_part_without_the_named_point_stays(world):
    world.bring("only-postgres")
    assert (world.rows["shop-db", ""], world.rows["files", ""], "files stays as it is: it has no restore point only-postgres" in world.said) == (2, 8, True)


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({"service": ""}, "service is empty"),
        ({"service": "shpo"}, "did you mean `shop`"),
        ({"to": ""}, "to is missing"),
        ({"to": "2020-01-06T12:00"}, "no time zone"),
        ({"to": "2020-01-05T12:00Z"}, "outside the kept range"),
        ({"to": "old200101000000"}, "no kept copy"),
        ({"resource": "file"}, "did you mean `files`"),
        ({"resource": "cache"}, "not saved: a cache"),
    ],
)
def test_bad_input_and_check_mode_touch_nothing(world, given, said):
    with pytest.raises(InvalidInput, match=said):
        world.bring(**given)
    assert world.call("backup_restore", check=True, service="shop", to="monday").changed
    assert (world.rows, world.api.writes()) == (LIVE, [])


def test_no_point_is_added_to_an_earlier_history(world):
    with pytest.raises(InvalidInput, match="leave out `history`"):
        world.call("backup_save", environment=world.site | {"history": "20261201-100000-abcd"})


def test_only_a_pending_migration_gets_a_point_and_only_for_data_that_it_reaches():
    def manifest(kind, name, *secrets):
        pod = {"spec": {"volumes": [{"secret": {"secretName": each}} for each in secrets]}}
        return {"kind": kind, "metadata": {"name": name, "labels": {"app.kubernetes.io/name": "shop"}}, "spec": {"template": pod}}

    first = (manifest("Deployment", "shop", "shop-db", "shop-cache"), manifest("Job", "migrate-1", "shop-db", "shop-cache"))
    second = (first[0], manifest("Job", "migrate-2", "shop-db", "shop-cache", "blog-db"))
    known, one = targets.declared({"some": {"backups": PARTS}}), [Revision(1, "deployed", "", first, created="2020-01-05T00:00:00Z")]
    assert save.migrating(one, second, known) == {"shop": known[:1]}
    assert save.migrating(one, first, known) == save.migrating([], first, known) == {}


def test_with_gitops_a_migration_that_the_files_lack_needs_a_restore_point(world, tmp_path):
    def manifest(kind, name):
        metadata = {"name": name, "labels": {"app.kubernetes.io/name": "shop"}}
        pod = {"spec": {"volumes": [{"secret": {"secretName": "shop-db"}}]}}
        return {"apiVersion": "v1", "kind": kind, "metadata": metadata, "spec": {"template": pod}}

    written = [manifest("Deployment", "shop"), manifest("Job", "migrate-1")]
    (tmp_path / "tree/shop").mkdir(parents=True)
    (tmp_path / "tree/shop/all.yaml").write_text("\n---\n".join(map(json.dumps, written)))
    for job, is_due in (("migrate-1", False), ("migrate-2", True)):
        params = {"environment": world.site, "release": [written[0], manifest("Job", job)], "gitops": str(tmp_path / "tree")}
        assert task.backup_save(params, True, print).changed == is_due


def test_the_proof_of_a_migration_goes_before_the_data(world):
    for name in ("shop", "blog"):
        labels = {"app.kubernetes.io/name": name, "app.kubernetes.io/component": "migration", "applyset.kubernetes.io/part-of": "set"}
        spec = {"template": {"metadata": {"annotations": {"slipway.platform/migration-inputs": "1"}}}}
        job = {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name, "namespace": "default", "labels": labels}, "spec": spec}
        world.api.put(f"/apis/batch/v1/namespaces/default/jobs/{name}", job)
    copy, world.steps = world.call("backup_restore", service="shop", to="monday").name, 0
    with pytest.raises(Killed):
        world.call("backup_copy", name=copy, step="swap")
    assert [path.rpartition("/")[2] for path in world.api.objects if "/jobs/" in path] == ["blog"]


def test_the_old_data_of_a_load_returns_like_that_of_a_restore(world):
    world.site["results"] = {"postgres_result": {"backups": [PARTS[0] | {"database": "shop_db"}, PARTS[3]]}}
    name = "old200106000000"
    world.rows["shop-db", name] = 4
    assert f"kept as {name}" in world.call("backup_copy", name=name, database="shop_db", step="record").lines[0]
    world.bring(to=name)
    assert (world.rows["shop-db", ""], world.rows["blog-db", ""]) == (4, 7)


def test_a_teardown_dumps_rds_although_its_wal_would_do_for_a_release(monkeypatch):
    monkeypatch.setattr(Rds, "_dump", lambda self, target, name: Point(target.name, MONDAY, name, "a dump"))
    results = {"postgres": {"instance_arn": "arn:db:shop", "psql": {"namespace": "postgres"}}}
    context = targets.BackupContext("prod", None, results, None, print)
    [point] = save.save(context, [targets.BackupTarget("shop-db", "rds")], "teardown", quick=True, last=True)
    assert point.id == "a dump"
