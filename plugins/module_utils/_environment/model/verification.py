# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of a verification, and the statements that follow from its verdicts. Pure functions."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from pathlib import PurePath
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import declaration as answers
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._infra.mesh import declaration as mesh

Result = Mapping[str, Any]


def options(
    environment: Environment,
    checks: Mapping[str, Collection[str]],
    upstream_answers: Mapping[str, Sequence[Result]] | None = None,
) -> dict[str, Any]:
    """Return the options of the module ``evidence``, with those of each service's checks that apply to it."""
    settings, gateway = environment.settings, environment.results.of("ingress")
    services = [_service(environment, name, asked) for name, asked in checks.items()]
    for service in services:
        if upstream := (upstream_answers or {}).get(service["service"]):
            service["upstream_answers"] = upstream
    return {
        "kubeconfig": environment.kubeconfig,
        "namespace": settings.slipway_namespace,
        "store_namespace": environment.namespaces["store"],
        "services": services,
        "follow_links": answers.follows_links(environment),
        "https_port": gateway.get("https_port") or 0,
        "ca_file": gateway.get("ca_file") or "",
        "tools": environment.tools,
        "observability": environment.results.of("observability"),
        "aws_profile": settings.aws_profile,
        "path": f"{settings.slipway_state_dir}/evidence",
    }


def _service(environment: Environment, name: str, checks: Collection[str]) -> dict[str, Any]:
    described = environment.score.get("services", {}).get(name, {})
    commands = described.get("verify") or {}
    monitoring = environment.results.of("observability")
    applies = {
        "jobs": bool(described.get("cron")),
        "secrets": any(binding["service"] == name for binding in environment.bindings),
        "observability": bool(monitoring.get("url") or monitoring.keys() & {"stack", "cloudwatch"}),
        "mesh": bool(mesh.view(environment)["strict"]),
    }
    return {
        "service": name,
        "checks": [check for check in checks if applies.get(check, True)],
        "break_command": commands.get("breakReadiness", []),
        "restore_command": commands.get("restoreReadiness", []),
        "calls": described.get("dependencies", []),
        "guarded": described.get("login") is not None,
    }


def verified(environment: Environment, verdict: Result, image: str) -> list[dict[str, Any]]:
    """Return the statement for an entry of the result ``verdicts``; none if that is unknown."""
    if verdict["verdict"] == Verdict.UNKNOWN:
        return []
    folder = PurePath(environment.settings.slipway_state_dir).name
    has_passed = verdict["verdict"] == Verdict.GOOD
    fields = {"environment": environment.name, "passed": has_passed, "evidence": f"{folder}/evidence"}
    optional = {
        "examined": list(verdict["coverage"]["examined"]),
        "unexamined": list(verdict["coverage"]["unexamined"]),
        "requests": [Request.from_json(request).to_json() for request in verdict["requests"]],
        "ca": verdict["ca"],
        "answers": list(verdict.get("answers") or ()),
        "schema": verdict.get("schema"),
    }
    fields |= {name: value for name, value in optional.items() if value}
    return [{"type": "verified", "images": [image], "fields": fields}]


def deployed(environment: Environment, images: Sequence[str]) -> dict[str, Any]:
    revision = str(environment.results.of("release").get("revision"))
    fields = {"environment": environment.name, "release": revision}
    return {"type": "deployed", "images": list(images), "fields": fields}


def attestations(environment: Environment, verdicts: Sequence[Result]) -> list[dict[str, Any]]:
    """Return those of ``verify.yml``. An image that runs from elsewhere, by digest, can't get one here."""
    registry = environment.results.of("registry").get("host", "")
    own = [verdict for verdict in verdicts if verdict["image"].startswith(f"{registry}/")]
    said = [statement for verdict in own for statement in verified(environment, verdict, verdict["image"])]
    # In a cluster that pulls its state, no release has said so.
    return [*said, *(deployed(environment, [verdict["image"]]) for verdict in own if environment.gitops)]
