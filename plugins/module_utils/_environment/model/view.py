# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The environment as playbooks read it: ``slipway.kubeconfig``, ``slipway.namespaces.store`` and so on."""

from __future__ import annotations

import platform
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import table
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import (
    admission,
    certificates,
    charts,
    checks,
    closing,
    dns,
    flagger,
    gateway,
    gitops,
    guests,
    login,
    machine,
    mesh,
    secrets,
    sleep,
    stack,
    state_backend,
    steps,
    velero,
)
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.closing import Command
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import TAKES, Run
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import OWNED


def view(environment: Environment, run: Run, environ: Mapping[str, str], command: Command, cli_prefix: str = "") -> dict[str, Any]:
    """Return plain data for templates. ``run``: the options of ``preflight``. Values from a role's result are empty until the role has run."""
    settings, saves_files = environment.settings, _saves_files(environment)
    return {
        "name": environment.name,
        "providers": settings.providers,
        "on_aws": settings.on_aws,
        **_cluster(environment),
        "store": environment.store,
        "home": state_backend.home(settings),
        **_login(environment),
        "namespaces": environment.namespaces,
        "network": environment.network,
        **_images(environment),
        **_resources(environment),
        **_services(environment),
        **_neighbours(environment, run),
        **_charts(environment),
        **_observability(environment),
        "backups": _backups(environment, run.key or environ.get("SLIPWAY_BACKUP_KEY_FILE", "")),
        "sleep": sleep.view(environment),
        "standby_region": settings.standby_region,
        "saves_files": saves_files,
        "steps": steps.view(environment, run, saves_files),
        "aws": {"region": settings.aws_region, "profile": settings.aws_profile},
        "tags": environment.tags,
        "registry_tags": environment.registry_tags,
        "certificates": environment.certificates,
        "tls": environment.tls,
        "local_name": environment.settings.local_name,
        "rds_name": environment.settings.rds_names[0],
        "rds_names": environment.settings.rds_names,
        "certificate_sources": certificates.sources(environment),
        "owned": {kind: dict(environment.results.owned(kind)) for kind in OWNED},
        "parts": table.lines(("ROLE", "OWNS", "PART"), environment.results.parts()),
        "closing": closing.closing(environment, command, cli_prefix),
        "cli_prefix": cli_prefix,
        "run": _run(environment, run, environ),
    }


def _cluster(environment: Environment) -> dict[str, Any]:
    settings = environment.settings
    return {
        "shares_cluster": settings.shares_cluster,
        "cluster_environment": settings.cluster_environment,
        "runs_cluster": settings.runs_cluster,
        "guest_of": settings.slipway_guest_of,
        "guests": guests.view(environment),
        "cluster": environment.cluster,
        "kubeconfig": environment.kubeconfig,
    }


def _run(environment: Environment, run: Run, environ: Mapping[str, str]) -> dict[str, Any]:
    settings = environment.settings
    mistakes = [*checks.mistakes(settings), *checks.taken(environment), *charts.mistakes(environment), *machine.mistakes(settings, run, platform.machine())]
    mistakes += stack.mistakes(environment)
    mistakes += dns.mistakes(environment, run.roles)
    mistakes += velero.mistakes(environment)
    mistakes += gateway.mistakes(settings)
    mistakes += guests.mistakes(environment)
    mistakes += secrets.mistakes(environment)
    mistakes += [*gitops.mistakes(settings), *gitops.unreadable_login(settings, run.roles, Path.cwd())]
    mistakes += checks.renamed(settings, str(environment.results.of("kind").get("name") or ""))
    return {
        "roles": list(TAKES),
        "selected": run.roles,
        "validates": run.validates(environment),
        "builds": run.builds,
        "uses_cluster": run.uses_cluster,
        "needs_lease": run.needs_lease(settings),
        "asleep": sleep.meeting(run),
        "purpose": state_backend.purpose(run),
        "observes_last": run.observes_last(environment),
        "keeping": run.keeping(environment.results, mesh.leaving(environment)),
        "absent": run.absent(settings, environment.results),
        "versions": run.versions,
        "missing": dict.fromkeys(checks.missing(settings), ""),
        "mistakes": [{"that": False, "otherwise": mistake} for mistake in mistakes],
        "aws": _account(settings) if settings.on_aws else {},
        "machine": machine.needs(settings, environment.results, run, environ),
    }


def _services(environment: Environment) -> dict[str, Any]:
    return {
        "services": environment.services,
        "kept": environment.kept,
        "tagged": environment.tagged,
        "hosts": environment.hosts,
        "route_limits": list(environment.score.get("route_limits") or ()),
        "route_namespaces": environment.route_namespaces,
        "tree": environment.tree,
        "admission": admission.view(environment),
    }


def _neighbours(environment: Environment, run: Run) -> dict[str, Any]:
    return {
        "gateway": gateway.view(environment, run),
        "dns": dns.view(environment, charts.wanted(environment)),
        "flagger": flagger.view(environment),
        "mesh": mesh.view(environment),
        "velero": velero.view(environment),
    }


def _charts(environment: Environment) -> dict[str, Any]:
    return {"charts": charts.wanted(environment), "charts_clients": charts.clients(environment)}


def _login(environment: Environment) -> dict[str, Any]:
    return {
        "login": login.login(environment.settings),
        "login_of_services": login.of_services(environment.settings, environment.score.get("services") or {}),
        "login_secret": login.secret(environment.settings),
    }


def _images(environment: Environment) -> dict[str, Any]:
    return {
        "registry": environment.registry,
        "registry_access": environment.registry_access,
        "repositories": environment.repositories,
        "possible_repositories": environment.possible_repositories,
        "scanned": environment.scanned,
        # Without records, each machine would build its own images from the packages of its day, and restart the servers.
        "pinned_images": {"record_dir": f"{environment.settings.slipway_state_dir}/images"},
        "images_lock": environment.images_lock,
    }


def _resources(environment: Environment) -> dict[str, Any]:
    return {
        "servers": environment.servers,
        "server_results": [f"{kind}_result" for kind in SERVERS],
        "server_namespaces": [environment.namespaces[kind] for kind in SERVERS],
        "server_pods": environment.server_pods,
        "shares_volumes": environment.shares_volumes,
        "providing": environment.providing,
        "bindings": environment.bindings,
        "secret_store": secrets.view(environment),
    }


def _saves_files(environment: Environment) -> bool:
    """Tell whether pods must run restic. Without them, a first run need not build its image."""
    settings = environment.settings.slipway_backups
    parts = [part for role, declared in environment.results.owned("backups") if role != "backup" for part in declared if part.get("kind") != "postgres"]
    wishes = settings.get("claims") if isinstance(settings, Mapping) else None
    parts += [each for each in wishes if isinstance(each, Mapping)] if isinstance(wishes, list | tuple) else []
    return bool(settings) and any(not part.get("dispensable") for part in parts)


def _backups(environment: Environment, key: str) -> dict[str, Any]:
    """Return the option ``backups`` of modules; empty if backups are off."""
    settings = environment.settings
    if not settings.slipway_backups:
        return {}
    return {
        "settings": settings.slipway_backups,
        "environment": environment.name,
        "project_dir": settings.slipway_project_dir,
        "state_dir": settings.slipway_state_dir,
        "state_namespace": settings.slipway_state_namespace,
        "kubeconfig": environment.kubeconfig,
        "embedded": settings.embedded_name if settings.cluster_provider == "kind" else "",
        "eks": settings.eks_name if settings.cluster_provider == "eks" else "",
        "aws": {"region": settings.aws_region, "profile": settings.aws_profile, "account": settings.aws_account_id},
        "secrets": secrets.view(environment),
        "key": key,
        "image": environment.results.of("backup").get("image", ""),
        "velero_namespace": velero.namespace(settings),
    }


def _observability(environment: Environment) -> dict[str, Any]:
    return {
        "observability_host": environment.observability_host,
        "observability_profile": environment.settings.profile,
        "observability_provider": environment.settings.observer,
        "observability_cluster": environment.observability_cluster,
        "observed": environment.observed,
        "watched": environment.watched,
        "stack": stack.view(environment, secrets.view(environment)["waiting_dir"]),
        "scrapers": stack.scrapers(environment),
        "otlp_url": environment.otlp_url,
        "otlp": environment.otlp,
    }


def _account(settings: Settings) -> dict[str, str]:
    """Return the account, region and cluster of the inventory. The kubeconfig of an earlier run shows whether it is still the same cluster."""
    return {
        "region": settings.aws_region,
        "profile": settings.aws_profile,
        "account_id": settings.aws_account_id,
        "cluster": settings.eks_name if settings.cluster_provider == "eks" else "",
        "kubeconfig": f"{settings.slipway_state_dir}/kubeconfig",
    }
