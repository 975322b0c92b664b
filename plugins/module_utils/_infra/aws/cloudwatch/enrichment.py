# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""OTel enrichment: the switch of an account and region that gives PromQL the metrics of AWS's own services."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws

REMEDY = "in the console of CloudWatch, under Settings, turn on resource tags for telemetry, then OTel enrichment"


def is_running(aws: Aws) -> bool:
    return bool(aws.call("cloudwatch", "get_o_tel_enrichment")["Status"] == "Running")
