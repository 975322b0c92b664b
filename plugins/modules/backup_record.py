# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/promotion/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_record
short_description: (internal) Sign the outcome of a drill, and record it in its environment
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Keeps an in-toto statement of the type C(restored) in a DSSE envelope in the environment's cluster, which has those of the last 100 drills.
  - The gate C(restored) of M(slipway.platform.promotion_plan) reads them. It counts every failure, but only a pass with a trusted signature.
  - Without O(signer), the statement has no signature. If the key can't sign, the drill is recorded without a signature, too, and the task warns.
options:
  outcome:
    description: The return value C(outcome) of a drill, with environment, time, parts and their hashes, problems, and the measured RPO and RTO.
    type: dict
    required: true
  path:
    description: File for a copy of the envelope.
    type: path
extends_documentation_fragment: [slipway.platform.store, slipway.platform.signer.optional, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    support: full
    description: Records nothing.
  diff_mode:
    support: none
    description: A record is only ever added.
"""

EXAMPLES = r"""
- name: Record the drill
  slipway.platform.backup_record:
    store: {kubeconfig: .slipway/prod/kubeconfig, environment: prod}
    outcome: "{{ drill.outcome }}"
    signer: {name: prod, kms_key: alias/slipway-prod}
"""

RETURN = r"""
signer:
  description: Name of the key that signed. Empty without a signature.
  returned: success
  type: str
metrics:
  description: The figures of the last drill in the text format of Prometheus, for the alerts on drills.
  returned: success
  type: str
"""
