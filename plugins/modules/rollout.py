# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/rollout/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: rollout
short_description: Release services step by step, and roll a new version back if its users get worse answers
version_added: 0.1.0
description:
  - Releases a set of Kubernetes objects like M(slipway.platform.release). Services in O(strategies) whose pods change get their new version step by step, as a
    canary or by blue/green. All others get it at once.
  - Each step is stored in the cluster. If a run ends before the rollout does, the next run with the same objects, or without any, resumes it.
  - A new version is judged by its responses, compared with those of the old version. If they are worse, users return to the old version until a second
    look. If they are worse again, or a container ends, it is rolled back and the module fails. Too few requests or missing metrics never count as good.
  - The queries of a strategy are tried first. If one is refused, nothing is released.
  - With O(signer), the tests that an image passed, or its rejection, are signed at its digest.
  - Objects that differ from those of a rollout in progress become a release of their own, which ends independently. A service leaves its rollout only if
    it gets other pods.
  - Several runs may work on the same rollout. Each follows the decisions of the others.
  - Without O(definitions) and O(src), the module resumes the rollouts in progress. If there is none, nothing changes.
author: Slipway maintainers (@slipway)
options:
  strategies:
    description: Services with a strategy or with tests, as M(slipway.platform.score_render) returns them.
    type: list
    elements: dict
    default: []
  only:
    description:
      - Services whose rollouts the run may change, resume or decide about. If it is empty, all.
      - Any other service whose new version is on its way stays as it is, with its feature flags, whatever O(definitions) say about it.
    type: list
    elements: str
    default: []
  monitoring:
    description:
      - Result of the role C(observability), which stores the gateway's metrics, and answers the queries of strategies. If it is empty, and there is no
        O(load_balancer), no new version counts as good.
    type: dict
    default: {}
  load_balancer:
    description:
      - The Application Load Balancer of AWS that divides the requests, as C(arn), and C(profile) for a profile of your AWS configuration.
      - New versions are judged by its figures in CloudWatch. The module needs the permissions C(cloudwatch:GetMetricData),
        C(elasticloadbalancing:DescribeTargetGroups) and C(elasticloadbalancing:DescribeTargetHealth).
    type: dict
    default: {}
  routed_seconds:
    description: Seconds until the gateway follows a route that it has accepted. Defaults to 2, and with O(load_balancer) to 20.
    type: float
    version_added: 0.1.0
  ca_file:
    description: CA certificates for requests through the gateway.
    type: path
  word:
    description:
      - Decision of a person, which is stored with the release.
      - V(pause) stops before the next step, until V(resume). V(abort) returns all users to the old version. V(full) gives all users the new version now.
      - V(abort) is refused together with objects to release.
    type: str
    choices: [pause, resume, abort, full]
  by:
    description: Name of that person.
    type: str
    default: ""
  patience:
    description: Time in seconds after which the module ends, even if the rollout has not. RV(waits) is then true.
    type: int
    default: 900
  environment:
    description: Name of the environment in a rejection. If it is empty, all environments refuse the image.
    type: str
    default: ""
  registry:
    description: Registry in which O(signer) attaches attestations, with C(host), C(ca_file), C(auth_file) and
      C(aws_profile). Other images get none.
    type: dict
    default: {}
  rejections:
    description:
      - The places of rejections, as in C(scope.rejections) of the step C(deployed_admit).
        If a new image is rejected, it is rolled back.
      - In an environment with a policy, no step begins while a registry gives no answer.
    type: dict
    default: {}
  author:
    description: Person or pipeline that makes the release. A new revision records this name.
    type: str
    default: ""
  way_back:
    description: A text for the end of the error if the release fails after it has begun.
      The step C(backup_save) returns it.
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
  - slipway.platform.signer.optional
  - slipway.platform.k8s_set
  - slipway.platform.cluster
  - slipway.platform.asking
  - slipway.platform.schemas
  - slipway.platform.controller
attributes:
  check_mode:
    description: Uses a server-side dry run, and shows the changes at the end of the rollout. Without manifests, returns where the rollout stands.
    support: full
  diff_mode:
    description: Shows each changed object before and after, as YAML. Values of Secrets are never shown.
    support: full
"""

EXAMPLES = r"""
- name: Release the services
  slipway.platform.rollout:
    kubeconfig: "{{ kind_result.kubeconfig }}"
    name: shop
    namespace: shop
    definitions: "{{ rendered.definitions }}"
    strategies: "{{ rendered.strategies }}"
    monitoring: "{{ observability_result }}"
    ca_file: "{{ ingress_result.ca_file }}"

- name: Return all users to the old version
  slipway.platform.rollout:
    kubeconfig: "{{ kind_result.kubeconfig }}"
    name: shop
    namespace: shop
    word: abort
    by: ada
"""

RETURN = r"""
answers:
  description: >-
    With O(ask), the C(service), C(url), C(status), C(verdict) and C(reason) of each request.
    C(status) is 0 if none is known. C(remarkable) is true if the reason says more than the status.
  returned: success
  type: list
  elements: dict
  version_added: 0.1.0
waits:
  description: Whether the rollout continues with a later run.
  returned: success
  type: bool
next_time:
  description: Time before which that run would find nothing to do.
  returned: success
  type: str
services:
  description: Services that do not have the new version completely.
  returned: success
  type: list
  elements: dict
  sample: [{service: shop, weight: 25, since: "2026-11-21T12:00:00+00:00", reason: 80 of 500 requests to the new version}]
lines:
  description: The same as texts.
  returned: success
  type: list
  elements: str
summary:
  description: Lines that say what a run would do with each rollout, and which versions would serve.
  returned: in check mode without manifests
  type: list
  elements: str
tests:
  description: Images that passed each kind of test, when their rollout ended well. The suite is V(integration), V(smoke), V(load) or V(rollout).
  returned: success
  type: list
  elements: dict
  sample: [{suite: rollout, images: ["registry.example.com/shop@sha256:0f3d6d5d6b1d3f5b8a3c6f0e5a7b9c1d2e3f405162738495a6b7c8d9e0f10213"]}]
verdicts:
  description: Services whose rollout ended in this run, each with the verdict V(good), or V(unknown) if the new version was not judged.
  returned: success
  type: list
  elements: dict
  sample: [{service: shop, verdict: unknown, reason: there were no requests or no metrics}]
decided:
  description: Whether O(word) was stored, or would be in check mode.
  returned: success
  type: bool
begun:
  description: Whether an earlier run began the rollout of the same manifests, and has not ended it.
  returned: in check mode with manifests
  type: bool
sent:
  description: The manifests that were last released (C(before)) and those to release (C(after)), as JSON, for M(slipway.platform.promotion_plan).
  returned: in check mode with manifests
  type: list
  elements: dict
left:
  description: Services whose new version is on its way, and that the run left alone because of O(only).
  returned: success
  type: list
  elements: str
rejected:
  description: Images that are to blame, by service. An image that the old version has, too, is not.
  returned: when a new version was rolled back
  type: dict
revision:
  description: Number of the revision that is now active; on failure the one that failed; in check mode the one that would become active.
  returned: always
  type: int
restores:
  description: Number of the earlier revision whose manifests this one restored; 0 if they are new.
  returned: success
  type: int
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
