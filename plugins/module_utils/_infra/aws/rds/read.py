# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read an instance and its groups, each with one call."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Resource
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds import fields
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds.options import Request


@dataclass(frozen=True)
class InstanceResources:
    """Existing resources; None or empty if there are none. ``parameters``: those that were set. ``groups``: all parameter groups that the instance ever had.

    ``others``: all other instances of the region; only read for a deletion.
    """

    instance: dict[str, Any] | None = None
    subnet_group: dict[str, Any] | None = None
    subnet_group_tags: Mapping[str, str] = field(default_factory=dict)
    parameter_group: dict[str, Any] | None = None
    parameter_group_tags: Mapping[str, str] = field(default_factory=dict)
    parameters: Mapping[str, str] = field(default_factory=dict)
    groups: tuple[str, ...] = ()
    others: tuple[dict[str, Any], ...] = ()


def instance(aws: Aws, name: str) -> dict[str, Any] | None:
    answer = aws.find("rds", "describe_db_instances", DBInstanceIdentifier=name)
    return answer["DBInstances"][0] if answer and answer["DBInstances"] else None


def instances(aws: Aws) -> list[dict[str, Any]]:
    return aws.listed("rds", "describe_db_instances", "DBInstances")


def read(aws: Aws, request: Request) -> InstanceResources:
    """Read the instance and its groups. Refuse to change those of another owner, and leave them out of a deletion."""
    readers = (
        lambda: instance(aws, request.name),
        lambda: _subnet_group(aws, request.name),
        lambda: aws.listed("rds", "describe_db_parameter_groups", "DBParameterGroups"),
    )
    existing, subnets, groups = aws.together(lambda reader: reader(), readers)  # in parallel
    # The instance gets a parameter group for each major version, such as <name>-postgres17.
    own_name = re.compile(re.escape(request.name) + r"-postgres\d+")
    ours = {each["DBParameterGroupName"]: each for each in groups if own_name.fullmatch(each["DBParameterGroupName"])}
    group = ours.get(request.parameter_group) if request.present else None
    tags_of: Any = lambda item, arn_key: _tags(aws, item[arn_key]) if item and request.present else {}  # noqa: E731
    found = InstanceResources(
        instance=existing,
        subnet_group=subnets,
        subnet_group_tags=tags_of(subnets, "DBSubnetGroupArn"),
        parameter_group=group,
        parameter_group_tags=tags_of(group, "DBParameterGroupArn"),
        parameters=_parameters(aws, request) if group else {},
        groups=tuple(sorted(ours)),
        others=() if request.present else tuple(each for each in instances(aws) if each["DBInstanceIdentifier"] != request.name),
    )
    if not request.present:
        return _without_foreign(aws, request, found, ours.values()) if request.owner.only_own else found
    resources = [as_resource(existing)] if existing else []
    if subnets:
        arn = subnets["DBSubnetGroupArn"]
        resources.append(Resource(kinds.SUBNET_GROUP, request.name, arn, found.subnet_group_tags))
    if group:
        arn = group["DBParameterGroupArn"]
        resources.append(Resource(kinds.PARAMETER_GROUP, request.parameter_group, arn, found.parameter_group_tags))
    request.owner.guard(aws, resources, deleting=False)
    return found


def as_resource(instance: Mapping[str, Any]) -> Resource:
    its_tags = tags.mapping(instance.get("TagList"))
    return Resource(kinds.DATABASE, instance["DBInstanceIdentifier"], instance["DBInstanceArn"], its_tags)


def subnets_as_resource(aws: Aws, group: Mapping[str, Any]) -> Resource:
    arn = group["DBSubnetGroupArn"]
    return Resource(kinds.SUBNET_GROUP, group["DBSubnetGroupName"], arn, _tags(aws, arn))


def parameters_as_resource(aws: Aws, group: Mapping[str, Any]) -> Resource:
    arn = group["DBParameterGroupArn"]
    return Resource(kinds.PARAMETER_GROUP, group["DBParameterGroupName"], arn, _tags(aws, arn))


def _without_foreign(
    aws: Aws,
    request: Request,
    found: InstanceResources,
    parameter_groups: Iterable[Mapping[str, Any]],
) -> InstanceResources:
    """Return ``found`` without the foreign resources, which a deletion must leave: those of another owner.

    A deletion also removes temporary copies: instances that Slipway restored from a backup beside the live one.
    It finds them in ``others`` by name and subnet group. So the instances of a foreign subnet group leave ``others``.
    """
    foreign_names = partial(request.owner.guard, aws, deleting=True)
    if found.instance and foreign_names([as_resource(found.instance)]):
        found = replace(found, instance=None, others=(*found.others, found.instance))
    if found.subnet_group and foreign_names([subnets_as_resource(aws, found.subnet_group)]):
        outside = tuple(other for other in found.others if fields.subnet_group(other) != request.name)
        found = replace(found, subnet_group=None, others=outside)
    foreign_groups = foreign_names([parameters_as_resource(aws, group) for group in parameter_groups])
    return replace(found, groups=tuple(name for name in found.groups if name not in foreign_groups))


def _subnet_group(aws: Aws, name: str) -> dict[str, Any] | None:
    answer = aws.find("rds", "describe_db_subnet_groups", DBSubnetGroupName=name)
    return answer["DBSubnetGroups"][0] if answer and answer["DBSubnetGroups"] else None


def _parameters(aws: Aws, request: Request) -> dict[str, str]:
    """Return the parameters that were set or are requested. RDS does not count one with its default value as set."""
    found = aws.listed("rds", "describe_db_parameters", "Parameters", DBParameterGroupName=request.parameter_group)
    ours = [each for each in found if each.get("Source") == "user" or each["ParameterName"] in request.parameters]
    values = {each["ParameterName"]: each.get("ParameterValue") for each in ours}
    return {name: str(value) for name, value in values.items() if value is not None}


def _tags(aws: Aws, arn: str) -> dict[str, str]:
    return tags.mapping(aws.call("rds", "list_tags_for_resource", ResourceName=arn).get("TagList"))
