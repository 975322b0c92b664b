# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The dangers in monitoring that a team may accept."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger

PLAIN_CREDENTIALS = Danger(
    "plain_credentials",
    "settings, such as observability_loki",
    "The credentials of that server cross the network without TLS.",
)
