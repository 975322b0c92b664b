# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/kms/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: kms_key
short_description: Manage a set of KMS keys by their aliases
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates, updates or schedules the deletion of symmetric keys in one region, each identified by an alias. Lists all aliases with one call. AWS has no call
    that describes several keys, so each key is queried separately, and only for the settings that are compared.
  - If an interrupted run created a key without its alias, the next run finds the key by its tag C(slipway:alias) and adds the alias.
  - With O(state=present), a disabled key is enabled, and a scheduled deletion is cancelled.
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.aws.own
  - slipway.platform.controller
options:
  keys:
    description: Keys to manage. Settings that are left out are neither compared nor changed.
    type: list
    elements: dict
    required: true
    suboptions:
      alias:
        description: Alias of the key, with or without the prefix C(alias/).
        type: str
        required: true
      description:
        description: Description of the key.
        type: str
      policy:
        description:
          - Key policy, which controls who may use and administer the key, as a dictionary or as JSON. Policies are compared by meaning. A new key without a
            policy gets the default of KMS, which leaves the decision to the IAM policies of the account.
        type: raw
      rotation:
        description: Whether KMS generates new key material each year. Data that was encrypted before stays readable.
        type: bool
      tags:
        description: Tags of this key, in addition to O(tags).
        type: dict
        default: {}
  state:
    description:
      - Whether the keys should exist. V(absent) schedules their deletion. Until they are deleted, they cannot decrypt anything, and V(present) can restore
        them.
    type: str
    choices: [present, absent]
    default: present
  deletion_window:
    description: Days until a key is finally deleted, from 7 to 30.
    type: int
    default: 30
attributes:
  check_mode:
    description: Only reads. The id and ARN of a key that would be created are V((known after apply\)).
    support: full
  diff_mode:
    description: Shows the compared settings of each key, with the policy in normalized form.
    support: full
"""

EXAMPLES = r"""
- name: Create the keys for an environment's secrets and logs
  slipway.platform.kms_key:
    region: eu-central-1
    keys:
      - {alias: orders-prod-secrets, description: secrets of Kubernetes and of services, rotation: true}
      - {alias: orders-prod-logs, description: log groups, rotation: true}
    tags: {"slipway:environment": prod}
  register: kms
"""

RETURN = r"""
keys:
  description: Keys by alias, each with C(id) and C(arn). Empty after a removal.
  returned: success
  type: dict
before:
  description:
    - Compared settings before the run, by alias. The value is {} if there was no key, or if the key was to be removed and its deletion was already scheduled.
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
