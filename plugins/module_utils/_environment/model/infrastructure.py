# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings that provisioning applies, by role. Plans show their change, so they contain no secret and no path of a machine."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterator, Mapping
from functools import cache
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, read_text
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import declaration as patches
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import TAKES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Value
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing import declaration as existing
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import declaration as charts

ROLES = tuple(role for role in TAKES if role not in ("image", "release"))
COMMON = "environment"
"""The part with the settings that concern several roles."""

_VARIABLES = {
    COMMON: (
        *("slipway_namespace", "slipway_domain", "slipway_login", "slipway_mesh", "slipway_mesh_mode", "cluster_provider"),
        *("aws_account_id", "aws_region", "aws_tags", "aws_network", "aws_cluster_environment", "aws_registry_environment"),
        "aws_permissions_boundary",
    ),
    "secrets": ("slipway_secrets",),
    "charts": ("slipway_charts",),
    "backup": ("slipway_backups",),
    "observability": ("observability_more_namespaces",),
}
_PLACE = re.compile(r"\w+_(file|dir|path)")
_FILE = re.compile(r"(\w+_)?file")
_WORD = re.compile(r"[\w-]+")


def settings(environment: Environment, shown: Value, roles: Path) -> dict[str, dict[str, str]]:
    """Return the settings of each part as texts by name. ``shown``: a variable without its secrets. ``roles``: the folder of Slipway's roles."""
    inputs = {role: role_inputs(roles / role) for role in ROLES}
    parts: dict[str, dict[str, str]] = {}
    for part in (COMMON, *ROLES):
        own = [name for name, option in inputs.get(part, {}).items() if option.get("type") != "path" and not _PLACE.fullmatch(name)]
        given = {name: value for name in (*_VARIABLES.get(part, ()), *own) if (value := shown(name)) is not None}
        parts[part] = {**dict(line for name, value in given.items() for line in _lines(name, value)), **dict(_of_services(environment, part))}
    defaults = {name: option["default"] for options in inputs.values() for name, option in options.items() if "default" in option}
    parts[COMMON]["defaults of Slipway's roles"] = _short(json.dumps(defaults, sort_keys=True).encode())
    return parts


def variables(roles: Path) -> set[str]:
    """Return the names of all variables that provisioning reads, also those of secrets and paths."""
    of_roles = (name for role in ROLES for name in role_inputs(roles / role))
    return {*of_roles, *(name for names in _VARIABLES.values() for name in names)}


@cache
def role_inputs(role: Path) -> dict[str, dict[str, Any]]:
    """Return the argument spec of the role in this folder."""
    path = role / "meta/argument_specs.yml"
    return dict(_yaml.read_one(read_text(path, MANIFESTS), str(path), MANIFESTS)["argument_specs"]["main"]["options"])


def _lines(name: str, value: Any) -> Iterator[tuple[str, str]]:
    """Yield a line for each value inside, so that a plan shows only what differs."""
    if isinstance(value, Mapping) and value:
        for key, item in value.items():
            if not _FILE.fullmatch(key) or name.startswith("slipway_charts"):  # the values of a chart name files in its pods
                yield from _lines(f"{name}.{key if _WORD.fullmatch(key) else json.dumps(key)}", item)
            else:
                yield f"{name}.{key}", "(a file)"
    elif isinstance(value, list) and any(isinstance(item, Mapping) for item in value):
        for index, item in enumerate(value):
            yield from _lines(f"{name}[{index}]", item)
    else:
        yield name, json.dumps(value, sort_keys=True)


def _of_services(environment: Environment, part: str) -> Iterator[tuple[str, str]]:
    """Yield what the services and the project's files ask of a role."""
    for item in (environment.score.get("resources") or {}).get("secret" if part == "secrets" else part) or ():
        user = item.get("deliver") or item
        yield f"resource {user['service']}.{user['resource']}", " ".join(filter(None, (part, item.get("name") or item.get("id"))))
        if source := item.get("source"):
            yield from _lines(f"source of {user['service']}.{user['resource']}", source)
    yield from _besides_resources(environment, part)
    for number, patch in enumerate(patches.of_role(environment.settings, part), 1):
        target = " ".join(filter(None, (patch["kind"], patch["name"])))
        yield from _lines(f"patch {number} of {target}", patch["merge"])


def _besides_resources(environment: Environment, part: str) -> Iterator[tuple[str, str]]:
    score = environment.score
    if part == "registry":
        names = [*(build["name"] for build in score.get("builds") or ()), *(image["repository"] for image in score.get("images") or ())]
        yield from ((f"repository {name}", "present") for name in names)
    elif part == "ingress":
        yield from ((f"host {host}", "served") for host in score.get("hosts") or ())
        yield from _own_certificate(environment)
    elif part == "eks":
        yield from _of_cluster(environment)
    elif part == "charts":
        local = {name: Path(file) for name, file in charts.files(environment.settings).items()}
        yield from ((f"files of {name}", _content(file if file.suffix == ".tgz" else file.parent)) for name, file in local.items())
    elif part == "observability" and environment.settings.profile != "off":
        for name, service in (score.get("services") or {}).items():
            yield f"objectives of {name}", json.dumps(service["objectives"], sort_keys=True)
            yield f"rules and dashboards of {name}", _content(Path(service["source"], "observability"))


def _of_cluster(environment: Environment) -> Iterator[tuple[str, str]]:
    if environment.shares_volumes:
        yield "shared volumes", "present"
    yield from ((f"IAM role of {name}", arn) for name, arn in existing.service_roles(environment).items())


def _own_certificate(environment: Environment) -> Iterator[tuple[str, str]]:
    settings = environment.settings
    if file := settings.own["ingress_certificate_files"].get("certificate_file"):
        yield "certificate", _content(Path(settings.slipway_project_dir, Path(str(file)).expanduser()))


def _content(path: Path) -> str:
    """Return a digest of a file, or of the files in a folder."""
    files = [file for file in (path, *sorted(path.rglob("*"))) if file.is_file()]
    listed = [(file.relative_to(path).as_posix(), _short(file.read_bytes())) for file in files]
    return _short(json.dumps(listed).encode()) if files else "none"


def _short(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()[:32]
