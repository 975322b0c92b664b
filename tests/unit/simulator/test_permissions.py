# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The permissions of the pipeline's role: they cover the code's calls and no more, and the simulator refuses what they lack."""

from __future__ import annotations

import ast
import json
import re
from collections import defaultdict
from functools import cache

import botocore.session
import pytest
from botocore.exceptions import ClientError
from support.aws import running
from support.tree import CHECKOUT, CORE, load_yaml, nodes

from simulator import actions, playbook
from simulator.actions import Need
from simulator.permissions import Permissions
from simulator.rehearsal import report, role, run
from simulator.rehearsal.facts import RehearsalError
from simulator.world import ecr_access

ROLES = "arn:aws:iam::444455556666:role/"
# Calls of the core that the role may not make. All of _infra/aws/sweep belongs to teardown, too.
TEARDOWN = {
    "ec2": "DeleteInternetGateway DeleteVpc DescribeRegions DetachInternetGateway",
    "ecr": "DeletePullThroughCacheRule DeleteRepository",
    "eks": "DeleteCluster",
    "elasticfilesystem": "DeleteFileSystem",
    "iam": "DeleteRole",
    "kms": "ScheduleKeyDeletion",
    "logs": "DeleteLogGroup",
    "rds": "DeleteDBParameterGroup DeleteDBSubnetGroup",
    "sns": "DeleteTopic",
}
OF_OPTIONS_THAT_NO_ROLE_SETS = {
    "ec2": "CreateFlowLogs DeleteFlowLogs",
    "iam": "AddRoleToInstanceProfile CreateInstanceProfile DeleteInstanceProfile GetInstanceProfile RemoveRoleFromInstanceProfile "
    "DeleteRolePermissionsBoundary",
    "kms": "DisableKeyRotation GetKeyPolicy PutKeyPolicy",
    "logs": "AssociateKmsKey DisassociateKmsKey",
    "secretsmanager": "DeleteResourcePolicy GetResourcePolicy PutResourcePolicy RemoveRegionsFromReplication ReplicateSecretToRegions",
}
# Calls of amazon.aws's modules, which the core and the playbooks run.
OF_AMAZON_AWS = {"rds:CreateDBSnapshot", "rds:DeleteDBSnapshot", "rds:RestoreDBInstanceFromDBSnapshot", "rds:StartDBInstance", "rds:StopDBInstance"}
# Calls of s3_bucket, of restic, and of the backup store's own client.
_OF_BACKUPS = """
    AbortMultipartUpload CreateBucket DeleteObject GetAccelerateConfiguration GetBucketAcl GetBucketLocation GetBucketLogging GetBucketObjectLockConfiguration
    GetBucketOwnershipControls GetBucketPolicy GetBucketPublicAccessBlock GetBucketRequestPayment GetBucketTagging GetBucketVersioning
    GetEncryptionConfiguration GetInventoryConfiguration GetLifecycleConfiguration GetObject ListBucket PutBucketObjectLockConfiguration PutBucketPolicy
    PutBucketPublicAccessBlock PutBucketTagging PutBucketVersioning PutLifecycleConfiguration PutObject
"""
OF_AMAZON_AWS |= {f"s3:{name}" for name in _OF_BACKUPS.split()}
OF_AMAZON_AWS |= {"iam:ListInstanceProfilesForRole", "iam:ListRolePolicies"}  # iam_role_info
# _infra/aws/ownership talks to these services, but makes this call only to others.
OF_A_NEIGHBOUR = {f"{prefix}:ListTagsForResource" for prefix in ("eks", "elasticfilesystem", "route53")}
OF_PROMQL = {"cloudwatch:GetMetricData", "cloudwatch:ListMetrics"}  # its queries are signed requests, not calls of boto3
WITHHELD = {f"{prefix}:{name}" for table in (TEARDOWN, OF_OPTIONS_THAT_NO_ROLE_SETS) for prefix, names in table.items() for name in names.split()}


@cache
def session():
    return botocore.session.get_session()


@cache
def operations(service):
    """Return the operations by their names in lower case. boto3 knows some under two names that differ in underscores."""
    return {name.lower(): name for name in session().get_service_model(service).operation_names}


def called():
    """Return the actions that the core's calls need. A call is a text that names an operation of a service to which the same folder talks."""
    services, words, known = defaultdict(set), defaultdict(set), set(session().get_available_services())
    for path in CORE.rglob("*.py"):
        if not re.search(r"\._(clients|infra)\.aws\b", path.read_text()) or path.parent.name == "sweep":
            continue
        for node in nodes(path):
            if isinstance(node, ast.Constant) and isinstance(node.value, str):
                words[path.parent].add(node.value.replace("_", ""))
            elif isinstance(node, ast.JoinedStr):
                words[path.parent] |= {ast.unparse(node)[2:-1].replace("{side}", side).replace("_", "") for side in ("ingress", "egress")}
            services[path.parent] |= {each.value for each in places_of_a_service(node) if isinstance(each, ast.Constant)} & known
    calls = [(service, name) for folder in words for service in services[folder] for word, name in operations(service).items() if word in words[folder]]
    return {need.action for service, name in calls for need in actions.needs(service, name, {})}


def places_of_a_service(node):
    if isinstance(node, ast.Assign):
        return [node.value] if ast.unparse(node.targets[0]) == "_SERVICE" else []
    if isinstance(node, ast.Call) and re.fullmatch(r"(.*aws\.(call|find|listed|each|client))|Step|Aws\(.*\)\.call", ast.unparse(node.func)):
        return node.args[:2]
    return []


def granted():
    statements = role.permissions(CHECKOUT).statements
    return {action for each in statements for action in ([each["Action"]] if isinstance(each["Action"], str) else each["Action"])}


def test_the_permissions_are_those_of_the_calls_in_the_code():
    requests = [(method, kind, rest) for method in ("GET", "HEAD", "POST", "PUT") for kind in ("manifests", "blobs", "tags") for rest in ("", "uploads/")]
    needed = called() | OF_AMAZON_AWS | OF_PROMQL | {"iam:PassRole"} | {action for each in requests for action in ecr_access.actions(*each)}
    needed -= OF_A_NEIGHBOUR
    assert sorted(needed - WITHHELD - granted()) == [], f"allow these in {role.FILES}, or list them above if no job of the pipeline needs them"
    assert sorted(granted() - (needed - WITHHELD)) == [], f"no call needs these: remove them from {role.FILES}"


def test_the_files_fit_into_iam_and_say_that_they_are_untried():
    policies = [json.loads(file.read_text()) for file in CHECKOUT.glob(role.FILES)]
    assert 0 < len(policies) <= 10
    for policy in policies:
        assert len(json.dumps(policy, separators=(",", ":"))) <= 6144
        assert policy["Statement"][0]["Sid"].startswith("UntriedOnAws")


def test_the_role_may_attach_the_policies_that_the_roles_name():
    eks = load_yaml(CHECKOUT / "roles/eks/vars/main.yml")
    names = [name for kinds in eks["__eks_policies"].values() for each in kinds.values() for name in each]
    names += [name for addon in (*eks["__eks_needed_addons"]["managed"], eks["__eks_shared_addon"]) for name in addon.get("policies", ())]
    needs = [Need("iam:AttachRolePolicy", f"{ROLES}slipway-prod-nodes", f"arn:aws:iam::aws:policy/{name}") for name in names]
    assert role.permissions(CHECKOUT).refusal(needs) == ""


@pytest.mark.parametrize(
    ("service", "operation", "parameters", "lacking"),
    [
        ("iam", "PutRolePolicy", {"RoleName": "slipway-dev-external-secrets"}, None),
        ("iam", "PutRolePolicy", {"RoleName": "slipway-deliver"}, "iam:PutRolePolicy"),
        ("iam", "UpdateAssumeRolePolicy", {"RoleName": "slipway-admins"}, "iam:UpdateAssumeRolePolicy"),
        ("iam", "AttachRolePolicy", {"RoleName": "slipway-prod-nodes", "PolicyArn": "arn:aws:iam::aws:policy/AdministratorAccess"}, "AdministratorAccess"),
        ("eks", "CreateCluster", {"name": "slipway-prod", "roleArn": f"{ROLES}slipway-prod-cluster", "tags": {"a": "b"}}, None),
        ("eks", "CreateCluster", {"name": "slipway-prod", "computeConfig": {"nodeRoleArn": f"{ROLES}slipway-admins"}}, "iam:PassRole"),
        ("eks", "CreateCluster", {"name": "shop", "tags": {"a": "b"}}, "eks:TagResource"),
        ("eks", "DeleteCluster", {"name": "slipway-prod"}, "eks:DeleteCluster"),
        ("rds", "DeleteDBInstance", {"DBInstanceIdentifier": "slipway-prod-copy-drill-0a1b2c3d"}, None),
        ("rds", "DeleteDBInstance", {"DBInstanceIdentifier": "slipway-prod"}, "rds:DeleteDBInstance"),
        ("rds", "DeleteDBSnapshot", {"DBSnapshotIdentifier": "slipway-prod-final"}, "rds:DeleteDBSnapshot"),
        ("secretsmanager", "GetSecretValue", {"SecretId": "slipway/prod/api-key"}, None),
        ("secretsmanager", "GetSecretValue", {"SecretId": "payroll"}, "secret:payroll"),
    ],
)
def test_the_role_is_limited_to_the_resources_of_slipway(service, operation, parameters, lacking):
    refusal = role.permissions(CHECKOUT).refusal(actions.needs(service, operation, parameters, "eu-central-1", "444455556666"))
    assert lacking in refusal if lacking else refusal == ""


def test_a_denial_counts_unless_the_simulator_can_not_compare_it():
    everything = {"Effect": "Allow", "Action": "*", "Resource": "*"}
    denial = {"Effect": "Deny", "Action": "ec2:*", "Resource": "*"}
    narrower = [{**denial, "Resource": "arn:aws:ec2:*:*:vpc/vpc-1"}, {**denial, "Condition": {"StringEquals": {"aws:RequestedRegion": "us-east-1"}}}]
    assert Permissions("", [everything, denial]).lack(Need("ec2:DeleteVpc")) == "ec2:DeleteVpc"
    assert Permissions("", [everything, *narrower]).lack(Need("ec2:DeleteVpc")) == ""


def test_a_call_outside_the_permissions_is_refused_as_on_aws_and_changes_nothing():
    with running() as aws:
        run._limit(aws.url, Permissions("some.json", []))
        aws.client("sts").get_caller_identity()
        calls = {
            "UnauthorizedOperation.* ec2:CreateVpc, ec2:CreateTags because": lambda: aws.client("ec2").create_vpc(
                CidrBlock="10.0.0.0/16", TagSpecifications=[{"ResourceType": "vpc", "Tags": [{"Key": "a", "Value": "b"}]}]
            ),
            r"\(AccessDenied\).* iam:ListRoles": aws.client("iam").list_roles,
            "AccessDeniedException.* elasticfilesystem:DescribeFileSystems": aws.client("efs").describe_file_systems,
            "AccessDeniedException.* tag:GetResources": aws.client("resourcegroupstaggingapi").get_resources,
        }
        for message, call in calls.items():
            with pytest.raises(ClientError, match=rf"{message}.* some\.json"):
                call()
        assert aws.writes == {}
        assert len(run._get(aws.url, "missing")) == 5
        run._limit(aws.url, None)
        aws.client("iam").list_roles()


def test_a_run_that_only_lists_finds_all_that_is_missing():
    with running() as aws:
        run._limit(aws.url, role.permissions(CHECKOUT, refuses=False))
        for _ in range(2):
            aws.client("iam").list_users()
            aws.client("iam").list_roles()
            aws.client("iam").list_groups()
        said = report.lines(playbook.Ran("site.yml", 0, 1), report.Asked([], [], [], [], run._get(aws.url, "missing")), [])
    assert f"lacks: 2\n  iam:ListGroups\n  iam:ListUsers\nAllow them in {role.FILES}" in "\n".join(said)


def test_only_runs_of_a_project_with_the_files_are_checked(tmp_path):
    assert role.exemption(CHECKOUT, "site.yml") == ""
    assert "no file" in role.exemption(tmp_path, "site.yml")
    assert "a person" in role.exemption(CHECKOUT, "playbooks/teardown.yml")


@pytest.mark.parametrize("text", ["", "[]", "{}", '{"Statement": [1]}', '{"Statement": {"Effect": "Allow", "Action": "*"}}', "\udcff"])
def test_a_broken_file_is_named(tmp_path, text):
    file = tmp_path / role.FILES.replace("*", "mine")
    file.parent.mkdir(parents=True)
    file.write_text(text, errors="surrogateescape")
    with pytest.raises(RehearsalError, match=r"mine\.json"):
        role.permissions(tmp_path)
