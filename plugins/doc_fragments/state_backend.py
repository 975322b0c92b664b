# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations


class ModuleDocFragment:
    """The way to an environment's cluster."""

    DOCUMENTATION = r"""
options:
  state_backend:
    description: The cluster in which the environment keeps its state, and the folder that caches it. Playbooks pass C(slipway.state_backend).
    type: dict
    suboptions:
      environment:
        description: Name of the environment.
        type: str
        required: true
      provider:
        description: Provider of the cluster. With V(kind) and V(eks), a missing kubeconfig is written if the cluster exists, also in check mode.
        type: str
        choices: [kind, eks, existing]
        default: existing
      kubeconfig:
        description: Path to the kubeconfig.
        type: path
        required: true
      state_dir:
        description: The environment's folder on this machine.
        type: path
        required: true
      namespace:
        description: Namespace of the environment's documents and Lease.
        type: str
        default: kube-system
      services_namespace:
        description: Namespace of the services.
        type: str
        default: ""
      host:
        description: The environment whose embedded cluster and registry this one uses. Its folder is beside this one's.
        type: str
        default: ""
        version_added: 0.1.0
      lease:
        description: Common name of the environments that share the cluster, and so its Lease. Empty means the environment's own name.
        type: str
        default: ""
      cluster:
        description: Name of the embedded cluster, or of the one of EKS.
        type: str
        default: ""
      api_port:
        description: Port of the embedded cluster's API on 127.0.0.1.
        type: int
        default: 0
      aws:
        description: C(account_id), C(region) and C(profile) for EKS, and C(existing) for a company's own cluster.
        type: dict
        default: {}
      paths:
        description: Paths on this machine, by the name of their setting. Other machines replace them in results with their own.
        type: dict
        default: {}
"""
