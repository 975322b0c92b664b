# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A clone needs the word of the target's inventory, and no mistake in it lets data through unmasked."""

from __future__ import annotations

import json
import os
import random
import subprocess
import sys
from contextlib import nullcontext

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.clone import plan
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod import carry
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget
from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from support.tree import CHECKOUT

PARTS = [
    BackupTarget("shop-db", "postgres"),
    BackupTarget("shop-files", "volume"),
    BackupTarget("shop-queue", "redis"),
    BackupTarget("shop-cache", "", dispensable="a cache"),
]


@pytest.mark.parametrize(
    ("source", "allowed", "said"),
    [("", ["prod"], "add -e from="), ("stage", ["stage"], "both source and target"), ("prod", [], "does not allow"), ("prod", ["prod-eu"], "does not allow")],
)
def test_only_the_inventory_allows_a_clone(source, allowed, said):
    with pytest.raises(SlipwayError, match=said):
        plan.check_allowed("stage", source, {"from": allowed})


@pytest.mark.parametrize(
    ("settings", "said"),
    [
        ({"masks": {"shop_db": "mask"}}, "did you mean `shop-db`"),
        ({"leave": ["files"]}, "no backup target of this environment"),
        ({"unmasked": ["files"]}, "no backup target of this environment"),
        ({"masks": {"shop-db": "mask"}, "unmasked": ["shop-db"]}, "keep only one"),
        ({"masks": {"shop-db": "absent"}}, "is no file"),
        ({"masks": {"shop-db": None}}, "is no file"),
        ({"masks": {"shop-db": "empty"}}, "would mask nothing"),
        ({"masks": {"shop-db": "binary"}}, "not UTF-8 text"),
        ({"masks": {"shop-queue": "mask"}}, "can't be masked"),
    ],
)
def test_a_doubtful_mask_is_refused(tmp_path, settings, said):
    for name, content in {"mask": b"TRUNCATE people;", "empty": b" \n", "binary": b"ab\xff\xfd"}.items():
        (tmp_path / name).write_bytes(content)
    with pytest.raises(SlipwayError, match=said):
        plan.masks({"masks": {}, "leave": [], "unmasked": []} | settings, PARTS, tmp_path)


@pytest.mark.parametrize("kind", ["postgres", "rds", "mysql", "volume", "bucket"])
@pytest.mark.parametrize("has_backups", [False, True])
def test_no_data_arrives_unmasked_unless_the_inventory_names_it(kind, has_backups):
    target = BackupTarget("shop-new", kind)
    bare, masked = [plan.Step(target, target, "")], [plan.Step(target, target, "script")]
    with pytest.raises(SlipwayError, match=r"no mask.*unmasked: \[shop-new\]"):
        plan.check_exposure(bare, ["shop-db"], has_backups)
    plan.check_exposure(bare, ["shop-new"], has_backups)
    archives = kind == "rds" or (kind == "postgres" and has_backups)
    with pytest.raises(SlipwayError, match=r"unmasked_wal: \[shop-new\]") if archives else nullcontext():
        plan.check_exposure(masked, [], has_backups)
    with waivers.applied({"unmasked_wal": ["shop-new"]}):
        plan.check_exposure(masked, [], has_backups)


def test_each_part_is_copied_or_named():
    steps, lines = plan.steps(PARTS, [BackupTarget("shop-db", "rds"), PARTS[1], BackupTarget("shop-queue", "mysql")], {"shop-db": "x"}, ["shop-files"])
    assert plan.action("prod", steps) == "replace all data of shop-db (masked) with that of prod"
    assert [line.split()[0] for line in lines] == ["shop-files", "shop-queue"]


@pytest.mark.slow
@pytest.mark.parametrize("count", [0, 30])
def test_files_arrive_with_any_name_and_are_masked(tmp_path, count):
    def run(root, step, stdin=b""):
        variables = {"TASK": json.dumps({"step": "hold", "method": "files", "root": str(tmp_path / root)}), "PYTHONPATH": str(CHECKOUT / "collections")}
        return subprocess.run([sys.executable, "-m", carry.__name__, step], input=stdin, capture_output=True, env=os.environ | variables, check=False)

    def content(root):
        return {each.name: (each.read_bytes(), each.stat().st_mode) for each in (tmp_path / root / "data").iterdir()}

    chance = random.Random(3)
    for folder in ("a/data", "b/data", "b/scratch"):
        (tmp_path / folder).mkdir(parents=True)
    for at in range(count):
        file = tmp_path / "a/data" / f"{''.join(chance.choices(['-', '--x', ' ', chr(10), 'é', '.', '*', chr(92)], k=3))}{at}"
        file.write_bytes(chance.randbytes(at * 100))
        file.chmod(chance.choice([0o600, 0o666, 0o755]))
    assert run("b", "receive", run("a", "send").stdout).returncode == 0
    assert content("b") == content("a")
    assert run("b", "mask", b"cat; false; touch late").returncode == 1
    assert (run("b", "mask", b"find . -type f -delete").returncode, content("b")) == (0, {})
