# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of the verb ``ship``."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._addons.ship.route import Route
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import ship_command


@dataclass(frozen=True)
class Options:
    """``wait``: also for approvals, and without a limit."""

    service: str = ""
    requester: str = ""
    verbose: str = ""
    wait: bool = False
    replace: bool = False
    check: bool = False

    @classmethod
    def of(cls, given: Mapping[str, str]) -> Options:
        return cls(
            service=given.get("service", ""),
            requester=given.get("requester", ""),
            verbose=given.get("verbose", ""),
            wait="wait" in given,
            replace="replace" in given,
            check="check" in given,
        )

    def command(self, route: Route) -> str:
        """Return the command that goes on with this shipment."""
        return ship_command(route.last.name, route.version, self.service, self.requester)
