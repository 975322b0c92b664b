# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find an embedded cluster that another checkout on this machine made."""

from __future__ import annotations

import os
import shutil
import socket
from dataclasses import dataclass, field
from pathlib import Path

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KUBECONFIG
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman as _podman
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import kubeconfig
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine


@dataclass(frozen=True)
class Standing:
    """``folder``: the cluster's own data; None if that was deleted, or the cluster was never completed."""

    kubeconfig: str = field(repr=False)
    folder: Path | None


def find(name: str, api_port: int) -> Standing | None:
    """Return the cluster if it runs, and this user may ask podman."""
    podman, node = shutil.which("podman"), f"{name}-control-plane"
    if podman is None or os.geteuid() != 0 or not _listens(api_port):  # podman leaves a mount behind, so it is only asked for a reason
        return None
    engine = Engine(podman, _podman.environment(build_cache.cache_dir()))
    if engine.nodes(name).get(node) != "running":
        return None
    admin = engine.shell(node, "reading the kubeconfig", "cat /etc/kubernetes/admin.conf", private=True)
    config = kubeconfig.checked(_yaml.read_one(admin, "/etc/kubernetes/admin.conf", KUBECONFIG), "/etc/kubernetes/admin.conf")
    config["clusters"][0]["cluster"]["server"] = f"https://127.0.0.1:{api_port}"
    folders = (source.parent for source in engine.mounted(node) if (source.parent / "record.json").exists())
    return Standing(yaml.safe_dump(config, sort_keys=False), next(folders, None))


def _listens(port: int) -> bool:
    with socket.socket() as probe:
        probe.settimeout(1)
        return probe.connect_ex(("127.0.0.1", port)) == 0
