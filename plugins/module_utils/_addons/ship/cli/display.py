# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Show a shipment: one line for each step, which a terminal updates in place while the step runs."""

from __future__ import annotations

import shutil
import sys
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.glance import WIDTH
from ansible_collections.slipway.platform.plugins.module_utils._base import table
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.output import tell
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import fit

_ERASE = "\r\x1b[K"
_LOG_SECONDS = 300  # pipelines end a job that is silent for ten minutes
_ASK_SECONDS = 20


@dataclass
class Display:
    clock: Clock
    _warnings: set[str] = field(default_factory=set)
    _is_drawn: bool = False
    _last_spoke: float = 0.0

    def __post_init__(self) -> None:
        self._last_spoke = self.clock.monotonic()

    def say(self, *lines: str) -> None:
        self._draw("")
        self._last_spoke = self.clock.monotonic()
        tell(map(printable, lines))

    def erase(self) -> None:
        """Remove the running line, so that an error gets a line of its own."""
        self._draw("")

    def running(self, text: str) -> None:
        """Show what goes on. A log gets it only after a long silence."""
        if sys.stdout.isatty():
            self._draw(text)
        elif self.clock.monotonic() - self._last_spoke >= _LOG_SECONDS:
            self.say(f"    {text}")

    def ended(self, title: str, result: str, seconds: float) -> None:
        self.say(f"==> {title}: {result} ({duration(round(seconds))})")

    def warn(self, warnings: Iterable[str]) -> None:
        for warning in warnings:
            if warning not in self._warnings:
                self._warnings.add(warning)
                self.say(*fit.lines(f"[WARNING]: {warning}".splitlines(), WIDTH))

    def wait(self, seconds: float, text: str, ends: Callable[[], bool] | None = None) -> None:
        """Wait for these seconds, or until ``ends`` says so. With it, the line counts up."""

        def line(waited: float) -> str:
            left = max(round(seconds - waited), 0)
            return f"{text}: {duration(waited)} so far" if ends else f"{text}: {duration(left)} left"

        if not sys.stdout.isatty():
            self.say(line(0))
        last_asked = 0.0
        for waited in self.clock.poll(seconds, 1):
            self.running(line(waited))
            if ends and waited - last_asked >= _ASK_SECONDS:
                last_asked = waited
                if ends():
                    break
        self._draw("")

    def _draw(self, text: str) -> None:
        if text or self._is_drawn:
            width = shutil.get_terminal_size().columns - 1  # a line that wraps can't be erased
            print(_ERASE + table.cut(printable(text), width), end="", flush=True)
        self._is_drawn = bool(text)
