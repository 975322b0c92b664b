# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/eks/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: eks_identity_provider
short_description: Manage the OpenID Connect provider through which people log in to an Amazon EKS cluster
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Associates an OpenID Connect provider, such as your company's single sign-on, with a cluster. Kubernetes then accepts its tokens. Role bindings in
    Kubernetes grant permissions to the user names and groups in these tokens. Access through IAM roles does not change.
  - EKS allows a single provider for each cluster, and can only change its tags. If anything else differs, the task fails unless O(replace) is set.
  - EKS takes 15 to 30 minutes to associate a provider. The module waits for that, and reports the cause if it fails.
options:
  cluster:
    description: Name of the cluster.
    type: str
    required: true
  state:
    description: With V(absent), the provider is removed. If O(name) is set, only a provider with this name is removed.
    type: str
    choices: [present, absent]
    default: present
  name:
    description: Name of the provider in the cluster. If omitted, the name of an existing provider is left unchanged, and a new one is called C(sso).
    type: str
  issuer_url:
    description:
      - Value of C(iss) in the provider's tokens, a URL that begins with V(https://). EKS reads the provider's keys below this URL over the internet.
      - Required for a new provider.
    type: str
  client_id:
    description: Value of C(aud) in the provider's tokens. Required for a new provider.
    type: str
  username_claim:
    description: >-
      Claim that contains the Kubernetes user name. If omitted, an existing setting is left unchanged, and a new provider uses the EKS default, C(sub).
    type: str
  username_prefix:
    description: >-
      Prefix for user names. If omitted, an existing setting is left unchanged. The default for a new provider is the issuer and a C(#), or no prefix if the
      claim is C(email).
    type: str
  groups_claim:
    description: Claim that contains the groups. If omitted, an existing setting is left unchanged, and a new provider uses no groups.
    type: str
  groups_prefix:
    description: Prefix for group names, such as V(sso:). It distinguishes the provider's groups from those of Kubernetes.
    type: str
  required_claims:
    description: Claims that a token must contain, with their values.
    type: dict
  replace:
    description:
      - Whether to remove and recreate a provider whose settings differ. Nobody can log in through it in the meantime.
      - Omitted settings keep their current values.
    type: bool
    default: false
  timeout:
    description: Maximum time to wait for each of the two changes, in seconds.
    type: int
    default: 3600
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.controller
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: Shows the provider before and after.
    support: full
"""

EXAMPLES = r"""
- name: Allow logins through the company's single sign-on
  slipway.platform.eks_identity_provider:
    region: eu-central-1
    cluster: prod
    issuer_url: https://login.example.com/realms/team
    client_id: kubernetes
    username_claim: email
    username_prefix: "sso:"
    groups_claim: groups
    groups_prefix: "sso:"
    tags:
      slipway:environment: prod
"""

RETURN = r"""
name:
  description: Name of the provider in the cluster; empty if there is none.
  returned: success
  type: str
arn:
  description: ARN of the association; empty in check mode if it would be created.
  returned: success
  type: str
before:
  description: Compared properties before the change, by provider name.
  returned: success
  type: dict
after:
  description: Compared properties after the change, or as they would be in check mode.
  returned: success
  type: dict
actions:
  description: Short descriptions of the changes that were made, or would be made in check mode.
  returned: success
  type: list
  elements: str
"""
