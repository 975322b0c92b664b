# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find resources outside of EC2: log groups, dashboards, records of external-dns, and everything else that the tagging API knows.

Report resources that contain data or secrets, or that another module removes, but never delete them here: an environment's KMS key may be the one that
its last snapshot is encrypted with.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC
from types import MappingProxyType
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch.dashboards import listed as all_dashboards
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch.ensure import tags_of
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.kms.options import MARK
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.logs import ensure as logs
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Owner, Resource
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.sweep import ec2
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.sweep.model import Kind, Left, Query, Zone
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns import registry

Raw = Mapping[str, Any]


# -- logs


def log_groups(aws: Aws, query: Query) -> list[Left]:
    """Find log groups by prefix and by tags. The tagging API may still list deleted groups, so check that they exist."""
    reasons = {prefix: f"its name begins with {prefix}" for prefix in query.log_groups}
    labelled = _tagged(aws, query, ["logs"]) if query.tags else {}
    names = (arn.split(":", 6)[6].removesuffix(":*") for arn in labelled if ":log-group:" in arn)
    reasons |= {name: "tags" for name in names if not name.startswith(query.log_groups)}
    pages = aws.together(lambda begin: aws.listed("logs", "describe_log_groups", "logGroups", logGroupNamePrefix=begin), reasons)
    found = {each["logGroupName"]: reasons[begin] for begin, page in zip(reasons, pages, strict=True) for each in page if _matches(each, begin, reasons)}
    arns = {group["logGroupName"]: logs.arn(group) for page in pages for group in page}
    by_prefix = [name for name, because in found.items() if because != "tags"]
    foreign = {name for name in by_prefix if _is_foreign(aws, query, name, arns[name])}
    return [Left("log group", name, because=because, is_foreign=name in foreign) for name, because in found.items()]


def _is_foreign(aws: Aws, query: Query, name: str, arn: str) -> bool:
    answer = aws.find("logs", "list_tags_for_resource", resourceArn=arn) if query.only_own else None
    if answer is None:
        return False
    return not Owner(only_own=True).owns(aws, Resource(kinds.LOG_GROUP, name, arn, answer.get("tags") or {}))


def _matches(group: Raw, begin: str, reasons: Mapping[str, str]) -> bool:
    """Return whether a listed group matches. A group that was found by its tags must match by its whole name."""
    return reasons[begin] != "tags" or group["logGroupName"] == begin


# -- dashboards, which belong to no region


def dashboards(aws: Aws, query: Query) -> list[Left]:
    found = all_dashboards(aws) if query.tags else {}
    labels = aws.together(lambda arn: tags_of(aws, arn), found.values())
    return [Left("dashboard", name, because="tags") for name, has in zip(found, labels, strict=True) if query.tags.items() <= has.items()]


# -- records


def records(aws: Aws, query: Query) -> list[Left]:
    """Find the records that belong to external-dns according to the TXT record beside each (external-dns, TXT registry). A deleted zone has none."""
    return [left for zone in query.zones for left in _records(zone, _listed(aws, zone))]


def _listed(aws: Aws, zone: Zone) -> list[Raw]:
    try:
        return aws.listed("route53", "list_resource_record_sets", "ResourceRecordSets", HostedZoneId=zone.id)
    except NotFound:
        return []


def _records(zone: Zone, everything: list[Raw]) -> Iterator[Left]:
    by_name: dict[tuple[str, str], list[Raw]] = {}
    for each in everything:
        by_name.setdefault((each["Name"], each["Type"]), []).append(each)
    owned: set[tuple[str, str]] = set()
    for name, kind in by_name:
        if kind == "TXT" and any(registry.owner(each) == zone.owner for each in by_name[name, kind]):
            owned |= {(name, kind), *(key for key in _names(name, zone.prefix) if key in by_name)}
    for key in sorted(owned):
        for each in by_name[key]:
            identifier = f"{each['Name']} {each['Type']}{' ' + each['SetIdentifier'] if 'SetIdentifier' in each else ''}"
            yield Left("record", identifier, because=f"external-dns/owner={zone.owner}", raw={"zone": zone.id, "record": each})


def _names(name: str, prefix: str) -> Iterator[tuple[str, str]]:
    """Yield the records that a TXT record may describe: with the same name, or with the name after its type prefix (a-www, cname-www)."""
    plain = name.removeprefix(prefix)
    for kind in registry.TYPES:
        yield plain, kind
        if plain.startswith(f"{kind.lower()}-"):
            yield plain.removeprefix(f"{kind.lower()}-"), kind


def delete_record(aws: Aws, left: Left) -> None:
    change = {"Changes": [{"Action": "DELETE", "ResourceRecordSet": left.raw["record"]}]}
    aws.find("route53", "change_resource_record_sets", HostedZoneId=left.raw["zone"], ChangeBatch=change)


# -- everything else with the tags


@dataclass(frozen=True)
class _Lookup:
    """Call that shows whether a resource still exists, since the tagging API also lists deleted ones.

    ``by``: value of the parameter: the ARN ("arn"), the ARN's part after the type ("rest"), or the cluster that this part begins with ("cluster"). A parameter
    in the plural gets it as a list. ``listed``: list in the answer that is empty for a deleted resource; "" if AWS answers NotFound.
    """

    kind: str
    service: str
    operation: str
    parameter: str
    by: str = "rest"
    listed: str = ""


def _of_cluster(kind: str) -> _Lookup:
    """Return the lookup for a part of a cluster, which is deleted with it."""
    return _Lookup(kind, "eks", "describe_cluster", "name", by="cluster")


# By service and type in the ARN.
_LOOKUPS: Mapping[str, _Lookup] = MappingProxyType(
    {
        "acm:certificate": _Lookup("certificate", "acm", "describe_certificate", "CertificateArn", by="arn"),
        "cloudwatch:alarm": _Lookup("alarm", "cloudwatch", "describe_alarms", "AlarmNames", listed="MetricAlarms"),
        "ec2:vpc-flow-log": _Lookup("flow log", "ec2", "describe_flow_logs", "FlowLogIds", listed="FlowLogs"),
        "ecr:repository": _Lookup("repository", "ecr", "describe_repositories", "repositoryNames"),
        "eks:access-entry": _of_cluster("access entry"),
        "eks:addon": _of_cluster("add-on"),
        "eks:cluster": _Lookup("cluster", "eks", "describe_cluster", "name"),
        "eks:identityproviderconfig": _of_cluster("identity provider"),
        "eks:nodegroup": _of_cluster("node group"),
        "eks:podidentityassociation": _of_cluster("pod identity association"),
        "elasticfilesystem:file-system": _Lookup("file system", "efs", "describe_file_systems", "FileSystemId"),
        "kms:key": _Lookup("key", "kms", "describe_key", "KeyId", by="arn"),
        "rds:auto-backup": _Lookup("database backups", "rds", "describe_db_instance_automated_backups", "DBInstanceAutomatedBackupsArn", by="arn"),
        "rds:db": _Lookup("database", "rds", "describe_db_instances", "DBInstanceIdentifier"),
        "rds:pg": _Lookup("database parameters", "rds", "describe_db_parameter_groups", "DBParameterGroupName"),
        "rds:snapshot": _Lookup("database snapshot", "rds", "describe_db_snapshots", "DBSnapshotIdentifier"),
        "rds:subgrp": _Lookup("database subnets", "rds", "describe_db_subnet_groups", "DBSubnetGroupName"),
        "s3:": _Lookup("bucket", "s3", "head_bucket", "Bucket"),
        "secretsmanager:secret": _Lookup("secret", "secretsmanager", "describe_secret", "SecretId", by="arn"),
        "sns:": _Lookup("topic", "sns", "get_topic_attributes", "TopicArn", by="arn"),
    }
)
_COVERED = {"elasticloadbalancing", "logs"}  # services whose resources are listed elsewhere in this package


def tagged(aws: Aws, query: Query) -> list[Left]:
    if not query.tags:
        return []
    arns = _tagged(aws, query)
    found = aws.together(lambda arn: _existing(aws, arn, _name(arns[arn])), arns)
    return [left for left in found if left]


def _name(labels: Mapping[str, str]) -> str:
    alias = labels.get(MARK)
    return f"alias/{alias}" if alias else labels.get("Name", "")


def _tagged(aws: Aws, query: Query, types: Sequence[str] = ()) -> dict[str, dict[str, str]]:
    """Return the tags of all resources that have all tags of the query, by ARN."""
    asked: dict[str, Any] = {"TagFilters": [{"Key": key, "Values": [value]} for key, value in query.tags.items()]}
    if types:
        asked["ResourceTypeFilters"] = list(types)
    listed = aws.listed("resourcegroupstaggingapi", "get_resources", "ResourceTagMappingList", **asked)
    return {each["ResourceARN"]: tags.mapping(each["Tags"]) for each in listed}


def _existing(aws: Aws, arn: str, name: str) -> Left | None:
    _arn, _partition, service, _region, _account, resource = arn.split(":", 5)
    kind, _mark, rest = resource.partition(":" if ":" in resource.partition("/")[0] else "/")
    if service in _COVERED or (service, kind) == ("cloudwatch", "dashboard") or (service == "ec2" and kind in ec2.TYPES):
        return None
    asked = _LOOKUPS.get(f"{service}:{kind if rest else ''}")
    if not asked:
        return Left(f"{service} {kind}", arn, name, "listed", "tags")
    value = {"arn": arn, "rest": rest or kind, "cluster": rest.partition("/")[0]}[asked.by]
    answer = aws.find(asked.service, asked.operation, **{asked.parameter: [value] if asked.parameter.endswith("s") else value})
    if answer is None or (asked.listed and not answer.get(asked.listed)):
        return None
    return Left(asked.kind, arn, name or (rest or kind), "there", "tags", ends=_ends(answer))


def _ends(answer: Raw) -> str:
    """Return the day on which a key or a secret will be deleted, if that is scheduled; "" otherwise."""
    date = answer.get("DeletedDate") or (answer.get("KeyMetadata") or {}).get("DeletionDate")
    return date.astimezone(UTC).date().isoformat() if date else ""


# -- roles, which the tagging API does not list


def roles(aws: Aws, query: Query) -> list[Left]:
    if not query.tags:
        return []
    found = aws.listed("iam", "get_account_authorization_details", "RoleDetailList", Filter=["Role"], PaginationConfig={"PageSize": 1000})
    return [Left("role", each["RoleName"], because="tags") for each in found if query.tags.items() <= tags.mapping(each.get("Tags")).items()]


KINDS: tuple[Kind, ...] = (
    Kind("record", 0, records, delete_record),
    Kind("log group", 1, log_groups, lambda aws, left: aws.find("logs", "delete_log_group", logGroupName=left.id)),
    Kind("dashboard", 1, dashboards, lambda aws, left: aws.find("cloudwatch", "delete_dashboards", DashboardNames=[left.id])),
    Kind("tagged", 7, tagged),
    Kind("role", 7, roles),
)
