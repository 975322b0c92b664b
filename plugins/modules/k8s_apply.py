# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/release/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: k8s_apply
short_description: Apply a set of Kubernetes objects, wait until it is ready, and prune removed objects
version_added: 0.1.0
description:
  - Applies all objects of a set in one call, using server-side apply (field manager C(slipway)), in waves. Namespaces, definitions and classes come first,
    then configuration, permissions, policies and services, then Jobs (it waits until they complete), then all other workloads.
  - Deletes objects that were removed from the set, which it finds by their ApplySet (KEP-3659) labels. Namespaces, claims, volumes and definitions are kept,
    since deleting them deletes data, and so are objects with the annotation C(slipway.platform/prune=never). Nothing is deleted before the rest of the set is
    ready.
  - Shows progress while it waits. When the cause of a failure is certain, fails within 15 seconds and reports the event, the last log lines and the next
    step.
  - Applying the same set again writes nothing and needs one list request per kind.
  - A Job that failed or whose template changed is deleted and created again. A new workload that is scaled by an autoscaler of the set starts with the
    autoscaler's minimum number of pods. A broken StatefulSet pod of the previous version is deleted, because its controller would otherwise wait for it
    forever.
  - A workload that gains an autoscaler keeps its pods. If it loses the autoscaler and its manifest has C(replicas), it gets that number, and the autoscaler
    is deleted first.
author: Slipway maintainers (@slipway)
options:
  prune:
    description: Whether to delete objects that were removed from the set.
    type: bool
    default: true
  wait:
    description: Whether to wait until everything is ready.
    type: bool
    default: true
  keep_needed:
    description:
      - Whether to keep the parts of the set that the running, the pending or the previous revision of a release needs.
      - These are services of other namespaces that a NetworkPolicy admits, and ExternalSecrets.
    type: bool
    default: false
    version_added: 0.1.0
extends_documentation_fragment:
  - slipway.platform.k8s_set
  - slipway.platform.patches
  - slipway.platform.cluster
  - slipway.platform.controller
attributes:
  check_mode:
    description: Uses a server-side dry run. Objects whose namespace or kind does not exist yet are reported as created.
    support: full
  diff_mode:
    description: Shows each changed object before and after, as YAML. Values of Secrets are never shown.
    support: full
"""

EXAMPLES = r"""
- name: Apply a set
  slipway.platform.k8s_apply:
    kubeconfig: "{{ kind_result.kubeconfig }}"
    name: ingress
    namespace: ingress
    definitions: "{{ lookup('ansible.builtin.template', 'gateway.yaml.j2') | ansible.builtin.from_yaml_all | list }}"
    secret_files:
      - name: gateway-certificate
        type: kubernetes.io/tls
        key: tls.crt
        path: "{{ slipway_state_dir }}/tls/gateway.crt"
      - name: gateway-certificate
        type: kubernetes.io/tls
        key: tls.key
        path: "{{ slipway_state_dir }}/tls/gateway.key"
"""

RETURN = r"""
objects:
  description: All objects of the set, and those that were removed from it.
  returned: success
  type: list
  elements: dict
  contains:
    kind:
      description: Kind of the object.
      type: str
      returned: always
    namespace:
      description: Namespace of the object; empty for cluster-scoped kinds.
      type: str
      returned: always
    name:
      description: Name of the object.
      type: str
      returned: always
    action:
      description: V(created), V(updated), V(unchanged), V(deleted), or V(kept) for an object that was removed from the set but must not be deleted.
      type: str
      returned: always
kept:
  description: Parts that stay only for a release, each with C(namespace) and C(service); an ExternalSecret also has C(resource), C(secret) and C(version).
  returned: with O(keep_needed), if the cluster exists
  type: list
  elements: dict
workloads:
  description: Workloads of the set in their last observed state; C(ready) of the C(replicas) that the set asks for are ready.
  returned: success
  type: list
  elements: dict
  sample: [{kind: Deployment, namespace: hello, name: hello, ready: 2, replicas: 2}]
requests:
  description: Number of requests sent to the API server.
  returned: success
  type: int
seconds:
  description: Duration in seconds.
  returned: success
  type: float
cause:
  description: Reason why an object is not ready, in one word, such as V(ImageNotFound) or V(CrashLoop).
  returned: when an object did not become ready
  type: str
object:
  description: The object that failed.
  returned: failure
  type: str
not_served:
  description: API version and kind of the first object whose kind the cluster does not serve. Nothing was written, so the task can be repeated.
  returned: when the cluster does not serve a kind of the set
  type: str
event:
  description: The Kubernetes event that explains the failure.
  returned: when an object did not become ready
  type: str
log:
  description: The last log lines of the failed container.
  returned: when an object did not become ready
  type: list
  elements: str
next_step:
  description: Suggested next step.
  returned: when an object did not become ready
  type: str
"""
