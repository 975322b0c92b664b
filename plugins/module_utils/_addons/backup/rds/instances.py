# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Temporary instances beside the live one: restore one, give it a managed password, and delete it."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags, wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds import backups, fields, read, settle
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.backups import Log, RestoreSettings, Snapshot
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.options import Request

SECONDS = 6 * 3600
"""RDS replays the log at the pace at which it was written, at worst."""

Instance = Mapping[str, Any]


@dataclass(frozen=True)
class Instances:
    """``name``: of the live instance."""

    aws: Aws
    name: str

    def live(self) -> Instance:
        found = read.instance(self.aws, self.name)
        if found is None:
            raise NotFound(f"RDS has no instance {self.name} in {self.aws.region}; run `site.yml`, which names the way to its data")
        return found

    def copies(self, label: str = "") -> list[tuple[str, Instance]]:
        """Return those with a label, or all, each with its label. Those that RDS is deleting don't count."""
        everything = read.instances(self.aws)
        group = next((fields.subnet_group(each) for each in everything if each["DBInstanceIdentifier"] == self.name), self.name)
        found = [(backups.copy_label(self.name, each, group), each) for each in everything if settle.status(each) != "deleting"]
        return [(its, each) for its, each in found if its and label in ("", its)]

    def from_snapshot(self, label: str, snapshot: Snapshot) -> Instance:
        place = self._place(snapshot.version)
        return self._made(label, snapshot.id, lambda name: backups.restore_snapshot(self.aws, name, snapshot.id, place))

    def from_log(self, label: str, log: Log, at: datetime) -> Instance:
        place, at = self._place(log.version), at.replace(microsecond=0)
        self.until_restorable(log, at)
        return self._made(label, f"{log.origin} {at}", lambda name: backups.restore_moment(self.aws, name, log.source, max(at, log.first), place))

    def until_restorable(self, log: Log, at: datetime) -> None:
        """RDS uploads the log of a live instance every five minutes."""

        def look() -> wait.Seen[None]:
            now = next((each for each in backups.logs(self.aws, self.name) if each.origin == log.origin), None)
            failure = "" if now and (now.live or now.last >= at) else "it will never reach that moment; choose an earlier one"
            return wait.Seen(None, f"not saved up to {at:%H:%M:%SZ} yet", bool(now and now.last >= at), failure)

        if log.last < at:
            wait.until_done(self.aws, f"the WAL of {self.name}", look, 1800)

    def remove(self, label: str, but: str = "") -> None:
        """Begin to delete the copies with a label. RDS finishes that without us."""
        for _, each in self.copies(label):
            if (name := each["DBInstanceIdentifier"]) != but:
                if settle.status(each) not in (*settle.SETTLED, *settle.FAILED):
                    settle.settled(self.aws, Request(name, timeout=SECONDS))
                self.aws.find("rds", "delete_db_instance", DBInstanceIdentifier=name, SkipFinalSnapshot=True, DeleteAutomatedBackups=True)

    def _place(self, version: str) -> RestoreSettings:
        live = self.live()
        same_major = version.partition(".")[0] == live["EngineVersion"].partition(".")[0]
        parameters = fields.parameter_group(live) if same_major else None
        return RestoreSettings(live["DBInstanceClass"], fields.subnet_group(live), fields.now(live, "security_groups"), parameters, backup_days=0)

    def _made(self, label: str, source: str, restore: Callable[[str], None]) -> Instance:
        """Return the copy once the administrator has a password for it. One that a killed run began is taken as it is."""
        request = Request(backups.copy_name(self.name, label, source), timeout=SECONDS)
        self.remove(label, but=request.name)
        there = read.instance(self.aws, request.name)
        if there and settle.status(there) in ("deleting", *settle.FAILED):
            self.remove(label)
            settle.gone(self.aws, request)
            there = None
        if there is None:
            restore(request.name)
        there, live = settle.settled(self.aws, request), self.live()
        if its_tags := tags.mapping(live.get("TagList")):
            self.aws.call("rds", "add_tags_to_resource", ResourceName=there["DBInstanceArn"], Tags=tags.pairs(its_tags))
        if not there.get("MasterUserSecret"):  # RDS restores the password of that time, whose secret may be gone
            key = {"MasterUserSecretKmsKeyId": live["MasterUserSecret"]["KmsKeyId"]} if "KmsKeyId" in live.get("MasterUserSecret", {}) else {}
            self.aws.call("rds", "modify_db_instance", DBInstanceIdentifier=request.name, ManageMasterUserPassword=True, ApplyImmediately=True, **key)
        return settle.settled(self.aws, request, lambda each: bool(each.get("MasterUserSecret")))
