# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Free Tier: the account's plan, which moto lacks (API reference, GetAccountPlanState, UpgradeAccountPlan).

The plan is reported, not enforced.
"""

from __future__ import annotations

from dataclasses import dataclass

from moto.core.responses import ActionResult

from simulator.backend import Backend


@dataclass
class Plan:
    """``kind``: FREE or PAID."""

    kind: str = "PAID"


class Plans(Backend):
    def __init__(self) -> None:
        super().__init__(service_name="freetier")

    def get_account_plan_state(self) -> ActionResult:
        plan = {"accountPlanType": self._plan.kind, "accountPlanStatus": "ACTIVE"}
        return ActionResult({"accountId": self.current_account, **plan})

    def upgrade_account_plan(self) -> ActionResult:
        """AWS knows no way back to FREE. Here, that is how a test gets such an account."""
        self._plan.kind = self._get_param("accountPlanType")
        return self.get_account_plan_state()

    @property
    def _plan(self) -> Plan:
        return self.world.state(Plan, self.current_account, "")
