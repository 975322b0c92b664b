# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/promotion/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: promotion_record
short_description: Record a promotion in the ledger and at the image digest
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates a signed attestation for each service. It contains the promoted image, the plan, the gates, the approvals,
    and the digests before and after. The
    attestation is appended to the environment's ledger, where each line contains the hash of the previous one, and is
    attached to the digest at its
    destination.
  - A second run with the same plan changes nothing. To complete an interrupted run, run it again.
  - With O(store), the ledger is first updated as M(slipway.platform.promotion_ledger) does, and the new lines also go to its copies in registry and cluster.
  - With O(kubeconfig), the record also contains the digest of each container in the pod templates, so that M(slipway.platform.promotion_status) can check
    sidecars as well.
options:
  plan:
    description: Plan that was carried out, as saved by M(slipway.platform.promotion_plan).
    type: path
    required: true
  ledger:
    description: Ledger of the environment. The file and its folder are created if they do not exist.
    type: path
    required: true
  kubeconfig:
    description: Kubeconfig of the cluster that the images were released to.
    type: path
  releases:
    description: The result C(releases) of the step C(deployed_attach).
      The record then has the service specs and the other services, for a rollback.
    type: dict
  namespace:
    description: Namespace of the release. Required with O(kubeconfig).
    type: str
requirements:
  - cryptography >= 46
  - kubernetes >= 35.0.0, to read a cluster
extends_documentation_fragment:
  - slipway.platform.signer
  - slipway.platform.store
  - slipway.platform.trusted_keys
  - slipway.platform.registry_access
  - slipway.platform.controller
attributes:
  check_mode:
    support: full
    description: Reports what would be recorded, and writes nothing.
  diff_mode:
    support: none
    description: There is nothing to compare.
"""

EXAMPLES = r"""
- name: Record the promotion
  slipway.platform.promotion_record:
    plan: .slipway/prod/plan.json
    ledger: .slipway/prod/ledger.jsonl
    kubeconfig: .slipway/prod/kubeconfig
    namespace: hello
    policy: inventories/prod/policy.yml
    signer: {name: ci, key_file: /etc/slipway/ci.key, password_variable: CI_KEY_PASSWORD}
"""

RETURN = r"""
plan:
  description: Hash of the plan.
  returned: success
  type: str
head:
  description: Hash of the last line of the ledger.
  returned: success
  type: str
records:
  description: Records, one for each service.
  type: list
  elements: dict
  returned: success
  contains:
    service: {description: Name of the service., type: str}
    version: {description: Promoted version., type: str}
    digest: {description: Reference of the attached record., type: str}
    reference: {description: Reference that the record is attached at., type: str}
    changed: {description: Whether something was written in this run., type: bool}
"""
