# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Programs, ports, disk and memory that a run needs on this machine."""

from __future__ import annotations

import os
from collections.abc import Mapping
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document import document
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import SCORE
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


@cache
def _names_own_image(score: str) -> bool:
    """Every task of a run derives the view anew, so a text is parsed only once."""
    parsed, _ = document.parse(score, "score.yaml")
    try:
        return any(container["image"] == "." for container in parsed.data["containers"].values()) if parsed else False
    except (AttributeError, KeyError, TypeError):  # a later step names the mistake
        return False


def _is_built(source: Path) -> bool:
    """Look at score.yaml before the run validates it. Without that file, a Containerfile decides."""
    file = source if source.suffix in (".yaml", ".yml") else source / "score.yaml"
    score = document.text_in(file, SCORE)
    if isinstance(score, str):
        return _names_own_image(score)
    return any(map(os.path.isfile, (file.with_name("Containerfile"), file.with_name("Dockerfile"))))


def _has_sources(settings: Settings, run: Run) -> bool:
    """Whether the role image has more to do than to copy ready images."""
    project = Path(settings.slipway_project_dir)
    sources = (str(service.get("source", "")) for service in settings.slipway_services)
    in_full = map(os.path.expanduser, sources)  # Path would raise for an unknown user
    return "image" in run.roles and any(_is_built(project / source) for source in in_full)


def _makes_images(settings: Settings, run: Run) -> bool:
    unneeded = ["image"] if settings.registry_provider == "local" else ["image", "registry"]
    builds_servers = replace(run, roles=[role for role in run.roles if role not in unneeded]).builds
    return builds_servers or _has_sources(settings, run)


def _builds_services(settings: Settings, run: Run) -> bool:
    return _has_sources(settings, run) and not run.builds_elsewhere


def _programs(settings: Settings, run: Run, uid: int) -> dict[str, str]:
    on_containers, builds = run.on_containers(settings), _makes_images(settings, run)
    return {
        "git": "git",
        **(_FOR_CONTAINERS if on_containers else {}),
        **({"mmdebstrap": "mmdebstrap"} if builds or "kind" in run.roles else {}),
        **({"buildah": "buildah"} if _builds_services(settings, run) else {}),
        **(_WITHOUT_ROOT if uid != 0 and builds and not on_containers else {}),
    }


def _builds(settings: Settings, results: Results, run: Run) -> str:
    if run.checks or not _makes_images(settings, run):
        return ""
    if not _builds_services(settings, run):
        return "servers"
    return "changed_services" if "image" in results or "release" in results else "new_services"


def needs(settings: Settings, results: Results, run: Run, environ: Mapping[str, str], uid: int = 0) -> dict[str, Any]:
    """Return the options of ``preflight`` for the machine. Sizes are in GiB."""
    here = run.on_this_machine(settings)
    # Without its state, a cluster that runs would count as a new one that lacks ports and memory.
    embedded = here and settings.runs_cluster and not settings.state_is_forbidden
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
