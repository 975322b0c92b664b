# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
import os
import time

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import digests

FIRST, SECOND = b"1" * (1 << 20), b"2" * (1 << 20)


@pytest.fixture
def program(tmp_path, monkeypatch):
    monkeypatch.setattr(digests, "_SETTLED_SECONDS", -1.0)
    path = tmp_path / "program"
    path.write_bytes(FIRST)
    return path


def test_an_unchanged_file_is_read_once(program, tmp_path, monkeypatch):
    digests.remembered(tmp_path / "cache", False, program)
    monkeypatch.delattr(digests, "digest_of_file")
    assert digests.remembered(tmp_path / "cache", False, program) == Digest.of(FIRST)


def test_new_content_with_the_same_size_and_time_is_noticed(program, tmp_path):
    before = program.stat()
    digests.remembered(tmp_path / "cache", False, program)
    while program.stat().st_ctime_ns == before.st_ctime_ns:
        time.sleep(0.01)
        program.write_bytes(SECOND)
        os.utime(program, ns=(before.st_atime_ns, before.st_mtime_ns))
    assert digests.remembered(tmp_path / "cache", False, program) == Digest.of(SECOND)


def test_check_mode_writes_nothing(program, tmp_path):
    assert digests.remembered(tmp_path / "cache", True, program) == Digest.of(FIRST)
    assert not (tmp_path / "cache").exists()
