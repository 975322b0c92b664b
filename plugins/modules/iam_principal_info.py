# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/iam/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: iam_principal_info
short_description: Find out whether IAM roles and users exist
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Looks up each role or user of the caller's account. Those of other accounts can't be looked up and are left out.
  - A role or user that does not exist is not an error; RV(missing) names it.
options:
  principals:
    description: ARNs of IAM roles and users.
    type: list
    elements: str
    required: true
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.controller
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: The module changes nothing, so there is no diff.
    support: none
"""

EXAMPLES = r"""
- name: Look up the role of the team
  slipway.platform.iam_principal_info:
    region: eu-central-1
    principals: ["arn:aws:iam::123456789012:role/Team"]
  register: found

- name: Stop if it does not exist
  ansible.builtin.assert:
    that: found.missing | length == 0
"""

RETURN = r"""
missing:
  description: >-
    ARNs that no role or user has. The value is the correct ARN if the role or user exists under another path, and otherwise empty.
  returned: success
  type: dict
  sample: {"arn:aws:iam::123456789012:role/Team": "arn:aws:iam::123456789012:role/people/Team"}
warnings:
  description: ARNs that could not be looked up, for example without the permission C(iam:GetRole).
  returned: success
  type: list
  elements: str
"""
