# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A rollout does without the gateway's figures only if it knows that there are none."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.rollout import task


@pytest.mark.parametrize(
    ("monitoring", "asked"),
    [
        ({}, True),
        ({"targets": []}, True),
        ({"targets": [{"job": "shop"}, {"job": task.GATEWAY}]}, True),
        ({"targets": [{"job": "shop"}]}, False),
        ({"balanced": True}, False),
    ],
)
def test_an_unknown_list_of_targets_is_not_an_absent_gateway(monitoring, asked):
    assert task._has_gateway({"monitoring": monitoring}) is asked
