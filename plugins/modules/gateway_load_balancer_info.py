# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: gateway_load_balancer_info
short_description: Get the AWS load balancer of a Gateway
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Reads the address from the status of a Gateway (Gateway API) and finds the matching load balancer in Elastic Load Balancing. A Route 53 alias record also
    needs the hosted zone ID of the load balancer, which the Gateway does not provide.
  - Waits until the Gateway is programmed and its load balancer is active. While waiting, and on timeout, the module shows any problems in the conditions of
    the Gateway and its listeners.
options:
  name:
    description: Name of the Gateway.
    type: str
    required: true
  namespace:
    description: Namespace of the Gateway.
    type: str
    required: true
  timeout:
    description: Maximum time to wait, in seconds.
    type: int
    default: 600
extends_documentation_fragment:
  - slipway.platform.cluster
  - slipway.platform.aws
  - slipway.platform.controller
attributes:
  check_mode:
    description: Does not wait. Values that are not known yet are V((known after apply\)).
    support: full
  diff_mode:
    description: The module changes nothing, so there is no diff.
    support: none
"""

EXAMPLES = r"""
- name: Get the load balancer of the gateway
  slipway.platform.gateway_load_balancer_info:
    region: eu-central-1
    kubeconfig: "{{ eks_result.kubeconfig }}"
    name: gateway
    namespace: ingress
  register: balancer

- name: Create the DNS record of the shop
  slipway.platform.route53_record:
    region: eu-central-1
    zone: example.com
    records:
      - name: shop.example.com
        type: A
        alias: {dns_name: "{{ balancer.dns_name }}", zone_id: "{{ balancer.zone_id }}"}
"""

RETURN = r"""
dns_name:
  description: DNS name of the load balancer.
  returned: success
  type: str
  sample: k8s-ingress-gateway-0f1e2d3c4b-1234567890.eu-central-1.elb.amazonaws.com
zone_id:
  description: ID of the hosted zone in which AWS manages this DNS name.
  returned: success
  type: str
  sample: Z215JYRZR1TBD5
arn:
  description: ARN of the load balancer.
  returned: success
  type: str
scheme:
  description: V(internet-facing) or V(internal).
  returned: success
  type: str
listeners:
  description: Number of attached routes, by name of the Gateway listener.
  returned: success
  type: dict
  sample: {http: 1, https: 2}
"""
