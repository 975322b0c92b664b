# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/secrets/aws/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: secretsmanager_secret
short_description: Manage secrets in AWS Secrets Manager
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Manages a set of secrets. A value is either generated once and then kept, by the same rules as in M(slipway.platform.secret_store), read from a file on
    the controller, or left as it is.
  - Secret values never appear in options, results, diffs or logs. Only names of entries and ids of versions do.
  - A secret with entries is stored as a JSON object of strings, which External Secrets can read. Entries that were added by others are kept.
  - A secret that is scheduled for deletion is restored with its previous value if it is listed with O(state=present).
  - A secret that is a replica from another region is refused.
options:
  referenced:
    description: Secrets of others, which must exist and are only described. Each has C(name) and C(source.secret).
    type: list
    elements: dict
    version_added: 0.1.0
  secrets:
    description: Secrets to manage. Others are left alone.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the secret, such as V(shop/prod/session).
        type: str
        required: true
      values:
        description: Entries that are not confidential, for example a host name. They may appear in logs.
        type: dict
        default: {}
      generate:
        description:
          - Entries to generate once, each with an optional C(length) (characters, at least 16, default 32) and C(alphabet) (default letters and digits).
          - With C(file), the value is the content of that private file on the controller instead. Without the file, the stored value stays.
        type: dict
        default: {}
      compose:
        description: Entries composed of others, using C(${key}) or C(${key|filter}) in their text. Filters are C(sha256), C(base64) and C(urlencode).
        type: dict
        default: {}
      file:
        description: File on the controller whose unmodified content becomes the value. It must not be readable by other users (mode 0600).
        type: path
      rotate:
        description: Same as O(rotate), but for this secret only.
        type: bool
        default: false
      description:
        description: Description of the secret. Not managed if omitted.
        type: str
      kms_key:
        description: ARN, id or alias of the key that encrypts the secret. Not managed if omitted; a new secret then uses the default key of AWS.
        type: str
      policy:
        description:
          - Resource policy, as a dictionary or JSON text. Not managed if omitted; an empty value removes the policy. AWS refuses policies that grant public
            access.
        type: raw
      replica_regions:
        description: Regions to replicate the secret to. Not managed if omitted.
        type: list
        elements: str
      tags:
        description: Tags of this secret, which take precedence over those in O(tags).
        type: dict
        default: {}
      id:
        description:
          - Items with the same id use one secret, which has the name of the first. An item whose own name exists already keeps that secret.
          - The id is kept in a tag, and counts for the whole account and region.
        type: str
        default: ""
        version_added: 0.1.0
  state:
    description: Whether the secrets should exist. V(absent) deletes them.
    type: str
    choices: [present, absent]
    default: present
  rotate:
    description:
      - Whether to replace the values of all generated entries now. The new version becomes C(AWSCURRENT), the previous one C(AWSPREVIOUS). Secrets without
        generated entries are not changed.
      - Every run with this option generates new values, so only use it in a task that is started on purpose.
    type: bool
    default: false
  recovery_days:
    description: Number of days for which a secret deleted with V(absent) can be restored, V(7) to V(30). With V(0) it is deleted immediately.
    type: int
    default: 30
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.aws.own
  - slipway.platform.controller
attributes:
  check_mode:
    description:
      - Only reads. Ids of versions that would be created are V((known after apply\)). For a secret that would be restored, value and policy are assumed to be
        as requested, since AWS does not show them.
    support: full
  diff_mode:
    description: Shows names of entries, ids of versions and other compared settings, but no values.
    support: full
"""

EXAMPLES = r"""
- name: Create the secrets of the shop
  slipway.platform.secretsmanager_secret:
    region: eu-central-1
    secrets:
      - name: shop/prod/session
        generate:
          key: {length: 48}
      - name: shop/prod/cache
        values: {username: shop}
        generate:
          password: {}
        compose:
          url: "rediss://${username}:${password|urlencode}@cache.internal:6379"
      - name: shop/prod/payment
        description: From the payment service's console; put there by hand.
    tags:
      slipway:environment: prod

- name: Generate a new session key
  slipway.platform.secretsmanager_secret:
    region: eu-central-1
    secrets:
      - name: shop/prod/session
        generate:
          key: {length: 48}
        rotate: true
    tags:
      slipway:environment: prod
"""

RETURN = r"""
secrets:
  description:
    - Secrets, each with C(name), C(arn), C(version_id) (of C(AWSCURRENT)) and C(previous_version_id) (of C(AWSPREVIOUS)); an id is empty if there is no such
      version. The list is empty with O(state=absent).
  returned: success
  type: list
  elements: dict
before:
  description: Compared settings before the run, by secret.
  returned: success
  type: dict
after:
  description: The same settings after the run, or as they would be in check mode.
  returned: success
  type: dict
actions:
  description: Actions that were carried out, or would be in check mode.
  returned: success
  type: list
  elements: str
referenced:
  description: Id of the current version of each secret of O(referenced), by its C(name).
  returned: success
  type: dict
read_referenced:
  description: IAM statements that permit reading the secrets of O(referenced).
  returned: success
  type: list
  elements: dict
shared:
  description: By requested name, the secret with the same O(secrets[].id) that is used instead.
  returned: success
  type: dict
warnings:
  description: Warnings about secrets that stay apart although they have the same id, with the step that joins them. Ansible shows them too.
  returned: success
  type: list
  elements: str
"""
