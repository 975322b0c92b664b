# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/promotion/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: promotion_ledger
short_description: Bring the file of a ledger up to date from its copies in cluster and registry
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Reads the ledger from the file, the cluster and the registry, verifies the longest copy, and completes the others. Lines keep their hashes.
  - Fails if a copy is damaged or has other records, or if there is no file and no copy can be reached. Warns about a copy that is short or out of reach.
  - A ledger without a shared copy is taken over, together with the records that other machines attached to the images.
options:
  environment:
    description: Name of the environment.
    type: str
    required: true
  ledger:
    description: File of the ledger. It is created with the first record.
    type: path
    required: true
  repositories:
    description: Repositories of the services, as C(registry/repository). Those that the records name are read, too, if they are in the same registries.
    type: list
    elements: str
    default: []
  environments:
    description: Other environments, whose files are updated, too. Their copies are only read, and their problems are warnings.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the environment.
        type: str
        required: true
      ledger:
        description: File of its ledger. Without it, the environment is left out.
        type: path
      kubeconfig:
        description: Kubeconfig of its cluster.
        type: path
      namespace:
        description: Not used. It lets the list of M(slipway.platform.promotion_plan) serve here, too.
        type: str
  optional:
    description: Whether to warn instead of failing, for a run that can do without the ledger.
    type: bool
    default: false
  upstream_repositories:
    description: Further repositories with records of O(environments).
    type: list
    elements: str
    default: []
requirements:
  - cryptography >= 46
  - kubernetes >= 35.0.0, to read a cluster
extends_documentation_fragment: [slipway.platform.store, slipway.platform.trusted_keys, slipway.platform.registry_access, slipway.platform.controller]
attributes:
  check_mode:
    support: full
    description: Updates the files, which are a cache, and writes nothing to cluster or registry.
  diff_mode:
    support: none
    description: There is nothing to compare.
"""

EXAMPLES = r"""
- name: Update the ledger
  slipway.platform.promotion_ledger:
    environment: prod
    ledger: .slipway/prod/ledger.jsonl
    policy: inventories/prod/policy.yml
    repositories: [registry.example.com/prod/hello]
    store: {kubeconfig: .slipway/prod/kubeconfig, environment: prod}
"""

RETURN = r"""
head:
  description: Hash of the last line; empty if there are no lines.
  returned: success
  type: str
problem:
  description: With O(optional), why the ledger is unknown; otherwise empty.
  returned: success
  type: str
records:
  description: Number of records.
  returned: success
  type: int
"""
