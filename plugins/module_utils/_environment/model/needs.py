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
    """The work of a playbook, as it describes it to the first check (the step ``preflight``).

    ``roles``: the roles of site.yml that run.
    ``later_roles``: roles that run only after the gates of a promotion.
    ``further_roles``: roles that run on an existing environment; only their inputs are validated.
    ``needs``: results of earlier runs, such as ``cluster_result``, besides those that ``roles`` need.
    ``prerequisites``: groups of settings that name something which must exist already (prerequisites.py).
    ``versions``: further variables that hold a version, which YAML must not have read as a number.
    ``names_unused``: warn of prerequisites that only a later run uses.
    ``refuses_questions``: open questions in a score.yaml stop the run, if the environment has a policy.
    ``on_nodes``: the run works on the containers of an embedded cluster, even without the role kind.
    ``mounts_backups``: the role backup mounts its storage into the nodes of an embedded cluster.
    ``may_take_over``: the run may take the Lease from another run.
    ``offline``: the run must do without the AWS account.
    ``checks``: the run is in check mode.
    ``builds_elsewhere``: another job builds the services' images (``image_order_dir`` or ``image_built_dir``).
    """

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
        """Return the needed results, such as ``registry_result``, that are neither stored nor created by this run."""
        if settings.state_is_forbidden:
            return []  # this user can't read the stored results, so nothing is known to be missing
        needed = [*self.needs, *(f"{role}_result" for asked in self.roles for role in TAKES[asked])]
        # An existing cluster has no role, so its result is never missing.
        created = {f"{role}_result" for role in self.roles} | {"existing_result"}
        # A guest shares the cluster and registry of another environment. Only that host creates their results.
        created -= set(BORROWED if settings.slipway_guest_of else ())
        # An environment may have a release without a build: its images were promoted.
        created |= {"image_result"} if "release" in results else set()
        names = {name.replace("cluster_result", f"{settings.cluster_provider}_result") for name in needed}
        return sorted(name for name in names - created if name.removesuffix("_result") not in results)
