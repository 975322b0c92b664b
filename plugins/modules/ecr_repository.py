# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/ecr/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: ecr_repository
short_description: Manage repositories in Amazon ECR
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Manages the tag mutability, scanning on push, encryption, lifecycle policy, repository policy and tags of a set of repositories. By default, image tags
    are immutable, except for a few that you name. The repository policy can let other accounts pull images.
  - Reads all repositories with a single list call, and then the tags and requested policies of each. Writes only differences, several repositories at a time.
  - Compares policies by meaning, not by text.
  - ECR cannot change the encryption of a repository. If it differs, the task fails before it changes anything.
options:
  repositories:
    description: Repositories to manage. Others are left unchanged.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the repository, such as V(shop/web).
        type: str
        required: true
      immutable:
        description: Whether tags are immutable, so that a tag always refers to the image it was pushed with.
        type: bool
        default: true
      mutable_tags:
        description: Tags that may be moved despite O(repositories[].immutable=true), with V(*) for any characters, such as V(main) or V(cache-*). At most five.
        type: list
        elements: str
        default: []
      scan_on_push:
        description: Whether to scan images for known vulnerabilities when they are pushed.
        type: bool
        default: true
      encryption:
        description: Encryption type. If omitted, existing repositories are not checked, and new ones use AES256, or KMS with O(repositories[].kms_key).
        type: str
        choices: [AES256, KMS, KMS_DSSE]
      kms_key:
        description: ARN, ID or alias of the KMS key for V(KMS) and V(KMS_DSSE). If omitted, new repositories use the AWS managed key for ECR.
        type: str
      lifecycle:
        description: Lifecycle policy, as a dict or JSON text. If omitted, an existing policy is left unchanged. If empty, it is removed.
        type: raw
      policy:
        description: >-
          Repository policy, as a dict or JSON text, for example to let other accounts pull images. If omitted, an existing policy is left unchanged. If
          empty, it is removed.
        type: raw
      tags:
        description: Tags of this repository. They override those in O(tags).
        type: dict
        default: {}
  pull_through:
    description: Pull-through cache rules. ECR stores images from another registry under a prefix when they are first pulled. Other rules are left unchanged.
    type: list
    elements: dict
    default: []
    suboptions:
      prefix:
        description: First part of the repository names, such as V(docker-hub).
        type: str
        required: true
      upstream:
        description: Host name of the upstream registry, such as V(registry-1.docker.io). ECR cannot change it.
        type: str
        required: true
      credential_arn:
        description: ARN of a secret with the user name and token for the upstream registry. The name of the secret must begin with C(ecr-pullthroughcache/).
        type: str
        default: ""
  state:
    description: With V(absent), the repositories and the rules in O(pull_through) are deleted.
    type: str
    choices: [present, absent]
    default: present
  force:
    description: Whether V(absent) also deletes repositories that contain images. Otherwise the task fails for them.
    type: bool
    default: false
  keep_images:
    description: Whether V(absent) keeps repositories that contain images, instead of failing.
    type: bool
    default: false
  retired_rules:
    description:
      - Descriptions of lifecycle rules that you no longer use.
      - If one of O(repositories) still has such a rule, the task also removes it from Slipway's other repositories.
    type: list
    elements: str
    default: []
    version_added: 0.1.0
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.aws.own
  - slipway.platform.controller
attributes:
  check_mode:
    description: Only reads. The ARN and URI of a repository that would be created are V((known after apply\)).
    support: full
  diff_mode:
    description: Shows the compared properties of each repository.
    support: full
"""

EXAMPLES = r"""
- name: Create the repositories of the shop
  slipway.platform.ecr_repository:
    region: eu-central-1
    repositories:
      - name: shop/web
        mutable_tags: [main, cache-*]
        kms_key: alias/shop-prod
        lifecycle:
          rules:
            - rulePriority: 1
              description: Images without a tag go after two weeks.
              selection: {tagStatus: untagged, countType: sinceImagePushed, countUnit: days, countNumber: 14}
              action: {type: expire}
        policy:
          Version: "2012-10-17"
          Statement:
            - Sid: StagePulls
              Effect: Allow
              Principal: {AWS: "111122223333"}
              Action: ["ecr:BatchGetImage", "ecr:GetDownloadUrlForLayer"]
      - name: shop/worker
    pull_through:
      - {prefix: ecr-public, upstream: public.ecr.aws}
    tags:
      slipway:environment: prod
"""

RETURN = r"""
repositories:
  description: Repositories with C(name), C(arn) and C(uri), in the order of O(repositories). Empty with O(state=absent).
  returned: success
  type: list
  elements: dict
before:
  description: Compared properties before the change, by repository and rule.
  returned: success
  type: dict
after:
  description: Compared properties after the change, or as they would be in check mode.
  returned: success
  type: dict
actions:
  description: Changes that were made, or would be made in check mode.
  returned: success
  type: list
  elements: str
"""
