# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The environment as playbooks read it: ``slipway.kubeconfig``, ``slipway.namespaces.store`` and so on."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import documented, table
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import architecture, checks, closing, conditions, guests, state_backend
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.closing import Command
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.command_line import CommandLine
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import FEATURES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.mesh import declaration as mesh
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import OWNED


def view(
    environment: Environment,
    command_line: CommandLine,
    environ: Mapping[str, str],
    command: Command,
    cli_prefix: str = "",
) -> dict[str, Any]:
    """Return plain data for templates. Values from a role's result are empty until the role has run."""
    settings = environment.settings
    backup_key = command_line.backup_key or environ.get("SLIPWAY_BACKUP_KEY_FILE", "")
    return {
        **_of_features(environment, backup_key),
        "guests": guests.view(environment),
        **_names(environment),
        "providers": settings.providers,
        "on_aws": settings.on_aws,
        **_cluster(environment),
        "store": environment.store,
        "state_backend": state_backend.option(settings, environment.own_kubeconfig),
        "network": environment.network,
        "tools": environment.tools,
        "reserved": environment.reserved,
        **_images(environment),
        **_resources(environment),
        **_services(environment),
        **_observability(environment),
        "telemetry": environment.results.of("observability").get("otlp", {}),
        "standby_region": settings.standby_region,
        "conditions": conditions.view(environment),
        "aws": {"region": settings.aws_region, "profile": settings.aws_profile},
        "certificates": environment.certificates,
        "tls": environment.tls,
        "owned": {kind: dict(environment.results.owned(kind)) for kind in OWNED},
        "parts": table.lines(("ROLE", "OWNS", "PART"), environment.results.parts()),
        "closing": closing.closing(environment, command, cli_prefix),
        "cli_prefix": cli_prefix,
        "missing": checks.without_value(settings),
        "state_is_forbidden": settings.state_is_forbidden,
        **_options(environment, command_line),
    }


def _of_features(environment: Environment, backup_key: str) -> dict[str, Any]:
    """The core's roles take ``backups``, so that also exists without its add-on: empty, as if backups were off."""
    values = {key: derive(environment) for feature in FEATURES for key, derive in feature.view.items()}
    backups = values.get("backups")
    return values | {"backups": {**backups, "key": backup_key} if backups else {}}


def _names(environment: Environment) -> dict[str, Any]:
    settings = environment.settings
    return {
        "name": environment.name,
        "namespaces": environment.namespaces,
        "tags": environment.tags,
        "registry_tags": environment.registry_tags,
        "local_name": settings.local_name,
        "rds_name": settings.rds_names[0],
        "rds_names": settings.rds_names,
    }


def _cluster(environment: Environment) -> dict[str, Any]:
    settings = environment.settings
    return {
        "shares_cluster": settings.shares_cluster,
        "cluster_environment": settings.cluster_environment,
        "runs_cluster": settings.runs_cluster,
        "guest_of": settings.slipway_guest_of,
        "cluster": environment.cluster,
        "kubeconfig": environment.kubeconfig,
        "state_dir": settings.slipway_state_dir,
        "vpc_cidrs": environment.vpc_cidrs,
        "estimated_cluster": _estimated_cluster(settings),
    }


def _estimated_cluster(settings: Settings) -> dict[str, Any]:
    """Return the keys of ``aws_estimate.cluster`` that depend on who owns the cluster and its network."""
    if settings.cluster_provider != "eks":
        return {}
    own_nat = settings.own["eks_nat"] or documented.role_default("eks", "eks_nat")
    nat = "none" if settings.own["eks_vpc"] else own_nat
    return {"nat": nat, "shared_as": settings.cluster_environment if settings.shares_cluster else ""}


def _options(environment: Environment, command_line: CommandLine) -> dict[str, Any]:
    """``keeping``: the selected roles that keep something, or keep their pods in the mesh, only for a release."""
    roles, in_mesh = command_line.roles, mesh.leaving(environment)
    return {
        "roles": roles,
        "keeping": [role for role in roles if environment.results.of(role).get("kept") or role in in_mesh],
        "refresh": list(command_line.refresh),
        "migrate_again": list(command_line.migrate_again),
    }


def _services(environment: Environment) -> dict[str, Any]:
    return {
        "services": environment.services,
        "kept": environment.kept,
        "origins": environment.origins,
        "builds": environment.builds,
        "checkout": environment.checkout,
        "tagged": environment.tagged,
        "hosts": environment.hosts,
        "domain": environment.settings.slipway_domain or environment.score.get("domain", ""),
        "domain_from": environment.kubeconfig if environment.settings.asks_router else None,
        "route_limits": list(environment.score.get("route_limits") or ()),
        "route_namespaces": environment.route_namespaces,
        "gitops": environment.gitops,
    }


def _target(environment: Environment) -> dict[str, str]:
    return {"architecture": architecture.foreign(environment)}


def _images(environment: Environment) -> dict[str, Any]:
    return {
        "registry": environment.registry,
        "registry_access": environment.registry_access,
        "node_registries": environment.node_registries,
        "repositories": environment.repositories,
        "possible_repositories": environment.possible_repositories,
        "scanned": environment.scanned,
        # Without records, each machine would build its own images from the packages of its day, and restart the servers.
        "pinned_images": {"record_dir": f"{environment.settings.slipway_state_dir}/images", **_target(environment)},
        "target": _target(environment),
        "images_lock": environment.images_lock,
    }


def _resources(environment: Environment) -> dict[str, Any]:
    return {
        "psql": environment.results.of("postgres").get("psql", {}),
        "servers": environment.servers,
        "server_results": [f"{kind}_result" for kind in SERVERS],
        "server_namespaces": [environment.namespaces[kind] for kind in SERVERS],
        "server_pods": environment.server_pods,
        "shares_volumes": environment.shares_volumes,
        "providing": environment.providing,
        "bindings": environment.bindings,
    }


def _observability(environment: Environment) -> dict[str, Any]:
    return {
        "observability_host": environment.observability_host,
        "observability_profile": environment.settings.profile,
        "observability_provider": environment.settings.observer,
        "observability_cluster": environment.observability_cluster,
        "observed": environment.observed,
        "watched": environment.watched,
        "otlp_url": environment.otlp_url,
    }
