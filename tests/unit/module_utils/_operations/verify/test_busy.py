# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The measure of a busy machine. The clock moves only when the test says so."""

from __future__ import annotations

import threading
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import busy


@pytest.mark.parametrize("answers", [True, False])
def test_a_late_answer_and_none_are_a_stall(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, answers: bool) -> None:
    now, again = [0.0], threading.Event()
    monkeypatch.setattr(busy, "time", SimpleNamespace(monotonic=lambda: now[0]))
    monkeypatch.setattr(busy, "_PAUSE", 0.001)

    def ask() -> None:
        if now[0]:
            again.set()
        now[0] = 10.0
        if not answers:
            raise Unreachable("no answer")

    (tmp_path / "cpu").write_text("some avg10=0.00 total=1000000\nfull avg10=0.00 total=0\n")
    with busy.watching(ask, tmp_path / "cpu") as strain:
        again.wait()
        (tmp_path / "cpu").write_text("some avg10=90.00 total=10000000\nfull avg10=0.00 total=0\n")
    assert (strain.stall, strain.pressure) == pytest.approx((10.0, 0.9), abs=0.01)
