# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""RDS's own backups: snapshots, the automated backups with their log, and new instances from either.

amazon.aws takes snapshots and restores. It can't name the backups of a deleted or distant instance as the source, so that one call is ours.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags, upstream, wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds import fields

SOURCE_TAG = "restored-from"  # a run removes the tags with the prefix slipway: that it does not set
_COPY = r"-copy-([a-z][a-z0-9]*)-[0-9a-f]{8}"
_STEM = 32  # an identifier has at most 63 characters, and a label 16


@dataclass(frozen=True)
class Snapshot:
    """``id``: its name or ARN. ``at``: the moment that it shows. ``origin``: the resource id of its instance, which no later one of that name has."""

    id: str
    at: datetime
    origin: str = ""
    version: str = ""
    tags: Mapping[str, str] = field(default_factory=dict, compare=False)


@dataclass(frozen=True)
class Log:
    """The automated backups of an instance that was ``created`` then. ``source``: the parameter that names them in a restore."""

    source: Mapping[str, str]
    origin: str
    version: str
    created: datetime
    first: datetime
    last: datetime

    @property
    def live(self) -> bool:
        """Whether the instance exists in this region."""
        return "SourceDBInstanceIdentifier" in self.source


@dataclass(frozen=True)
class RestoreSettings:
    """The settings that RDS does not take from the source. Without them, a restored instance is in the default network, with the default parameters."""

    instance_class: str
    subnet_group: str
    security_groups: Sequence[str]
    parameter_group: str | None
    backup_days: int | None = None
    multi_az: bool = False


def snapshots(aws: Aws, name: str) -> list[Snapshot]:
    """Return the manual snapshots of all instances that had this name, oldest first. RDS can only restore those that are available."""
    found = aws.listed("rds", "describe_db_snapshots", "DBSnapshots", DBInstanceIdentifier=name, SnapshotType="manual")
    return sorted((_snapshot(each) for each in found if each["Status"] == "available"), key=lambda each: each.at)


def final_snapshots(aws: Aws, name: str) -> list[Snapshot]:
    return [each for each in snapshots(aws, name) if re.fullmatch(rf"{re.escape(name)}-final(-\d+)?", each.id)]


def require_snapshot(aws: Aws, snapshot: str, name: str) -> None:
    """Raise ``NotFound`` with the snapshots of the instance ``name``, unless this one exists."""
    if not aws.find("rds", "describe_db_snapshots", DBSnapshotIdentifier=snapshot, IncludeShared=True):
        there = ", ".join(each.id for each in snapshots(aws, name)[::-1][:5])
        raise NotFound(f"{aws.region} has no snapshot {snapshot}; " + (f"the newest of {name} are {there}" if there else f"it has none of {name}"))


def _snapshot(found: Mapping[str, Any]) -> Snapshot:
    at = found.get("OriginalSnapshotCreateTime") or found["SnapshotCreateTime"]  # they differ in a copy
    return Snapshot(
        found["DBSnapshotIdentifier"], at.astimezone(UTC), found.get("DbiResourceId", ""), found["EngineVersion"], tags.mapping(found.get("TagList"))
    )


def logs(aws: Aws, name: str) -> list[Log]:
    """Return the automated backups that this region has of all instances with this name, oldest first: also of deleted ones, and of other regions."""
    try:
        found = aws.listed("rds", "describe_db_instance_automated_backups", "DBInstanceAutomatedBackups", DBInstanceIdentifier=name)
    except NotFound:
        return []
    return sorted((_log(aws, each) for each in found if (each.get("RestoreWindow") or {}).get("LatestTime")), key=lambda each: each.created)


def _log(aws: Aws, found: Mapping[str, Any]) -> Log:
    source = {"SourceDbiResourceId": found["DbiResourceId"]}
    if found["Region"] != aws.region:
        source = {"SourceDBInstanceAutomatedBackupsArn": found["DBInstanceAutomatedBackupsArn"]}
    elif found["Status"] == "active":
        source = {"SourceDBInstanceIdentifier": found["DBInstanceIdentifier"]}
    times = (found["InstanceCreateTime"], found["RestoreWindow"]["EarliestTime"], found["RestoreWindow"]["LatestTime"])
    return Log(source, found["DbiResourceId"], found["EngineVersion"], *(each.astimezone(UTC) for each in times))


def take_snapshot(aws: Aws, name: str, snapshot: str, its_tags: Mapping[str, str], timeout: float) -> Snapshot:
    """Take a snapshot of a settled instance, unless one with this name exists, and wait until it can be restored."""
    _run(aws, "rds_instance_snapshot", db_instance_identifier=name, db_snapshot_identifier=snapshot, tags=dict(its_tags), wait=False)

    def look() -> wait.Seen[Mapping[str, Any]]:
        [found] = aws.call("rds", "describe_db_snapshots", DBSnapshotIdentifier=snapshot)["DBSnapshots"]
        return wait.Seen(found, found["Status"], found["Status"] == "available", "take another one" if found["Status"] == "failed" else "")

    return _snapshot(wait.until_done(aws, f"snapshot {snapshot}", look, timeout))


def delete_snapshot(aws: Aws, snapshot: str) -> None:
    _run(aws, "rds_instance_snapshot", db_snapshot_identifier=snapshot, state="absent", wait=False)


def restore_snapshot(aws: Aws, name: str, snapshot: str, place: RestoreSettings) -> None:
    """Begin to create an instance. Like every restored one, it has the passwords of its source, and none in Secrets Manager."""
    source = {"creation_source": "snapshot", "db_snapshot_identifier": snapshot, "engine": "postgres"}
    _run(aws, "rds_instance", **_options(name, place), **source, tags={SOURCE_TAG: snapshot})


def restore_moment(aws: Aws, name: str, source: Mapping[str, str], at: datetime | None, place: RestoreSettings) -> None:
    """Begin to create an instance from ``Log.source``, as it was at a moment or at the last one."""
    if live := source.get("SourceDBInstanceIdentifier"):
        moment = {"restore_time": at.isoformat()} if at else {"use_latest_restorable_time": True}
        # No tags: amazon.aws 11.4 passes them to this call in the wrong form.
        _run(aws, "rds_instance", **_options(name, place), **moment, creation_source="instance", source_db_instance_identifier=live)
        return
    asked = {
        "TargetDBInstanceIdentifier": name,
        "DBInstanceClass": place.instance_class,
        "DBSubnetGroupName": place.subnet_group,
        "VpcSecurityGroupIds": list(place.security_groups),
        "DBParameterGroupName": place.parameter_group,
        "MultiAZ": place.multi_az,
        "PubliclyAccessible": False,
        "DeletionProtection": False,
        "Tags": tags.pairs({SOURCE_TAG: next(iter(source.values()))}),
        **({"RestoreTime": at} if at else {"UseLatestRestorableTime": True}),
    }
    aws.call("rds", "restore_db_instance_to_point_in_time", **source, **{key: value for key, value in asked.items() if value is not None})


def _options(name: str, place: RestoreSettings) -> dict[str, Any]:
    return {
        "db_instance_identifier": name,
        "db_instance_class": place.instance_class,
        "db_subnet_group_name": place.subnet_group,
        "vpc_security_group_ids": list(place.security_groups) or None,
        "db_parameter_group_name": place.parameter_group,
        "backup_retention_period": place.backup_days,
        "multi_az": place.multi_az,
        "publicly_accessible": False,
        "deletion_protection": False,
        "wait": False,  # it would look once a minute, and show no progress
    }


def copy_name(name: str, label: str, source: str) -> str:
    """Name a temporary instance. The name depends on its source, so that a run after a kill finds it, and never takes one with other data."""
    return f"{name[:_STEM].rstrip('-')}-copy-{label}-{hashlib.sha256(f'{name} {source}'.encode()).hexdigest()[:8]}"


def copy_label(name: str, instance: Mapping[str, Any], subnet_group: str) -> str:
    """Return the label of an instance that is a temporary copy of ``name``, else ""."""
    found = re.fullmatch(re.escape(name[:_STEM].rstrip("-")) + _COPY, instance["DBInstanceIdentifier"])
    return found[1] if found and fields.subnet_group(instance) == subnet_group else ""


def _run(aws: Aws, module: str, **options: Any) -> None:
    upstream.write(aws, "rds", module, **options)
