# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start the programs that verbs pass their words to, and turn their ends into exit statuses."""

from __future__ import annotations

import os
import signal
import subprocess
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, BinaryIO, NoReturn

from ansible_collections.slipway.platform.plugins.module_utils._base.command import tethered
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import AS_VERB, DOCUMENT

INTERRUPTED = 130
_ANSIBLE_INTERRUPTED = 99
_CLEANUP_SECONDS = 2


def become(argv: Sequence[str]) -> NoReturn:
    """Replace this process, so that signals and the exit status need no passing on."""
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # Python ignores it, and programs would inherit that
    os.execv(argv[0], list(argv))


def status_of(argv: Sequence[str]) -> int:
    return _as_in_a_shell(subprocess.run(argv, check=False).returncode)


@dataclass(frozen=True)
class Quiet:
    """``output`` gets all that a playbook prints. ``tick`` is called every second."""

    output: BinaryIO
    tick: Callable[[], None] = lambda: None


def playbook(
    argv: Sequence[str],
    project: Path,
    last: bool = False,
    document: Path | None = None,
    variables: Mapping[str, str] | None = None,
    quiet: Quiet | None = None,
) -> int:
    """Run ansible-playbook as a child, because it has a status of its own for Ctrl-C. It ends with this process.

    ``last``: the verb ends with it, so it names the next command. ``document``: gets the results for ``--json``.
    ``variables``: for the callback ``terminal``.
    """
    environ = {**os.environ, AS_VERB: "last" if last else "part", DOCUMENT: str(document or "")}
    environ |= variables or {}
    environ |= {"ANSIBLE_STDOUT_CALLBACK": "slipway.platform.terminal"} if document or variables else {}
    errors = quiet.output if quiet else None
    output = 2 if document else errors
    # It may read or write a descriptor.
    how: dict[str, Any] = {"cwd": project, "env": environ, "stdout": output, "stderr": errors, "close_fds": False}
    with subprocess.Popen(tethered(argv), **how) as child:
        try:
            status = _wait(child, quiet.tick) if quiet else child.wait()
        except KeyboardInterrupt:
            # A terminal sends Ctrl-C to the child, too, and a second one would cut its cleanup short.
            with suppress(subprocess.TimeoutExpired, KeyboardInterrupt):
                child.wait(_CLEANUP_SECONDS)
            child.send_signal(signal.SIGINT)
            return INTERRUPTED if child.wait() else 0
        except SystemExit:  # SIGTERM or SIGHUP
            child.terminate()
            raise
    return INTERRUPTED if status == _ANSIBLE_INTERRUPTED else _as_in_a_shell(status)


def _wait(child: subprocess.Popen[bytes], tick: Callable[[], None]) -> int:
    while True:
        with suppress(subprocess.TimeoutExpired):
            return child.wait(1)
        tick()


def _as_in_a_shell(status: int) -> int:
    return status if status >= 0 else 128 - status
