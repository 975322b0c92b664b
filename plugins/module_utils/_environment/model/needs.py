# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results that each role needs, and what follows for a run of some roles."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.guest import BORROWED
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results

TAKES: Mapping[str, tuple[str, ...]] = {
    "registry": (),
    "image": ("registry",),
    "kind": (),
    "eks": (),
    "ingress": ("cluster", "registry"),
    "postgres": ("cluster", "registry"),
    **dict.fromkeys(SERVERS, ("cluster", "registry")),
    "secrets": ("cluster", "postgres"),
    "observability": ("cluster", "registry", "ingress"),
    "charts": ("cluster",),
    "release": ("cluster", "registry", "image", "postgres", "secrets", "ingress"),
    "backup": ("cluster", "registry"),
}
"""The roles of site.yml, with the roles whose results each needs. ``cluster`` stands for the role of the cluster's provider.

Nothing needs the roles of ``SERVERS``, because each runs only if a service asks for its type.
"""

_BUILDING = {"registry", "image", "ingress", "postgres", "observability", *SERVERS}


@dataclass(frozen=True)
class Run:
    """The work of a playbook, as it describes it to the first check. The lookup first_check explains each field."""

    roles: Sequence[str] = ()
    later_roles: Sequence[str] = ()
    further_roles: Sequence[str] = ()
    needs: Sequence[str] = ()
    prerequisites: Sequence[str] = ()
    versions: Sequence[str] = ()
    names_unused: bool = False
    refuses_questions: bool = False
    on_nodes: bool = False
    mounts_backups: bool = False
    may_take_over: bool = False
    offline: bool = False
    checks: bool = False
    builds_elsewhere: bool = False

    def validates(self, environment: Environment) -> list[str]:
        """Return the roles whose inputs ``preflight`` validates. The others that a run reaches validate their own."""
        settings = environment.settings
        used = {
            **dict.fromkeys(("image", "ingress", "postgres", "secrets", "release"), True),
            "registry": not settings.slipway_guest_of,
            "kind": settings.runs_cluster,
            "observability": settings.profile != "off",
            "backup": bool(settings.slipway_backups),
        }
        return [role for role in (*self.roles, *self.further_roles) if used.get(role)]

    @property
    def builds(self) -> bool:
        """Whether the run builds images, for the services or for a server of a role."""
        return bool(_BUILDING & set(self.roles))

    def on_this_machine(self, settings: Settings) -> bool:
        """Whether the run builds images, or works on containers. Only that needs Linux and the machine's lock."""
        # A check builds nothing.
        builds = not self.checks and bool(_BUILDING.intersection(self.roles) - {"registry"})
        return builds or self.on_containers(settings)

    def on_containers(self, settings: Settings) -> bool:
        """Whether the run works on the containers of an embedded cluster or registry. Only that needs root."""
        is_embedded = settings.registry_provider == "local" or settings.cluster_provider == "kind"
        mounts = self.mounts_backups and "backup" in self.roles and bool(settings.slipway_backups)
        on_nodes = settings.runs_cluster and ("kind" in self.roles or self.on_nodes)
        builds_for_them = is_embedded and self.builds
        mounts_into_nodes = settings.cluster_provider == "kind" and mounts
        return builds_for_them or on_nodes or mounts_into_nodes

    @property
    def uses_cluster(self) -> bool:
        """Whether the run works inside the cluster."""
        return "cluster_result" in self.needs or any("cluster" in TAKES[role] for role in self.roles)

    def absent(self, settings: Settings, results: Results) -> list[str]:
        """Return the needed results that neither an earlier run stored nor this run creates."""
        if settings.state_is_forbidden:
            return []
        taken = [*self.needs, *(f"{role}_result" for asked in self.roles for role in TAKES[asked])]
        made = {f"{role}_result" for role in self.roles} | {"existing_result"}
        made -= set(BORROWED if settings.slipway_guest_of else ())
        made |= {"image_result"} if "release" in results else set()  # the images of an environment that builds none were promoted
        names = {name.replace("cluster_result", f"{settings.cluster_provider}_result") for name in taken}
        return sorted(name for name in names - made if name.removesuffix("_result") not in results)
