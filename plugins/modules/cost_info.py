# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_addons/costs/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: cost_info
short_description: Show what services request, use and cost, and advise on their requests
version_added: 0.1.0
description:
  - Reads workloads, pods, nodes and claims from the cluster, and the use of containers from the metrics. Prints a table, and the advice as lines to paste.
  - The advice is the 95th percentile of CPU and the peak of memory plus 15 %. There is none from less than 24 hours of data.
  - Divides the price of the nodes among services, platform and idle room, and says whether the advice would save a node.
  - Use and prices that can't be read are V(null), and a warning says what fixes that. The module fails only if the
    workloads can't be read.
author: Slipway maintainers (@slipway)
options:
  environment:
    description: Name of the environment.
    type: str
    required: true
  cluster:
    description:
      - On an V(own) cluster, all pods besides services and databases are the platform. A V(shared) one has other namespaces, too.
      - The nodes of an V(embedded) cluster count as instances of AWS, unless O(prices.node) is set.
    type: str
    choices: [embedded, own, shared]
    default: shared
  database_namespaces:
    description: Namespaces of the environment's databases and caches.
    type: list
    elements: str
    default: []
  platform_namespaces:
    description: Further namespaces of the environment in a shared cluster.
    type: list
    elements: str
    default: []
  monitoring:
    description: Result of the role observability, which names the server of the metrics.
    type: dict
    default: {}
  ca_file:
    description: CA of that server's certificate, besides those of the machine.
    type: path
  cloudwatch:
    description: Ask CloudWatch instead. This needs C(cloudwatch:GetMetricData) and C(cloudwatch:ListMetrics).
    type: dict
    suboptions:
      region:
        description: Region of the cluster. The default is C(AWS_REGION), C(AWS_DEFAULT_REGION), or that of the profile.
        type: str
      profile:
        description: Profile of your AWS configuration.
        type: str
        default: ""
      cluster:
        description: Name of the cluster.
        type: str
        required: true
  days:
    description: Number of days to look back, from 1 to 30.
    type: int
    default: 7
  prices:
    description: Your own prices, in dollars a month. They replace the list prices of AWS.
    type: dict
    suboptions:
      node:
        description: Price of a node whose type is not in O(prices.node_types).
        type: float
      node_types:
        description: Price of a node by its label C(node.kubernetes.io/instance-type).
        type: dict
      volume_gib:
        description: Price of a GiB of a persistent volume.
        type: float
  estimate:
    description: Result of M(slipway.platform.aws_estimate), for the costs besides nodes and volumes.
    type: dict
    default: {}
requirements:
  - boto3 >= 1.40, for O(cloudwatch)
extends_documentation_fragment:
  - slipway.platform.aws.keys
  - slipway.platform.cluster
  - slipway.platform.score
  - slipway.platform.controller
"""

EXAMPLES = r"""
- name: Show the costs
  slipway.platform.cost_info:
    kubeconfig: ~/.kube/config
    environment: prod
    namespace: shop
    services: "{{ slipway_services }}"
    monitoring: "{{ observability_result }}"
    prices: {node: 70, volume_gib: 0.1}
"""

RETURN = r"""
environment:
  description: Name of the environment.
  returned: success
  type: str
services:
  description:
    - Each service with its dollars a month, and its workloads with their containers. CPU is in thousandths of a core, memory in bytes.
    - The C(pods) of a scheduled job are their average number. C(hours) is the time for which there is data.
  returned: success
  type: list
  elements: dict
  sample:
    - name: hello
      monthly: 2.51
      workloads:
        - name: hello
          kind: service
          pods: 2
          monthly: 2.51
          containers:
            - name: hello
              requests: {cpu: 50, memory: 67108864}
              use: {cpu: 12, memory: 41943040}
              advice: {cpu: 12, memory: 48234496}
              hours: 168
              killed: false
nodes:
  description: The dollars a month of all nodes.
  returned: success
  type: dict
  sample: {item: 2 nodes, monthly: 126.14}
parts:
  description: Services, databases and caches, platform, other namespaces and idle room, in the format of RV(nodes). They add up to it.
  returned: success
  type: list
  elements: dict
apart:
  description: Costs besides the nodes, in the same format.
  returned: success
  type: list
  elements: dict
total:
  description: Sum of RV(nodes) and RV(apart); V(null) if no price is known.
  returned: success
  type: float
complete:
  description: Whether all prices are known. If not, the dollars are a minimum.
  returned: success
  type: bool
assumed:
  description: Whether instances of AWS stand in for the nodes of an embedded cluster.
  returned: success
  type: bool
saving:
  description: The nodes and dollars a month that the advice would save. They are negative if it needs more, and V(null) if unknown.
  returned: success
  type: dict
  sample: {nodes: 0, monthly: 0, text: "Smaller requests would save no node: all pods fit on a single one."}
paste:
  description: The advice as lines of YAML, which replace the same keys in the inventory or in a C(score.yaml).
  returned: success
  type: list
  elements: dict
  sample:
    - {service: hello, file: inventory, where: the item of hello in slipway_services, lines: ["resources:", "  requests: {cpu: 12m, memory: 46Mi}"]}
notes:
  description: Remarks on single services, such as a kill for memory or too little data.
  returned: success
  type: list
  elements: str
gaps:
  description: Use and prices that are unknown, each with its remedy.
  returned: success
  type: list
  elements: str
method:
  description: Sentences on how the figures were found, with the prices and their source.
  returned: success
  type: list
  elements: str
"""
