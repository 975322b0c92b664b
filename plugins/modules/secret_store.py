# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/secrets/store/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: secret_store
short_description: Manage secrets in the environment's store and deliver copies of them
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Stores the secrets of an environment by name (as Kubernetes Secrets in O(store_namespace)) and keeps copies of them up to date in the namespaces that use
    them. The whole store is read with one request, regardless of the number of secrets.
  - Generated values are created once, with the random source of the system, and then kept. Values are never returned, shown in a diff or logged.
  - Every secret has a version that changes with its content. The version is an HMAC with a random salt that is stored with the secret. It can therefore be
    used in annotations and logs without revealing anything about the content.
  - Secrets that are not listed are left alone. Copies in the same O(set) that are not listed are deleted.
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.controller, slipway.platform.secret_store]
attributes:
  check_mode:
    description: Only reads. The version of a secret that would be created is V(known-after-apply).
    support: full
  diff_mode:
    description: Shows names, types, versions and keys.
    support: full
"""

EXAMPLES = r"""
- name: Create a session key and deliver it to the service
  slipway.platform.secret_store:
    kubeconfig: .slipway/local/kubeconfig
    secrets:
      - name: hello-session
        generate:
          value: {length: 48}
    deliveries:
      - {name: hello-session, service: hello, resource: session, namespace: hello, secret: hello-session}
    set: services
"""

RETURN = r"""
secrets:
  description: Requested secrets, each with C(name), C(version) and C(action) (created, updated or unchanged).
  returned: success
  type: list
  elements: dict
deliveries:
  description: Requested copies, each with C(name), C(service), C(resource), C(namespace), C(secret), C(version) and C(action).
  returned: success
  type: list
  elements: dict
pruned:
  description: Copies that were deleted, each with C(namespace) and C(secret).
  returned: success
  type: list
  elements: dict
kept:
  description:
    - Copies that are no longer requested, but stay for the running, the pending or the previous revision of a release.
    - Each has C(service), C(resource), C(namespace), C(secret) and C(version); a binding also has C(type), C(host) and C(database).
  returned: success
  type: list
  elements: dict
requests:
  description: Number of requests sent to the API server.
  returned: success
  type: int
warnings:
  description: Warnings about secrets that stay apart although they have the same id, with the step that joins them. Ansible shows them too.
  returned: success
  type: list
  elements: str
"""
