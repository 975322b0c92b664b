# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The control experiment for every time limit: measure how late the machine itself is during a check, and blame no service for that."""

from __future__ import annotations

import re
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify.evidence import FAIL, UNKNOWN, Judgement

# Stalls, in seconds, that can explain a failure.
TIMEOUT = 1.0
"""A request or a probe of some seconds got no answer. Pods have a smaller share of the processors than the API server, so they stall much longer."""
ERROR = 3.0
"""A request failed, as it does if the gateway hears too late that a pod ends."""
NEVER = 15.0
"""Something did not happen within a minute or more."""
_SATURATED = 0.8
_PAUSE = 0.5
PRESSURE = Path("/proc/pressure/cpu")


@dataclass
class Strain:
    """``stall``: the longest wait for the API server, in seconds. ``pressure``: the share of the time in which programs waited for a processor."""

    stall: float = 0.0
    pressure: float = 0.0


def excuse(judgement: Judgement, strain: Strain) -> Judgement:
    """Return UNKNOWN in place of a failure that the machine may have caused."""
    if judgement.verdict != FAIL or judgement.stall is None:
        return judgement
    if strain.stall >= judgement.stall:
        cause = f"the cluster did not answer for {strain.stall:.1f} s"
    elif strain.pressure >= _SATURATED and judgement.stall <= TIMEOUT:
        cause = f"programs waited for a processor {strain.pressure:.0%} of the time"
    else:
        return judgement
    return replace(judgement, verdict=UNKNOWN, reason=f"{judgement.reason}; but {cause}, which may be the cause: verify again when the machine is less busy")


@contextmanager
def watching(ask: Callable[[], object], pressure: Path | None) -> Iterator[Strain]:
    """Measure while the block lasts. ``ask``: a request to the API server. ``pressure``: Linux's file, if the cluster runs on this machine."""
    strain, ended = Strain(), threading.Event()
    started = answered = time.monotonic()
    waited = _waited(pressure)

    def beat() -> None:
        nonlocal answered
        while not ended.wait(_PAUSE):
            with suppress(SlipwayError):
                ask()
                strain.stall, answered = max(strain.stall, time.monotonic() - answered - _PAUSE), time.monotonic()

    threading.Thread(target=beat, daemon=True).start()
    try:
        yield strain
    finally:
        ended.set()
        strain.stall = max(strain.stall, time.monotonic() - answered - _PAUSE)
        strain.pressure = (_waited(pressure) - waited) / max(time.monotonic() - started, _PAUSE)


def _waited(pressure: Path | None) -> float:
    """Return the seconds in which some program has waited for a processor (https://docs.kernel.org/accounting/psi.html); 0 if Linux does not say."""
    try:
        found = re.search(r"total=(\d+)", pressure.read_text()) if pressure else None
    except OSError:
        return 0.0
    return int(found[1]) / 1e6 if found else 0.0
