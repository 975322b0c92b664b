# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The folder of the embedded registry stops growing, and loses nothing that is needed."""

from __future__ import annotations

import random
import shutil
from contextlib import suppress
from functools import partial

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import referrers
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import pins
from ansible_collections.slipway.platform.plugins.module_utils._images.registry import storage
from support.distribution import Folder, Served

DAY = 86400


def build(folder, number):
    platform = folder.manifest(["base", f"code {number}"])
    image = folder.tag(f"sha-{number}", folder.manifest(listed=[platform]))
    folder.attach(platform, "sbom")
    folder.attach(image, "built")
    return image


def whole(folder, image):
    """Pull an image with its attachments, and return these."""
    tags = [f"sha256-{each}{suffix}" for each in (image, *folder.pull(image)) for suffix in ("", ".more")]
    return [folder.pull(found) for tag in tags if (found := folder.find(tag))]


@pytest.mark.parametrize("days", [18, pytest.param(365, marks=pytest.mark.slow)])
def test_daily_builds_and_scans_leave_no_more_than_the_first_weeks(tmp_path, days):
    dice, shop, stage = random.Random(days), Folder(tmp_path, "shop"), Folder(tmp_path, "shop/stage")
    released, rejected, stable = build(shop, "released"), build(shop, "rejected"), build(shop, "stable")
    shop.tag("v1.0.0", released)
    shop.tag(f"sha256-{stable}.copy", stable)
    shop.attach(rejected, "rejected")
    by_digest, copied = shop.manifest(["by hand"]), stage.tag("v0.1.0", stage.manifest(["base", "code 0"]))
    builds, sizes = [], []
    for day in range(days):
        shop.now = day * DAY
        builds.append(build(shop, day))
        shop.attach(released, "scanned", ".more", most=3)
        shop.tag(f"commit-{day}", builds[-1])
        if day % 6 == 5 and (day < 30 or day % 60 == 59):
            needed = [released, rejected, stable, by_digest, *builds[-4:]]
            before = [whole(shop, each) for each in needed]
            assert storage.garbage(tmp_path, 4, shop.now + 60) == storage.Garbage(), "a push may be in progress"
            folders = storage.garbage(tmp_path, 4, shop.now + DAY).folders
            for each in folders[: dice.randrange(len(folders))]:  # an interrupted run
                shutil.rmtree(each)
            for each in filter(shop.has, builds):
                shop.pull(each)
            storage.garbage(tmp_path, 4, float("inf")).remove()
            assert storage.garbage(tmp_path, 4, float("inf")).folders == ()
            assert [whole(shop, each) for each in needed] == before
            assert list(filter(shop.has, builds)) == builds[-4:]
            stage.pull(copied)
            sizes.append(len(list(tmp_path.rglob("link"))) + len(list(tmp_path.rglob("data"))))
    assert set(sizes) == {sizes[0]}


def test_an_old_image_that_a_new_commit_has_again_stays(tmp_path):
    shop, builds = Folder(tmp_path, "shop"), []
    for shop.now in range(3):
        builds.append(build(shop, shop.now))
    shop.now += 1
    shop.tag("commit-revert", builds[0])
    storage.garbage(tmp_path, 2, DAY).remove()
    assert list(map(shop.has, builds)) == [True, False, True]


@pytest.mark.parametrize("prefix", ["sha", "dirty"])
@pytest.mark.parametrize(
    ("told", "stays"),
    [
        ("", False),
        ("running:dev:1", True),
        ("running:dev:1 leaving:dev:2", True),
        ("running:dev:1 left:dev:2", False),
        ("left:dev:2 running:dev:1", False),
        ("running:dev:1 left:dev:2 running:dev:3", True),
        ("running:qa:1 running:dev:1 left:dev:2", True),
    ],
)
def test_an_old_build_stays_while_it_runs(tmp_path, prefix, told, stays):
    shop = Folder(tmp_path, "shop")
    old = shop.tag(f"{prefix}-0", shop.manifest(["old"]))
    for mark, suffix in zip(told.split(), ("", ".more", ".more"), strict=False):
        kind, environment, order = mark.split(":")
        shop.attach(old, kind, suffix, environment=environment, order=int(order))
    shop.now += 1
    build(shop, 1)
    storage.garbage(tmp_path, 1, DAY).remove()
    assert shop.has(old) == stays


class KilledError(Exception):
    pass


@pytest.mark.usefixtures("on_separate_machines")
@pytest.mark.parametrize("seed", range(6))
def test_the_cleanup_removes_snapshots_and_keeps_what_each_writer_has_added(tmp_path, seed):
    dice, shop = random.Random(seed), Folder(tmp_path, "shop")
    image = Digest.parse("sha256:" + shop.tag("sha-0", shop.manifest(["old"])))
    shop.tag("v1", image.hex)
    of_image, added = partial(dice.choice([referrers.fallback, referrers.further]), repository="shop", digest=image), []

    def add(meets=False):
        client = Served(shop)
        entry = client.find("shop", "sha256:" + shop.manifest([str(dice.random())])).descriptor

        def overtake():
            add()
            client.before_put = kill if dice.random() < 0.5 else None

        client.before_put = overtake if meets else None
        with suppress(KilledError):
            of_image(client).add([entry])
            added.append(entry.digest)

    def kill():
        raise KilledError

    def listed():
        entries = {entry.digest for entry in of_image(Served(shop)).read()}
        assert entries >= set(added)
        return [shop.pull(digest.hex) or digest for digest in sorted(entries, key=str)]

    for _ in range(4):
        for _ in range(3):
            add(meets=dice.random() < 0.5)
        before, folders = listed(), storage.garbage(tmp_path, 1, DAY).folders
        for folder in folders[: dice.randint(0, len(folders))]:  # an interrupted run
            shutil.rmtree(folder)
        assert listed() == before
    add()
    storage.garbage(tmp_path, 1, float("inf")).remove()
    assert listed()
    assert len(Served(shop).tags("shop")) == 4, "two of the image, the shared one, and the newest snapshot"
    shutil.rmtree(shop.path / "_manifests/tags/v1")
    shop.now += 1
    shop.tag("sha-1", shop.manifest(["new"]))
    storage.garbage(tmp_path, 1, float("inf")).remove()
    assert Served(shop).tags("shop") == ["sha-1"]


def test_a_pinned_build_stays_until_its_pin_is_reused(tmp_path):
    shop, builds = Folder(tmp_path, "shop"), []
    for pinned, staying in ((0, [True, False, True]), (3, [False, False, False, True, False, True])):
        for shop.now in range(len(builds), len(builds) + 3):
            builds.append(build(shop, shop.now))
        pins.pin(Served(shop), "shop", "local", [f"sha256:{builds[pinned]}"])
        storage.garbage(tmp_path, 1, float("inf")).remove()
        assert list(map(shop.has, builds)) == staying
