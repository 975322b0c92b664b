# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations


class ModuleDocFragment:
    """Options of a set of Kubernetes objects."""

    DOCUMENTATION = r"""
options:
  name:
    description: Name of the set of objects, unique within O(namespace).
    type: str
    required: true
  namespace:
    description:
      - Namespace of the set's parent object (a Secret C(applyset-<name>) without data), and of objects that do not specify a namespace.
      - The namespace is created if it does not exist.
    type: str
    required: true
  definitions:
    description: Kubernetes objects in the set.
    type: list
    elements: dict
    default: []
  src:
    description: YAML files with more objects. Each file can hold any number of objects.
    type: list
    elements: path
    default: []
  secret_files:
    description: Secrets whose values are read from files on the controller, so that no task argument ever contains them.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the Secret. Entries with the same name and namespace become keys of the same Secret.
        type: str
        required: true
      namespace:
        description: Namespace of the Secret. Defaults to O(namespace).
        type: str
      type:
        description: Type of the Secret.
        type: str
        default: Opaque
      key:
        description: Key in the Secret.
        type: str
        required: true
      path:
        description: File that contains the value.
        type: path
        required: true
  timeout:
    description: Timeout of the whole operation, in seconds. The wait for a leaked node port does not count.
    type: int
    default: 300
  force:
    description: Whether to take over fields that belong to another field manager, and objects that belong to another set.
    type: bool
    default: false
"""
