# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kinds of resources that Slipway finds by name. Networks and certificates are found by their tags instead.

The commands are those of the AWS CLI's reference, https://docs.aws.amazon.com/cli/latest/reference/.
"""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import traces
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Kind

_PAIR = "--tags Key={key},Value={value}"
_MAP = "--tags {key}={value}"
_IN_ECR = "aws ecr tag-resource --resource-arn {id} " + _PAIR
_IN_EKS = "aws eks tag-resource --resource-arn {id} " + _MAP
_IN_LOGS = "aws logs tag-resource --resource-arn {id} " + _MAP
_IN_RDS = "aws rds add-tags-to-resource --resource-name {id} " + _PAIR
_IN_CLOUDWATCH = "aws cloudwatch tag-resource --resource-arn {id} " + _PAIR

REPOSITORY = Kind("ECR repository", _IN_ECR, traces.repository, is_shared=True)
BACKUP_REPOSITORY = Kind("ECR repository for backups", _IN_ECR, traces.backup_repository, is_shared=True)
ROLE = Kind("IAM role", "aws iam tag-role --role-name {id} " + _PAIR, traces.role)
KEY = Kind("KMS key", "aws kms tag-resource --key-id {id} --tags TagKey={key},TagValue={value}")
LOG_GROUP = Kind("log group", _IN_LOGS, traces.log_group)
FILE_SYSTEM = Kind("EFS file system", "aws efs tag-resource --resource-id {id} " + _PAIR)
SECURITY_GROUP = Kind("security group", "aws ec2 create-tags --resources {id} " + _PAIR, traces.security_group)

CLUSTER = Kind("EKS cluster", _IN_EKS)
NODE_GROUP = Kind("node group", _IN_EKS)
ADDON = Kind("EKS add-on", _IN_EKS)
ASSOCIATION = Kind("Pod Identity association", _IN_EKS)

DATABASE = Kind("RDS instance", _IN_RDS, traces.database)
SUBNET_GROUP = Kind("RDS subnet group", _IN_RDS, traces.subnet_group)
PARAMETER_GROUP = Kind("RDS parameter group", _IN_RDS, traces.parameter_group)
SECRET = Kind("secret", "aws secretsmanager tag-resource --secret-id {id} " + _PAIR)

TOPIC = Kind("SNS topic", "aws sns tag-resource --resource-arn {id} " + _PAIR)
ALARM = Kind("alarm", _IN_CLOUDWATCH)
DASHBOARD = Kind("dashboard", _IN_CLOUDWATCH)
