# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The folder of a local authority as version 1 wrote it (tests/fixtures/stored), in the middle of a rotation."""

from __future__ import annotations

from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca import ensure
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.ca_spec import Leaf, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca.report import Result
from support import stored


def at(folder: Path, step: str = "") -> Result:
    return ensure(replace(Request(folder, (Leaf("web", dns=("web.test",)),)), rotation=step), lambda: datetime(2026, 11, 21, 13, tzinfo=UTC))


def content(folder: Path) -> dict[str, str]:
    return {path.name: path.read_text() for path in folder.iterdir() if path.name != ".lock"}


@pytest.mark.parametrize("step", ["begin", "switch"])
def test_nothing_is_made_anew(tmp_path: Path, step: str) -> None:
    files = stored.read("tls-1.json")[step]
    stored.unpack(files, tmp_path)
    assert not at(tmp_path).changed
    assert not at(tmp_path, step).changed
    assert content(tmp_path) == files


def test_a_rotation_is_gone_on_with(tmp_path: Path) -> None:
    begun = stored.read("tls-1.json")["begin"]
    stored.unpack(begun, tmp_path)
    at(tmp_path, "switch")
    assert (tmp_path / "ca.key").read_text() == begun["ca-next.key"]
    at(tmp_path, "end")
    assert (tmp_path / "ca.crt").read_text() == begun["ca-next.crt"]
    assert sorted(content(tmp_path)) == ["ca.crt", "ca.key", "web.crt", "web.key"]


def test_what_a_newer_release_wrote_is_left_alone(tmp_path: Path) -> None:
    files = {**stored.read("tls-1.json")["begin"], "format": "2\n"}
    stored.unpack(files, tmp_path)
    with pytest.raises(Conflict, match="this was written by a newer release"):
        at(tmp_path, "switch")
    assert content(tmp_path) == files
