# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/verify/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: evidence
short_description: Verify that a service behaves as claimed, and record the evidence
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Tests a running service and stores the results as records (JSON) that others can reproduce.
  - The verdict of each check is PASS, FAIL or UNKNOWN. UNKNOWN means that the check could not be completed; it never counts as a pass. Each check also runs a
    control test, so that an unreachable target or a disabled policy engine is not mistaken for protection.
  - A timeout or a lost request is UNKNOWN instead of FAIL if the machine was busy enough to cause it.
  - The checks of all O(services) run side by side. None needs a program in the service's image, because they
    add BusyBox to one of its pods, as an ephemeral container.
  - C(answer) requests the page of each route, with its redirects, styles, scripts and images. Repeated 5xx, silence or
    a loop of the service itself fail, after its pods have had 60 seconds to start. So does a page that is worse than in
    the last version that passed, whose answers the check keeps in a ConfigMap. A smoke request must get its status and
    text.
  - C(uptime) watches the pods of the service and of its further processes for crashes, until they are 30 seconds old.
  - C(jobs) fails if the last run that this version has made of a scheduled job has failed. It starts no run, but waits
    for a first one that is due within a minute. A job that has not run, or is suspended, is named as not examined.
  - C(readiness) deliberately breaks the readiness of a pod and measures how long its endpoint stays in the Service, while clients send requests continuously.
  - C(network) connects from inside the pod to everything that the service needs, and to an outside address. As a control, it also connects to the
    outside address from a pod without policies, and from a pod whose policy denies all traffic. The outside address is a pod in a temporary namespace, so
    the cluster need not reach this machine.
  - C(secrets) compares the values in the pod with the Secret and with the secret store by keyed hash. No value leaves the pod or is printed.
  - C(admission) submits pods that violate the restricted Pod Security Standard, and a compliant pod, as a server-side dry run.
  - C(mesh) starts a pod inside Istio's mesh and another outside, in the service's namespace. It reads the identity of the service's pod, and expects no
    answer to plain text and to a caller that no policy names.
  - C(observability) sends requests with a random id, and searches for them in the metrics, logs and traces of the role observability.
  - C(rollout) replaces all pods of the service as a release does, while clients send up to 40 requests a second to its URL, and counts those that fail. Image
    and configuration stay the same. If a new pod does not become ready, the old ones stay. A service that a release has to stop is not tried.
  - The task does not fail because of a bad verdict; the playbook decides how to react.
options:
  namespace:
    description: Namespace of the service.
    type: str
    required: true
  service:
    description: Name of the service, and of its Deployment and its Service. Required without O(services).
    type: str
  services:
    description: Several services, in place of O(service). The task's own options are the defaults of each entry.
    type: list
    elements: dict
    version_added: 0.1.0
    suboptions:
      service: {description: See O(service)., type: str, required: true}
      url: {description: See O(url)., type: str}
      checks:
        description: See O(checks).
        type: list
        elements: str
        choices: [answer, uptime, jobs, readiness, network, secrets, admission, mesh, observability, rollout]
      break_command: {description: See O(break_command)., type: list, elements: str}
      restore_command: {description: See O(restore_command)., type: list, elements: str}
      calls: {description: See O(calls)., type: list, elements: str}
      guarded: {description: See O(guarded)., type: bool}
      upstream_answers:
        description: The C(answers) of this version's verdict in the previous environment.
          They are the standard if no version has run here yet.
        type: list
        elements: dict
  follow_links:
    description: Whether the check C(answer) follows the links of each page. Links can have effects.
    type: bool
    default: false
    version_added: 0.1.0
  url:
    description: URL at which clients reach the service.
      With the scheme C(grpcs), the clients send gRPC's health check instead of GET.
      Without a URL, they ask the service's first route.
    type: str
  https_port:
    description: Port of the gateway for the addresses of the routes. 0 means that of O(url).
    type: int
    default: 0
    version_added: 0.1.0
  tools:
    description: Image with BusyBox, which the cluster must admit beside the service.
      Empty means the image of Slipway's PostgreSQL in the cluster.
    type: str
    default: ""
    version_added: 0.1.0
  ca_file:
    description: CA certificates (PEM) to trust instead of those of the machine.
    type: path
  path:
    description: Directory for the records, C(<namespace>.<service>.<check>.json). A new record replaces the previous one.
    type: path
    required: true
  checks:
    description: Checks to run.
    type: list
    elements: str
    choices: [answer, uptime, jobs, readiness, network, secrets, admission, mesh, observability, rollout]
    default: [readiness, network, secrets, admission]
  peers:
    description: Servers that the service must be able to reach. The bindings that it mounts (Service Binding specification) are always tested too.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the server in the record.
        type: str
        required: true
      host:
        description: Host name of the server, as the pod resolves it.
        type: str
        required: true
      port:
        description: Port of the server.
        type: int
        required: true
      type:
        description: Protocol of the test message that makes the server respond.
        type: str
        choices: [postgresql, redis, tcp]
        default: tcp
  store_namespace:
    description: Namespace of the secret store.
    type: str
    default: slipway-secrets
  break_command:
    description: Command in the pod that makes it report that it is not ready. If empty, C(readiness) is not tried, and its verdict is UNKNOWN.
    type: list
    elements: str
    default: []
  restore_command:
    description: Command in the pod that reverts O(break_command). If it fails, the pod is deleted, and its Deployment creates a new one.
    type: list
    elements: str
    default: []
  observability:
    description: The result of the role observability, for the check C(observability). Without it, the check is not tried, and its verdict is UNKNOWN.
    type: dict
    default: {}
  calls:
    description: Services that this one calls. The check C(observability) expects their spans in the trace of a request.
    type: list
    elements: str
    default: []
  aws_profile:
    description: AWS profile for the check C(observability), if CloudWatch has the data. If empty, boto3 finds the credentials as usual.
    type: str
    default: ""
    version_added: 0.1.0
  guarded:
    description: >-
      Whether the service is guarded by the company's login. The module has no account, so its requests test the way up to the login page, and the verdicts
      say so.
    type: bool
    default: false
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.controller]
attributes:
  check_mode:
    support: none
    description: The module verifies nothing in check mode.
  diff_mode:
    support: none
    description: The module leaves nothing changed, so there is no diff.
"""

EXAMPLES = r"""
- name: Verify the service hello
  slipway.platform.evidence:
    kubeconfig: "{{ kind_result.kubeconfig }}"
    namespace: hello
    service: hello
    url: https://hello.localhost:8443/
    ca_file: "{{ ingress_result.ca_file }}"
    path: "{{ slipway_state_dir }}/evidence"
    checks: [answer, uptime, network, secrets]
  register: evidence
"""

RETURN = r"""
checks:
  description: Records of the checks.
  type: list
  elements: dict
  returned: success
  contains:
    check: {description: Name of the check., type: str}
    subject: {description: "<namespace>/<service>.", type: str}
    claim: {description: Claim that was tested., type: str}
    verdict: {description: "PASS, FAIL or UNKNOWN.", type: str}
    reason: {description: Reason for the verdict., type: str}
    at: {description: "Time of the check, ISO 8601 in UTC.", type: str}
    seconds: {description: "Duration of the check, in seconds.", type: float}
    cluster: {description: "UID of the kube-system namespace, which identifies the cluster.", type: str}
    images: {description: Images that the service was running., type: list, elements: str}
    asked: {description: Questions that the check asked; none if it was not tried., type: list, elements: str}
    seen: {description: "Raw responses, without secrets.", type: dict}
    replay: {description: Commands that reproduce the check manually., type: list, elements: str}
verdicts:
  description: The verdict on each service that had the check C(answer) or C(uptime).
    A pass needs one of these two, and a result of both.
  type: list
  elements: dict
  returned: success
  version_added: 0.1.0
  contains:
    service: {description: Name of the service., type: str}
    image: {description: Its image; empty if it does not run., type: str}
    verdict: {description: 'V(good), V(bad) or V(unknown).', type: str}
    reason: {description: Reason for the verdict., type: str}
    coverage: {description: 'What has passed, as C(examined), and what had no result, as C(unexamined).', type: dict}
    requests: {description: The requests that the service is asked., type: list, elements: dict}
    ca: {description: 'The certificates of O(ca_file), unless they exceed 8 KiB.', type: str}
    schema: {description: 'What the recorded migrations up to this image have changed, or null.', type: dict}
    answers: {description: 'For each route, the status, type and size of its C(pages).', type: list, elements: dict}
table:
  description: Records as lines of readable text.
  type: list
  elements: str
  returned: success
counts:
  description: Number of records by verdict.
  type: dict
  returned: success
findings:
  description: >-
    Verdicts that need attention, in the same form from C(certificate_expiry_info), C(evidence), C(promotion_plan) and C(promotion_status), so that a
    playbook can put them into one list. Empty if all is well.
  type: list
  elements: dict
  returned: success
  contains:
    subject: {description: Object of the check., type: str}
    check: {description: Name of the check., type: str}
    verdict: {description: 'V(bad), V(not yet) (wait, or do something soon) or V(unknown).', type: str}
    reason: {description: Reason for the verdict., type: str}
    time: {description: 'Time of the check, RFC 3339 in UTC.', type: str}
"""
