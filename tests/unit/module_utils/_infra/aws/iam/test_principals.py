# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look up roles and users by their ARNs."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from support import actions
from support.aws import Aws, running

from simulator.faults import Fault


@pytest.fixture
def aws(monkeypatch: pytest.MonkeyPatch) -> Iterator[Aws]:
    with running() as simulated:
        simulated.into(monkeypatch)
        yield simulated


def look_up(aws: Aws, *names: str, account: str = "") -> dict[str, Any]:
    return actions.run("iam_principal_info", **aws.params(), principals=[f"arn:aws:iam::{account or aws.account_id}:{name}" for name in names])


def test_only_what_does_not_exist_is_missing(aws: Aws) -> None:
    iam = aws.client("iam")
    iam.create_role(RoleName="team", AssumeRolePolicyDocument="{}")
    iam.create_role(RoleName="ops", Path="/people/", AssumeRolePolicyDocument="{}")
    iam.create_user(UserName="ada")
    result = look_up(aws, "role/team", "role/ops", "role/people/ops", "role/gone", "user/ada", "user/gone")
    start = f"arn:aws:iam::{aws.account_id}:"
    assert result["missing"] == {f"{start}role/ops": f"{start}role/people/ops", f"{start}role/gone": "", f"{start}user/gone": ""}
    assert result["warnings"] == []


def test_another_account_is_not_asked_for(aws: Aws) -> None:
    assert look_up(aws, "role/gone", account="999988887777")["missing"] == {}


def test_a_refusal_is_no_absence(aws: Aws) -> None:
    aws.faults.append(Fault("error", "iam", "GetRole", code="AccessDenied", status=403, message="not allowed"))
    result = look_up(aws, "role/team")
    assert result["missing"] == {}
    assert "role/team could not be looked up" in result["warnings"][0]
    assert "grant the caller iam:GetRole" in result["warnings"][0]


def test_a_name_is_no_arn(aws: Aws) -> None:
    assert "'team' is not the ARN of an IAM role or user" in actions.run("iam_principal_info", **aws.params(), principals=["team"])["msg"]
