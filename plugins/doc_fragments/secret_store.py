# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations


class ModuleDocFragment:
    """Secrets and their copies."""

    DOCUMENTATION = r"""
options:
  secrets:
    description: Secrets that the secret store must contain.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the secret in the secret store.
        type: str
        required: true
      type:
        description: Type of the Kubernetes Secret.
        type: str
        default: Opaque
      values:
        description: Entries that are not confidential, for example a host name. They may appear in logs.
        type: dict
        default: {}
      generate:
        description:
          - Entries to generate once, each with an optional C(length) (characters, at least 16, default 32) and C(alphabet) (default letters and digits).
          - With C(file), the value is the content of that private file on the controller instead. Without the file, the stored value stays.
          - A secret without values, generate and compose gets a single generated entry, C(value).
        type: dict
        default: {}
      compose:
        description:
          - Entries composed of others, using C(${key}) or C(${key|filter}) in their text. Filters are C(sha256), C(base64) and C(urlencode).
        type: dict
        default: {}
      labels:
        description: Labels of the Kubernetes Secret.
        type: dict
        default: {}
      id:
        description:
          - Items with the same id use one secret, which has the name of the first. An item whose own name exists already keeps that secret.
          - A delivery of any of these names gets a copy of the secret that the item uses.
        type: str
        default: ""
        version_added: 0.1.0
  deliveries:
    description: Copies that must exist. Missing namespaces are created.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the secret in the secret store.
        type: str
        required: true
      namespace:
        description: Namespace of the copy.
        type: str
        required: true
      secret:
        description: Name of the copy.
        type: str
        required: true
      type:
        description: Type of the copy. Defaults to the type of the secret.
        type: str
      compose:
        description: Entries of the copy, composed of the secret's entries as in O(secrets[].compose). If omitted, the copy has all entries.
        type: dict
        default: {}
      service:
        description: Service that uses the copy; stored as a label and returned.
        type: str
      resource:
        description: Resource of the service; stored as a label and returned.
        type: str
  set:
    description: Name of the set that the copies belong to. Copies from this secret store that belong to the set and are
      not in O(deliveries) are deleted.
    type: str
    default: default
  store_namespace:
    description: Namespace of the secret store. Environments that share a cluster each need their own.
    type: str
    default: slipway-secrets
"""
