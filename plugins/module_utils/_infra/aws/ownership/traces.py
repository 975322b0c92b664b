# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognise our resources that lack our tags: AWS created them for one of ours, or we created them untagged.

Existing resources may carry each text here. It must stay, even if the roles write another.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Resource

_FIRST_RULE = "versions stay"
_SAVED_IMAGE = re.compile(r"saved-[0-9a-f]{32}")
_ROLE_DESCRIPTION = re.compile(r"(Reads the secrets \S+ for the cluster|Add-on amazon-cloudwatch-observability of) \S+")
_ROLE_OF_BACKUPS = re.compile(r"slipway-.+-backups(-read)?")
_POLICY_OF_BACKUPS = "store"
_LOGS_OF_CLUSTER = re.compile(r"/aws/(?:eks|otel/containerinsights|cwagent|containerinsights)/([^/]+)/.+")
_LOGS_OF_DATABASE = re.compile(r"/aws/rds/instance/([^/]+)/.+")


def repository(aws: Aws, resource: Resource) -> bool:
    """The role registry has given each of its repositories this lifecycle rule."""
    policy = aws.find("ecr", "get_lifecycle_policy", repositoryName=resource.name)
    rules = read_json(policy["lifecyclePolicyText"], "the lifecycle policy").get("rules", ()) if policy else ()
    return any(rule.get("description") == _FIRST_RULE for rule in rules)


def backup_repository(aws: Aws, resource: Resource) -> bool:
    """It has a saved image, or is still as a run has created it whose first copy failed."""
    images = aws.listed("ecr", "list_images", "imageIds", repositoryName=resource.name)
    image_tags = [image["imageTag"] for image in images if "imageTag" in image]
    if any(map(_SAVED_IMAGE.fullmatch, image_tags)):
        return True
    [settings] = aws.call("ecr", "describe_repositories", repositoryNames=[resource.name])["repositories"]
    scans = (settings.get("imageScanningConfiguration") or {}).get("scanOnPush", False)
    return not images and not resource.tags and scans and settings["imageTagMutability"] == "IMMUTABLE"


def role(aws: Aws, resource: Resource) -> bool:
    """A role of the backups may have lost its tags together with its rights."""
    details = aws.call("iam", "get_role", RoleName=resource.name)["Role"]
    if _ROLE_DESCRIPTION.fullmatch(details.get("Description", "")):
        return True
    is_for_pods = "pods.eks.amazonaws.com" in str(details.get("AssumeRolePolicyDocument"))
    has_our_name = bool(_ROLE_OF_BACKUPS.fullmatch(resource.name))
    return is_for_pods and has_our_name and not _has_other_rights(aws, resource.name)


def _has_other_rights(aws: Aws, role_name: str) -> bool:
    """A run that takes a retired role into use again sets our policy before the tags, and may end in between."""
    inline = aws.listed("iam", "list_role_policies", "PolicyNames", RoleName=role_name)
    attached = aws.listed("iam", "list_attached_role_policies", "AttachedPolicies", RoleName=role_name)
    return bool(attached) or any(policy != _POLICY_OF_BACKUPS for policy in inline)


def security_group(aws: Aws, resource: Resource) -> bool:
    [group] = aws.listed("ec2", "describe_security_groups", "SecurityGroups", GroupIds=[resource.id])
    return bool(group["Description"] == f"The database {resource.name.removesuffix('-database')}")


def subnet_group(aws: Aws, resource: Resource) -> bool:
    return _is_our_subnet_group(aws, resource.name)


def parameter_group(aws: Aws, resource: Resource) -> bool:
    return _is_our_parameter_group(aws, resource.name)


def database(aws: Aws, resource: Resource) -> bool:
    """A restored instance may have no tags, but it is in the subnet group of its source."""
    instance = _instance(aws, resource.name)
    return instance is not None and _has_our_groups(aws, instance)


def log_group(aws: Aws, resource: Resource) -> bool:
    """EKS, RDS and CloudWatch's agent create a missing group without tags, also while their writer is being deleted."""
    if resource.tags:
        return False
    if of_cluster := _LOGS_OF_CLUSTER.fullmatch(resource.name):
        return had_cluster(aws, of_cluster[1])
    of_database = _LOGS_OF_DATABASE.fullmatch(resource.name)
    return of_database is not None and _had_database(aws, of_database[1])


def had_cluster(aws: Aws, name: str) -> bool:
    """Tell whether the cluster of this name is ours, or was. Its key outlives it by 30 days."""
    answer = aws.find("eks", "describe_cluster", name=name)
    if answer is None:
        return _has_our_key(aws, f"{name}-secrets")
    return bool(tags.ours(answer["cluster"].get("tags") or {}))


def _had_database(aws: Aws, name: str) -> bool:
    instance = _instance(aws, name)
    if instance is None:
        return _has_our_key(aws, f"{name}-database")
    return bool(tags.ours(tags.mapping(instance.get("TagList")))) or _has_our_groups(aws, instance)


def _has_our_key(aws: Aws, alias: str) -> bool:
    answer = aws.find("kms", "describe_key", KeyId=f"alias/{alias}")
    listed = aws.listed("kms", "list_resource_tags", "Tags", KeyId=answer["KeyMetadata"]["KeyId"]) if answer else ()
    return bool(tags.ours(tags.mapping(listed, "TagKey", "TagValue")))


def _instance(aws: Aws, name: str) -> Mapping[str, Any] | None:
    answer = aws.find("rds", "describe_db_instances", DBInstanceIdentifier=name)
    return next(iter(answer["DBInstances"]), None) if answer else None


def _has_our_groups(aws: Aws, instance: Mapping[str, Any]) -> bool:
    subnets = (instance.get("DBSubnetGroup") or {}).get("DBSubnetGroupName")
    if subnets and _is_our_subnet_group(aws, subnets):
        return True
    names = [group["DBParameterGroupName"] for group in instance.get("DBParameterGroups") or ()]
    return any(_is_our_parameter_group(aws, name) for name in names)


def _is_our_subnet_group(aws: Aws, name: str) -> bool:
    answer = aws.find("rds", "describe_db_subnet_groups", DBSubnetGroupName=name) or {}
    return any(group["DBSubnetGroupDescription"] == f"Subnets of {name}" for group in answer.get("DBSubnetGroups", ()))


def _is_our_parameter_group(aws: Aws, name: str) -> bool:
    answer = aws.find("rds", "describe_db_parameter_groups", DBParameterGroupName=name) or {}
    description = f"Parameters of {name.rpartition('-postgres')[0]}"
    return any(group["Description"] == description for group in answer.get("DBParameterGroups", ()))
