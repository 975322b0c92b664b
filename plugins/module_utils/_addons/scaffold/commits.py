# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the git commands that bring generated files into a commit, which ``ship`` needs."""

from __future__ import annotations

import shlex
import shutil
from collections.abc import Sequence
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._images.builder import source

FIRST = "git add --all && git commit --message 'Start the project'"


def first(project: Path) -> list[str]:
    """Return the command for a project's first commit; none if its repository has one."""
    if not shutil.which("git") or not source.repository(project):
        return [f"git init && {FIRST}"]
    return [] if source.head(project) else [FIRST]


def of(project: Path, written: Sequence[str], message: str) -> list[str]:
    """Return the commands that commit those of the ``written`` files and folders that git shows as uncommitted."""
    top = source.repository(project)
    if not top or not source.head(project):
        return first(project)
    changed = [top / name for name in source.uncommitted(project)]
    folder = project.resolve()
    pending = [name for name in written if any(path.is_relative_to(folder / name) for path in changed)]
    return [f"git add {shlex.join(pending)}", f"git commit --message {shlex.quote(message)}"] if pending else []
