# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the resources that an account had before its first recorded call: hosted zones, people's identities and repositories. A replay needs them."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

from simulator.proof.exchanges import Exchange

_GLOBAL = "us-east-1"
_ROLES = {"GetRole": "Role", "ListRoles": "Roles", "GetAccountAuthorizationDetails": "RoleDetailList"}
_ZONES = {"GetHostedZone": "HostedZone", "ListHostedZones": "HostedZones", "ListHostedZonesByName": "HostedZones"}
_OF_REPOSITORY = {"repositoryName", "imageTagMutability", "imageTagMutabilityExclusionFilters", "imageScanningConfiguration", "encryptionConfiguration"}


def prepare(client: Callable[[str, str], Any], exchanges: Iterable[Exchange]) -> None:
    """Create the resources that AWS's answers show and no call creates. ``client``: returns a boto3 client for a service and region."""
    calls = [each for each in exchanges if not each.error]
    created = {each.parameters.get("RoleName") or each.parameters.get("Name") for each in calls if each.operation in ("CreateRole", "CreateHostedZone")}
    iam, route53 = client("iam", _GLOBAL), client("route53", _GLOBAL)
    region = next((each.region for each in calls if each.service == "ecr"), _GLOBAL)
    _repositories(client("ecr", region), [each for each in calls if each.service == "ecr"])
    for name, role in {each["RoleName"]: each for each in _shown(calls, _ROLES)}.items():
        if name not in created:
            iam.create_role(RoleName=name, Path=role.get("Path", "/"), AssumeRolePolicyDocument=role["AssumeRolePolicyDocument"])
    for arn in {each.answer["Arn"] for each in calls if each.operation == "GetCallerIdentity"}:
        if ":user/" in arn:  # roles are in IAM's answers
            iam.create_user(UserName=arn.rpartition("/")[2])
    for name in {each["Name"] for each in _shown(calls, _ZONES)} - created:
        route53.create_hosted_zone(Name=name, CallerReference=name)


def _repositories(ecr: Any, calls: Sequence[Exchange]) -> None:
    """Create the repositories that an earlier environment left."""
    created = {each.parameters["repositoryName"] for each in calls if each.operation == "CreateRepository"}
    left = {each["repositoryName"]: each for each in _shown(calls, {"DescribeRepositories": "repositories"}) if each["repositoryName"] not in created}
    for repository in left.values():
        ecr.create_repository(**{name: repository[name] for name in _OF_REPOSITORY & repository.keys()})
    for each in calls:
        if each.operation == "GetLifecyclePolicy" and each.parameters["repositoryName"] in left:
            ecr.put_lifecycle_policy(repositoryName=each.parameters["repositoryName"], lifecyclePolicyText=each.answer["lifecyclePolicyText"])
        if each.operation == "ListTagsForResource" and each.parameters["resourceArn"].partition("/")[2] in left:
            ecr.tag_resource(resourceArn=each.parameters["resourceArn"], tags=each.answer["tags"])


def _shown(calls: Iterable[Exchange], members: dict[str, str]) -> Iterator[dict[str, Any]]:
    for each in calls:
        if each.operation in members:
            found = each.answer.get(members[each.operation]) or []
            yield from found if isinstance(found, list) else [found]
