# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove a cluster from this machine, also what an interrupted removal has left of it."""

from __future__ import annotations

import shutil
import time
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import firewall_rule, first_start, host
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.config import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.model import Request

_NEW_VOLUME_SECONDS = 60.0


def leftovers(cluster: Cluster, engine: Engine) -> tuple[str, ...]:
    """Describe what exists of a cluster besides its containers, its network and its record."""
    return (
        *(f"the volume {name}" for name in engine.volumes(cluster.node_names)),
        *(f"the folder {folder}" for folder in (*_forgotten_volumes(engine), *_folders(cluster))),
        *(["the rule in the firewall"] if firewall_rule.exists(cluster.name) else []),
    )


def remove(request: Request, engine: Engine) -> bool:
    """Return whether the network was kept for other containers. Raise ``Conflict`` if something else stays."""
    cluster = request.cluster
    # With it, a repeated teardown would insist on saving the data of a cluster that is half gone.
    request.kubeconfig.unlink(missing_ok=True)
    engine.remove(sorted({*engine.nodes(cluster.name), *cluster.node_names}))
    for folder in (*_forgotten_volumes(engine), *_folders(cluster)):
        # An interrupted podman may still be deleting the same files. The check below finds what stays.
        shutil.rmtree(folder, ignore_errors=True)
    firewall_rule.remove(cluster.name)
    if not engine.any_nodes():
        host.restore_limit()
    network_is_kept = engine.network_exists(cluster.name) and not engine.remove_network(cluster.name)
    left = [*(f"the container {name}" for name in engine.nodes(cluster.name)), *leftovers(cluster, engine)]
    if left:
        lines = [f"cluster {cluster.name} is not gone, because these parts could not be removed:", *left]
        advice = "look for mounts below them (findmnt) and for immutable files (lsattr -R), then repeat the teardown"
        raise Conflict("\n  ".join(lines) + f"\n{advice}", left=left)
    _remove_files(request)
    return network_is_kept


def release_machine() -> None:
    """Remove podman's mount and netavark's rules if nothing uses them. Each call of podman mounts its storage again."""
    for point in podman.idle_mounts(Path("/proc/mounts").read_text(), podman.data_dir()):
        command.run(["umount", point], deadline=podman.REMOVAL_DEADLINE)
    podman.remove_idle_rules()


def remove_if_empty(folder: Path) -> None:
    if folder.is_dir() and not any(folder.iterdir()):
        folder.rmdir()


def _folders(cluster: Cluster) -> list[Path]:
    mounted = (cluster.volumes, *(cluster.state / name for name in ("certs.d", "audit", "webhook")))
    return [folder for folder in mounted if folder.exists()]


def _forgotten_volumes(engine: Engine) -> list[Path]:
    """Return the folders of volumes that podman no longer knows. It forgets a volume before it deletes its files."""
    home = podman.volumes_dir(podman.data_dir())
    # podman also keeps a device file there, for quotas.
    folders = sorted(entry for entry in home.glob("*") if entry.is_dir())
    return [folder for folder in folders if not _is_being_created(folder) and not engine.volume_exists(folder.name)]


def _is_being_created(folder: Path) -> bool:
    """podman creates the empty folder of a new volume before it notes the volume."""
    try:
        is_new = time.time() - folder.stat().st_mtime < _NEW_VOLUME_SECONDS
        return is_new and not any((folder / "_data").iterdir())
    except OSError:
        return False


def _remove_files(request: Request) -> None:
    """The record goes last, so that a repeated removal has work to do until then."""
    state = request.cluster.state
    if request.link:
        request.link.unlink(missing_ok=True)
        remove_if_empty(request.link.parent)
    first_start.forget(state)
    for name in ("cluster.yaml", "create.log", "record.json"):
        (state / name).unlink(missing_ok=True)
    remove_if_empty(state)
