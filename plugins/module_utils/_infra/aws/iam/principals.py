# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look up IAM roles and users by their ARNs (module ``iam_principal_info``)."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws

_ARN = re.compile(r"arn:[\w-]+:iam::(?P<account>\d{12}):(?P<kind>role|user)/([\w+=,.@-]+/)*(?P<name>[\w+=,.@-]+)", re.ASCII)


@dataclass(frozen=True)
class Result:
    """``missing``: ARNs of this account that nothing has, each with the correct one or "". ``warnings``: those that could not be looked up."""

    missing: dict[str, str]
    warnings: tuple[str, ...]
    changed: bool = False


def look_up(aws: Aws, arns: Sequence[str]) -> Result:
    """Return the ARNs that nothing in this account has. Those of other accounts can't be looked up from here, so they are left out."""
    asked = {arn: _parsed(arn) for arn in dict.fromkeys(arns)}
    account = str(aws.call("sts", "get_caller_identity")["Account"]) if asked else ""
    own = {arn: found for arn, found in asked.items() if found["account"] == account}
    answers = dict(zip(own, aws.together(lambda found: _found(aws, found["kind"], found["name"]), own.values()), strict=True))
    return Result(
        {arn: has for arn, has in answers.items() if isinstance(has, str) and has != arn},
        tuple(f"{arn} could not be looked up, so it may not exist: {error.message}" for arn, error in answers.items() if isinstance(error, SlipwayError)),
    )


def _parsed(arn: str) -> re.Match[str]:
    found = _ARN.fullmatch(arn)
    if found is None:
        raise InvalidInput(f"principals: {arn!r} is not the ARN of an IAM role or user; write one such as arn:aws:iam::123456789012:role/Team")
    return found


def _found(aws: Aws, kind: str, name: str) -> str | SlipwayError:
    """Return the ARN of the role or user with this name, which is unique in an account; "" if there is none."""
    try:
        answer = aws.find("iam", "get_role", RoleName=name) if kind == "role" else aws.find("iam", "get_user", UserName=name)
    except SlipwayError as error:
        return error
    return str(answer[kind.capitalize()]["Arn"]) if answer else ""
