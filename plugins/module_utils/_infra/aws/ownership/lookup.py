# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look up the names that a run is about to use, and refuse all foreign resources together. All calls only read."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch import dashboards
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.cloudwatch import ensure as cloudwatch
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.efs import ensure as efs
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import pod_identity
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import resources as eks
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.groups import ensure as groups
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.iam import ensure as iam
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.logs import ensure as logs
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Kind, Owner, Resource
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.rds import read as rds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53 import options as route53
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53 import zones
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.records import host, target


@dataclass(frozen=True)
class Claim:
    """An item of ``wanted.claims`` of ``aws_ownership``."""

    kind: str
    names: Sequence[str]
    tags: Mapping[str, str] = field(default_factory=dict)
    within: str = ""
    region: str = ""
    profile: str | None = None

    def matches(self, name: str) -> bool:
        return any(fnmatchcase(name, pattern) for pattern in self.names)

    @property
    def prefixes(self) -> list[str]:
        return [pattern.partition("*")[0] for pattern in self.names]


@dataclass(frozen=True)
class Hosts:
    """The option ``wanted.hosts`` of ``aws_ownership``."""

    names: Sequence[str]
    cluster: str
    zone: str = ""
    zone_id: str = ""


@dataclass(frozen=True)
class Result:
    warnings: list[str]
    changed: bool = False


def check(aws: Aws, claims: Sequence[Claim], hosts: Hosts | None) -> Result:
    """Raise ``Conflict`` with all foreign resources. A lookup that fails is a warning, since each module asks again."""
    refusals: list[str] = []
    warnings = []
    lookups = [(claim.kind, claim.names, _refusals(aws, claim)) for claim in claims]
    lookups += [("DNS record", hosts.names, _taken_hosts(aws, hosts))] if hosts else []
    for noun, names, lookup in lookups:
        try:
            refusals += lookup
        except SlipwayError as error:
            warnings.append(f"the owner of the {noun} {', '.join(names)} could not be checked: {error.message}")
    if refusals:
        lines = ["nothing was changed, since resources of others have names that this run needs:", *refusals]
        raise Conflict("\n- ".join(lines), findings=refusals)
    return Result(warnings)


def _refusals(usual: Aws, claim: Claim) -> Iterator[str]:
    profile = usual.access.profile if claim.profile is None else claim.profile
    access = replace(usual.access, region=claim.region or usual.region, profile=profile)
    aws = usual if access == usual.access else Aws(access, usual.progress, usual.clock)
    owner = Owner.marking(claim.tags)
    for resource in _LOOKUPS[claim.kind](aws, claim):
        if not owner.owns(aws, resource):
            yield owner.refusal(aws, resource)


def _taken_hosts(aws: Aws, hosts: Hosts) -> Iterator[str]:
    """A record has no tags. But without the cluster, none can lead to its load balancer."""
    if aws.find("eks", "describe_cluster", name=hosts.cluster):
        return
    selector = route53.place({"zone": "" if hosts.zone_id else hosts.zone, "zone_id": hosts.zone_id, "private": False})
    zone = zones.find(aws, selector)
    for name in hosts.names:
        start = {"HostedZoneId": zone.id, "StartRecordName": f"{name}."}
        answer = aws.call("route53", "list_resource_record_sets", **start, MaxItems="100")
        for record in answer["ResourceRecordSets"]:
            if host(record["Name"]) == host(name) and record["Type"] in ("A", "CNAME"):
                is_replaceable = record["Type"] == "A" and "SetIdentifier" not in record
                way = "set ingress_aws.overwrite_records: true to replace it" if is_replaceable else "delete the record"
                yield f"the DNS record {name} {record['Type']} leads to {target(record)}: choose another name, or {way}"


def _repositories(kind: Kind) -> Callable[[Aws, Claim], Iterator[Resource]]:
    def find(aws: Aws, claim: Claim) -> Iterator[Resource]:
        for repository in aws.listed("ecr", "describe_repositories", "repositories"):
            name, arn = repository["repositoryName"], repository["repositoryArn"]
            if claim.matches(name):
                answer = aws.call("ecr", "list_tags_for_resource", resourceArn=arn)
                yield Resource(kind, name, arn, tags.mapping(answer.get("tags")))

    return find


def _roles(aws: Aws, claim: Claim) -> Iterable[Resource]:
    return [iam.as_resource(role) for role in iam.all_roles(aws) if claim.matches(role["RoleName"])]


def _keys(aws: Aws, claim: Claim) -> Iterator[Resource]:
    for name in claim.names:
        if answer := aws.find("kms", "describe_key", KeyId=f"alias/{name}"):
            key = answer["KeyMetadata"]
            listed = aws.listed("kms", "list_resource_tags", "Tags", KeyId=key["KeyId"])
            yield Resource(kinds.KEY, name, key["Arn"], tags.mapping(listed, "TagKey", "TagValue"))


def _log_groups(aws: Aws, claim: Claim) -> Iterator[Resource]:
    for prefix in claim.prefixes:
        for group in aws.listed("logs", "describe_log_groups", "logGroups", logGroupNamePrefix=prefix):
            if claim.matches(group["logGroupName"]):
                answer = aws.call("logs", "list_tags_for_resource", resourceArn=logs.arn(group))
                yield Resource(kinds.LOG_GROUP, group["logGroupName"], logs.arn(group), answer.get("tags") or {})


def _file_systems(aws: Aws, claim: Claim) -> Iterator[Resource]:
    for name in claim.names:
        yield from map(efs.as_resource, aws.listed("efs", "describe_file_systems", "FileSystems", CreationToken=name))


def _security_groups(aws: Aws, claim: Claim) -> Iterable[Resource]:
    filters = [{"Name": "vpc-id", "Values": [claim.within]}, {"Name": "group-name", "Values": list(claim.names)}]
    return map(groups.as_resource, aws.listed("ec2", "describe_security_groups", "SecurityGroups", Filters=filters))


def _clusters(aws: Aws, claim: Claim) -> Iterator[Resource]:
    for name in claim.names:
        if answer := aws.find("eks", "describe_cluster", name=name):
            yield Resource(kinds.CLUSTER, name, answer["cluster"]["arn"], answer["cluster"].get("tags") or {})


def _addons(aws: Aws, claim: Claim) -> Iterator[Resource]:
    for name in claim.names:
        if answer := aws.find("eks", "describe_addon", clusterName=claim.within, addonName=name):
            yield Resource(kinds.ADDON, name, answer["addon"]["addonArn"], answer["addon"].get("tags") or {})


def _associations(aws: Aws, claim: Claim) -> Iterator[Resource]:
    listed = eks.listed(aws, claim.within, "list_pod_identity_associations", "associations", missing_is_fine=True)
    for summary in listed:
        if claim.matches(pod_identity.name_of((summary["namespace"], summary["serviceAccount"]))):
            where = {"clusterName": claim.within, "associationId": summary["associationId"]}
            yield pod_identity.as_resource(aws.call("eks", "describe_pod_identity_association", **where)["association"])


def _databases(aws: Aws, claim: Claim) -> Iterable[Resource]:
    return [rds.as_resource(instance) for name in claim.names if (instance := rds.instance(aws, name))]


def _subnet_groups(aws: Aws, claim: Claim) -> Iterable[Resource]:
    listed = aws.listed("rds", "describe_db_subnet_groups", "DBSubnetGroups")
    return [rds.subnets_as_resource(aws, group) for group in listed if claim.matches(group["DBSubnetGroupName"])]


def _parameter_groups(aws: Aws, claim: Claim) -> Iterable[Resource]:
    listed = aws.listed("rds", "describe_db_parameter_groups", "DBParameterGroups")
    return [rds.parameters_as_resource(aws, group) for group in listed if claim.matches(group["DBParameterGroupName"])]


def _secrets(aws: Aws, claim: Claim) -> Iterable[Resource]:
    answers = aws.together(lambda name: aws.find("secretsmanager", "describe_secret", SecretId=name), claim.names)
    for secret in filter(None, answers):
        yield Resource(kinds.SECRET, secret["Name"], secret["ARN"], tags.mapping(secret.get("Tags")))


def _topics(aws: Aws, claim: Claim) -> Iterator[Resource]:
    for topic in aws.listed("sns", "list_topics", "Topics"):
        arn = topic["TopicArn"]
        if claim.matches(name := arn.rpartition(":")[2]):
            answer = aws.call("sns", "list_tags_for_resource", ResourceArn=arn)
            yield Resource(kinds.TOPIC, name, arn, tags.mapping(answer.get("Tags")))


def _alarms(aws: Aws, claim: Claim) -> Iterator[Resource]:
    for prefix in claim.prefixes:
        listed = aws.listed("cloudwatch", "describe_alarms", "MetricAlarms", AlarmNamePrefix=prefix)
        yield from aws.together(lambda alarm: cloudwatch.as_resource(aws, alarm), listed)


def _dashboards(aws: Aws, claim: Claim) -> Iterator[Resource]:
    for prefix in claim.prefixes:
        for name, arn in dashboards.listed(aws, prefix).items():
            yield Resource(kinds.DASHBOARD, name, arn, cloudwatch.tags_of(aws, arn))


_LOOKUPS: Mapping[str, Callable[[Aws, Claim], Iterable[Resource]]] = {
    kinds.REPOSITORY.noun: _repositories(kinds.REPOSITORY),
    kinds.BACKUP_REPOSITORY.noun: _repositories(kinds.BACKUP_REPOSITORY),
    kinds.ROLE.noun: _roles,
    kinds.KEY.noun: _keys,
    kinds.LOG_GROUP.noun: _log_groups,
    kinds.FILE_SYSTEM.noun: _file_systems,
    kinds.SECURITY_GROUP.noun: _security_groups,
    kinds.CLUSTER.noun: _clusters,
    kinds.ADDON.noun: _addons,
    kinds.ASSOCIATION.noun: _associations,
    kinds.DATABASE.noun: _databases,
    kinds.SUBNET_GROUP.noun: _subnet_groups,
    kinds.PARAMETER_GROUP.noun: _parameter_groups,
    kinds.SECRET.noun: _secrets,
    kinds.TOPIC.noun: _topics,
    kinds.ALARM.noun: _alarms,
    kinds.DASHBOARD.noun: _dashboards,
}
