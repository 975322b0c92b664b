# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups of RDS: snapshots and their copies, automated backups and their replication, and restores. moto does all of them at once, and checks nothing.

Each method names its source. "API" is the RDS API reference, as botocore's model quotes it; "Guide" is the RDS User Guide.
"""

from __future__ import annotations

import secrets
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from typing import Any

from moto.core.responses import ActionResult
from moto.kms.models import kms_backends
from moto.rds.exceptions import DBInstanceAlreadyExists, DBSnapshotAlreadyExistsError, DBSnapshotNotFoundFault, RDSClientError
from moto.rds.models import DBSnapshot, rds_backends

from simulator.corrections.rds import Life, Rds

SAVING = timedelta(seconds=120)
UPLOAD = timedelta(minutes=5)
"""RDS uploads the log every five minutes (Guide, "Restoring a DB instance to a specified time")."""
# A restored instance takes these from its source. Groups, zones, protection and the managed password are those of a new one (API, both restores).
_INHERITED = {
    "Engine": "engine",
    "EngineVersion": "engine_version",
    "DBInstanceClass": "db_instance_class",
    "AllocatedStorage": "allocated_storage",
    "StorageType": "storage_type",
    "StorageEncrypted": "storage_encrypted",
    "MasterUsername": "master_username",
    "DBName": "db_name",
    "Port": "port",
    "BackupRetentionPeriod": "backup_retention_period",
}


@dataclass
class Automated:
    """The automated backups of an instance in one region. ``instance``: moto's. ``ended``: when it was deleted, or its replication stopped."""

    instance: Any
    arn: str
    began: datetime
    key: str
    days: int = 0
    ended: datetime | None = None


@dataclass
class Kept:
    """The backups of a region. ``automated``: by the resource id of the instance. ``ready``: when each new snapshot is available."""

    automated: dict[str, Automated] = field(default_factory=dict)
    ready: dict[str, datetime] = field(default_factory=dict)


class Backups(Rds):
    @property
    def kept(self) -> Kept:
        return self.state(Kept)

    # -- time

    def _moment(self) -> datetime:
        """Return the time of the data. People name moments by their own clock, so it does not run faster with the simulator."""
        return self.clock.now() if self.clock.factor == 1 else datetime.now(UTC)

    def _pass(self) -> None:
        super()._pass()
        for name, due in list(self.kept.ready.items()):
            if self.clock.now() >= due:
                del self.kept.ready[name]
                self.backend.database_snapshots[name].status = "available"

    def _end(self, name: str, instance: Any, life: Life) -> None:
        super()._end(name, instance, life)
        if instance.status == "available" and instance.backup_retention_period:
            self.kept.automated.setdefault(instance.dbi_resource_id, self._automated(instance, instance.kms_key_id))

    def _automated(self, instance: Any, key: str, days: int = 0) -> Automated:
        arn = f"arn:{self.partition}:rds:{self.region}:{self.current_account}:auto-backup:ab-{secrets.token_hex(13)}"
        return Automated(instance, arn, self._moment(), key, days)

    def _window(self, backups: Automated) -> tuple[datetime, datetime]:
        last = backups.ended or self._moment() - UPLOAD / self.clock.factor
        first = max(backups.began, self._moment() - timedelta(days=backups.days or backups.instance.backup_retention_period))
        return first, max(first, last)

    # -- instances

    def describe_db_instances(self) -> ActionResult:
        result = super().describe_db_instances()
        for instance in self.backend.databases.values():
            backups = self.kept.automated.get(instance.dbi_resource_id)
            instance.restorable = self._window(backups)[1] if backups else None
        return result

    def _created(self, instance: Any) -> None:
        instance.dbi_resource_id = f"db-{secrets.token_hex(13).upper()}"  # moto has one for all
        instance.instance_create_time, instance.replications = self._moment(), []

    def delete_db_instance(self) -> ActionResult:
        """Automated backups stay only on request; replicated ones stay always (Guide, "Retaining automated backups", "Deleting replicated backups")."""
        result = super().delete_db_instance()
        instance = self._there(self.params["DBInstanceIdentifier"])
        if not self.params.get("SkipFinalSnapshot"):
            self._stamp(self.backend.database_snapshots[self.params["FinalDBSnapshotIdentifier"]], self._moment())
        if self.params.get("DeleteAutomatedBackups", True):
            self.kept.automated.pop(instance.dbi_resource_id, None)
        for backups in filter(None, (self.kept.automated.get(instance.dbi_resource_id), *instance.replications)):
            backups.ended = backups.ended or self._window(backups)[1]
        return result

    # -- snapshots

    def create_db_snapshot(self) -> ActionResult:
        """The instance must be available (API, CreateDBSnapshot)."""
        self._pass()
        instance = self._there(self.params["DBInstanceIdentifier"])
        if instance.status not in ("available", "storage-optimization"):
            raise RDSClientError("InvalidDBInstanceState", "Cannot create a snapshot because the database instance is not currently in the available state.")
        result = super().create_db_snapshot()
        self._begin(self.backend.database_snapshots[self.params["DBSnapshotIdentifier"]], self._moment())
        return result

    def describe_db_snapshots(self) -> ActionResult:
        """A snapshot may be named by its ARN (API, DescribeDBSnapshots)."""
        self._pass()
        name = self.params.get("DBSnapshotIdentifier") or ""
        return ActionResult({"DBSnapshots": [self._snapshot(name)]}) if name.startswith("arn:") else super().describe_db_snapshots()

    def delete_db_snapshot(self) -> ActionResult:
        self._pass()
        self._available(self._snapshot(self.params["DBSnapshotIdentifier"]))
        return super().delete_db_snapshot()

    def copy_db_snapshot(self) -> ActionResult:
        """An encrypted snapshot of another region or account needs a key of this region (API, CopyDBSnapshot, KmsKeyId)."""
        self._pass()
        ask, source = self.params, self._available(self._snapshot(self.params["SourceDBSnapshotIdentifier"], anywhere=True))
        name = ask["TargetDBSnapshotIdentifier"]
        self.backend.validate_db_snapshot_identifier(name, parameter_name="TargetDBSnapshotIdentifier")
        if name in self.backend.database_snapshots:
            raise DBSnapshotAlreadyExistsError(name)
        key = self._own_key(ask.get("KmsKeyId")) if ask.get("KmsKeyId") or (source.encrypted and source.backend is not self.backend) else source.kms_key_id
        copy = DBSnapshot(self.backend, source.database, name, tags=ask.get("Tags") or (source.tags if ask.get("CopyTags") else []), kms_key_id=key)
        self.backend.database_snapshots[name] = copy
        self._begin(copy, source.original_snapshot_create_time)
        return ActionResult({"DBSnapshot": copy})

    def _begin(self, snapshot: Any, shows: datetime) -> None:
        self._stamp(snapshot, shows)
        snapshot.status, self.kept.ready[snapshot.db_snapshot_identifier] = "creating", self.clock.now() + SAVING

    def _stamp(self, snapshot: Any, shows: datetime) -> None:
        snapshot.created, snapshot.original_snapshot_create_time = self._moment(), shows

    def _snapshot(self, name: str, *, anywhere: bool = False) -> Any:
        """Another account's snapshot is only found if it is shared (Guide, "Sharing a DB snapshot")."""
        region, account = name.split(":")[3:5] if name.startswith("arn:") else (self.region, self.current_account)
        found = rds_backends[account][region].database_snapshots.get(name.partition(":snapshot:")[2] or name)
        if not found or (region != self.region and not anywhere) or self.current_account not in (account, *found.attributes["restore"]):
            raise DBSnapshotNotFoundFault(name)
        due = self.world.state(Kept, account, region).ready.get(found.db_snapshot_identifier)
        found.status = "available" if due and self.clock.now() >= due else found.status
        return found

    def _available(self, snapshot: Any) -> Any:
        if snapshot.status != "available":
            raise RDSClientError("InvalidDBSnapshotState", f"Snapshot {snapshot.db_snapshot_identifier} is not available: it is {snapshot.status}.")
        return snapshot

    def _own_key(self, key: str | None) -> str:
        keys = kms_backends[self.current_account][self.region].keys.values()
        found = next((each for each in keys if key in (each.id, each.arn, *each.aliases) and each.key_state == "Enabled"), None)
        if found is None:
            raise RDSClientError("KMSKeyNotAccessibleFault", f"The KMS key [{key}] does not exist in {self.region}, is not enabled, or can't be used.")
        return str(found.arn)

    # -- automated backups

    def describe_db_instance_automated_backups(self) -> ActionResult:
        self._pass()
        names = {key: self.params.get(key) for key in ("DBInstanceIdentifier", "DbiResourceId", "DBInstanceAutomatedBackupsArn") if self.params.get(key)}
        found = [each for each in map(self._shown, self.kept.automated.values()) if names.items() <= each.items()]
        if names and not found:
            raise RDSClientError("DBInstanceAutomatedBackupNotFound", f"No automated backup was found for {', '.join(names.values())}.")
        return ActionResult({"DBInstanceAutomatedBackups": found})

    def start_db_instance_automated_backups_replication(self) -> ActionResult:
        """The call goes to the destination, and needs a key there (Guide, "Enabling cross-Region automated backups")."""
        instance = self._distant(self.params["SourceDBInstanceArn"])
        if instance.region == self.region or not instance.backup_retention_period or any(not each.ended for each in instance.replications):
            raise RDSClientError("InvalidDBInstanceState", "The instance must be in another region, have automated backups, and not replicate them yet.")
        key = self._own_key(self.params.get("KmsKeyId")) if instance.storage_encrypted else ""
        backups = self.kept.automated[instance.dbi_resource_id] = self._automated(instance, key, self.params.get("BackupRetentionPeriod") or 7)
        instance.replications.append(backups)
        return ActionResult({"DBInstanceAutomatedBackup": self._shown(backups)})

    def stop_db_instance_automated_backups_replication(self) -> ActionResult:
        """The backups that arrived stay (Guide, "Stopping automated backup replication")."""
        backups = self.kept.automated.get(self._distant(self.params["SourceDBInstanceArn"]).dbi_resource_id)
        if backups is None or backups.ended or backups.instance.region == self.region:
            raise RDSClientError("InvalidDBInstanceState", "The instance does not replicate its backups to this region.")
        backups.ended = self._window(backups)[1]
        return ActionResult({"DBInstanceAutomatedBackup": self._shown(backups)})

    def _distant(self, arn: str) -> Any:
        everywhere = (each for backend in rds_backends[self.current_account].values() for each in backend.databases.values())
        found = next((each for each in everywhere if each.arn == arn), None)
        if found is None:
            raise RDSClientError("DBInstanceNotFound", f"DBInstance {arn} not found.")
        return found

    def _shown(self, backups: Automated) -> dict[str, Any]:
        instance, (first, last) = backups.instance, self._window(backups)
        return {
            "DBInstanceAutomatedBackupsArn": backups.arn,
            "DBInstanceArn": instance.arn,
            "DBInstanceIdentifier": instance.db_instance_identifier,
            "DbiResourceId": instance.dbi_resource_id,
            "Region": instance.region,
            "Status": "retained" if backups.ended else "active" if instance.region == self.region else "replicating",
            "InstanceCreateTime": instance.instance_create_time,
            "RestoreWindow": {"EarliestTime": first, "LatestTime": last},
            "BackupRetentionPeriod": backups.days or instance.backup_retention_period,
            "Engine": instance.engine,
            "EngineVersion": instance.engine_version,
            "Encrypted": bool(instance.storage_encrypted),
            "KmsKeyId": backups.key or None,
        }

    # -- restores

    def restore_db_instance_from_db_snapshot(self) -> ActionResult:
        """An encrypted snapshot of another account must be copied first (Guide, "Sharing encrypted snapshots")."""
        self._pass()
        snapshot = self._available(self._snapshot(self.params.get("DBSnapshotIdentifier") or ""))
        if snapshot.encrypted and snapshot.account_id != self.current_account:
            raise RDSClientError("InvalidParameterValue", "A shared encrypted snapshot can't be restored. Copy it, and restore the copy.")
        return self._restore(self.params["DBInstanceIdentifier"], snapshot.database, snapshot.kms_key_id, snapshot.original_snapshot_create_time)

    def restore_db_instance_to_point_in_time(self) -> ActionResult:
        """The moment must be in the restore window (API, RestoreDBInstanceToPointInTime). It counts in whole seconds, as in the console."""
        self._pass()
        ask, backups = self.params, self._source()
        first, last = self._window(backups)
        if bool(ask.get("RestoreTime")) == bool(ask.get("UseLatestRestorableTime")):
            raise RDSClientError("InvalidParameterCombination", "Specify either RestoreTime or UseLatestRestorableTime.")
        at = ask["RestoreTime"].replace(microsecond=0, tzinfo=ask["RestoreTime"].tzinfo or UTC) if ask.get("RestoreTime") else last
        if not first.replace(microsecond=0) <= at <= last:
            raise RDSClientError("InvalidRestoreFault", f"The restore time must be between {first.isoformat()} and {last.isoformat()}.")
        return self._restore(ask["TargetDBInstanceIdentifier"], backups.instance, backups.key, max(at, first))

    def _source(self) -> Automated:
        ask = self.params
        if ask.get("SourceDBInstanceIdentifier"):
            found = self.kept.automated.get(self._there(ask["SourceDBInstanceIdentifier"]).dbi_resource_id)
            if found is None:
                raise RDSClientError("PointInTimeRestoreNotEnabled", "The source instance has no automated backups.")
            return found
        for origin, each in self.kept.automated.items():
            if each.arn == ask.get("SourceDBInstanceAutomatedBackupsArn") or (origin == ask.get("SourceDbiResourceId") and each.instance.region == self.region):
                return each
        raise RDSClientError("DBInstanceAutomatedBackupNotFound", "No automated backup was found for the source.")

    def _restore(self, name: str, source: Any, key: str | None, at: datetime) -> ActionResult:
        if name in self.backend.databases:
            raise DBInstanceAlreadyExists
        if self.params.get("ManageMasterUserPassword"):  # API, both restores
            raise RDSClientError("InvalidParameterCombination", "ManageMasterUserPassword applies to RDS for Oracle only.")
        if any(each.arn == key and each.key_state != "Enabled" for each in kms_backends[self.current_account][self.region].keys.values()):
            raise RDSClientError("KMSKeyNotAccessibleFault", f"The KMS key [{key}] is not enabled.")
        given = {option: value for option, value in self.params.original_dict().items() if not option.startswith("Source")}
        inherited = {option: getattr(source, attribute) for option, attribute in _INHERITED.items()}
        instance = self._create(type(self.params)(inherited | given | {"DBInstanceIdentifier": name, "KmsKeyId": key}))
        self._restored(instance, source, at)
        return ActionResult({"DBInstance": instance})

    def _restored(self, instance: Any, source: Any, at: datetime) -> None:
        """Give a new instance the data that ``source`` had at a moment. The API alone has none."""
