# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Programs, ports, disk and memory that a run needs on this machine."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._environment.model import installed
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import Run
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import declaration as charts
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results

_FOR_CONTAINERS = {"iptables": "iptables", "podman": "podman", "runc": "runc"}
FOR_A_CLUSTER = {**_FOR_CONTAINERS, "mmdebstrap": "mmdebstrap"}
_WITHOUT_ROOT = {"buildah": "buildah", "newuidmap": "uidmap"}
PROGRAMS = {**FOR_A_CLUSTER, **_WITHOUT_ROOT, "git": "git"}
"""Programs that build images and run the embedded cluster, each with its Debian package."""

_PORTS = ("registry_port", "registry_pull_port", "kind_api_port", "ingress_http_port", "ingress_https_port")
_FILES = {
    ("cluster_provider", "existing"): ("cluster_kubeconfig",),
    ("registry_provider", "existing"): ("registry_auth_file", "registry_pull_secret_file", "registry_ca_file"),
}


def _files(settings: Settings) -> dict[str, Any]:
    used = [names for (kind, provider), names in _FILES.items() if getattr(settings, kind) == provider]
    files = {name: getattr(settings, name) for names in used for name in names}
    return files | ({"ingress_gateway.ca_file": settings.gateway_ca_file} if settings.gateway_ca_file else {})


def _builds_services(run: Run) -> bool:
    return "image" in run.roles and not run.switches.builds_elsewhere


def _programs(settings: Settings, run: Run, uid: int) -> dict[str, str]:
    on_containers = run.on_containers(settings)
    return {
        "git": "git",
        **(_FOR_CONTAINERS if on_containers else {}),
        **({"mmdebstrap": "mmdebstrap"} if run.builds or "kind" in run.roles else {}),
        **({"buildah": "buildah"} if _builds_services(run) else {}),
        **(_WITHOUT_ROOT if uid != 0 and not on_containers else {}),
    }


def _builds(settings: Settings, results: Results, run: Run) -> str:
    if run.checks or not run.builds:
        return ""
    project = Path(settings.slipway_project_dir)
    folders = [project / str(service.get("source", "")) for service in settings.slipway_services]
    files = [folder / name for folder in folders for name in ("Containerfile", "Dockerfile")]
    if not (_builds_services(run) and any(map(os.path.isfile, files))):
        return "servers"
    return "changed_services" if "image" in results or "release" in results else "new_services"


def needs(settings: Settings, results: Results, run: Run, environ: Mapping[str, str], uid: int = 0) -> dict[str, Any]:
    """Return the options of ``preflight`` for the machine. Sizes are in GiB."""
    here = run.on_this_machine(settings)
    # Without its state, a cluster that runs would count as a new one that lacks ports and memory.
    embedded = here and settings.runs_cluster and not run.lacks_state(settings)
    home = Path(environ.get("HOME") or "/")
    caches, data = (Path(environ.get(name) or home / below) for name, below in (("XDG_CACHE_HOME", ".cache"), ("XDG_DATA_HOME", ".local/share")))
    locks = "/run/slipway" if uid == 0 else caches / "slipway/locks/environments"
    return {
        "root": run.on_containers(settings),
        "builds": _builds(settings, results, run) if here else "",
        "lock": f"{locks}/{settings.local_name}.lock" if here else None,
        "programs": _programs(settings, run, uid) if here else {},
        "packages": installed.needed(settings, run),
        "ports": {getattr(settings, name): name for name in _PORTS if name not in settings.unset} if embedded else {},
        "own_processes": f"slipway-{settings.local_name}-",
        "disk": {str(caches): 6, str(data): 4} if embedded else {},
        "memory": 4 if embedded and "kind" not in results else 0,
        "nodes": ("existing" if "kind" in results else "new") if embedded and "kind" in run.roles else "",
        "files": _files(settings) | charts.files(settings),
    }
