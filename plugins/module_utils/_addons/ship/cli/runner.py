# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the playbooks of a shipment. Their output goes into one report, and their results come back as data."""

from __future__ import annotations

import json
import os
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path
from typing import BinaryIO

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_json_file
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import HANDOVER, SHIPS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Shipment
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import EnvironmentSession
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import programs
from ansible_collections.slipway.platform.plugins.module_utils._ui.report import keep
from ansible_collections.slipway.platform.plugins.module_utils._ui.report.handover import Handover

_LAST_BYTES = 20_000


@dataclass(frozen=True)
class Ran:
    status: int
    handover: Handover


class Background:
    """A step that can be started in another thread. ``seconds``: how long it has taken."""

    def __init__(self, pool: ThreadPoolExecutor, step: Callable[[], Ran]) -> None:
        self._pool, self._step = pool, step
        self._running: Future[Ran] | None = None
        self.seconds = 0.0

    @property
    def has_started(self) -> bool:
        return self._running is not None

    def start(self) -> None:
        self._running = self._pool.submit(self._timed)

    def result(self) -> Ran | None:
        """Return None if the step was not started."""
        return self._running.result() if self._running else None

    def _timed(self) -> Ran:
        began = time.monotonic()
        ran = self._step()
        self.seconds = time.monotonic() - began
        return ran


@dataclass(frozen=True)
class Runner:
    """``report``: gets all output. ``verbose``: the screen gets it instead, and Ansible's details if ``-v`` was given.

    ``commits``: those of the repositories, if there are several.
    """

    sessions: Mapping[str, EnvironmentSession]
    shipment: Shipment
    report: Path
    verbose: bool = False
    commits: Sequence[str] = ()

    def step(
        self,
        environment: str,
        playbook: str,
        variables: Mapping[str, str],
        progress: Callable[[str], None],
    ) -> Ran:
        """``progress`` gets the playbook's last line about once a second."""
        if self.verbose:
            return self._run(environment, playbook, variables, None)
        with self._opened_report() as report:
            report.write(_heading(environment, playbook))
            start = report.tell()

            def tick() -> None:
                if lines := _last_lines(report, start):  # before that, Ansible may ask for a password
                    progress(lines[-1].strip())

            ran = self._run(environment, playbook, variables, programs.Quiet(report, tick))
            if ran.status and not (ran.handover.failure or ran.handover.plan):  # Ansible itself has failed
                ran.handover.failure = _last_lines(report, start)
            return ran

    @contextmanager
    def aside(self, environment: str, playbook: str, variables: Mapping[str, str]) -> Iterator[Background]:
        """Let the block start a step, and wait for that at its end. The step's output comes last in the report."""
        with tempfile.TemporaryFile() as output:
            pool = ThreadPoolExecutor()
            background = Background(pool, partial(self._run, environment, playbook, variables, programs.Quiet(output)))
            try:
                with pool:
                    yield background
            finally:
                if background.has_started:
                    output.seek(0)
                    with self._opened_report() as report:
                        report.write(_heading(environment, playbook) + output.read())

    def ask(self, environment: str, playbook: str, variables: Mapping[str, str]) -> Ran:
        """Run a playbook that only reads. Its output is of no use to anybody."""
        with tempfile.TemporaryFile() as output:
            return self._run(environment, playbook, variables, programs.Quiet(output))

    def _run(self, environment: str, playbook: str, variables: Mapping[str, str], quiet: programs.Quiet | None) -> Ran:
        session = self.sessions[environment]
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "handover.json")
            told = {**asdict(self.shipment), "commits": list(self.commits)}
            environ = {SHIPS: json.dumps(told), HANDOVER: str(path)}
            environ |= {"SLIPWAY_OUTPUT": "progress"} if quiet else {}
            argv = session.playbook(playbook, variables)
            status = programs.playbook(argv, session.project, last=True, variables=environ, quiet=quiet)
            return Ran(status, Handover(**read_json_file(path, KEPT)) if path.exists() else Handover())

    def _opened_report(self) -> BinaryIO:
        if not self.report.exists():
            keep.make_room(self.report)
        descriptor = os.open(self.report, os.O_RDWR | os.O_CREAT | os.O_APPEND, 0o600)
        return os.fdopen(descriptor, "a+b", buffering=0)


def _heading(environment: str, playbook: str) -> bytes:
    return f"\n==> {environment}: {playbook}.yml\n".encode()


def _last_lines(report: BinaryIO, start: int) -> list[str]:
    size = os.fstat(report.fileno()).st_size
    offset = max(start, size - _LAST_BYTES)
    text = os.pread(report.fileno(), size - offset, offset).decode(errors="replace")
    return [line for line in text.splitlines() if line.strip()]
