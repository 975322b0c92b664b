# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run ansible-playbook in a checkout, and note which tasks it executed."""

from __future__ import annotations

import json
import signal
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

TIMED_OUT = 124  # the exit status of timeout(1)
_CALLBACK = Path(__file__).parent / "rehearsal/callback"


@dataclass(frozen=True)
class Ran:
    """A playbook's run. ``tasks`` and ``totals``: as callback/rehearsal.py writes them; empty if the run ended before that."""

    playbook: str
    status: int
    seconds: float
    tasks: Sequence[Mapping[str, Any]] = ()
    totals: Mapping[str, int] = field(default_factory=dict)


def run(checkout: Path, playbook: str, arguments: Sequence[str], environment: Mapping[str, str], notes: Path, seconds: float | None = None) -> Ran:
    """Run a playbook and record its tasks in the file ``notes``. Interrupt the run after ``seconds``."""
    noting = {
        "ANSIBLE_CALLBACK_PLUGINS": str(_CALLBACK),
        "ANSIBLE_CALLBACKS_ENABLED": "rehearsal,slipway.platform.preload,slipway.platform.report,slipway.platform.exit_status",
        "SLIPWAY_REHEARSAL_RECORD": str(notes),
    }
    notes.unlink(missing_ok=True)
    began = time.monotonic()
    status = ansible(checkout, [playbook, *arguments], {**environment, **noting}, seconds)
    took = time.monotonic() - began
    noted = json.loads(notes.read_text()) if notes.exists() else {"tasks": [], "totals": {}}
    return Ran(playbook, status, took, noted["tasks"], noted["totals"])


def ansible(checkout: Path, argv: Sequence[str], environment: Mapping[str, str], seconds: float | None = None, **more: Any) -> int:
    """Run ansible-playbook and return its exit status. After Ctrl-C, which the playbook receives too, wait for it to clean up."""
    program = [str(Path(sys.executable).with_name("ansible-playbook")), *argv]
    with subprocess.Popen(program, cwd=checkout, env=dict(environment), **more) as started:
        try:
            return started.wait(seconds)
        except subprocess.TimeoutExpired:
            started.send_signal(signal.SIGINT)
            started.wait()
            return TIMED_OUT
        except KeyboardInterrupt:
            started.wait()
            raise
        except BaseException:
            started.send_signal(signal.SIGTERM)
            raise
