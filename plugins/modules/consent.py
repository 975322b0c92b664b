# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/state/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: consent
short_description: (internal) Confirm and record a change of data in an environment with a policy
version_added: 0.1.0
description:
  - If the policy exists, the task fails unless O(answer) is the environment's name. It then records in the cluster who began the change, and when.
    It also fails if that record can't be written.
  - Without a policy, it does nothing, unless O(always) is set.
author: Slipway maintainers (@slipway)
extends_documentation_fragment: [slipway.platform.home, slipway.platform.controller, slipway.platform.step]
options:
  policy:
    description: The environment's policy. The file need not exist.
    type: path
    required: true
  change:
    description: The change, as a phrase that begins with a verb. It must not contain a secret.
    type: str
    required: true
  answer:
    description: The name that the person typed.
    type: str
    default: ""
  always:
    description: Ask for the name also without a policy. Nothing is recorded then.
    type: bool
    default: false
  record:
    description: With V(false), only check the answer, for an environment that has no cluster yet.
    type: bool
    default: true
    version_added: 0.1.0
  by:
    description: The person who asked for the change. Empty means this user. The machine or the pipeline's job is added, and the user that the cluster sees.
    type: str
    default: ""
attributes:
  check_mode:
    description: Needs no answer, records nothing, and returns the question.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Confirm and record the repair
  slipway.platform.consent:
    home: "{{ slipway.home }}"
    policy: "{{ inventory_dir }}/policy.yml"
    change: repair the table of orders
    answer: "{{ confirm | default('') }}"
"""

RETURN = r"""
question:
  description: The question for the person; empty if none is needed.
  returned: success
  type: str
record:
  description: The record as a sentence; empty if nothing was recorded.
  returned: success
  type: str
"""
