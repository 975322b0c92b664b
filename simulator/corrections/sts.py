# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""STS: the identity of a caller whose access key was not created in IAM."""

from __future__ import annotations

from moto.core.responses import ActionResult
from moto.sts.responses import TokenResponse

from simulator.backend import Backend

USER = "simulated"


class Sts(Backend, TokenResponse):
    def get_caller_identity(self) -> ActionResult:
        """Report an unknown caller as an IAM user of the account, in AWS's format. No policy could name the ARN that moto reports."""
        user_id, arn, account = self.backend.get_caller_identity(self.get_access_key(), self.region)
        if arn.endswith(":user/moto"):
            user_id, arn = "AIDASIMULATED00000001", f"arn:{self.partition}:iam::{account}:user/{USER}"
        return ActionResult({"UserId": user_id, "Account": account, "Arn": arn})
