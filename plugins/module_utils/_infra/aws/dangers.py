# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The dangers on AWS that a team may accept."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger

AUTO_MODE_OFF = Danger(
    "auto_mode_off",
    "clusters",
    "EKS deletes the nodes and load balancers of Auto Mode, and no other node can mount its volumes.",
)
BLIND_ALARMS = Danger(
    "blind_alarms",
    "regions",
    "The alarms of SLOs never fire, because CloudWatch does not give PromQL the metrics of load balancers.",
)
