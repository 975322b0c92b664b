# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._environment.run.results import StoredResults, find, keep


def test_what_differs_is_written_for_this_user_alone_and_check_mode_says_the_same(tmp_path: Path) -> None:
    folder = tmp_path / "state" / "results"
    first = {"kind_result": {"b": 1, "a": 2}, "registry_result": {"host": "r.test"}}
    assert keep(folder, first, check_mode=True).names == ["kind_result", "registry_result"]
    assert not folder.parent.exists()
    assert keep(folder, first).names == ["kind_result", "registry_result"]
    assert json.loads((folder / "kind_result.json").read_text()) == {"kind_result": {"a": 2, "b": 1}}
    assert [oct(path.stat().st_mode & 0o777) for path in (folder, folder / "kind_result.json")] == ["0o700", "0o600"]
    assert not keep(folder, first).changed
    second = first | {"registry_result": {"host": "other.test"}}
    assert keep(folder, second, check_mode=True).names == ["registry_result"]
    assert json.loads((folder / "registry_result.json").read_text()) == {"registry_result": {"host": "r.test"}}
    written = (folder / "kind_result.json").stat().st_ino
    assert keep(folder, second).names == ["registry_result"]
    assert (folder / "kind_result.json").stat().st_ino == written


def test_what_was_kept_is_found_again(tmp_path: Path) -> None:
    assert find(tmp_path / "missing") == StoredResults({}, ())
    results = {"kind_result": {"a": 2}, "registry_result": {"host": "r.test"}}
    keep(tmp_path, results)
    assert find(tmp_path) == StoredResults(results, ())


@pytest.mark.parametrize("content", [b"", b'{"kind_result": {"a"', b"\x00\xff", b"[]", b"{}", b"null", b"[" * 100_000])
def test_a_damaged_result_counts_as_absent_and_is_written_again(tmp_path: Path, content: bytes) -> None:
    keep(tmp_path, {"registry_result": 1})
    damaged = tmp_path / "kind_result.json"
    damaged.write_bytes(content)
    found = find(tmp_path)
    assert found.results == {"registry_result": 1}
    assert len(found.warnings) == 1
    assert str(damaged) in found.warnings[0]
    assert keep(tmp_path, {"kind_result": 2}).changed
    assert find(tmp_path) == StoredResults({"kind_result": 2, "registry_result": 1}, ())


def test_a_result_of_a_newer_release_stops_the_run(tmp_path: Path) -> None:
    (tmp_path / "kind_result.json").write_text('{"format": 99, "kind_result": {}}')
    with pytest.raises(Conflict, match=r"kind_result\.json: this was written by a newer release"):
        find(tmp_path)
