# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/release/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: release
short_description: Release a set of Kubernetes objects as one revision, and roll back if it fails
version_added: 0.1.0
description:
  - Applies the whole set like M(slipway.platform.k8s_apply), with the same waves, pruning and waiting, and stores it as a revision.
  - Waits only for the objects that it changes. Any other object that is not ready gives a warning.
  - If the release fails or does not become ready, the services that it changes are restored, and the error message says whether that succeeded.
    The label C(app.kubernetes.io/name) tells to which service an object belongs.
  - A release ends all rollouts, and any release that another run has not completed. That run fails, and restores nothing.
  - Releasing the current set again creates no new revision, but reverts manual changes to its objects.
  - O(revision) rolls back to an earlier release, which becomes a new revision. A rollback runs no Jobs, because migrations are backward compatible and the
    older release does not know the newer schema.
  - Records the migrations of each service in the ConfigMap C(slipway.migrations.<service>).
    Leaves one out if it has completed, and another one has started since.
  - Records what each migration changes in the schema, in the ConfigMap C(slipway.schema.<service>). A rollback and a
    failed release tell if the database has changed since the version that serves ran.
  - The last 10 successful revisions are kept as Secrets of type C(slipway.platform/release.v1) in O(namespace), or C(slipway.platform/release.v2) if a
    revision needs several. They contain manifests, which refer to Secrets by name; a Secret with data is refused in O(definitions). Secrets from
    O(secret_files) are delivered separately and are never part of a revision.
  - Seals each revision with a hash in an annotation of the Namespace, if the caller may patch that. A revision without
    a seal applies only the kinds of a service's own objects, in O(namespace). Others stay as they run, with a warning.
author: Slipway maintainers (@slipway)
options:
  revision:
    description:
      - Revision to roll back to, a number or V(previous), instead of releasing O(definitions).
      - V(previous) goes back by one successful release each time it is used, so repeating it is not idempotent. A number is.
    type: str
  author:
    description: Person or pipeline that makes the release. A new revision records this name.
    type: str
    default: ""
  way_back:
    description:
      - A text for the end of the error if the release fails after it has begun.
        The step C(backup_save) returns it.
      - The line about a service is left out if its migration has not begun, or has changed no schema.
    type: str
    default: ""
    version_added: 0.1.0
  migrate_again:
    description: Services whose migration runs, also if it has completed before.
    type: list
    elements: str
    default: []
    version_added: 0.1.0
  migrate_command:
    description: Command to show with a migration that is left out. Its last V(SERVICE) stands for the service's name.
    type: str
    default: ""
    version_added: 0.1.0
extends_documentation_fragment:
  - slipway.platform.k8s_set
  - slipway.platform.cluster
  - slipway.platform.asking
  - slipway.platform.schemas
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
- name: Release the services
  slipway.platform.release:
    kubeconfig: "{{ kind_result.kubeconfig }}"
    name: hello
    namespace: hello
    definitions: "{{ rendered.definitions }}"
    secret_files:
      - name: registry-pull
        type: kubernetes.io/dockerconfigjson
        key: .dockerconfigjson
        path: "{{ registry_result.pull_secret_file }}"

- name: Roll back to the previous release
  slipway.platform.release:
    kubeconfig: "{{ kind_result.kubeconfig }}"
    name: hello
    namespace: hello
    revision: previous
"""

RETURN = r"""
revision:
  description: Number of the revision that is now active; on failure the one that failed; in check mode the one that would become active.
  returned: always
  type: int
answers:
  description: >-
    With O(ask), the C(service), C(url), C(status), C(verdict) and C(reason) of each request.
    C(status) is 0 if none is known. C(remarkable) is true if the reason says more than the status.
    C(redirects) has the first status and the last path and status, if the page redirects.
    C(cut_off) is true if a pod answers, but its answer does not arrive at the address.
    C(fails) is true then, and if the verdict is bad.
  returned: success
  type: list
  elements: dict
  version_added: 0.1.0
restores:
  description: Number of the earlier revision whose manifests this one restored; 0 if they are new.
  returned: success
  type: int
summary:
  description: With O(revision), lines that name the revision and the versions that serve now, or would in check mode.
  returned: success
  type: list
  elements: str
restored_revision:
  description: Number of the revision that was restored after a failure; 0 if there was none, or if restoring it failed too.
  returned: failure
  type: int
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
