# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Represent a line of an estimate: a quantity at a price. Without a price, its cost is unknown, never zero."""

from __future__ import annotations

from dataclasses import dataclass
from decimal import ROUND_HALF_UP, Decimal

from ansible_collections.slipway.platform.plugins.module_utils._addons.costs.estimate.prices import Price, known

HOURS = 730
"""Hours of a month, as in AWS's own calculator: 8760 hours a year."""
_A_MONTH = {"hour": Decimal(HOURS), "month": Decimal(1), "GiB-month": Decimal(1)}


@dataclass(frozen=True)
class Line:
    """``price``, ``quantity``: None if unknown. Costs by use have no sum; ``used`` marks one even if its price is unknown."""

    item: str
    quantity: int | None
    price: Price | None
    used: bool = False

    @property
    def by_use(self) -> bool:
        return self.used or (self.price is not None and self.price.unit in ("GB", "GB-month"))

    @property
    def monthly(self) -> Decimal | None:
        """Dollars a month, in whole cents, so that the displayed lines add up to the displayed total."""
        if self.price is None or self.quantity is None or self.by_use:
            return None
        return (self.price.usd * self.quantity * _A_MONTH[self.price.unit]).quantize(Decimal("0.01"), ROUND_HALF_UP)

    @property
    def known(self) -> bool:
        return self.by_use or self.monthly is not None


def line(item: str, quantity: int | None, region: str, name: str) -> Line:
    return Line(item, quantity, known(region, name))


def total(lines: tuple[Line, ...]) -> Decimal:
    """Sum of the known costs."""
    return sum((each.monthly or Decimal(0) for each in lines), Decimal(0))
