# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognise an embedded cluster that has not come back from a restart, and name the run that mends it."""

from __future__ import annotations

import os
import shutil
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman as _podman
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import backup_mount
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine


def look(environment: Mapping[str, Any], host: str, backup_folder: str, started: Started) -> str:
    """Return the advice; empty if a restart explains nothing, or this user can't see the nodes.

    ``host``: the environment that runs a guest's cluster. ``backup_folder``: the backup storage, if it is a folder.
    """
    cluster, podman = environment["results"].get("kind_result", {}), shutil.which("podman")
    if not cluster.get("nodes") or podman is None or os.geteuid() != 0:
        return ""
    try:
        engine = Engine(podman, _podman.environment(build_cache.cache_dir()))
        running = engine.processes(cluster["name"])
        stopped = sorted(engine.nodes(cluster["name"]).keys() - running.keys())
        used = environment["results"].get("backup_result", {}).get("location")  # it may be in another checkout
        needs_mount = backup_folder and not stopped
        unmounted = backup_mount.unmounted(running, Path(used or backup_folder)) if needs_mount else []
    except (SlipwayError, OSError) as error:
        return f"whether the nodes of the cluster run is unknown: {error}"
    return advice(stopped, unmounted, host, started)


def advice(stopped: Sequence[str], unmounted: Sequence[str], host: str, started: Started) -> str:
    """Only the host starts nodes, and each environment mounts its own backup store."""
    if stopped:
        first = f"{started.of(host).command('site')} && " if host else ""
        return f"these nodes are stopped: {', '.join(stopped)}. To start them, run: {first}{started.command('site')}"
    if unmounted:
        return f"PostgreSQL and backups wait for the backup store, which these nodes lack: {', '.join(unmounted)}. To mount it, run: {started.command('site')}"
    return ""
