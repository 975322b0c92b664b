# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/kind/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: kind_certificates
short_description: Renew the certificates inside the embedded cluster and verify that they are in use
version_added: 0.1.0
description:
  - Checks the certificates on each node of a cluster created by M(slipway.platform.kind_cluster). Renews control plane certificates with kubeadm, and also
    the certificates that kubelets sign themselves. Then restarts, one after another, the components that still hold old certificates in memory, and updates
    the administrator's kubeconfig.
  - Succeeds only when every server presents the certificate in its file and the API accepts the renewed administrator certificate. Otherwise it fails and
    reports the cause.
  - Private keys are generated on the node that uses them and never leave it, except for the administrator's key.
  - The next run completes an interrupted one. It also detects certificates that were renewed by other means and are not in use yet.
  - Client certificates that kubelets rotate themselves are normally left alone. A kubelet gets a new one if its rotation failed, that is, if less than a
    tenth of the lifetime is left or the certificate has expired, for example after the machine was switched off for a long time.
  - Certificate authorities are listed but not renewed. Pods keep running; the API is unavailable for some seconds while kube-apiserver restarts.
options:
  name:
    description: Name of the cluster.
    type: str
    required: true
  kubeconfig:
    description: The administrator's kubeconfig on this machine. Its server address and its names are kept.
    type: path
    required: true
  renew:
    description:
      - V(due) renews certificates that have a third of their lifetime left or less, and restarts components that do not use their renewed certificate yet.
      - V(all) also renews certificates that are not due. V(none) only reports.
    type: str
    choices: [none, due, all]
    default: due
  directory:
    description: The O(slipway.platform.kind_cluster#module:directory) of the cluster. It contains the record of which kubeconfig belongs to the cluster.
    type: path
  timeout:
    description: Time limit for each restart, in seconds.
    type: int
    default: 120
requirements:
  - Root, and podman.
  - cryptography >= 46
  - kubernetes >= 35.0.0
extends_documentation_fragment: [slipway.platform.controller]
attributes:
  check_mode:
    description: Reports which certificates would be renewed and which components would be restarted.
    support: full
  diff_mode:
    description: Compares serial numbers, dates, the components that hold old certificates in memory, and the kubeconfig.
    support: full
author:
  - Slipway maintainers (@slipway)
"""

EXAMPLES = r"""
- name: Renew the certificates that are due
  slipway.platform.kind_certificates:
    name: "{{ kind_result.name }}"
    kubeconfig: "{{ kind_result.kubeconfig }}"
    directory: .slipway/local/kind
"""

RETURN = r"""
name:
  description: Name of the cluster.
  type: str
  returned: success
kubeconfig:
  description: Absolute path of the kubeconfig.
  type: str
  returned: success
certificates:
  description: The certificates on the nodes.
  type: list
  elements: dict
  returned: success
  contains:
    node:
      description: Name of the node.
      type: str
    name:
      description: Purpose of the certificate.
      type: str
      sample: kube-apiserver to etcd
    path:
      description: Path of the certificate on the node.
      type: str
    subject:
      description: Subject of the certificate; null if the file does not contain a readable certificate.
      type: str
    renewed:
      description: Whether the certificate was renewed, or would be in check mode.
      type: bool
    before:
      description: Serial number (hex), not_before and not_after before the run; null if there was no certificate.
      type: dict
    after:
      description: Serial number and dates after the run; null in check mode for a certificate that would be renewed.
      type: dict
renewed:
  description: Certificates that were renewed, or would be in check mode.
  type: list
  elements: str
  returned: success
  sample: [kube-apiserver on slipway-local-control-plane]
restarted:
  description: Components that were restarted, in this order, each with name, node and the seconds until it was healthy again (null in check mode).
  type: list
  elements: dict
  returned: success
seconds:
  description: Duration in seconds.
  type: float
  returned: success
before:
  description:
    - State before the run, with serial numbers and dates by node, the components with old certificates in memory, and the serial number in the kubeconfig.
  type: dict
  returned: success
after:
  description: The same values after the run.
  type: dict
  returned: success
"""
