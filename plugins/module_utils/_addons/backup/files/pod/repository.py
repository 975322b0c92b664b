# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands of restic, for the repository that the environment's variables name."""

from __future__ import annotations

import re
import socket
from collections.abc import Sequence
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod import listing, points
from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json

DEADLINE = 24 * 3600
_AT_ONCE = 500  # snapshots in a command line
_INCOMPLETE = 3


def snapshots(complete: bool = False) -> list[points.Snapshot]:
    """restic leaves out a snapshot that it can't load, and succeeds. With ``complete``, that is an error."""
    done = restic("snapshots", "--no-lock", "--json", f"--host={points.HOST}")
    if complete and done.stderr.strip():
        raise CommandFailed(f"restic could not list all snapshots, so nothing expires: {done.stderr}")
    found: list[points.Snapshot] = read_json(done.stdout, "restic's list of snapshots")
    return found


def unlock() -> None:
    """Remove the locks of killed jobs. restic alone would respect them for 30 minutes.

    The pods of a target have one host name, and the scheduler runs one of them at a time. A lock with that name thus belongs to a pod that is gone.
    """
    if locks := restic("list", "locks", "--no-lock").stdout.split():
        read = [restic("cat", "lock", "--no-lock", lock, check=False) for lock in locks]
        ours = all(not each.status and read_json(each.stdout, "a lock of restic")["hostname"] == socket.gethostname() for each in read)
        restic("unlock", *(["--remove-all"] if ours else []))


def save(folder: Path, tags: Sequence[str], parent: str = "", without: Sequence[str] = ()) -> str:
    """Save a folder, and return the id of the snapshot. Fail if a file can't be read, unless it was deleted meanwhile."""
    options = [f"--host={points.HOST}", *(f"--tag={tag}" for tag in tags), f"--parent={parent}" if parent else "--force"]
    options += [f"--exclude={_literal(folder / name)}" for name in (listing.LOST, *without)]
    faults: list[str] = []

    def note(line: str) -> None:
        if '"message_type":"error"' in line and "no such file or directory" not in line and not faults:
            faults.append(line)

    done = command.run(
        ["restic", "backup", "--json", "--quiet", "--retry-lock=5m", *options, folder.name], deadline=DEADLINE, cwd=folder.parent, on_line=note, check=False
    )
    if done.status and (done.status != _INCOMPLETE or faults):
        raise CommandFailed(f"restic did not save all of {folder}, exit status {done.status}: {faults[0] if faults else done.stderr}")
    return str(read_json(done.stdout.splitlines()[-1], "restic's summary")["snapshot_id"])


def _literal(path: Path) -> str:
    """Return the pattern that fits only this path."""
    return re.sub(r"[\\*?\[]", r"\\\g<0>", str(path))


def restore(snapshot: str, name: str, target: Path, *options: str) -> None:
    """Restore the content of the saved folder ``name``. The labels of SELinux belong to the place, not to the data."""
    restic("restore", "--no-lock", "--quiet", "--sparse", "--exclude-xattr=security.*", *options, f"--target={target}", f"{snapshot}:/{name}")


def forget(ids: Sequence[str]) -> None:
    for start in range(0, len(ids), _AT_ONCE):
        restic("forget", "--quiet", "--retry-lock=5m", *ids[start : start + _AT_ONCE])
    if ids:
        restic("prune", "--quiet", "--retry-lock=5m")


def restic(*arguments: str, check: bool = True, cwd: Path | None = None) -> command.Completed:
    return command.run(["restic", *arguments], deadline=DEADLINE, check=check, cwd=cwd)
