# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare an instance with the request, and plan its creation, update, upgrade or deletion. Decides only, and writes nothing."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import keys, tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.steps import Step
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds import backups, fields, settle
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.groups import PlannedResource, tag_steps
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.read import InstanceResources

_IOPS_FROM = 400  # GiB; with gp3, IOPS can only be provisioned from this size on


def create(request: Request) -> PlannedResource:
    what, wanted = f"instance {request.name}", _wanted(request)
    after = {**wanted, **_fixed(request), "tags": dict(request.tags)}
    ask: dict[str, Any] = {"DBInstanceIdentifier": request.name, "Engine": "postgres", "MasterUsername": request.username, "DBSubnetGroupName": request.name}
    ask |= {"StorageEncrypted": request.encrypted, "CopyTagsToSnapshot": True, "Tags": tags.pairs(request.tags)}
    optional = {"KmsKeyId": request.kms_key, "DBName": request.database, "MasterUserSecretKmsKeyId": request.secret_kms_key}
    ask |= {key: value for key, value in optional.items() if value}
    for name, value in wanted.items():
        ask |= fields.created(name, value)
    if request.snapshot:  # ensure.py takes this step
        return PlannedResource(what, {}, after, (Step(f"restore {what} from {request.snapshot}", "rds", ""),))
    return PlannedResource(what, {}, after, (Step(f"create {what}", "rds", "create_db_instance", ask),))


def update(aws: Aws, request: Request, instance: Mapping[str, Any]) -> PlannedResource:
    """Plan the changes of an instance. ``instance``: answer of DescribeDBInstances."""
    if request.snapshot and tags.mapping(instance.get("TagList")).get(backups.SOURCE_TAG) != request.snapshot:
        raise Conflict(
            f"instance {request.name} in {aws.region} exists, so {request.snapshot} can't be restored under that name; "
            "leave the snapshot out, or choose another name for the instance",
            instance=request.name,
        )
    _unchangeable(aws, request, instance)
    version = _upgrade(request.name, instance["EngineVersion"], request.engine_version, request.upgrades)
    notes = [version.note] if version.note else []
    wanted, before = _wanted(request), dict[str, Any]()
    for name in wanted:
        # Without apply_immediately, a change that waits for the maintenance window counts as done.
        before[name] = fields.now(instance, name) if request.apply_immediately else fields.later(instance, name)
    if not _asks_for_version(version, request, before["engine_version"]):
        before["engine_version"] = request.engine_version
        if version.kind == "major":  # the parameter group waits for the window together with the version
            before["parameter_group"] = request.parameter_group
    if before["storage_gib"] > wanted["storage_gib"]:
        notes.append(f"storage is {before['storage_gib']} GiB, more than storage_gib {wanted['storage_gib']}; RDS never shrinks it")
        wanted["storage_gib"] = before["storage_gib"]
    had = tags.mapping(instance.get("TagList"))
    after_tags = tags.wanted(had, request.tags, request.purge_tags)
    differs = {name: value for name, value in wanted.items() if before[name] != value}
    steps = (*_modify(request, instance, differs, version), *tag_steps(f"instance {request.name}", instance["DBInstanceArn"], had, after_tags))
    fixed = _fixed(request) | {"subnet_group": fields.subnet_group(instance)}
    fixed |= {"kms_key": instance.get("KmsKeyId", "")} if request.keep_kms_key else {}
    return PlannedResource(f"instance {request.name}", {**before, **fixed, "tags": had}, {**wanted, **fixed, "tags": after_tags}, steps, tuple(notes))


def _wanted(request: Request) -> dict[str, Any]:
    return {
        "engine_version": request.engine_version,
        **request.fields,
        "managed_password": True,
        "parameter_group": request.parameter_group,
    }


def _fixed(request: Request) -> dict[str, Any]:
    """Return settings that can't change. They are only shown: if they differed, the plan would have been refused."""
    optional = {"kms_key": request.kms_key, "database": request.database}
    return {"encrypted": request.encrypted, "username": request.username, "subnet_group": request.name} | {
        key: value for key, value in optional.items() if value
    }


def _asks_for_version(version: Upgrade, request: Request, then: str) -> bool:
    """Return whether an upgrade must still be requested. A waiting version has a minor number, which the option may lack."""
    return bool(version.kind) and not f"{then}.".startswith(f"{request.engine_version}.")


def _unchangeable(aws: Aws, request: Request, instance: Mapping[str, Any]) -> None:
    wanted: dict[str, Any] = {"encrypted": request.encrypted, "username": request.username, "database": request.database}
    # A restored instance has the subnet group of its source.
    subnets = {each["SubnetIdentifier"] for each in (instance.get("DBSubnetGroup") or {}).get("Subnets") or ()}
    wanted |= {"engine": "postgres", "subnet group": fields.subnet_group(instance) if subnets and subnets <= set(request.subnets) else request.name}
    present = {
        "encrypted": bool(instance.get("StorageEncrypted")),
        "username": instance.get("MasterUsername"),
        "database": instance.get("DBName", "") if request.database else "",
        "engine": instance.get("Engine"),
        "subnet group": fields.subnet_group(instance),
    }
    wrong = [f"{key} is {present[key] or 'none'}, not {value or 'none'}" for key, value in wanted.items() if present[key] != value]
    if request.kms_key and not request.keep_kms_key and not keys.same(aws, request.kms_key, instance.get("KmsKeyId") or ""):
        wrong.append(f"kms_key is {instance.get('KmsKeyId') or 'none'}, not {request.kms_key}")
    if wrong:
        raise Conflict(
            f"instance {request.name} in {aws.region}: {'; '.join(wrong)}; RDS can't change that, so set the present values, "
            "or restore a snapshot with the new ones under another name",
            instance=request.name,
        )


def _modify(request: Request, instance: Mapping[str, Any], differs: Mapping[str, Any], version: Upgrade) -> Iterator[Step]:
    if not differs:
        return
    ask: dict[str, Any] = {"DBInstanceIdentifier": request.name, "ApplyImmediately": request.apply_immediately}
    for name, value in differs.items():
        ask |= fields.modified(name, value, instance)
    if version.kind == "major":
        ask["AllowMajorVersionUpgrade"] = True
    if "managed_password" in differs and request.secret_kms_key:
        ask["MasterUserSecretKmsKeyId"] = request.secret_kms_key
    # Provisioned IOPS must be requested again with every change of size (ModifyDBInstance, AllocatedStorage).
    if "storage_gib" in differs and "Iops" not in ask and instance.get("Iops") and _own_iops(request, instance):
        ask["Iops"] = instance["Iops"]
    when = "now" if request.apply_immediately else "now, or in the maintenance window"
    yield Step(f"set {', '.join(sorted(differs))} of instance {request.name} ({when})", "rds", "modify_db_instance", ask)


def _own_iops(request: Request, instance: Mapping[str, Any]) -> bool:
    return request.fields["storage_type"] in ("io1", "io2") or instance["AllocatedStorage"] >= _IOPS_FROM


@dataclass(frozen=True)
class Upgrade:
    """``kind``: minor or major, "" for no upgrade. ``note``: set if the instance is ahead of the request."""

    kind: str = ""
    note: str = ""


def _upgrade(name: str, there: str, wanted: str, allowed: str) -> Upgrade:
    """Return the upgrade. ``wanted``: a major version, or major and minor. ``allowed``: none, minor or major. Raises ``Conflict`` if it is not possible."""
    now, then = _numbers(there), _numbers(wanted)
    if then[0] < now[0]:
        raise Conflict(f"engine_version: {name} has PostgreSQL {there}, not {wanted}; RDS can't downgrade, so set {now[0]}, or restore under another name")
    if then[0] > now[0]:
        _allow(name, there, wanted, allowed == "major", "major", "test the application and every extension with it first")
        return Upgrade("major")
    if len(then) == 1 or then[1] == now[1]:
        return Upgrade()
    if then[1] < now[1]:
        return Upgrade(note=f"PostgreSQL is {there}, newer than engine_version {wanted}; RDS can't downgrade")
    _allow(name, there, wanted, allowed in ("minor", "major"), "minor", "the instance restarts")
    return Upgrade("minor")


def _allow(name: str, there: str, wanted: str, allowed: bool, kind: str, mind: str) -> None:
    if not allowed:
        raise Conflict(f"engine_version: {name} has PostgreSQL {there}, and {wanted} is a {kind} upgrade ({mind}); set upgrades: {kind} to allow it")


def _numbers(version: str) -> tuple[int, ...]:
    return tuple(int(part) for part in version.split(".")[:2] if part.isdecimal())


def delete(aws: Aws, request: Request, found: InstanceResources) -> tuple[list[PlannedResource], str]:
    """Plan the deletion. Return the parts in the order in which they are deleted, and the name of the final snapshot ("" for none)."""
    copies, users = sharing(request, found)
    parts, snapshot = [_delete_copy(each) for each in copies], ""
    if found.instance:
        deleting = settle.status(found.instance) == "deleting"
        if not deleting:
            _refuse_deletion(aws, request, found.instance)
            snapshot = _free_snapshot(aws, request.name) if request.final_snapshot else ""
        steps = () if deleting else tuple(_delete_steps(request, found.instance, snapshot))
        parts.append(PlannedResource(f"instance {request.name}", {"arn": found.instance["DBInstanceArn"]}, {}, steps))
    if found.subnet_group and not users:
        step = Step(f"delete subnet group {request.name}", "rds", "delete_db_subnet_group", {"DBSubnetGroupName": request.name})
        arn = found.subnet_group["DBSubnetGroupArn"]
        parts.append(PlannedResource(f"subnet group {request.name}", {"arn": arn}, {}, (step,)))
    for group in sorted(set(found.groups) - {fields.parameter_group(each) for each in found.others if each not in copies}):
        step = Step(f"delete parameter group {group}", "rds", "delete_db_parameter_group", {"DBParameterGroupName": group})
        parts.append(PlannedResource(f"parameter group {group}", {"name": group}, {}, (step,)))
    return parts, snapshot


def sharing(request: Request, found: InstanceResources) -> tuple[list[dict[str, Any]], list[str]]:
    """Return the temporary copies of the instance, and the names of all other instances in its subnet group, such as one that was restored by hand."""
    group = fields.subnet_group(found.instance) if found.instance else request.name
    copies = [each for each in found.others if backups.copy_label(request.name, each, group)]
    return copies, [each["DBInstanceIdentifier"] for each in found.others if each not in copies and fields.subnet_group(each) == request.name]


def _delete_copy(instance: Mapping[str, Any]) -> PlannedResource:
    name = instance["DBInstanceIdentifier"]
    steps = () if settle.status(instance) == "deleting" else tuple(_delete_steps(Request(name), instance, ""))
    return PlannedResource(f"instance {name}", {"arn": instance["DBInstanceArn"]}, {}, steps)


def replication(request: Request, instance: Mapping[str, Any] | None) -> PlannedResource:
    """Plan the copy of the automated backups in another region. Its step is for that region, and lacks the ARN of the instance."""
    assert request.replicate_backups
    region, what = request.replicate_backups["region"], f"backups of {request.name}"
    there = sorted(each["DBInstanceAutomatedBackupsArn"].split(":")[3] for each in (instance or {}).get("DBInstanceAutomatedBackupsReplications") or ())
    ask = {"KmsKeyId": request.replicate_backups["kms_key"], "BackupRetentionPeriod": request.fields.get("backup_days", 7)}
    step = Step(f"replicate the {what} to {region}", "rds", "start_db_instance_automated_backups_replication", ask)
    notes = [f"the {what} also go to {each}; to end that: aws rds stop-db-instance-automated-backups-replication" for each in there if each != region]
    return PlannedResource(what, {"regions": there}, {"regions": sorted({*there, region})}, () if region in there else (step,), tuple(notes))


def _refuse_deletion(aws: Aws, request: Request, instance: Mapping[str, Any]) -> None:
    where = f"instance {request.name} in {aws.region}"
    if instance.get("DeletionProtection") and not request.lift_deletion_protection:
        raise Conflict(f"{where} is protected from deletion; set lift_deletion_protection: true to delete it anyway", instance=request.name)
    if request.final_snapshot and not settle.can_be_kept(instance):
        state = settle.status(instance)
        raise Conflict(f"{where} is {state}: RDS can't create a final snapshot; set final_snapshot: false to delete it without", instance=request.name)


def _delete_steps(request: Request, instance: Mapping[str, Any], snapshot: str) -> Iterator[Step]:
    what = f"instance {request.name}"
    if instance.get("DeletionProtection"):
        lift = {"DBInstanceIdentifier": request.name, "DeletionProtection": False, "ApplyImmediately": True}
        yield Step(f"lift the deletion protection of {what}", "rds", "modify_db_instance", lift)
    ask: dict[str, Any] = {
        "DBInstanceIdentifier": request.name,
        "SkipFinalSnapshot": not snapshot,
        "DeleteAutomatedBackups": not request.keep_automated_backups,
    }
    text = f"delete {what}, with the final snapshot {snapshot}" if snapshot else f"delete {what}, without a final snapshot"
    yield Step(text, "rds", "delete_db_instance", ask | ({"FinalDBSnapshotIdentifier": snapshot} if snapshot else {}))


def _free_snapshot(aws: Aws, name: str) -> str:
    """Return the first free name for a snapshot: an instance of the same name may have been deleted before."""
    taken = {each["DBSnapshotIdentifier"] for each in aws.listed("rds", "describe_db_snapshots", "DBSnapshots", SnapshotType="manual")}
    number = 1
    while (free := f"{name}-final" if number == 1 else f"{name}-final-{number}") in taken:
        number += 1
    return free
