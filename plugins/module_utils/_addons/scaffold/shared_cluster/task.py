# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module ``guests``: the inventories and keys of local-stage and local-prod."""

from __future__ import annotations

import os
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import files, task
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import pairs

HOST = "local"
KEYS = f"{pairs.HOME}/{HOST}"
"""Outside the project, so that no commit has them and each checkout finds them. The policies name this folder."""
SIGNERS = ("ci", "dev", "stage", "prod", "alice", "bob", "carol")


@dataclass(frozen=True)
class Result:
    """``guests``: the host's result of that name. ``files`` and ``signers``: those that were written, or would be in check mode."""

    guests: dict[str, Any]
    files: list[str]
    signers: list[str]
    diff: list[dict[str, str]]

    @property
    def changed(self) -> bool:
        return bool(self.files or self.signers)


def guests(params: dict[str, Any], check_mode: bool, progress: Progress, started: Started) -> Result:
    """Write what is missing. Never change a file that exists."""
    project, domain = Path(params["project_dir"]), params["domain"]
    _check(project, params["environment"])
    wanted = [
        replace(file, text=file.text.replace(".localhost\n", f".{domain}\n")) for file in files.of_shared_cluster(started.collection, params["namespace"])
    ]
    missing = [file for file in wanted if not os.path.lexists(project / file.path)]
    folder = Path(KEYS).expanduser()
    keys = [name for name in SIGNERS if not ((folder / f"{name}.key").exists() and (folder / f"{name}.pub").exists())]
    if not check_mode:
        task.write(project, missing)
        for name in keys:
            pairs.ensure_pair(folder / f"{name}.key", folder / f"{name}.pub")
    for line in _lines(missing, keys):
        progress(line)
    listed = [{"name": name, "domain": f"{label}.{domain}"} for name, label in files.GUESTS.items()]
    return Result({"environments": listed, "keys": KEYS}, [file.path for file in missing], keys, [task.diff(file) for file in missing])


def _check(project: Path, environment: str) -> None:
    if environment != HOST or not (project / "inventories" / HOST / "group_vars").is_dir():
        raise InvalidInput(f"only the environment {HOST}, with its settings in inventories/{HOST}/group_vars, takes {' and '.join(files.GUESTS)} in")
    for name in files.GUESTS:
        own = project / "inventories" / name / "group_vars"
        if own.exists() and not own.is_symlink():
            raise Conflict(f"inventories/{name} is an environment with settings of its own: give it another name, and run this again")


def _lines(written: Sequence[files.File], keys: Sequence[str]) -> list[str]:
    return [
        *([f"new files: {', '.join(f'inventories/{name}' for name in files.GUESTS)}, and a link to each"] if written else []),
        *([f"new keys in {KEYS}, only for trying: {', '.join(keys)}"] if keys else []),
    ]
