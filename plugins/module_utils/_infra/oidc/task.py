# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the module ``cluster_access``."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.apply import Result as Applied
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.apply import apply, apply_to_nothing
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import flatten
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.plan import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc import kubeconfig, permissions
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc.provider import Provider, read

_AS_ADMINS = "a developer of kube-system can read the CA's key: remove that namespace, or write role: admin"


@dataclass(frozen=True)
class Result:
    """``login_kubeconfig``: path of people's kubeconfig, "" without a provider. ``objects``: those of the cluster, as in ``k8s_apply``."""

    login_kubeconfig: str
    objects: list[dict[str, str]]
    written: bool
    diff: list[dict[str, str]] = field(default_factory=list)

    @property
    def changed(self) -> bool:
        return self.written or any(entry["action"] not in ("unchanged", "kept") for entry in self.objects)


def cluster_access(params: Mapping[str, Any], check_mode: bool, progress: Progress) -> Result:
    """Give groups their permissions, take them from all others, and write the kubeconfig for people."""
    provider = read(params["login"]) if params["login"] else None
    people = permissions.groups(params["access"], params["prefix"])
    if "kube-system" in permissions.developed(people, params["namespaces"]):
        raise InvalidInput(_AS_ADMINS)
    path = Path(params["kubeconfig"]).absolute()
    applied = _permit(path, people, tuple(params["namespaces"]), check_mode, progress)
    written = _write(path, provider, check_mode)
    return Result(
        login_kubeconfig=str(kubeconfig.path_of(path)) if provider else "",
        objects=[entry for each in applied for entry in each.objects],
        written=written,
        diff=[entry for each in applied for entry in each.diff],
    )


def _permit(path: Path, people: tuple[permissions.Group, ...], namespaces: tuple[str, ...], check: bool, progress: Progress) -> list[Applied]:
    """Apply the roles and bindings. A namespace may belong to services that are not released yet, so it is created, but never removed."""
    run: Callable[[Request], Applied]
    if check and not path.exists():
        run = apply_to_nothing
    else:
        client = Client.open(path)

        def run(request: Request) -> Applied:
            return apply(client, request, progress)

    developed = permissions.developed(people, namespaces)
    published = map(permissions.published, developed)
    spaces = [Request("developers", namespace, (), check=check) for namespace in (*developed, *published)]
    manifests = tuple(flatten(permissions.objects(people, namespaces)))
    return [run(request) for request in (*spaces, Request("access", "kube-system", manifests, check=check))]


def _write(path: Path, provider: Provider | None, check: bool) -> bool:
    """Write or remove people's kubeconfig. Return whether it changed."""
    target = kubeconfig.path_of(path)
    if provider is None:
        existed = target.exists()
        if not check:
            target.unlink(missing_ok=True)
        return existed
    if check and not path.exists():
        return True
    text = kubeconfig.content(path, provider)
    if check:
        return not target.exists() or target.read_text() != text
    return files.write_if_different(target, text, 0o644)
