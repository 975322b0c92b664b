# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait for an instance. States: "Viewing DB instance status" in the RDS User Guide."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds import fields
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.read import instance as describe

SETTLED = {"available", "storage-optimization"}
"""States in which the instance responds and accepts changes. During storage-optimization, storage is still being moved, for hours."""
FAILED = {
    "failed": "RDS could not create it, and it can't be repaired: delete it (state: absent, final_snapshot: false), or restore a snapshot",
    "inaccessible-encryption-credentials": "its KMS key is disabled, deleted or not granted: enable the key, then start the instance",
    "inaccessible-encryption-credentials-recoverable": "its KMS key is disabled or not granted: enable the key within 7 days, then start the instance",
    "incompatible-network": "its subnets have no free address or were deleted",
    "incompatible-option-group": "its option group is not compatible; switch to the default one",
    "incompatible-parameters": "a parameter is not compatible with its class or version: correct parameters and reboot it",
    "incompatible-restore": "the snapshot can't be restored",
    "insufficient-capacity": "AWS has no free capacity for this class in these zones: try again later, or use another class or zone",
    "restore-error": "the restore failed",
    "stopped": "it was stopped: start it (aws rds start-db-instance) and run again",
    "storage-full": "its storage is full: raise storage_gib with apply_immediately: true",
}
_NO_SNAPSHOT = {"failed", "incompatible-restore", "incompatible-network"}
"""States in which an instance can only be deleted without a final snapshot (DeleteDBInstance)."""


def status(instance: Mapping[str, Any]) -> str:
    return str(instance.get("DBInstanceStatus", ""))


def can_be_kept(instance: Mapping[str, Any]) -> bool:
    return status(instance) not in _NO_SNAPSHOT


def settled(aws: Aws, request: Request, done: Callable[[Mapping[str, Any]], bool] = lambda _: True) -> dict[str, Any]:
    """Return the instance once it is settled and ``done``. Raises ``NotReady`` with the cause, and with RDS's latest events if there are any."""

    def look() -> wait.Seen[dict[str, Any]]:
        there = describe(aws, request.name)
        if there is None:
            return wait.Seen({}, "not found yet")
        state = status(there)
        if state in FAILED:
            return wait.Seen(there, state, failure=f"{FAILED[state]}{_events(aws, request.name)}")
        secret = (there.get("MasterUserSecret") or {}).get("SecretStatus", "active")
        ready = state in SETTLED and bool((there.get("Endpoint") or {}).get("Address")) and secret in ("active", "impaired")
        return wait.Seen(there, state if not ready else f"{state}, changes begin", done=ready and done(there))

    return wait.until_done(aws, f"instance {request.name}", look, request.timeout)


def reached(request: Request, differs: Mapping[str, Any]) -> Callable[[Mapping[str, Any]], bool]:
    """Return a test for whether RDS has taken up the changes: for some seconds after ModifyDBInstance, it shows none and stays "available"."""

    looked_at = dict(differs)
    if "engine_version" in differs and not request.apply_immediately:
        looked_at.pop("parameter_group", None)  # it changes with the version, and RDS does not list it as pending

    def done(instance: Mapping[str, Any]) -> bool:
        show = fields.now if request.apply_immediately else fields.later
        return all(_fits(name, show(instance, name), value) for name, value in looked_at.items())

    return done


def unprotected(aws: Aws, request: Request) -> None:
    """Wait until RDS has lifted the deletion protection. States of failure do not matter here."""

    def look() -> wait.Seen[None]:
        there = describe(aws, request.name) or {}
        return wait.Seen(None, status(there), done=not there.get("DeletionProtection") and status(there) in (*SETTLED, *FAILED, ""))

    wait.until_done(aws, f"instance {request.name}", look, request.timeout)


def gone(aws: Aws, request: Request) -> None:
    def look() -> wait.Seen[None]:
        there = describe(aws, request.name)
        return wait.Seen(None, status(there) if there else "gone", done=there is None)

    wait.until_done(aws, f"instance {request.name}", look, request.timeout)


def _fits(name: str, value: Any, wanted: Any) -> bool:
    if name == "engine_version":
        return f"{value}.".startswith(f"{wanted}.")
    return bool(value >= wanted if name == "storage_gib" else value == wanted)  # RDS rounds storage up


def _events(aws: Aws, name: str) -> str:
    """Return RDS's latest messages of the last day, to explain a failure; "" if they can't be read."""
    try:
        events = aws.call("rds", "describe_events", SourceIdentifier=name, SourceType="db-instance", Duration=24 * 60).get("Events") or []
    except SlipwayError:
        return ""
    messages = [str(each["Message"]) for each in events[-2:] if each.get("Message")]
    return f"; RDS says: {' '.join(messages)}" if messages else ""
