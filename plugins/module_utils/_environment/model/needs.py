# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of the roles, the results that each needs, and those that are missing for a run."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_on
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings, Value
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.stages import Stage, stage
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

_OTHERS = {"provision": {"registry", "image", "release"}, "promote": {"image", "release"}, "deploy": set(TAKES) - {"release", "backup"}}
"""The roles that a run does not have if it begins with this stage. ``site.yml`` begins with ``build``."""

_BUILDING = {"registry", "image", "ingress", "postgres", "observability", *SERVERS}
_MARKS = ("allowed", "deploys")
_OF_A_PROMOTION = ("cluster_result", "registry_result", "postgres_result", "secrets_result", "ingress_result")


@dataclass(frozen=True)
class Switches:
    """The options of the command line and the marks of playbooks that change the course of a run."""

    rollback: bool = False
    take_over: bool = False
    checkout: bool = False
    provision: bool = False
    plan: bool = False  # a saved plan is named
    allowed: bool = False  # the gates have allowed a promotion that provisions
    deploys: bool = False  # the stage deploy follows in this run
    failover: bool = False
    builds_elsewhere: bool = False  # another job of a pipeline runs the steps of the services' builds
    offline: bool = False
    migrate_again: Sequence[str] = ()
    refresh: Sequence[str] = ()

    @classmethod
    def read(cls, value: Value, is_set: Callable[[str], bool]) -> Switches:
        options = {name: is_on(value(name)) for name in ("rollback", "take_over", "checkout", "provision")}
        marks = {name: is_set(f"__slipway_{name}") for name in _MARKS}
        return cls(
            **options,
            **marks,
            plan=is_set("plan"),
            builds_elsewhere=bool(value("image_order_dir") or value("image_built_dir")),
            failover=is_set("__failover"),
            offline=is_on(value("slipway_offline")),
            migrate_again=_names(value("migrate_again")),
            refresh=_names(value("refresh")),
        )

    @property
    def promotion_needs(self) -> Sequence[str] | None:
        """Provisioning needs what site.yml needs, but only once the gates allow it: any machine can make the plan."""
        if not self.provision:
            return _OF_A_PROMOTION
        return None if self.allowed else ()


def _names(value: object) -> tuple[str, ...]:
    """Read a list, or names between commas."""
    items = value if isinstance(value, list | tuple) else [value or ""]
    names = (name.strip() for item in items for name in str(item).split(","))
    return tuple(filter(None, names))


@dataclass(frozen=True)
class Run:
    """A run of ansible-playbook. ``needs``: results that a playbook other than site.yml needs; None for site.yml, where the needs of its roles apply.

    ``versions``: versions and tags from the inventory and the command line. ``stage``: the first one of the run.
    ``key``: the file with a person's key for the backups.
    ``reads``: it changes nothing. ``checks``: it has ``--check``. ``resumes``: a schedule has started it, to go on with a promotion.
    """

    tags: Sequence[str] = ("all",)
    skipped: Sequence[str] = ()
    needs: Sequence[str] | None = None
    versions: Mapping[str, Any] = field(default_factory=dict)
    stage: str = "build"
    key: str = ""
    reads: bool = False
    checks: bool = False
    resumes: bool = False
    switches: Switches = Switches()

    @property
    def promotes(self) -> bool:
        return self.stage == "promote"

    @property
    def rolls_back(self) -> bool:
        return self.stage == "rollback" or self.switches.rollback

    @property
    def row(self) -> Stage:
        return stage(self.stage)

    @property
    def roles(self) -> list[str]:
        """The roles of site.yml in this run."""
        if self.needs is not None:
            return []
        others = _OTHERS.get(self.stage, ())
        return [role for role in TAKES if self._selects(role) and role not in others]

    def _selects(self, role: str) -> bool:
        """Tell whether Ansible runs a task whose only tag is the role's name. A test compares this with Ansible."""
        matching = {role, "all", "tagged"}
        return not matching.isdisjoint(self.tags) and matching.isdisjoint(self.skipped)

    @property
    def tagged(self) -> list[str]:
        """The roles that the tags select, in whichever playbook and stage."""
        return replace(self, needs=None, stage="build").roles

    def validates(self, environment: Environment) -> list[str]:
        """Return the roles whose inputs ``preflight`` validates: those that this run may reach. The others that it reaches validate their own."""
        settings = environment.settings
        used = {
            **dict.fromkeys(("image", "ingress", "postgres", "secrets", "release"), True),
            "registry": not settings.slipway_guest_of,
            "kind": settings.runs_cluster,
            "observability": settings.profile != "off",
            "backup": bool(settings.slipway_backups),
        }
        return [role for role in (*self.roles, *self.row.roles) if used.get(role)]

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
        mounts = "backup" in self.roles and bool(settings.slipway_backups) and self.stage != "deploy"
        on_nodes = settings.runs_cluster and ("kind" in self.roles or self.row.on_nodes)
        builds_for_them = is_embedded and self.builds
        mounts_into_nodes = settings.cluster_provider == "kind" and mounts
        return builds_for_them or on_nodes or mounts_into_nodes

    def lacks_state(self, settings: Settings) -> bool:
        """Whether this is a run of site.yml by a user who may not read the state, as after a run of root."""
        of_site = self.stage in ("build", "provision", "deploy")
        return of_site and files.is_forbidden(Path(settings.slipway_state_dir))

    @property
    def uses_cluster(self) -> bool:
        """Whether the run works inside the cluster."""
        return "cluster_result" in (self.needs or ()) or any("cluster" in TAKES[role] for role in self.roles)

    def needs_lease(self, settings: Settings) -> bool:
        """Whether the stage can't begin without the Lease. Earlier stages may create or repair the cluster, and one that pulls may be out of reach."""
        pulled = settings.slipway_tree.get("path") and self.row.writes_tree
        return self.uses_cluster and not self.row.makes_cluster and not pulled

    def must_save(self, environment: Environment) -> bool:
        """Whether the run fails if it can't save the state. A cluster that pulls its state may be out of reach."""
        return self.row.unsaved == "fails" or (self.row.unsaved == "fails unless pulled" and not environment.tree)

    def keeping(self, results: Results, in_mesh: Sequence[str] = ()) -> list[str]:
        """Return the roles, among those that the tags select, that keep something only for a release. ``in_mesh``: those that keep their pods there."""
        return [role for role in self.tagged if results.of(role).get("kept") or role in in_mesh]

    def absent(self, settings: Settings, results: Results) -> list[str]:
        """Return the needed results that neither an earlier run stored nor this run creates."""
        if self.lacks_state(settings):
            return []
        taken = [f"{role}_result" for asked in self.roles for role in TAKES[asked]] if self.needs is None else self.needs
        made = {f"{role}_result" for role in self.roles} | {"existing_result"}
        made -= set(BORROWED if settings.slipway_guest_of else ())
        made |= {"image_result"} if "release" in results else set()  # the images of an environment that builds none were promoted
        names = {name.replace("cluster_result", f"{settings.cluster_provider}_result") for name in taken}
        return sorted(name for name in names - made if name.removesuffix("_result") not in results)
