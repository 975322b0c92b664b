# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the file system by its creation token, which EFS gives to no second one, and create, change or remove it."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER, Converged
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.wait import Seen, until_done
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.efs.options import Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Resource

State = dict[str, Any]
_GONE = ("deleting", "deleted")


@dataclass(frozen=True)
class Result(Converged):
    """``file_system_id``: for a StorageClass. Empty if the file system does not exist."""

    file_system_id: str = ""


def ensure(aws: Aws, request: Request, check_mode: bool) -> Result:
    found = _find(aws, request.name)
    if found and request.owner.guard(aws, [as_resource(found)], request.absent):
        found = None
    before = _state(aws, found) if found else {}
    after = _wanted(request, before)
    identifier = str(found["FileSystemId"]) if found else LATER
    if before != after and not check_mode:
        identifier = _Work(aws, request).converge(identifier if found else "", before, after)
    return Result({request.name: before}, {request.name: after}, tuple(_actions(request.name, before, after)), identifier if after else "")


def as_resource(system: Mapping[str, Any]) -> Resource:
    its_tags = tags.mapping(system.get("Tags"))
    return Resource(kinds.FILE_SYSTEM, system["CreationToken"], system["FileSystemId"], its_tags)


def _find(aws: Aws, name: str) -> Mapping[str, Any] | None:
    found = aws.listed("efs", "describe_file_systems", "FileSystems", CreationToken=name)
    return next((each for each in found if each["LifeCycleState"] not in _GONE), None)


def _targets(aws: Aws, identifier: str) -> list[Mapping[str, Any]]:
    return aws.listed("efs", "describe_mount_targets", "MountTargets", FileSystemId=identifier)


def _state(aws: Aws, found: Mapping[str, Any]) -> State:
    """Return the security groups by subnet, and the tags."""
    targets = [each for each in _targets(aws, found["FileSystemId"]) if each["LifeCycleState"] not in _GONE]
    groups = aws.together(lambda each: aws.call("efs", "describe_mount_target_security_groups", MountTargetId=each["MountTargetId"]), targets)
    mounted = {each["SubnetId"]: sorted(answer["SecurityGroups"]) for each, answer in zip(targets, groups, strict=True)}
    return {"subnets": mounted, "tags": tags.mapping(found.get("Tags"))}


def _wanted(request: Request, before: State) -> State:
    if request.absent:
        return {**before, "subnets": {}} if before and request.keep_data else {}
    mounted = {subnet: list(request.security_groups) for subnet in request.subnets}
    return {"subnets": mounted, "tags": tags.wanted(before.get("tags", {}), request.tags, request.purge_tags)}


def _actions(name: str, before: State, after: State) -> Iterator[str]:
    if after and not before:
        yield f"create file system {name}"
    if before and after and before["tags"] != after["tags"]:
        yield f"tag file system {name}"
    now, later = before.get("subnets", {}), after.get("subnets", {})
    yield from (f"close file system {name} in {subnet}" for subnet in now if subnet not in later)
    yield from (f"open file system {name} in {subnet}" for subnet, groups in later.items() if now.get(subnet) != groups)
    if before and not after:
        yield f"delete file system {name} with its data"


class _Work:
    def __init__(self, aws: Aws, request: Request) -> None:
        self._aws, self._request = aws, request

    def converge(self, identifier: str, before: State, after: State) -> str:
        """Carry out the changes, and return the id of the file system. A zone has room for one mount target, so old ones go first."""
        identifier = identifier or self._create(after["tags"])
        if before and after:
            self._retag(identifier, before["tags"], after["tags"])
        self._mount(identifier, before.get("subnets", {}), after.get("subnets", {}))
        if not after:
            self._aws.find("efs", "delete_file_system", FileSystemId=identifier)
        return identifier

    def _create(self, labels: Mapping[str, str]) -> str:
        # With elastic throughput, nobody has to know the load, and an idle file system costs only what it stores.
        made = self._aws.call(
            "efs", "create_file_system", CreationToken=self._request.name, Encrypted=True, ThroughputMode="elastic", Backup=True, Tags=tags.pairs(labels)
        )

        def look() -> Seen[None]:
            now = self._aws.call("efs", "describe_file_systems", FileSystemId=made["FileSystemId"])["FileSystems"][0]["LifeCycleState"]
            return Seen(None, now, done=now == "available", failure="EFS could not create it" if now == "error" else "")

        until_done(self._aws, f"file system {self._request.name}", look, self._request.timeout)
        return str(made["FileSystemId"])

    def _retag(self, identifier: str, now: Mapping[str, str], after: Mapping[str, str]) -> None:
        added, removed = tags.changes(now, after)
        if added:
            self._aws.call("efs", "tag_resource", ResourceId=identifier, Tags=tags.pairs(added))
        if removed:
            self._aws.call("efs", "untag_resource", ResourceId=identifier, TagKeys=removed)

    def _mount(self, identifier: str, now: Mapping[str, list[str]], after: Mapping[str, list[str]]) -> None:
        if now == after:
            return
        ids = {each["SubnetId"]: each["MountTargetId"] for each in _targets(self._aws, identifier)}
        gone = [subnet for subnet in now if subnet not in after]
        for subnet in gone:
            self._aws.find("efs", "delete_mount_target", MountTargetId=ids[subnet])
        if gone:
            self._until(identifier, "closing", lambda states: not states.keys() & set(gone))
        for subnet, groups in after.items():
            if subnet not in now:
                self._aws.call("efs", "create_mount_target", FileSystemId=identifier, SubnetId=subnet, SecurityGroups=groups)
            elif now[subnet] != groups:
                self._aws.call("efs", "modify_mount_target_security_groups", MountTargetId=ids[subnet], SecurityGroups=groups)
        self._until(identifier, "opening", lambda states: all(states.get(subnet) == "available" for subnet in after))

    def _until(self, identifier: str, doing: str, done: Callable[[Mapping[str, str]], bool]) -> None:
        def look() -> Seen[None]:
            states = {each["SubnetId"]: each["LifeCycleState"] for each in _targets(self._aws, identifier)}
            broken = [subnet for subnet, state in states.items() if state == "error"]
            return Seen(None, doing, done=done(states), failure=f"EFS could not open it in {', '.join(broken)}" if broken else "")

        until_done(self._aws, f"file system {self._request.name}", look, self._request.timeout)
