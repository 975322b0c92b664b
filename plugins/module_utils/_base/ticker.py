# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Show progress on the terminal during steps that take minutes."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager

from ansible_collections.slipway.platform.plugins.module_utils._base.periods import duration
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, Progress

_LINE_EVERY = 15.0  # seconds


class Ticker:
    """Shows a line at the start of a step, and then every few seconds until it ends."""

    def __init__(self, progress: Progress, every: float = _LINE_EVERY, clock: Callable[[], float] = time.monotonic) -> None:
        self._progress = progress
        self._every = every
        self._clock = clock

    @contextmanager
    def during(self, text: str) -> Iterator[None]:
        started = self._clock()
        ended = threading.Event()

        def tick() -> None:
            while not ended.wait(self._every):
                self._progress(Passing(f"{text}, {duration(self._clock() - started)}"))

        thread = threading.Thread(target=tick, daemon=True)
        self._progress(Passing(text))
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()

    def waiting(self, text: str, notice: ExitStack) -> Callable[[str], None]:
        """Return the function that a lock calls with the process that holds it. It shows the process until ``notice`` is closed."""
        return lambda who: notice.enter_context(self.during(f"{text}: {who}"))
