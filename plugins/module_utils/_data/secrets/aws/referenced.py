# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the secrets of others that services refer to. Their values are never read here."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws


@dataclass(frozen=True)
class Referenced:
    arn: str
    version: str
    has_own_key: bool


def describe(aws: Aws, secret: str) -> Referenced:
    """Raise ``InvalidInput`` unless the secret has a value."""
    answer = aws.find("secretsmanager", "describe_secret", SecretId=secret)
    if answer is None:
        raise InvalidInput(f"Secrets Manager has no secret of this name in {aws.region}: correct it, or create one")
    if answer.get("DeletedDate"):
        raise InvalidInput("the secret is scheduled for deletion: restore it, or name another")
    versions = answer.get("VersionIdsToStages") or {}
    current = [version for version, stages in versions.items() if "AWSCURRENT" in stages]
    if not current:
        raise InvalidInput("the secret has no value yet: put one into it")
    return Referenced(answer["ARN"], current[0], bool(answer.get("KmsKeyId")))


def statements(secrets: Sequence[Referenced]) -> list[Mapping[str, Any]]:
    """Return the IAM statements that permit reading exactly these secrets.

    Secrets Manager names the secret in each request to KMS (its user guide, "Secrets Manager encryption context").
    """
    arns = sorted({secret.arn for secret in secrets})
    encrypted = sorted({secret.arn for secret in secrets if secret.has_own_key})
    reading = {"Effect": "Allow", "Action": "secretsmanager:GetSecretValue", "Resource": arns}
    condition = {"StringEquals": {"kms:EncryptionContext:SecretARN": encrypted}}
    decrypting = {"Effect": "Allow", "Action": "kms:Decrypt", "Resource": "*", "Condition": condition}
    return [*([reading] if arns else []), *([decrypting] if encrypted else [])]
