# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Account and IAM identity behind the credentials (STS GetCallerIdentity)."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws

_SESSION = re.compile(r"arn:[\w-]+:sts::\d{12}:assumed-role/(?P<role>[^/]+)/.+")


@dataclass(frozen=True)
class Result:
    """``arn`` may be that of a session. ``principal_arn`` is the role or user behind it, as policies and access entries name it."""

    account_id: str
    arn: str
    principal_arn: str
    partition: str
    region: str
    changed: bool = False


def caller(aws: Aws) -> Result:
    """Return the caller's identity. For an assumed role, also call GetRole, which must be allowed: the ARN of a session lacks the role's path."""
    found = aws.call("sts", "get_caller_identity")
    arn = str(found["Arn"])
    session = _SESSION.fullmatch(arn)
    principal = str(aws.call("iam", "get_role", RoleName=session["role"])["Role"]["Arn"]) if session else arn
    return Result(str(found["Account"]), arn, principal, arn.split(":")[1], aws.region)
