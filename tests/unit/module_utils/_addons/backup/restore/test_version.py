# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore returns data and version together, and no pod of the later version sees the restored data."""

from __future__ import annotations

import random
from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import targets
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.context import context_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.restore import task, version
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import (
    BackupTarget,
    Copy,
    Item,
    Kept,
    Point,
)
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import release, served
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision
from support import kube_api, score
from support.rollout import SCORE, Town

MONDAY = datetime(2020, 1, 6, tzinfo=UTC)
DATABASE, FILES = BackupTarget("shop-db", "postgres", services=("shop",)), BackupTarget("files", "volume", services=("shop", "blog"))
POINT = "migration-after-1-20200106-000000"


def deployment(name, number):
    metadata = {"name": name, "labels": {"app.kubernetes.io/name": name, "app.kubernetes.io/version": f"v{number}"}}
    return {
        "kind": "Deployment",
        "metadata": metadata,
        "spec": {"template": {"spec": {"containers": [{"image": f"{name}@sha256:{number}"}]}}},
    }


def releases(*numbers):
    """Return one release for each day from Monday on, with these versions of shop and blog."""
    found = []
    for day, (shop, blog) in enumerate(numbers):
        status = history.DEPLOYED if day == len(numbers) - 1 else history.SUPERSEDED
        found.append(
            Revision(
                day + 1,
                status,
                "",
                (deployment("shop", shop), deployment("blog", blog)),
                created=stamp(MONDAY + timedelta(day)),
            ),
        )
    return found


def choose(revisions, days=0.5, restored=(DATABASE,), point="", keeps=False):
    return version.choose(
        revisions,
        version.Restored(restored, (DATABASE, FILES), MONDAY + timedelta(days), point),
        keeps,
    )


def test_only_the_restored_service_returns_to_the_version_of_that_moment():
    chance = random.Random(7)
    for _ in range(200):
        numbers = [(chance.randrange(3), chance.randrange(3)) for _ in range(chance.randint(1, 9))]
        revisions, day = releases(*numbers), chance.randrange(len(numbers))
        back = choose(revisions, day + 0.5)
        after = history.chosen(revisions, back.revision) if back.revision else revisions[-1]
        tags = {name: each.tag for name, each in served.versions(after.manifests).items()}
        assert tags == {"shop": f"v{numbers[day][0]}", "blog": f"v{numbers[-1][1]}"}
        assert bool(back.revision) == (numbers[day][0] != numbers[-1][0])


def test_the_name_of_a_point_before_a_migration_outranks_the_clocks():
    assert choose(releases((1, 1), (2, 1)), 1.001, point=POINT).action == ", and shop to v1"


def test_a_version_stays_if_a_person_asks_or_its_database_does():
    revisions = releases((1, 1), (2, 2))
    kept = choose(revisions, keeps=True)
    assert (kept.revision, "shop keeps v2 (sha256:2), as asked; v1 (sha256:1) served then" in kept.lines[0]) == (
        "",
        True,
    )
    files = choose(revisions, restored=(FILES,))
    assert (files.revision, "only a part of its data returns" in files.lines[1]) == ("1:blog", True)


def test_a_rollout_that_has_begun_counts_as_the_running_version():
    begun = Revision(2, history.PENDING, "", (deployment("shop", 2),), rollout="{}", changes=frozenset(["shop"]))
    back = choose([*releases((1, 1)), begun], point=POINT)
    assert (back.revision, "release 2 has not ended, and is given up" in back.lines) == ("1:shop", True)


def test_a_return_that_was_interrupted_is_repeated():
    begun = Revision(3, history.PENDING, "", (deployment("shop", 1),), changes=frozenset(["shop"]))
    assert choose([*releases((1, 1), (2, 1)), begun]).revision == "1:shop"


def test_a_forgotten_version_needs_a_word_but_the_time_before_the_first_release_none():
    full = releases(*((number, 1) for number in range(history.KEEP)))
    with pytest.raises(InvalidInput, match="keep_version=true"):
        choose(full, -1)
    assert choose(full, -1, keeps=True) == choose(full[-3:], -1) == version.Return()


class Shop(Town):
    """Its pods are replaced only when a Deployment is scaled, as if the earlier version needed its data to get ready.

    It is also the kind of its database. ``at_swap``: the images of the service's pods at that time.
    """

    stops_services, is_stuck, at_swap = False, False, None

    def _pod(self, api, deployment):
        if not deployment["spec"]["replicas"]:
            api.objects.pop(f"/api/v1/namespaces/hello/pods/{deployment['metadata']['name']}-1", None)
            self.is_stuck = False
        elif not self.is_stuck:
            super()._pod(api, deployment)

    def pods(self):
        found = {each["metadata"]["name"]: each for each in self.api.objects.values() if each["kind"] == "Pod"}
        return {name: each["spec"]["containers"][0]["image"][-1] for name, each in found.items()}

    def kept(self, same, exact):
        return [Kept([Point(target.name, MONDAY, POINT)]) for target in same]

    def restore(self, same, restore_to, label):
        self.copy = Copy(label)
        return [self.copy]

    def copies(self, target):
        return [self.copy]

    def fingerprint(self, target, copy=None):
        return {"orders": Item(1, "")}

    def check(self, *_):
        return []

    def swap(self, target, label, keep_as):
        self.at_swap = self.pods()


@pytest.mark.slow
def test_the_later_version_is_gone_before_the_data_returns(tmp_path, monkeypatch):
    with kube_api.running() as api:
        shop, said = Shop(api, tmp_path), []
        monkeypatch.setattr(targets, "kind_of", lambda name, site: shop)
        monkeypatch.setattr(
            task,
            "context_of",
            lambda option, progress, with_store=True: context_of(option, progress, False),
        )
        items = [score.write(tmp_path / name, SCORE.replace("name: shop", f"name: {name}")) for name in ("shop", "blog")]
        for digit in "12":
            images = {name: {"reference": f"localhost:5001/{name}@sha256:{digit * 64}", "tag": f"v{digit}"} for name in ("shop", "blog")}
            manifests = tuple(score.render(items, images=images).definitions)
            release.release(
                shop.client(),
                release.Request(plan.Request("hello", "hello", manifests, prune=True)),
                said.append,
            )
        site = {
            "state": {"kubeconfig": api.kubeconfig(tmp_path), "namespace": "hello", "environment": "prod"},
            "services_namespace": "hello",
            "aws": {},
        }
        site["results"] = {"postgres_result": {"backups": [{"name": "shop-db", "kind": "postgres", "service": "shop"}]}}

        def call(module, **given):
            defaults = documented.defaults(documented.options(module))
            return getattr(task, module)(defaults | {"environment": site} | given, False, said.append)

        shop.is_stuck = True
        first = call("backup_restore", service="shop", to=POINT)
        assert first.change == f"return shop-db to the restore point {POINT}, and shop to v1"
        call("backup_copy", name=first.name, step="version", revision=first.revision)
        call("backup_copy", name=first.name, step="swap")
        assert (shop.at_swap, shop.pods()) == ({"blog-1": "2"}, {"shop-1": "1", "blog-1": "2"})
        revisions = history.read(shop.client(), "hello", "hello")
        assert history.chosen(revisions, "previous").number == 2, "a rollback must not take blog further back"
