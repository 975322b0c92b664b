# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_account_info
short_description: Get the AWS account and IAM identity of the current credentials
version_added: 0.1.0
description:
  - Gets the identity of the caller from STS. For an assumed-role session, the module also reads the role from IAM, because the ARN of a session does not
    contain the path of the role.
author: Slipway maintainers (@slipway)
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
- name: Get the identity of the caller
  slipway.platform.aws_account_info:
    region: eu-central-1
  register: caller
"""

RETURN = r"""
account_id:
  description: ID of the AWS account.
  returned: success
  type: str
  sample: "123456789012"
arn:
  description: ARN of the credentials, which may be that of a session.
  returned: success
  type: str
  sample: arn:aws:sts::123456789012:assumed-role/deploy/ada
principal_arn:
  description: ARN of the role or user behind the credentials, as used in policies and access entries.
  returned: success
  type: str
  sample: arn:aws:iam::123456789012:role/ci/deploy
partition:
  description: AWS partition, the part of an ARN after C(arn:).
  returned: success
  type: str
  sample: aws
region:
  description: Region that was used.
  returned: success
  type: str
"""
