# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check and repair a repository of restic, in a pod or on the controller.

The steps are those of https://restic.readthedocs.io/en/stable/077_troubleshooting.html.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.command import Completed
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json

Run = Callable[..., Completed]
"""Runs restic with these arguments, in the folder ``cwd``. It raises for a status other than 0 only with ``check``."""

SLICES = 7
"""A daily check reads one of so many slices of the repository."""
ALL = 0
_PATIENT = "--retry-lock=5m"


def fault(run: Run, number: int = ALL) -> str:
    """Check the structure, and read a slice of the data: without reading, restic finds no changed byte.

    Return restic's words about the first fault, or "". This takes no lock, so it keeps no save waiting.
    """
    return _checked(run, number)[0]


@contextmanager
def repairing(run: Run) -> Iterator[None]:
    """Take the damaged data out of the repository. The block then saves all files anew, which also heals the older
    snapshots that have them. Each snapshot that still lacks data is replaced by one with its sound files.
    """
    run("repair", "index", _PATIENT)
    if packs := _checked(run, ALL)[1]:
        with TemporaryDirectory() as folder:  # restic leaves a copy of each
            run("repair", "packs", _PATIENT, *packs, cwd=Path(folder))
    yield
    run("repair", "snapshots", "--forget", _PATIENT)
    if left := fault(run):
        advice = "for the next steps, see docs/reference/backups.md"
        raise CommandFailed(f"the repository is damaged, and restic can't repair it: {left}; {advice}")


def is_remnant(snapshot: Mapping[str, Any]) -> bool:
    """Tell whether a repair has left this snapshot in place of a damaged one."""
    return bool(snapshot.get("original"))


def _checked(run: Run, number: int) -> tuple[str, list[str]]:
    reading = f"--read-data-subset={number}/{SLICES}" if number else "--read-data"
    done = run("check", "--json", "--no-lock", reading, check=False)
    if not done.status:
        return "", []
    summaries = [each for each in _messages(done.stdout) if each.get("num_errors")]
    said = " ".join(next((each["message"] for each in _messages(done.stderr) if "message" in each), done.stderr).split())
    if not summaries:  # a wrong password, a store that is away, or a kill
        run("cat", "config", "--no-lock")
        raise Unreachable(f"restic did not end its check: {said[:400]}")
    return said[:400], summaries[-1].get("broken_packs") or []


def _messages(output: str) -> list[dict[str, Any]]:
    return [read_json(line, "the output of restic") for line in output.splitlines() if line.startswith('{"message_type"')]
