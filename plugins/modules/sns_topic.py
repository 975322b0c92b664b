# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/sns/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: sns_topic
short_description: Manage topics of Amazon SNS with their subscriptions
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates, updates or removes topics, and subscribes mail addresses and web addresses to them.
  - The recipient must confirm a subscription by the link in the first message, within two days. Until then, the module shows a warning.
  - Topics are not encrypted with a key of KMS, because alarms of CloudWatch can't send to a topic with the default key.
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.aws.own
  - slipway.platform.controller
options:
  topics:
    description: Topics to manage.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the topic, of letters, digits, - and _.
        type: str
        required: true
      subscriptions:
        description: All recipients of these protocols. Others are unsubscribed. Subscriptions of other protocols, such as SQS, stay as they are.
        type: list
        elements: dict
        default: []
        suboptions:
          protocol:
            description: Protocol of the endpoint.
            type: str
            required: true
            choices: [email, https, http]
          endpoint:
            description: Mail address or URL. Output never contains the path of a URL.
            type: str
            required: true
  state:
    description: Whether the topics should exist. V(absent) deletes them with all their subscriptions.
    type: str
    choices: [present, absent]
    default: present
attributes:
  check_mode:
    description: Only reads. The ARN of a topic that would be created is V((known after apply\)).
    support: full
  diff_mode:
    description: Shows the subscriptions and tags of each topic.
    support: full
"""

EXAMPLES = r"""
- name: Create a topic for alarms
  slipway.platform.sns_topic:
    region: eu-central-1
    topics:
      - name: orders-prod-page
        subscriptions:
          - {protocol: email, endpoint: on-call@example.org}
    tags: {"slipway:environment": prod}
"""

RETURN = r"""
topics:
  description: ARNs by name. Empty after a removal.
  returned: success
  type: dict
  sample: {orders-prod-page: "arn:aws:sns:eu-central-1:123456789012:orders-prod-page"}
before:
  description: Compared settings before the run, by topic; {} for one that did not exist.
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
