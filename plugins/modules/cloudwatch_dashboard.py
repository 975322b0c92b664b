# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/cloudwatch/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: cloudwatch_dashboard
short_description: Manage a set of dashboards of Amazon CloudWatch
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates, updates and removes dashboards. Changes that somebody made in the console are overwritten.
  - If CloudWatch stores a dashboard but can't draw all of it, the module shows its remarks as warnings.
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.aws.own
  - slipway.platform.controller
options:
  prefix:
    description: >-
      First part of the names of all dashboards in the set, with an underscore at the end. Dashboards with this prefix that are not in O(dashboards) are
      deleted. All regions of an account have the same dashboards.
    type: str
    required: true
  dashboards:
    description:
      - The body of each dashboard, by its name without O(prefix). If empty, the set is removed.
      - See U(https://docs.aws.amazon.com/AmazonCloudWatch/latest/monitoring/CloudWatch-Dashboard-Body-Structure.html). Widgets without a region get O(region).
    type: dict
    required: true
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: Shows the body of each dashboard.
    support: full
"""

EXAMPLES = r"""
- name: Show the load of the database
  slipway.platform.cloudwatch_dashboard:
    region: eu-central-1
    prefix: orders_prod_
    dashboards:
      database:
        widgets:
          - type: metric
            properties: {title: CPU, metrics: [[AWS/RDS, CPUUtilization, DBInstanceIdentifier, orders-prod]]}
"""

RETURN = r"""
before:
  description: Compared settings before the run, by dashboard; {} for one that did not exist.
  returned: success
  type: dict
after:
  description: The same settings after the run, or as they would be in check mode.
  returned: success
  type: dict
actions:
  description: Actions that were carried out, or would be in check mode.
  returned: success
  type: list
  elements: str
"""
