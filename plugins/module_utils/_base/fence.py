# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep a run that lost its Lease from changing anything. Every client asks here before it sends a request.

The process that renews the Lease writes its news into a file of the run. Without that file the run holds no Lease, and nothing is checked.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import LeaseLost
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file

VALID_SECONDS = 8.0
"""A holder writes only for this time after it asked for a renewal that succeeded."""
_PAUSE, _PAUSES = 0.1, 1800  # three minutes: the API server may restart during a run


@dataclass(frozen=True)
class News:
    """The time of the last renewal by two clocks: the steady one stops while a laptop sleeps. ``lost``: who has the Lease now."""

    steady: float
    wall: float
    lost: str = ""
    trouble: str = ""

    def valid(self, clock: Clock) -> bool:
        return max(clock.monotonic() - self.steady, clock.now().timestamp() - self.wall) < VALID_SECONDS


@dataclass
class Fence:
    path: Path | None = None
    clock: Clock = Clock()  # noqa: RUF009 - frozen

    @property
    def given_up(self) -> bool:
        return self.path is not None and self.path.with_suffix(".end").exists()

    def give_up(self) -> None:
        """Let the run go on without the Lease, which is then given back."""
        assert self.path is not None
        self.path.with_suffix(".end").touch()

    def news(self) -> News | None:
        try:
            return News(**read_json_file(self.path, KEPT)) if self.path and not self.given_up else None
        except FileNotFoundError:
            return None

    def tell(self, news: News) -> None:
        assert self.path is not None
        fresh = self.path.with_suffix(".new")
        fresh.write_text(json.dumps(asdict(news)))
        fresh.replace(self.path)

    def check(self, writes: bool) -> None:
        """Raise ``LeaseLost`` if another run has the Lease. Before a write, wait for a renewal that is overdue."""
        for _ in range(_PAUSES):
            news = self.news()
            if news and news.lost:
                raise LeaseLost(f"this run lost the Lease of its environment, and changes nothing more: {news.lost}. Run `status.yml` before you repeat it")
            if news is None or not writes or news.valid(self.clock):
                return
            self.clock.sleep(_PAUSE)
        why = news.trouble if news and news.trouble else "the process that renews it has ended"
        raise LeaseLost(f"this run can't renew the Lease of its environment, and changes nothing more: {why}. Repeat it when the cluster answers")


RUN = Fence()
"""The fence of this process. The bridge to Ansible gives it the run's file."""
