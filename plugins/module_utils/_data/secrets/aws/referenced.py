# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the secrets of others that services refer to. Their values never leave this module."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws

_OF_GJSON = re.compile(r"[*?|#@!{}\[\]()\\]")
"""The characters of its patterns and queries."""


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


def lacks_key(aws: Aws, arn: str, key: str) -> bool:
    """Tell whether the secret is known to lack an entry. Nothing of its value leaves this function.

    The operator looks the key up as a name, and then as a path of gjson (External Secrets, provider Secrets Manager).
    """
    if _OF_GJSON.search(key):
        return False
    try:
        answer = aws.call("secretsmanager", "get_secret_value", SecretId=arn)
    except Denied:  # the pipeline's role may not read a company's secrets
        return False
    text = answer.get("SecretString") or answer.get("SecretBinary", b"").decode(errors="replace")
    try:
        content = read_json(text, "the secret")
    except InvalidInput:  # gjson also finds entries in broken JSON
        return f'"{key.partition(".")[0]}' not in text
    return not (_has_path(content, [key]) or _has_path(content, key.split(".")))


def _has_path(content: Any, steps: Sequence[str]) -> bool:
    for step in steps:
        entries = {str(index): item for index, item in enumerate(content)} if isinstance(content, list) else content
        if not isinstance(entries, Mapping) or step not in entries:
            return False
        content = entries[step]
    return True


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
