# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Programs, ports, disk and memory that a run needs on this machine."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._environment.model import installed
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import Run
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import declaration as charts
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results

PROGRAMS = {"buildah": "buildah", "git": "git", "iptables": "iptables", "mmdebstrap": "mmdebstrap", "podman": "podman", "runc": "runc"}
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


def needs(settings: Settings, results: Results, run: Run, environ: Mapping[str, str]) -> dict[str, Any]:
    """Return the options of ``preflight`` for the machine. Sizes are in GiB."""
    here = run.on_this_machine(settings)
    # Without its state, a cluster that runs would count as a new one that lacks ports and memory.
    embedded = here and settings.runs_cluster and not run.lacks_state(settings)
    home = Path(environ.get("HOME") or "/")
    caches, data = (Path(environ.get(name) or home / below) for name, below in (("XDG_CACHE_HOME", ".cache"), ("XDG_DATA_HOME", ".local/share")))
    return {
        "root": here,
        "lock": f"/run/slipway/{settings.local_name}.lock" if here else None,
        "programs": PROGRAMS if here else {},
        "packages": installed.needed(settings, run),
        "ports": {getattr(settings, name): name for name in _PORTS if name not in settings.unset} if embedded else {},
        "disk": {str(caches): 6, str(data): 4} if embedded else {},
        "memory": 4 if embedded and "kind" not in results else 0,
        "nodes": ("existing" if "kind" in results else "new") if embedded and "kind" in run.roles else "",
        "files": _files(settings) | charts.files(settings),
    }


def mistakes(settings: Settings, run: Run, architecture: str) -> Iterator[str]:
    """Yield a message if nodes can't run the images that this machine builds. ``architecture``: the kernel's name for it, such as x86_64.

    Images have the architecture of the machine. The pool general-purpose of EKS Auto Mode has only amd64: EKS user guide, "Built-in NodePool Reference".
    """
    if run.builds and settings.cluster_provider == "eks" and settings.eks_nodes == "auto" and architecture != "x86_64":
        yield (
            f"this machine is {architecture}, so its images would not start on the amd64 nodes of EKS Auto Mode: build on an amd64 machine, "
            "or set eks_nodes to managed, with node groups of this architecture in eks_nodegroups"
        )
