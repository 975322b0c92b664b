#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/kind/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: kind_cluster
short_description: Manage the embedded Kubernetes cluster on one machine
version_added: 0.1.0
description:
  - Creates a cluster with kind and podman, or updates an existing one, and waits until it is ready.
  - Starts stopped nodes. Removes the remains of an interrupted run and creates the cluster again.
  - The cluster is ready when a pod of each node can look up a name, and connect to a pod of another node. This is tried
    after each start of a node, and after each change of the machine's firewall.
  - Keeps a rule in iptables that accepts the packets within the cluster's bridge.
  - With systemd, lets the nodes halt cleanly when the machine shuts down.
  - Corrects new and existing clusters. It gives kube-proxy the file /etc/protocols,
    deletes the publicly known token with which kind joins nodes, limits the open files of pods, and gives pods 15
    seconds to stop when their node halts.
  - Some settings cannot change while the nodes exist (image, ports, zones, subnets, audit policy). If one of them differs, the module fails and names the
    difference.
  - Calls for the same cluster take turns, so a later task waits for one with C(async) and C(poll=0).
  - Lets the API server accept tokens of O(login). The first time, this restarts the API server, which is unavailable for some seconds.
options:
  name:
    description: Name of the cluster and of its podman network, and prefix of its container names.
    type: str
    required: true
  state:
    description:
      - Whether the cluster should exist.
      - V(absent) removes its nodes, volumes, network, firewall rule and files, and fails if a part stays.
        Caches are kept.
    type: str
    choices: [present, absent]
    default: present
  directory:
    description: Folder for the files that the nodes mount (registry trust, audit policy, volumes) and for the record of the cluster.
    type: path
    required: true
  kubeconfig:
    description: Path to write the administrator's kubeconfig to, with mode 0600.
    type: path
    required: true
  kubectl_link:
    description: Path of a symbolic link to kubectl, for interactive use.
    type: path
  image:
    description: Node image from M(slipway.platform.kind_node_image). Required for V(present), as are O(kind), O(kubectl), O(nodes) and O(audit_policy).
    type: str
    default: ""
  kind:
    description: Path of the program kind.
    type: path
    default: ""
  kubectl:
    description: Path of the program kubectl.
    type: path
    default: ""
  nodes:
    description: Nodes of the cluster. The first is the control plane.
    type: list
    elements: dict
    default: []
    suboptions:
      role:
        description: Role of the node.
        type: str
        required: true
        choices: [control-plane, worker]
      zone:
        description: Value of the node label topology.kubernetes.io/zone; if empty, the label is not set.
        type: str
        default: ""
      labels:
        description: Additional node labels.
        type: dict
        default: {}
  ports:
    description: Ports of 127.0.0.1 to forward into the cluster.
    type: list
    elements: dict
    default: []
    suboptions:
      host:
        description: Port on 127.0.0.1.
        type: int
        required: true
      node:
        description: The nodePort of the Service to forward to.
        type: int
        required: true
  api_port:
    description: Port on 127.0.0.1 for the Kubernetes API.
    type: int
    default: 16443
  pod_subnet:
    description: Address range for pods.
    type: str
    default: 10.244.0.0/16
  service_subnet:
    description: Address range for Services.
    type: str
    default: 10.96.0.0/16
  registries:
    description: Registries that the nodes trust. Changes take effect at the next pull, without a restart.
    type: list
    elements: dict
    default: []
    suboptions:
      host:
        description: Registry host as it appears in image references.
        type: str
        required: true
      endpoint:
        description: URL at which the nodes reach the registry.
        type: str
        required: true
      ca_file:
        description: PEM file with the certificate authority that signed the registry's certificate.
        type: path
  audit_policy:
    description: File with the audit policy of the API server.
    type: path
    default: ""
  token_webhook:
    description:
      - File in kubeconfig format that configures webhook token authentication. The API server sends tokens that the cluster did not issue to this webhook.
        The file is copied.
    type: path
  network_policy:
    description:
      - With V(enforced), the pod network refuses connections that no network policy allows. With V(observed), it only lists them (RV(refused)).
      - If empty, policies are enforced.
    type: str
    choices: ["", enforced, observed]
    default: ""
  pod_network:
    description: RV(slipway.platform.kind_node_image#module:pod_network), which keeps the pod network of an existing cluster up to date.
    type: dict
    suboptions:
      image:
        description: Image of the agent.
        type: str
        required: true
      archive:
        description: File with the image, for nodes that lack it.
        type: path
        default: ""
      manifest:
        description: File with the agent's manifest.
        type: path
        required: true
  upgrade:
    description: RV(slipway.platform.kind_node_image#module:upgrade), with which a cluster gets a newer version of Kubernetes while its pods keep running.
    type: dict
    suboptions:
      version:
        description: Version of Kubernetes.
        type: str
        required: true
      images:
        description: File with the images of the components.
        type: path
        default: ""
      programs:
        description: Programs of the nodes, as their path on a node and the file on this machine.
        type: dict
        default: {}
  volumes:
    description: RV(slipway.platform.kind_node_image#module:volumes), the volume provisioner. It replaces an earlier one, and takes over from upstream's.
    type: dict
    suboptions: &program
      image:
        description: Image of the program.
        type: str
        required: true
      archive:
        description: File with the image.
        type: path
        default: ""
      manifest:
        description: File with the program's manifest.
        type: path
        default: ""
  snapshots:
    description: RV(slipway.platform.kind_node_image#module:snapshots), the controllers that take snapshots of volumes.
    type: dict
    suboptions: *program
  has_fallback:
    description:
      - Whether another image can follow, as RV(slipway.platform.kind_node_image#module:has_fallback) tells.
      - If a new cluster without volumes does not come up, its nodes are then removed, and the task does not fail.
    type: bool
    default: false
    version_added: 0.1.0
  recheck_network:
    description: Whether to try the pod network even if nodes and firewall are as they were when it last worked.
    type: bool
    default: false
    version_added: 0.1.0
  timeout:
    description: Time limit for the cluster to become ready, in seconds.
    type: int
    default: 180
  login:
    description: The company's login (OpenID Connect). If it is missing, people can't use their tokens.
    type: dict
    suboptions:
      issuer_url:
        description: Issuer in the tokens (C(iss)).
        type: str
        required: true
      client_id:
        description: Audience in the tokens (C(aud)).
        type: str
        required: true
      username_claim:
        description: Claim that contains the user name.
        type: str
        default: sub
      groups_claim:
        description: Claim that contains the groups.
        type: str
        default: groups
      prefix:
        description: Prefix for the names of users and groups, which separates them from those of Kubernetes.
        type: str
        default: "sso:"
      required_claims:
        description: Claims that a token must contain, with their values.
        type: dict
        default: {}
      scopes:
        description: Scopes to ask for, besides C(openid). Some providers only name the groups if C(groups) is among them.
        type: list
        elements: str
        default: [email, profile]
      ca_file:
        description: File with the CA of the provider's certificate in PEM, if it is not a public one.
        type: path
requirements:
  - Root, and podman.
  - cryptography >= 46
  - kubernetes >= 35.0.0
extends_documentation_fragment: [slipway.platform.controller]
attributes:
  async:
    support: full
    description: Works in the background if there is something to do, and the connection is V(local).
  check_mode:
    description: Reports what would be done. The version of a cluster that does not exist yet is unknown.
    support: full
  diff_mode:
    description: Compares containers, network and files.
    support: full
author:
  - Slipway maintainers (@slipway)
"""

EXAMPLES = r"""
- name: Create a cluster of three nodes
  slipway.platform.kind_cluster:
    name: slipway-local
    directory: .slipway/local/kind
    kubeconfig: .slipway/local/kubeconfig
    image: "{{ node_image.image }}"
    kind: "{{ node_image.kind }}"
    kubectl: "{{ node_image.kubectl }}"
    audit_policy: files/audit-policy.yaml
    nodes:
      - role: control-plane
      - {role: worker, zone: local-a}
      - {role: worker, zone: local-b}
    ports:
      - {host: 8443, node: 30443}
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
endpoint:
  description: URL of the Kubernetes API.
  type: str
  returned: success
  sample: https://127.0.0.1:16443
nodes:
  description: Nodes of the cluster, with name, role and zone.
  type: list
  elements: dict
  returned: success
zones:
  description: Zones of the worker nodes.
  type: list
  elements: str
  returned: success
kubernetes_version:
  description: Kubernetes version of the nodes; null in check mode.
  type: str
  returned: success
storage_class:
  description: Name of the default StorageClass.
  type: str
  returned: success
volumes_dir:
  description: Folder on this machine that contains all persistent volumes.
  type: str
  returned: success
network_policy:
  description:
    - Whether the cluster enforces network policies, C(enforced) or C(not enforced); C(unknown) in check mode.
    - Two pods try a policy; with a pulled image, that needs O(volumes). Without a verdict, the value is C(unknown).
  type: str
  returned: success
image_failed:
  description: Whether there is no cluster, because of O(has_fallback). Repeat the task with the next image.
  type: bool
  returned: success
refused:
  description: Connections of the last day that network policies would have refused, if the cluster only observes them.
  type: list
  elements: str
  returned: success
  sample: ["shop/web-5d8f7-x2kqp -> data/postgres-0 tcp/5432"]
actions:
  description: Actions that were carried out, in a few words.
  type: list
  elements: str
  returned: success
seconds:
  description: Duration in seconds.
  type: float
  returned: success
before:
  description: Containers, network and files before the run, and the defects found inside the cluster.
  type: dict
  returned: success
after:
  description: The same values after the run.
  type: dict
  returned: success
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.platform.plugins.module_utils._base import ansible, documented
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import task


def main() -> None:
    module = AnsibleModule(documented.own_options(DOCUMENTATION), supports_check_mode=True)
    ansible.run(module, lambda: task.kind_cluster(module.params, module.check_mode, lambda _line: None))


if __name__ == "__main__":
    main()
