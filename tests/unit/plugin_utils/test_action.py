# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Behaviour of every action: a worker ends with its run, even if the run is killed."""

from __future__ import annotations

import ctypes
import os
import signal
import subprocess
import sys
from dataclasses import dataclass
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.plugin_utils._action import CoreAction, end_with_the_run
from support.actions import run_action

# A parent that forks a worker as Ansible does, and waits; the worker says when it is ready, and what it must not live to say.
RUN = """
import multiprocessing, os, signal, time
from ansible_collections.slipway.platform.plugins.plugin_utils._action import end_with_the_run
def work():
    os.setsid()
    end_with_the_run()
    print(os.getpid(), flush=True)
    time.sleep(5)
    print('worked on', flush=True)
worker = multiprocessing.get_context('fork').Process(target=work)
worker.start()
worker.join()
"""


def test_a_worker_ends_with_a_run_that_is_killed() -> None:
    run = subprocess.Popen([sys.executable, "-c", RUN], stdout=subprocess.PIPE, env={**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)})
    assert run.stdout
    with run, run.stdout:
        assert int(run.stdout.readline()) > 0
        run.send_signal(signal.SIGKILL)
        # The worker holds the other end of the pipe: it closes when both are gone.
        assert run.stdout.read() == b""


def test_a_process_that_is_no_worker_may_outlive_its_parent() -> None:
    end_with_the_run()
    at_death = ctypes.c_int(-1)
    ctypes.CDLL(None).prctl(2, ctypes.byref(at_death))  # PR_GET_PDEATHSIG
    assert at_death.value == 0


# The cursor goes up and the line there is removed; then a line that reads from right to left, and one that begins again.
OBEYED = "a\x1b[1A\x1b[2K\x9b2K\u202e\r"
SHOWN = "a\\x1b[1A\\x1b[2K\\x9b2K\\u202e\\r"


@dataclass(frozen=True)
class Found:
    text: str = OBEYED
    warnings: tuple[str, ...] = (OBEYED,)
    changed: bool = True

    @property
    def diff(self) -> list[dict[str, str]]:
        return [{"before_header": OBEYED, "before": "", "after": f"{OBEYED}\n"}]


def work(params: dict[str, Any], check_mode: bool, progress: Progress) -> Found:
    progress(f"{OBEYED}\n\tb")
    if params["fails"]:
        raise Denied(f"the registry says:\n{OBEYED}", log=[OBEYED])
    return Found()


Action = type("Action", (CoreAction,), {"work": staticmethod(work), "argument_spec": {"fails": {"type": "bool"}}})


def test_text_of_others_is_shown_and_never_obeyed(capsys: pytest.CaptureFixture[str]) -> None:
    found = run_action(Action)
    assert capsys.readouterr().out == f"    {SHOWN}\\n        b\n"
    assert found["text"] == OBEYED, "a value is for programs, and stays what it is"
    assert found["warnings"] == [SHOWN]
    assert found["diff"] == [{"before_header": SHOWN, "before": "", "after": f"{SHOWN}\n"}]
    failed = run_action(Action, fails=True)
    assert (failed["msg"], failed["log"]) == (f"the registry says:\n{SHOWN}", [SHOWN])
    assert SHOWN in run_action(Action, **{OBEYED: 1})["msg"]
