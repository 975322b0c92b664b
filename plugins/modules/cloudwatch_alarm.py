# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/cloudwatch/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: cloudwatch_alarm
short_description: Manage a set of alarms of Amazon CloudWatch
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates, updates and removes alarms that evaluate a PromQL query, or compare a metric with a threshold.
  - Each series that a query returns is a problem, which CloudWatch tracks by itself.
  - PromQL has the metrics of load balancers and other AWS services only if the account offers them (OTel enrichment). If alarms need them and it does not, the
    module shows a warning.
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.aws.own
  - slipway.platform.controller
options:
  prefix:
    description: First part of the names of all alarms in the set, with a slash at the end. Alarms with this prefix that are not in O(alarms) are deleted.
    type: str
    required: true
  alarms:
    description: All alarms of the set. If empty, the set is removed.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the alarm, without O(prefix).
        type: str
        required: true
      query:
        description: PromQL query that returns the problems, such as V(up == 0). Required without O(alarms[].metric).
        type: str
        default: ""
      metric:
        description: A metric of CloudWatch and its threshold, instead of O(alarms[].query). Such an alarm ends at once when the value is good.
        type: dict
        version_added: 0.1.0
        suboptions:
          namespace:
            description: Namespace of the metric, such as V(AWS/RDS).
            type: str
            required: true
          name:
            description: Name of the metric.
            type: str
            required: true
          dimensions:
            description: Dimensions of the metric, by name.
            type: dict
            default: {}
          statistic:
            description: Statistic of the values within each O(alarms[].interval).
            type: str
            choices: [Average, Maximum, Minimum, SampleCount, Sum]
            default: Average
          comparison:
            description: The side of the threshold on which a value is a problem.
            type: str
            choices: [above, below]
            required: true
          threshold:
            description: Threshold, in the unit of the metric.
            type: float
            required: true
          missing:
            description: Meaning of an interval without values. V(breaching) is a problem, and V(ignore) keeps the alarm's state.
            type: str
            choices: [breaching, ignore, missing, notBreaching]
            default: missing
      pending:
        description: Seconds for which a problem must last until the alarm goes off.
        type: int
        default: 0
      recovery:
        description: Seconds without the problem until the alarm ends.
        type: int
        default: 300
      interval:
        description: Seconds between two evaluations. Each of a query costs by the number of samples that it reads.
        type: int
        default: 60
      description:
        description: Text in notices.
        type: str
        default: ""
      actions:
        description: ARNs, for example of SNS topics, that get a notice when the alarm goes off and when it ends.
        type: list
        elements: str
        default: []
requirements:
  - boto3 with PromQL alarms, such as 1.44
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: Shows the settings of each alarm.
    support: full
"""

EXAMPLES = r"""
- name: Report pods that do not start
  slipway.platform.cloudwatch_alarm:
    region: eu-central-1
    prefix: orders/prod/
    alarms:
      - name: PodPending
        query: kube_pod_status_phase{phase="Pending"} == 1
        pending: 900
        actions: ["{{ notices.topics['orders-prod-ticket'] }}"]
    tags: {"slipway:environment": prod}
"""

RETURN = r"""
before:
  description: Compared settings before the run, by alarm; {} for one that did not exist.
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
