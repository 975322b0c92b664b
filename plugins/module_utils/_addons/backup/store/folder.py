# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let pods of the embedded cluster reach a store that is a folder of this machine.

podman can't add a mount to a container that exists, so the folder is attached in the mount namespace of each running node. Only the node sees that mount:
nothing that deletes the node's data on this machine can reach through it. It ends with the node, and the next run attaches it again.
"""

from __future__ import annotations

import os
import stat
import sys
from contextlib import suppress
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import object_storage
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Denied
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.backup_mount import IN_NODE, identity
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine

GROUP = 7362
"""The group of all files of repositories, so that pods with different users share them."""
_ATTACH = Path(__file__).with_name("attach.py")


def in_node(store_id: str) -> str:
    return f"{IN_NODE}/{store_id}"


def share(place: object_storage.InFolder, path: str, again: bool = False) -> None:
    """Create a repository's folder, and give its content to the group. restic takes the modes of new files from its file config.

    ``again``: this machine has added files.
    """
    root = place.folder.path / path
    with place.told("written"):
        root.mkdir(mode=0o700, exist_ok=True)
        marks = (each.stat() for each in (root, *root.glob("config")))
        if os.geteuid() != 0 or (not again and all(each.st_gid == GROUP and each.st_mode & stat.S_IRGRP for each in marks)):
            return
        for each in (*root.rglob("*"), root):  # the root comes last, because it marks the work as done
            with suppress(FileNotFoundError):  # a server that runs renames its files
                if not each.is_symlink():
                    os.chown(each, -1, GROUP)
                    each.chmod(0o2770 if each.is_dir() else each.stat().st_mode | stat.S_IRGRP)


def mount(cluster: str, source: Path, store_id: str, check_mode: bool) -> list[str]:
    """Attach the folder in each running node that lacks it. Return the names of these nodes."""
    if os.geteuid() != 0:
        raise Denied(f"only root can give the nodes of the embedded cluster the backup storage {source}: run this with sudo")
    target, wanted = in_node(store_id), identity(source)
    processes = Engine(command.find("podman", "podman"), podman.environment(build_cache.cache_dir())).processes(cluster)
    lacking = {node: pid for node, pid in sorted(processes.items()) if wanted is None or identity(Path(f"/proc/{pid}/root{target}")) != wanted}
    for node, pid in {} if check_mode else lacking.items():
        done = command.run([sys.executable, "-I", "-S", str(_ATTACH), str(source), str(pid), target], deadline=30, check=False)
        if done.status:
            raise CommandFailed(f"the backup storage {source} can't be mounted in the node {node}: {done.stderr}. It needs Linux 5.2; or use a bucket")
    return list(lacking)
