# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/promotion/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: promotion_status
short_description: Show which versions run in which environment, whether they were promoted, and which plans wait
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Reports, for each environment, the version and digest of each service, when and by whom it was released, its health, its rollout, and which gates block
    saved plans. Prints tables and returns the same data.
  - The history of the release says which version is intended. Once the ledger has a record, a built version also needs a record or a bypass.
  - Compares the intended images with the image ids that the nodes report for every container of every pod, including init containers, sidecars and ephemeral
    containers. The result is V(yes), V(no) or V(unknown) for each pod. A negative result does not make the module fail.
options:
  environments:
    description: Environments to report on. A missing kubeconfig means for the first one that it has no cluster yet; it makes the others unknown.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the environment.
        type: str
        required: true
      ledger:
        description: Ledger of the environment, usually C(.slipway/<environment>/ledger.jsonl). A file that does not exist yet counts as an empty ledger.
        type: path
      kubeconfig:
        description: Kubeconfig of the environment's cluster. If the cluster does not answer, its running versions are unknown.
        type: path
      namespace:
        description: Namespace (and name) of the release. Required with C(kubeconfig).
        type: str
      plans:
        description: >-
          Saved plans. Files that do not exist and plans that were already carried out are ignored. If the list is empty, C(plan.json) beside
          O(environments[].ledger).
        type: list
        elements: path
        default: []
      pulls:
        description: Whether the environment uses GitOps. Then the cluster's history of releases says nothing.
        type: bool
        default: false
      committed:
        description: The C(committed) that the step C(gitops_info) returns.
          It says what is intended for services without a record.
        type: dict
        default: {}
        version_added: 0.1.0
      rollouts:
        description: The C(services) that M(slipway.platform.rollout) returns, to show the step of each rollout.
        type: list
        elements: dict
        default: []
      gateway:
        description: The result of the role ingress, for a health check of the services' addresses. Without it, only pods are checked.
        type: dict
        default: {}
        version_added: 0.1.0
      problem:
        description: Error of an earlier task, such as M(slipway.platform.promotion_ledger). It makes the verdicts unknown.
        type: str
        default: ""
requirements:
  - cryptography >= 46
  - kubernetes >= 35.0.0, to read a cluster
extends_documentation_fragment: [slipway.platform.store, slipway.platform.trusted_keys, slipway.platform.controller]
attributes:
  check_mode:
    support: full
    description: Only reads.
  diff_mode:
    support: none
    description: There is nothing to compare.
"""

EXAMPLES = r"""
- name: Show which versions run and whether they were promoted
  slipway.platform.promotion_status:
    policy: inventories/prod/policy.yml
    environments:
      - {name: stage, ledger: .slipway/stage/ledger.jsonl, kubeconfig: .slipway/stage/kubeconfig, namespace: hello}
      - {name: prod, ledger: .slipway/prod/ledger.jsonl, kubeconfig: .slipway/prod/kubeconfig, namespace: hello, plans: [.slipway/prod/plan.json]}
  register: status
"""

RETURN = r"""
as_intended:
  description: V(no) if a service does not run as intended, V(unknown) if something has neither record nor release or could not be determined, else V(yes).
  returned: success
  type: str
healthy:
  description: V(no) if a service lacks ready pods, crashes, or has a failed or missed job, V(unknown) if that is not known, V(asleep), or else V(yes).
  returned: success
  type: str
missing_policy:
  description: Path in O(policy) if that file does not exist. In this case there are no gates, and only O(keys) determines whose records count.
  returned: success
  type: str
policy_mistake:
  description: The mistakes in O(policy), if it can't be read. Then no record counts, and RV(as_intended) is never V(yes).
  returned: success
  type: str
environments:
  description: The environments, in the order of the request.
  type: list
  elements: dict
  returned: success
  contains:
    environment: {description: Name of the environment., type: str}
    asleep: {description: Since when the environment sleeps; empty if it is awake., type: str}
    note: {description: 'Without the cluster, says that the versions are only the last promoted ones.', type: str}
    unknown: {description: 'Data that could not be read, and the reason; empty if everything was read.', type: str}
    services:
      description:
        - Services, each with C(service), C(version), C(digest), C(since), C(author), C(signer), C(as_intended), C(reason), C(healthy), C(health) and C(pods).
        - C(bypass) has C(by), C(reason) and C(expires), and C(rollout) has C(version), C(digest), C(since), C(author) and C(state). Both may be empty.
        - Each pod has C(namespace), C(pod), C(verdict), C(reason) and C(containers) with C(name), C(kind), C(runs), C(intended), C(verdict) and C(reason).
      type: list
      elements: dict
    releases:
      description: Revisions of the history, newest first, each with C(revision), C(status), C(created), C(author), C(versions) and C(change).
      type: list
      elements: dict
    pods_of_nobody: {description: Pods that belong to no recorded service., type: list, elements: dict}
    waiting:
      description:
        - Gates that block saved plans, each with C(service), C(version), C(digest), C(gate), C(outcome), C(reason), C(next_time), C(plan) and C(judged), the
          time of the evaluation.
      type: list
      elements: dict
findings:
  description: >-
    Verdicts that need attention, in the same form from C(certificate_expiry_info), C(evidence), C(promotion_plan) and C(promotion_status), so that a
    playbook can put them into one list. Empty if all is well.
  type: list
  elements: dict
  returned: success
  contains:
    subject: {description: Object of the check., type: str}
    check: {description: Name of the check., type: str}
    verdict: {description: 'V(bad), V(not yet) (wait, or do something soon) or V(unknown).', type: str}
    reason: {description: Reason for the verdict., type: str}
    time: {description: 'Time of the check, RFC 3339 in UTC.', type: str}
"""
