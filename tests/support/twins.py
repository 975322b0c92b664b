# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Somebody else's resources in the simulated AWS, under the names that Slipway would give its own."""

from __future__ import annotations

import json
import random
import re
import shlex
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from support.aws import Aws
from support.eks import Account

Tags = Mapping[str, str]
FOREIGN_TAGS: tuple[Tags, ...] = (
    {},
    {"managed-by": "terraform"},
    {"Environment": "prod", "team": "platform", "cost-center": "hello"},
    {"slipway": "true", "environment": "prod"},
)
_ANYBODY = json.dumps({"Version": "2012-10-17", "Statement": []})


@dataclass(frozen=True)
class Twin:
    """``look`` returns all that AWS says about it."""

    name: str
    look: Callable[[], Any]


def foreign_tags(seed: object) -> Tags:
    return random.Random(str(seed)).choice(FOREIGN_TAGS)


def _pairs(tags: Tags, key: str = "Key", value: str = "Value") -> list[dict[str, str]]:
    return [{key: name, value: text} for name, text in tags.items()]


class Company:
    """Each public method with a name and tags creates a twin of one kind."""

    def __init__(self, aws: Aws) -> None:
        self.aws = aws

    @cached_property
    def account(self) -> Account:
        """The company's network and roles."""
        return Account(self.aws)

    @cached_property
    def cluster(self) -> str:
        return str(self.account.cluster("theirs")["name"])

    def _twin(self, name: str, service: str, **calls: Mapping[str, Any]) -> Twin:
        client = self.aws.client(service)

        def look() -> list[Any]:
            answers = [getattr(client, operation)(**parameters) for operation, parameters in calls.items()]
            return [{key: value for key, value in answer.items() if key != "ResponseMetadata"} for answer in answers]

        return Twin(name, look)

    def repository(self, name: str, tags: Tags) -> Twin:
        made = self.aws.client("ecr").create_repository(repositoryName=name, tags=_pairs(tags))
        its_tags = {"resourceArn": made["repository"]["repositoryArn"]}
        return self._twin(
            name,
            "ecr",
            describe_repositories={"repositoryNames": [name]},
            list_tags_for_resource=its_tags,
        )

    def role(self, name: str, tags: Tags) -> Twin:
        self.aws.client("iam").create_role(RoleName=name, AssumeRolePolicyDocument=_ANYBODY, Tags=_pairs(tags))
        role = {"RoleName": name}
        return self._twin(name, "iam", get_role=role, list_role_policies=role, list_attached_role_policies=role)

    def key(self, name: str, tags: Tags) -> Twin:
        kms = self.aws.client("kms")
        key = {"KeyId": kms.create_key(Tags=_pairs(tags, "TagKey", "TagValue"))["KeyMetadata"]["KeyId"]}
        kms.create_alias(AliasName=f"alias/{name}", TargetKeyId=key["KeyId"])
        return self._twin(name, "kms", describe_key=key, list_resource_tags=key, get_key_rotation_status=key)

    def log_group(self, name: str, tags: Tags) -> Twin:
        logs = self.aws.client("logs")
        logs.create_log_group(logGroupName=name, **({"tags": dict(tags)} if tags else {}))
        arn = logs.describe_log_groups(logGroupNamePrefix=name)["logGroups"][0]["arn"].removesuffix(":*")
        listing = {"logGroupNamePrefix": name}
        return self._twin(name, "logs", describe_log_groups=listing, list_tags_for_resource={"resourceArn": arn})

    def file_system(self, name: str, tags: Tags) -> Twin:
        system = self.aws.client("efs").create_file_system(CreationToken=name, Tags=_pairs(tags))["FileSystemId"]
        self.aws.clock.advance(600)
        return self._twin(
            name,
            "efs",
            describe_mount_targets={"FileSystemId": system},
            list_tags_for_resource={"ResourceId": system},
        )

    def security_group(self, name: str, tags: Tags) -> Twin:
        made = self.aws.client("ec2").create_security_group(
            GroupName=name,
            Description="theirs",
            VpcId=self.account.vpc,
        )
        self._tag(made["GroupId"], tags)
        return self._twin(name, "ec2", describe_security_groups={"GroupIds": [made["GroupId"]]})

    def network(self, name: str, tags: Tags) -> Twin:
        ec2 = self.aws.client("ec2")
        vpc = ec2.create_vpc(CidrBlock="10.30.0.0/16")["Vpc"]["VpcId"]
        subnet = ec2.create_subnet(VpcId=vpc, CidrBlock="10.30.0.0/24")["Subnet"]["SubnetId"]
        for identifier in (vpc, subnet):
            self._tag(identifier, {**tags, "Name": name, f"kubernetes.io/cluster/{name}": "owned"})
        return self._twin(name, "ec2", describe_vpcs={"VpcIds": [vpc]}, describe_subnets={"SubnetIds": [subnet]})

    def volume(self, cluster: str, tags: Tags) -> Twin:
        """It is left of an earlier cluster of this name."""
        volume = self.aws.client("ec2").create_volume(AvailabilityZone=f"{self.aws.region}a", Size=1)["VolumeId"]
        self._tag(volume, {**tags, f"kubernetes.io/cluster/{cluster}": "owned"})
        return self._twin(volume, "ec2", describe_volumes={"VolumeIds": [volume]})

    def _tag(self, identifier: str, tags: Tags) -> None:
        if tags:
            self.aws.client("ec2").create_tags(Resources=[identifier], Tags=_pairs(tags))

    def subnet_group(self, name: str, tags: Tags) -> Twin:
        group = {"DBSubnetGroupName": name}
        settings = {"DBSubnetGroupDescription": "theirs", "SubnetIds": self.account.subnets, "Tags": _pairs(tags)}
        arn = self.aws.client("rds").create_db_subnet_group(**group, **settings)["DBSubnetGroup"]["DBSubnetGroupArn"]
        return self._twin(name, "rds", describe_db_subnet_groups=group, list_tags_for_resource={"ResourceName": arn})

    def parameter_group(self, name: str, tags: Tags) -> Twin:
        group = {"DBParameterGroupName": name}
        settings = {"DBParameterGroupFamily": "postgres17", "Description": "theirs", "Tags": _pairs(tags)}
        self.aws.client("rds").create_db_parameter_group(**group, **settings)
        return self._twin(
            name,
            "rds",
            describe_db_parameter_groups=group,
            describe_db_parameters=group | {"Source": "user"},
        )

    def database(self, name: str, tags: Tags, subnet_group: str = "") -> Twin:
        settings = {
            "Engine": "postgres",
            "EngineVersion": "17",
            "DBInstanceClass": "db.t4g.micro",
            "AllocatedStorage": 20,
        }
        self.aws.client("rds").create_db_instance(
            DBInstanceIdentifier=name,
            DBSubnetGroupName=subnet_group or self.subnet_group(f"of-{name}", {}).name,
            MasterUsername="postgres",
            ManageMasterUserPassword=True,
            StorageEncrypted=True,
            BackupRetentionPeriod=0,
            Tags=_pairs(tags),
            **settings,
        )
        self.aws.clock.advance(3600)
        return self._twin(name, "rds", describe_db_instances={"DBInstanceIdentifier": name})

    def secret(self, name: str, tags: Tags) -> Twin:
        self.aws.client("secretsmanager").create_secret(
            Name=name,
            SecretString='{"value": "theirs"}',
            Tags=_pairs(tags),
        )
        secret = {"SecretId": name}
        return self._twin(name, "secretsmanager", get_secret_value=secret, describe_secret=secret)

    def topic(self, name: str, tags: Tags) -> Twin:
        sns = self.aws.client("sns")
        arn = sns.create_topic(Name=name, Tags=_pairs(tags))["TopicArn"]
        sns.subscribe(TopicArn=arn, Protocol="email", Endpoint="theirs@example.org")
        return self._twin(
            name,
            "sns",
            list_subscriptions_by_topic={"TopicArn": arn},
            list_tags_for_resource={"ResourceArn": arn},
        )

    def alarm(self, name: str, tags: Tags) -> Twin:
        metric = {"Namespace": "AWS/EC2", "MetricName": "CPUUtilization", "Statistic": "Average", "Period": 60}
        condition = {"EvaluationPeriods": 1, "Threshold": 90, "ComparisonOperator": "GreaterThanThreshold"}
        self.aws.client("cloudwatch").put_metric_alarm(AlarmName=name, Tags=_pairs(tags), **metric, **condition)
        return self._twin(name, "cloudwatch", describe_alarms={"AlarmNames": [name]})

    def dashboard(self, name: str, tags: Tags) -> Twin:
        labels = {"Tags": _pairs(tags)} if tags else {}
        self.aws.client("cloudwatch").put_dashboard(DashboardName=name, DashboardBody='{"widgets": []}', **labels)
        return self._twin(name, "cloudwatch", get_dashboard={"DashboardName": name})

    def record(self, name: str, zone: str) -> Twin:
        record = {"Name": name, "Type": "A", "TTL": 60, "ResourceRecords": [{"Value": "203.0.113.9"}]}
        change = {"Changes": [{"Action": "CREATE", "ResourceRecordSet": record}]}
        self.aws.client("route53").change_resource_record_sets(HostedZoneId=zone, ChangeBatch=change)
        listing = {"HostedZoneId": zone, "StartRecordName": name, "MaxItems": "1"}
        return self._twin(name, "route53", list_resource_record_sets=listing)

    def addon(self, name: str, tags: Tags) -> Twin:
        addon = {"clusterName": self.cluster, "addonName": name}
        self.account.eks.create_addon(**addon, **({"tags": dict(tags)} if tags else {}))
        self.account.later()
        return self._twin(name, "eks", describe_addon=addon)

    def node_group(self, name: str, tags: Tags) -> Twin:
        group = {"clusterName": self.cluster, "nodegroupName": name}
        settings = {"nodeRole": self.account.node_role, "subnets": self.account.subnets}
        self.account.eks.create_nodegroup(**group, **settings, **({"tags": dict(tags)} if tags else {}))
        self.account.later()
        return self._twin(name, "eks", describe_nodegroup=group)

    def association(self, name: str, tags: Tags) -> Twin:
        namespace, _slash, service_account = name.partition("/")
        made = self.account.eks.create_pod_identity_association(
            clusterName=self.cluster,
            namespace=namespace,
            serviceAccount=service_account,
            roleArn=self.account.role_for("of-pods", "pods.eks.amazonaws.com"),
            **({"tags": dict(tags)} if tags else {}),
        )
        where = {"clusterName": self.cluster, "associationId": made["association"]["associationId"]}
        return self._twin(name, "eks", describe_pod_identity_association=where)


def adopt(aws: Aws, refusal: str) -> None:
    """Run the commands of a refusal. Like the AWS CLI, take the names of calls and options from the service's model."""
    for command in re.findall(r"To adopt it: aws (.*? --region [a-z0-9-]+)", refusal):
        service, call, *words = shlex.split(command)
        options = dict(zip(words[::2], words[1::2], strict=True))
        client, method = aws.client(service, region_name=options.pop("--region")), call.replace("-", "_")
        model = client.meta.service_model.operation_model(client.meta.method_to_api_mapping[method])
        members = {name.lower(): (name, shape) for name, shape in model.input_shape.members.items()}
        named = {members[option.replace("-", "")]: text for option, text in options.items()}
        getattr(client, method)(**{name: _argument(shape, text) for (name, shape), text in named.items()})


def _argument(shape: Any, text: str) -> Any:
    if shape.type_name == "list":
        return [_argument(shape.member, text)]
    return text if shape.type_name == "string" else dict(pair.split("=") for pair in text.split(","))
