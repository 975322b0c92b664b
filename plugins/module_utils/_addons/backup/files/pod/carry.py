# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send the data of a target to standard output, receive it from standard input, or mask it. A clone runs this in the pods at both ends."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod import catch_up, listing, mysql, sqlite
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod.points import DATA
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod.steps import Task, end_pass, fill_source
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json

_TAR = ("tar", "--format=pax", "--numeric-owner", "--xattrs", "--xattrs-include=user.*", "--file=-")
_CHANGED = 1  # the exit status of tar if a file changed while it was read
_RECORD = ".slipway-record"
"""Has the copies of busy files: in the stream, and in the new volume until they are in place."""


def send(task: Task) -> None:
    folder, _, _ = fill_source(task)
    clock, before, record = Clock(), task.scratch("before") / listing.FILE, task.scratch(_RECORD)
    since = listing.mapped_since(clock.now())
    listing.write(before, listing.hashed(folder))
    # The folder itself is left out: on a new volume, it belongs to root.
    _archive(folder, [each.name for each in folder.iterdir() if each.name != listing.LOST])
    databases = sqlite.Copies(folder, record / sqlite.FOLDER)
    end_pass(databases, before, record / listing.FILE, since)
    if databases.missed:
        raise CommandFailed(f"SQLite gave no sound copy of {min(databases.missed)!r}: try again, or stop its program")
    if obstacle := catch_up.if_needed(record, databases, task.accepts, since, clock):
        raise CommandFailed(f"files kept changing; {obstacle}: try again, or stop their program")
    _archive(record.parent, [_RECORD])


def _archive(folder: Path, entries: list[str]) -> None:
    names = b"".join(os.fsencode(f"./{name}\0") for name in entries)
    if subprocess.run([*_TAR, "--create", "--sparse", "--null", "--files-from=-"], input=names, cwd=folder, check=False).returncode not in (0, _CHANGED):
        raise CommandFailed("not all files could be read")


def receive(task: Task) -> None:
    folder = task.scratch(DATA) if task.method == "mysql" else task.volume
    _run([*_TAR, "--extract", "--same-permissions", "--ignore-zeros"], folder, "not all files could be written")
    catch_up.place(folder / _RECORD, folder)
    catch_up.remove(folder / _RECORD)
    if task.method == "mysql":
        mysql.load(task.server, folder / mysql.FILE)


def mask(task: Task) -> None:
    if task.method == "mysql":
        mysql.run_script(task.server)
        return
    script = task.scratch("mask") / "script"  # on standard input, a command of the script could swallow its rest
    script.write_bytes(sys.stdin.buffer.read())
    _run(["sh", "-eu", str(script)], task.volume, "the script failed")


def _run(argv: list[str], folder: Path, failure: str) -> None:
    if status := subprocess.run(argv, cwd=folder, check=False).returncode:
        raise CommandFailed(f"{failure}: exit status {status}")


if __name__ == "__main__":
    try:
        {"send": send, "receive": receive, "mask": mask}[sys.argv[1]](Task(**read_json(os.environ["TASK"], "TASK")))
    except (SlipwayError, OSError) as error:
        sys.exit(str(error))
