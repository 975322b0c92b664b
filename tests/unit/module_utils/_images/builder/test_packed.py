# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
import io
import os
import tarfile
import time

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import layer, packed


@pytest.fixture
def plain(tmp_path):
    path = tmp_path / "plain"
    with tarfile.open(path, "w") as tar:
        info = tarfile.TarInfo("app/page.html")
        info.size = 5
        tar.addfile(info, io.BytesIO(b"hello"))
    return path


def test_an_unchanged_layer_is_packed_once(tmp_path, plain):
    first, diff_id = packed.ensure(tmp_path, plain, "sha256:1", 1_700_000_000)
    plain.unlink()  # a second packing would fail
    assert packed.ensure(tmp_path, plain, "sha256:1", 1_700_000_000) == (first, diff_id)


def test_the_bytes_are_those_of_a_direct_packing(tmp_path, plain):
    kept, diff_id = packed.ensure(tmp_path, plain, "sha256:1", 1_700_000_000)
    direct = layer.repack(plain, tmp_path / "direct", 1_700_000_000)
    assert (kept.read_bytes(), diff_id) == (direct.path.read_bytes(), str(direct.diff_id))


def test_each_commit_time_gives_another_layer(tmp_path, plain):
    assert packed.ensure(tmp_path, plain, "sha256:1", 1)[1] != packed.ensure(tmp_path, plain, "sha256:1", 2)[1]


def test_unused_layers_are_removed_after_a_week(tmp_path, plain):
    old, _ = packed.ensure(tmp_path, plain, "sha256:1", 1)
    recent, _ = packed.ensure(tmp_path, plain, "sha256:2", 1)
    week = time.time() - 8 * 86400
    os.utime(old.parent, (week, week))
    packed.ensure(tmp_path, plain, "sha256:3", 1)
    assert (old.exists(), recent.exists()) == (False, True)
