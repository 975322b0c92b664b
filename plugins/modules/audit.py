# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_addons/audit/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: audit
short_description: Run 40 production readiness checks on any cluster
version_added: 0.1.0
description:
  - Answers each item as proven, configured, attested, waived, unknown or failed, with its evidence, its age and its fix. Prints a table, and writes
    a report, JSON and JUnit.
  - Sends only reads and dry runs, unless O(probes) names others. It never shows the value of a secret.
  - Missing rights give unknown. The module fails only for wrong input, or if the API server does not answer or does not know the user.
author: Slipway maintainers (@slipway)
options:
  namespaces:
    description:
      - Namespaces to judge. Defaults to all but the system's, such as C(kube-system); V(all) includes those.
      - For a user who may not list namespaces, the default is that of the context.
    type: list
    elements: str
    default: []
  name:
    description: Name of the environment. If set, O(answers) must have the same.
    type: str
    default: ""
  environment:
    description: Facts about an environment of Slipway, as C(playbooks/audit.yml) collects them from its inventory.
    type: dict
    default: {}
  probes:
    description: Names of probes that may act, or V(all). They need O(environment). In check mode, none acts.
    type: list
    elements: str
    default: []
  announce:
    description: Only check the names of O(probes), say what each does, and return them. The playbook does this before any of them acts.
    type: bool
    default: false
  answers:
    description: Folder with C(answers.yml), which has trusted keys and waivers, and with the attestations of
      M(slipway.platform.audit_statement).
    type: path
  directory:
    description: Folder for C(audit.html), C(audit.json) and C(audit.xml). They are not written in check mode.
    type: path
  page:
    description: Further file for the report. It is written in check mode, too.
    type: path
attributes:
  check_mode:
    support: full
    description: Runs no probe that acts, and writes only O(page).
  diff_mode:
    support: none
    description: The module changes nothing.
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.controller]
"""

EXAMPLES = r"""
- name: Audit a namespace
  slipway.platform.audit:
    kubeconfig: ~/.kube/config
    namespaces: [shop]
    directory: reports
  register: audited
  failed_when: audited.counts.failed > 0
"""

RETURN = r"""
answers:
  description:
    - The 40 items in their order. C(time) and C(age) are those of the oldest evidence that decides the state.
    - C(unexamined) names the things that this evidence does not cover.
    - Each piece of evidence has the lists C(examined) and C(unexamined). If it holds, C(examined) is never empty.
  returned: success
  type: list
  elements: dict
  sample:
    - number: 10
      item: disruption-budgets
      group: Reliability
      title: Services outlast the drain of a node
      same_as: ""
      state: failed
      time: "2026-12-24T10:00:00Z"
      age_seconds: 0
      age: now
      fix: "replicas: 2"
      unexamined: []
      evidence:
        - {state: failed, object: Deployment shop/web, text: has a single replica, fix: "replicas: 2", time: "2026-12-24T10:00:00Z", age: now}
counts:
  description: Number of items in each state.
  returned: success
  type: dict
  sample: {proven: 12, configured: 20, attested: 5, waived: 1, unknown: 1, failed: 1}
holding:
  description: Number of items that are proven, configured or attested.
  returned: success
  type: int
environment:
  description: Name of the environment, if O(name) or O(answers) has one.
  returned: success
  type: str
server:
  description: Address of the API server.
  returned: success
  type: str
namespaces:
  description: The namespaces that were judged.
  returned: success
  type: list
  elements: str
time:
  description: Start of the audit, in RFC 3339.
  returned: success
  type: str
probes:
  description: The probes that acted.
  returned: success
  type: list
  elements: str
requests:
  description: Number of requests to the API server.
  returned: success
  type: int
files:
  description: The files that were written.
  returned: success
  type: list
  elements: str
"""
