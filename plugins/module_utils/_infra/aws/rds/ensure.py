# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage an instance and its groups (module ``rds_instance``)."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER, Converged
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.steps import take
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import ANYBODY
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds import backups, fields, groups, plan, settle
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.groups import PlannedResource
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.read import InstanceResources, read


@dataclass(frozen=True)
class Result(Converged):
    """``pending``: options that wait for the maintenance window. ``pending_reboot``: parameters wait for a reboot. ``notes``: for people.

    Names, ARNs and addresses are "" if there are none, and "(known after apply)" if check mode can't know them.
    """

    name: str = ""
    arn: str = ""
    endpoint: str = ""
    port: int = 0
    database: str = ""
    username: str = ""
    secret_arn: str = ""
    ca_certificate: str = ""
    engine_version: str = ""
    status: str = ""
    pending: dict[str, Any] = field(default_factory=dict)
    pending_reboot: bool = False
    final_snapshot: str = ""
    shared_with: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def ensure(aws: Aws, request: Request, check_mode: bool) -> Result:
    found = read(aws, request)
    if not request.present:
        return _absent(aws, request, found, check_mode)
    if found.instance and settle.status(found.instance) not in settle.SETTLED:
        found = replace(found, instance=_foreseen(found.instance) if check_mode else _settled(aws, request, found.instance))
    if request.snapshot and not found.instance:
        return _restored(aws, request, found, check_mode)
    warnings = [] if found.instance else _left_behind(aws, request.name)
    instance = plan.update(aws, request, found.instance) if found.instance else plan.create(request)
    shares = found.instance and fields.subnet_group(found.instance) != request.name
    parts = [*([] if shares else [groups.subnets(request, found)]), groups.parameters(aws, request, found), instance]
    there = found.instance
    if not check_mode:
        for part in parts:
            take(aws, part.steps, _is_busy)
        if any(part.steps for part in parts):
            there = settle.settled(aws, request, settle.reached(request, _differs(instance)))
    if request.replicate_backups:
        parts.append(_replicated(aws, request, there, check_mode))
    return replace(_result(request, parts, there), warnings=warnings)


def _left_behind(aws: Aws, name: str) -> list[str]:
    """Name the data of an earlier instance now, since its successor takes minutes, and can be stopped until then."""
    step = "To begin with its databases instead, remove the instance, and set postgres_snapshot to this name"
    said = [
        f"the RDS instance {name} starts empty, but the final snapshot {each.id} has its data of {stamp(each.at)}. {step}"
        for each in backups.final_snapshots(aws, name)[-1:]
    ]
    for line in said:
        aws.progress(line)
    return said


def _restored(aws: Aws, request: Request, found: InstanceResources, check_mode: bool) -> Result:
    """Create the instance from a backup. Then set all that a restore does not bring, above all the managed password."""
    replicated = ":auto-backup:" in request.snapshot
    if not replicated:
        backups.require_snapshot(aws, request.snapshot, request.name)
    parts = [groups.subnets(request, found), groups.parameters(aws, request, found), plan.create(request)]
    if check_mode:
        return _result(request, parts, None)
    take(aws, [step for part in parts[:-1] for step in part.steps], _is_busy)
    wanted = request.fields
    place = backups.RestoreSettings(
        wanted["instance_class"], request.name, wanted.get("security_groups", ()), request.parameter_group, multi_az=bool(wanted.get("multi_az"))
    )
    if replicated:
        backups.restore_moment(aws, request.name, {"SourceDBInstanceAutomatedBackupsArn": request.snapshot}, None, place)
    else:
        backups.restore_snapshot(aws, request.name, request.snapshot, place)
    settle.settled(aws, request)
    restored = replace(request, apply_immediately=True, owner=ANYBODY)  # it may have none of our tags yet
    done, first = ensure(aws, restored, check_mode), _converged(parts)
    return replace(done, before=first["before"], actions=(*first["actions"], *done.actions))


def _replicated(aws: Aws, request: Request, instance: Mapping[str, Any] | None, check_mode: bool) -> PlannedResource:
    part = plan.replication(request, instance)
    if instance and request.replicate_backups and not check_mode:
        other = Aws(replace(aws.access, region=request.replicate_backups["region"]), aws.progress, aws.clock)
        take(other, [replace(step, parameters={**step.parameters, "SourceDBInstanceArn": instance["DBInstanceArn"]}) for step in part.steps], _is_busy)
    return part


def _settled(aws: Aws, request: Request, instance: Mapping[str, Any]) -> dict[str, Any] | None:
    """Wait for earlier changes, or RDS's own, to complete, and return the instance; None if it was being deleted."""
    if settle.status(instance) == "deleting":
        settle.gone(aws, request)
        return None
    if settle.status(instance) == "storage-full":  # this run may bring the remedy, more storage
        return dict(instance)
    return settle.settled(aws, request)


def _foreseen(instance: dict[str, Any]) -> dict[str, Any] | None:
    """Return the instance in check mode, which does not wait: an instance that is being deleted counts as gone."""
    return None if settle.status(instance) == "deleting" else instance


def _differs(part: PlannedResource) -> dict[str, Any]:
    """Return the settings that RDS's answer must show before the changes count as begun. A new instance has its settings from the start."""
    return {name: value for name, value in part.after.items() if part.before and name in fields.FIELDS and part.before[name] != value}


def _is_busy(error: SlipwayError) -> bool:
    """Return whether RDS is busy with a change that was requested just before, which takes some seconds."""
    return error.facts.get("code") in (
        "InvalidDBInstanceState",
        "InvalidDBInstanceStateFault",
        "InvalidDBParameterGroupState",
        "InvalidDBSubnetGroupStateFault",
    )


def _absent(aws: Aws, request: Request, found: InstanceResources, check_mode: bool) -> Result:
    parts, snapshot = plan.delete(aws, request, found)
    copies, users = plan.sharing(request, found)
    if not check_mode:
        for each in filter(None, (*copies, found.instance)):
            if settle.status(each) not in (*settle.SETTLED, *settle.FAILED, "deleting"):
                settle.settled(aws, replace(request, name=each["DBInstanceIdentifier"]))  # RDS can't delete an instance that it is changing
        for part in parts:
            about = replace(request, name=part.name.rpartition(" ")[2])
            for step in part.steps:
                take(aws, [step], _is_busy)
                if step.operation == "modify_db_instance":
                    settle.unprotected(aws, about)
            if part.name.startswith("instance "):
                settle.gone(aws, about)
    return Result(**_converged(parts), name=request.name, final_snapshot=snapshot, shared_with=users)


def _converged(parts: Iterable[PlannedResource]) -> dict[str, Any]:
    parts = list(parts)
    return {
        "before": {part.name: dict(part.before) for part in parts},
        "after": {part.name: dict(part.after) for part in parts},
        "actions": tuple(step.text for part in parts for step in part.steps),
        "notes": [note for part in parts for note in part.notes],
    }


def _result(request: Request, parts: list[PlannedResource], instance: Mapping[str, Any] | None) -> Result:
    common = _converged(parts)
    if instance is None:
        known = {"port": request.fields["port"], "database": request.database, "username": request.username, "engine_version": request.engine_version}
        known |= dict.fromkeys(("arn", "endpoint", "secret_arn", "status"), LATER)
        return Result(**common, **known, name=request.name, ca_certificate=request.fields.get("ca_certificate", LATER))
    group: dict[str, Any] = next(iter(instance.get("DBParameterGroups") or ()), {})
    return Result(
        **common,
        name=request.name,
        arn=instance["DBInstanceArn"],
        endpoint=(instance.get("Endpoint") or {}).get("Address", ""),
        port=fields.now(instance, "port"),
        database=instance.get("DBName", ""),
        username=instance.get("MasterUsername", ""),
        secret_arn=(instance.get("MasterUserSecret") or {}).get("SecretArn", ""),
        ca_certificate=instance.get("CACertificateIdentifier", ""),
        engine_version=instance["EngineVersion"],
        status=settle.status(instance),
        pending=fields.waiting(instance),
        pending_reboot=group.get("ParameterApplyStatus") == "pending-reboot",
    )
