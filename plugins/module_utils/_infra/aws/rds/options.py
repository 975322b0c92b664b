# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the options of ``rds_instance`` to a request."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import ANYBODY, Owner

# Limits of DBInstanceIdentifier (CreateDBInstance), minus the suffix that the names of the groups add.
_NAME = re.compile(r"[a-z](?:-?[a-z0-9])*")
_LONGEST = 50
_VERSION = re.compile(r"\d+(\.\d+)?")
# Options that are compared, unless they are None, with the field of the same name (fields.py).
COMPARED = (
    "instance_class",
    "storage_gib",
    "max_storage_gib",
    "storage_type",
    "iops",
    "throughput",
    "multi_az",
    "port",
    "ca_certificate",
    "backup_days",
    "backup_window",
    "maintenance_window",
    "auto_minor_upgrade",
    "deletion_protection",
    "performance_insights",
    "performance_insights_days",
    "iam_authentication",
    "log_exports",
    "security_groups",
    "public",
)


@dataclass(frozen=True)
class Request:
    """``fields``: options that are compared with the instance. ``parameters``: as text, like in RDS. ``timeout``: seconds."""

    name: str
    present: bool = True
    engine_version: str = ""
    upgrades: str = "minor"
    fields: Mapping[str, Any] = field(default_factory=dict)
    encrypted: bool = True
    kms_key: str = ""
    keep_kms_key: bool = False
    snapshot: str = ""
    replicate_backups: Mapping[str, str] | None = None
    database: str = ""
    username: str = "postgres"
    secret_kms_key: str = ""
    parameters: Mapping[str, str] = field(default_factory=dict)
    subnets: tuple[str, ...] = ()
    tags: Mapping[str, str] = field(default_factory=dict)
    purge_tags: bool = False
    apply_immediately: bool = False
    final_snapshot: bool = True
    keep_automated_backups: bool = False
    lift_deletion_protection: bool = False
    timeout: float = 3600
    owner: Owner = ANYBODY

    @property
    def family(self) -> str:
        """Family of the parameter group; each major version has its own."""
        return f"postgres{self.engine_version.partition('.')[0]}"

    @property
    def parameter_group(self) -> str:
        return f"{self.name}-{self.family}"


def request(params: Mapping[str, Any]) -> Request:
    """Return the request. Raises ``InvalidInput`` with the option and what to write instead."""
    name = params["name"]
    if not _NAME.fullmatch(name) or len(name) > _LONGEST:
        raise InvalidInput(f"name: {name!r}: write up to {_LONGEST} lower-case letters, digits and single hyphens, beginning with a letter")
    if params["state"] == "present":
        _check(params)
    same = ("name", "engine_version", "upgrades", "encrypted", "kms_key", "database", "username", "secret_kms_key", "purge_tags", "apply_immediately")
    ends = ("final_snapshot", "keep_automated_backups", "lift_deletion_protection", "timeout")
    owner = Owner.of(params)
    return Request(
        **{key: params[key] for key in (*same, *ends, "keep_kms_key", "snapshot", "replicate_backups")},
        present=params["state"] == "present",
        fields={key: _field(key, params[key]) for key in COMPARED if params[key] is not None},
        parameters={"rds.force_ssl": "1", **{key: _parameter(value) for key, value in params["parameters"].items()}},
        subnets=tuple(sorted(set(params["subnets"]))),
        tags=owner.tags,
        owner=owner,
    )


def _check(params: Mapping[str, Any]) -> None:
    if not _VERSION.fullmatch(params["engine_version"]):
        raise InvalidInput(f"engine_version: {params['engine_version']!r}: write a version of PostgreSQL, such as 17 or 17.6")
    if not params["instance_class"].startswith("db."):
        raise InvalidInput(f"instance_class: {params['instance_class']!r}: write a class such as db.t4g.medium")
    if len(set(params["subnets"])) < 2 and LATER not in params["subnets"]:
        raise InvalidInput("subnets: write at least two in different zones")
    most = params["max_storage_gib"]
    if most and most <= params["storage_gib"]:
        raise InvalidInput(f"max_storage_gib: {most} must be more than storage_gib ({params['storage_gib']}), or 0 to keep storage from growing")
    if params["kms_key"] and not params["encrypted"]:
        raise InvalidInput("kms_key: only an encrypted instance has a key; set encrypted: true or leave kms_key out")
    if params["replicate_backups"] and params["backup_days"] == 0:
        raise InvalidInput("replicate_backups: with backup_days 0, RDS makes no backups; write 1 or more")
    if (params["replicate_backups"] or {}).get("region") == params["region"]:
        raise InvalidInput(f"replicate_backups: {params['region']} is the instance's own region; write another one")
    for option in ("subnets", "security_groups"):
        if any(not each for each in params[option] or ()):
            raise InvalidInput(f"{option}: an entry is empty")


def _field(key: str, value: Any) -> Any:
    if isinstance(value, str) and key.endswith("_window"):
        return value.lower()
    return sorted(set(value)) if isinstance(value, list) else value


def _parameter(value: Any) -> str:
    return str(int(value)) if isinstance(value, bool) else str(value)
