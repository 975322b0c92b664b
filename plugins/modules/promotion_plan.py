# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/promotion/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: promotion_plan
short_description: Plan a promotion and evaluate it against the environment's policy
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Resolves the images to promote, reads all data that the gates of the policy need, and returns V(allow), V(deny) or V(defer) for each gate, with the reason
    and, if it can change with time, when to ask again. It changes nothing in registries or clusters.
  - The plan has a hash. It covers the environments, the requester, the policy, the digests, the tags and the digests they currently point to, the manifest
    changes, the current state of the cluster's release, and the head of the ledger. It does not cover times, verdicts or the number of blobs left to copy.
    Approvals are bound to the hash, and a plan is valid for one promotion only.
  - With O(plan), only that saved plan can be allowed. Any change since it was saved is reported and denies the promotion.
  - If O(store) keeps a plan for the same version and sources, the module goes on with that plan and its requester.
  - Data that cannot be read is unknown, and denies the promotion wherever a gate needs it.
options:
  architectures:
    description: Architectures of the nodes, such as V(amd64). An image for none of them is denied. If empty, none is.
    type: list
    elements: str
    default: []
    version_added: 0.1.0
  environment:
    description: Environment to promote to.
    type: str
    required: true
  policy:
    description: Policy file of the environment, usually C(inventories/<environment>/policy.yml). See C(docs/deliver/policy.md) for its format.
    type: path
    required: true
  services:
    description: Services to promote. Defaults to the services of the saved plan if O(plan) is set.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the service.
        type: str
        required: true
      source:
        description: Image to promote, as C(registry/repository:tag) or by digest. A tag is resolved only once.
        type: str
        required: true
      destination:
        description: Repository to promote to, as C(registry/repository). It may be the repository of O(services[].source).
        type: str
        required: true
      tags:
        description: Tags of the image at the destination. Exactly one must be a version in the policy's scheme (C(v1.4.0), C(v1.4.0-rc.1) or C(sha-<commit>)).
        type: list
        elements: str
        required: true
      rollback:
        description: Whether this is a rollback to an older version that was recorded in this environment before.
        type: bool
        default: false
  requester:
    description:
      - Name of the person who requests the promotion, whose own approval does not count. Defaults to the requester of the saved plan if O(plan) is set.
    type: str
    default: ""
  environments:
    description:
      - Data sources of the environments. The target environment needs its ledger. If the upstream environment is not
        listed, only its signed attestations are
        used.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the environment.
        type: str
        required: true
      ledger:
        description: Ledger of the environment, usually C(.slipway/<environment>/ledger.jsonl). A file that does not exist yet counts as an empty ledger.
        type: path
      kubeconfig:
        description: Kubeconfig of the environment's cluster. If the cluster does not answer, its running versions are unknown.
        type: path
      namespace:
        description: Namespace (and name) of the release. Required with C(kubeconfig).
        type: str
  manifests:
    description: Changes to the manifests in the cluster, as the C(diff) of a task. Without O(sent), they become part of the plan and its hash.
    type: raw
    default: ""
  sent:
    description:
      - Manifests of the last release (C(before)) and of this one (C(after)), as M(slipway.platform.rollout) returns them in C(sent), or the C(diff) of
        M(slipway.platform.manifest_tree).
      - They become part of the plan and its hash, without the versions of Secrets. Unlike a dry run, they have no values that the API server chooses.
    type: list
    elements: dict
  descriptions:
    description:
      - The service specs that the caller releases, from C(requested) of the step C(deployed_info).
        The plan's hash covers them.
      - If it is set, a verification and its soak count only for the service spec that it signs. One that signs none counts for the checkout's.
    type: dict
  way_back:
    description: For a rollback, C(way_back) of the step C(deployed_info). The plan's hash covers it.
    type: dict
  has_backups:
    description:
      - Whether the environment has backups. If so, a policy with approvals also has the gate C(tried).
      - With neither, a plan whose migration loses values is denied, unless the waiver C(data_loss) names them.
    type: bool
    default: false
    version_added: 0.2.0
  gitops:
    description: Whether the environment uses GitOps. If so, only a rejection stops a rollback to the previous release.
    type: bool
    default: false
    version_added: 0.2.0
  moving_tags:
    description: Tags that may be moved, as in M(slipway.platform.image_promote).
    type: list
    elements: str
    default: []
  plan:
    description: Saved plan that must still be valid.
    type: path
  named:
    description:
      - What a person has typed, of C(version), C(candidate), C(service), C(commit), C(requester), C(plan_hash) and
        C(rollback). The module fails if O(plan), or with O(resume) the waiting plan, has something else.
    type: dict
    version_added: 0.1.0
  begun:
    description:
      - Plan of an earlier run that may have been interrupted. If it matches this request and is still valid, the module continues with it, so that its
        approvals count.
      - A file that does not exist is ignored.
    type: path
  rolling_out:
    description:
      - Whether the rollout of exactly this release has begun, as M(slipway.platform.rollout) returns it in C(begun).
      - O(manifests) is only the rest of their change then, so it does not make O(plan) or O(begun) invalid.
    type: bool
    default: false
  provisions:
    description: Provisioning that comes before the release. The plan shows its change, and the hash covers it.
    type: dict
    suboptions:
      settings:
        description: Wanted settings, from the lookup C(slipway.platform.infrastructure). They are compared with those that O(store) has recorded.
        type: dict
        required: true
      services:
        description: The services, rendered with stand-ins for all results of roles, so that they are the same before and after provisioning.
        type: raw
        required: true
      patched:
        description:
          - The sets of objects that patches change, each with its C(name), C(namespace) and C(patches).
          - If settings differ, the plan shows each value that the patches change in the cluster of O(store).
        type: list
        elements: dict
        version_added: 0.1.0
  commit:
    description:
      - Commit that a pipeline promotes. It is saved with the plan.
      - With it, the outcome is V(defer) while the build, the upstream release or its verification, a signature, an attestation or an approval is missing.
    type: str
    default: ""
  resume:
    description: Whether only the plan that waits in O(store) may be carried out. If none waits, RV(stands) is true.
    type: bool
    default: false
  ask_gates:
    description: With V(false), the module only resolves the images. It returns no verdicts, and V(defer) as the outcome.
    type: bool
    default: true
    version_added: 0.1.0
  not_before:
    description: Time in RFC 3339 for which to wait before anything is read, such as the end of a soak. A time more than a minute ahead has no effect.
    type: str
    default: ""
    version_added: 0.1.0
  store_optional:
    description: Whether to go on if the cluster of O(store) can't be asked, with the files of this machine.
    type: bool
    default: false
  save:
    description: File to save the plan to (JSON), also in check mode. An existing file that is not a plan is not overwritten.
    type: path
  show:
    description: Whether to print a summary of the plan on the terminal, with the commands for the gates that are not open.
    type: bool
    default: true
  details:
    description: Whether O(show) leaves nothing out. It prints the manifests, unless O(manifests) is the C(diff) of a task, which Ansible shows.
    type: bool
    default: false
requirements:
  - cryptography >= 46
  - kubernetes >= 35.0.0, to read a cluster
extends_documentation_fragment:
  - slipway.platform.signer.optional
  - slipway.platform.registry_access
  - slipway.platform.store
  - slipway.platform.schemas
  - slipway.platform.controller
attributes:
  check_mode:
    support: full
    description: Reads everything as usual, and still saves the plan.
  diff_mode:
    support: none
    description: There is nothing to compare.
seealso:
  - module: slipway.platform.image_promote
  - module: slipway.platform.promotion_record
"""

EXAMPLES = r"""
- name: Plan the promotion of one service
  slipway.platform.promotion_plan:
    environment: prod
    policy: inventories/prod/policy.yml
    requester: mia
    services:
      - name: hello
        source: registry.example.com/stage/hello:v1.4.0-rc.2
        destination: registry.example.com/prod/hello
        tags: [v1.4.0, "1.4"]
    moving_tags: ["1.4"]
    environments:
      - {name: prod, ledger: .slipway/prod/ledger.jsonl, kubeconfig: .slipway/prod/kubeconfig, namespace: hello}
      - {name: stage, ledger: .slipway/stage/ledger.jsonl}
    save: plan.json
  register: plan
"""

RETURN = r"""
outcome:
  description: V(allow), V(deny) or V(defer), the strictest of all verdicts.
  returned: success
  type: str
hash:
  description: Hash of the plan.
  returned: success
  type: str
next_time:
  description: Time at which all gates will be open (RFC 3339). Empty unless the outcome is V(defer), or if waiting alone does not open them.
  returned: success
  type: str
forecast:
  description: The same information in words.
  returned: success
  type: str
plan:
  description: >-
    The plan as it is saved. C(verdicts) contains C(service), C(gate), C(outcome), C(code), C(reason) and C(next_time) for every gate. If a scan has
    findings to fix, C(fixes) lists their C(id), C(package), and the time at which a fix was first C(seen).
    C(losses) names the tables and columns that its migrations lose, and C(forecasts) has all changes of the schemas.
  returned: success
  type: dict
changed_since:
  description: Differences from the saved plan.
  returned: success
  type: list
  elements: str
waits:
  description: Whether only time, people or other jobs keep the promotion from going on. RV(outcome) may be V(deny) then, too.
  returned: success
  type: bool
denials:
  description: Service, gate and reason of each denial that waiting does not end.
  returned: success
  type: list
  elements: str
lines:
  description: The plan for people, with all details but the manifests. Empty without O(show).
  returned: success
  type: list
  elements: str
brief:
  description: The same for one screen, without the next steps. Empty without O(show).
  returned: success
  type: list
  elements: str
replaces:
  description: Reasons why this plan takes the place of the one that waited, whose approvals no longer count.
  returned: success
  type: list
  elements: str
stands:
  description: Whether every requested change is already in place, recorded and not rejected since, so that nothing is left to do.
  returned: success
  type: bool
built:
  description: Whether every source exists. Only with O(commit) can it be false.
  returned: success
  type: bool
recorded:
  description: Whether the saved plan was already carried out and recorded.
  returned: success
  type: bool
ignored:
  description: Reasons why attestations and signatures that were found are ignored.
  returned: success
  type: list
  elements: str
images:
  description: Input for M(slipway.platform.image_promote), with the digests that were evaluated.
  returned: success
  type: list
  elements: dict
references:
  description: Image reference of each service at its destination, by digest.
  returned: success
  type: dict
  sample: {hello: "registry.example.com/prod/hello@sha256:0f3d6d5d6b1d3f5b8a3c6f0e5a7b9c1d2e3f405162738495a6b7c8d9e0f10213"}
releases:
  description: Image reference and version of each service, as the role C(release) expects them.
  returned: success
  type: dict
  sample:
    hello:
      reference: registry.example.com/prod/hello@sha256:0f3d6d5d6b1d3f5b8a3c6f0e5a7b9c1d2e3f405162738495a6b7c8d9e0f10213
      tag: v1.4.0
upstream_answers:
  description: By service, the pages in the last passed verification of its image in the previous environment.
  returned: success
  type: dict
  version_added: 0.1.0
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
