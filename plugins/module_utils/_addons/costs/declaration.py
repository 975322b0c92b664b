# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variable ``slipway_prices``."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import Feature, Variables

_VARIABLES: Variables = {
    "slipway_prices": ("Your own prices for C(costs.yml), in dollars a month.", {"like": "cost_info.prices"}),
}
FEATURE = Feature(_VARIABLES)
