# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/promotion/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: promotion_statement
short_description: Attach signed attestations to images
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Attaches in-toto statements to images in their registries, each signed and stored as a Sigstore bundle. C(cosign verify-attestation --key) accepts them.
  - All input is checked before anything is written. Time and signer are added automatically.
  - An identical attestation by the same key is not attached again. Exceptions are V(tested), V(verified) and
    V(scanned), which report a result at a point in
    time and are always attached. V(deployed) is compared only with the newest attestation of its type. V(approved) and
    V(bypassed) are attached again if the
    new one expires later.
options:
  statements:
    description: Attestations to attach.
    type: list
    elements: dict
    default: []
    suboptions:
      type:
        description: Type of the attestation.
        type: str
        required: true
        choices: [built, tested, deployed, verified, approved, rejected, bypassed, scanned]
      images:
        description: Images that the attestation is about, each as C(registry/repository@digest), or with a tag, which
          is resolved only once.
        type: list
        elements: str
        required: true
      fields:
        description:
          - 'V(built): C(revision), C(source), C(builder). V(tested): C(suite), C(passed). V(scanned): C(scanner), C(findings), a list of C(id),
            C(severity), C(package), C(fixed) (the version with the fix, or empty), and optionally C(version), C(purl), C(aliases), C(exploited), C(epss).
            A scan may also name C(database), the time at which that was built, C(sbom), its digest, and C(unknown), the reason why it is incomplete.
            C(sample) says that the sample database made it. C(examined) and C(unexamined) list the parts of the image
            that it did and did not cover. C(programs) lists the C(purl) of findings
            by the package URL of their Go program.'
          - 'V(deployed): C(environment), C(release). V(verified): C(environment), C(passed), and C(evidence) if wanted.'
          - 'V(approved): C(environment), C(plan), the hash, and C(expires). V(rejected): C(reason), and C(environment) if it applies to one only.
            V(bypassed): C(environment), C(gates), C(reason), C(expires).'
        type: dict
        required: true
      period:
        description: Sets the field C(expires) by a period such as V(30m) or V(1d), or by a number of hours.
        type: str
        version_added: 0.1.0
      once:
        description: Attach no V(tested), V(verified) or V(scanned) if this key has signed the same result before. Other types are never repeated.
        type: bool
        default: false
        version_added: 0.1.0
  judged_by:
    description:
      - An environment's policy and registries, as in O(lift.rejections).
      - With it, the gates judge each approval, rejection and bypass first. The module fails if one can never count.
      - Without a policy, nothing is judged. If the policy can't be read, the module signs and warns.
    type: dict
    version_added: 0.1.0
  services:
    description: Names of services. If a version stands in the place of an image, the error names their images.
    type: list
    elements: str
    default: []
    version_added: 0.1.0
  version_in:
    description:
      - With it, the image of O(lift), or of a single rejection, may be a version. It stands for the images of O(services) that are new in it.
      - It needs O(judged_by).
    type: dict
    version_added: 0.1.0
    suboptions:
      destination: {description: "The environment's registry, with its folder.", type: str, required: true}
      source: {description: That of the previous environment., type: str, required: true}
      service: {description: Only this service., type: str, default: ""}
      store: {description: "The place of waiting plans, as in the step C(promotion_waiting).", type: dict}
      namespace: {description: The namespace of the services., type: str, default: ""}
  releases:
    description: The result C(releases) of the step C(deployed_attach). Each attestation V(verified) then signs
      the service spec of its image.
    type: dict
    default: {}
  approve:
    description:
      - Approves a saved plan. Shows the plan and attaches V(approved) to each of its digests in the source repository. The hash in the file is checked first.
    type: dict
    suboptions:
      plan:
        description: Path of the saved plan.
        type: path
        required: true
      environment:
        description: Environment that the plan must be for.
        type: str
        required: true
      hours:
        description: Validity of the approval in hours.
        type: int
        default: 24
      period:
        description: Takes the place of O(approve.hours). A period such as V(30m) or V(1d), or a number of hours.
        type: str
        version_added: 0.1.0
      named:
        description: What the plan must agree with, as in O(slipway.platform.promotion_plan#module:named).
        type: dict
        version_added: 0.1.0
      accept:
        description: The names of all losses, breaks and locks that the plan's gate C(tried) lists, separated by commas.
        type: str
        default: ""
        version_added: 0.1.0
      reader:
        description: Whether check mode only shows the plan, and does not fail, if the approval would not count.
        type: bool
        default: false
        version_added: 0.1.0
      hash:
        description: Hash that the plan must have.
        type: str
        default: ""
      details:
        description: Whether to print all of the plan, and not only its summary.
        type: bool
        default: false
  lift:
    description:
      - Lifts the rejections of an image that O(signer) has signed. A key in C(bypass.from) of the policy lifts those of others, too.
      - The attestation names each rejection, so a later one counts again. The module fails if the key can lift none.
    type: dict
    version_added: 0.1.0
    suboptions:
      image:
        description: The image, by digest or by tag.
        type: str
        required: true
      reason:
        description: Why the rejections were a mistake.
        type: str
        required: true
      everywhere:
        description: Whether to lift also the rejections that apply only to other environments.
        type: bool
        default: false
      rejections:
        description: The places of rejections, as in C(scope.rejections) of the step C(deployed_admit).
        type: dict
        required: true
  nights:
    description: Times in which an environment slept, which a soak does not count. The playbooks pass them.
    type: list
    elements: dict
    default: []
    version_added: 0.1.0
    suboptions:
      images:
        description: Images that ran there.
        type: list
        elements: str
        required: true
      environment:
        description: Environment that slept.
        type: str
        required: true
      since:
        description: Begin of the night (RFC 3339).
        type: str
        required: true
      until:
        description: Its end, once it has ended.
        type: str
requirements:
  - cryptography >= 46
extends_documentation_fragment: [slipway.platform.signer, slipway.platform.registry_access, slipway.platform.controller]
attributes:
  check_mode:
    support: full
    description: Reads everything, reports the attestations that would be attached, and writes nothing.
  diff_mode:
    support: none
    description: There is nothing to compare.
seealso:
  - module: slipway.platform.promotion_plan
"""

EXAMPLES = r"""
- name: State that the image was deployed and verified in stage
  slipway.platform.promotion_statement:
    signer: {name: ci, key_file: /etc/slipway/ci.key, password_variable: CI_KEY_PASSWORD}
    statements:
      - type: deployed
        images: [registry.example.com/stage/hello@sha256:0f3d6d5d6b1d3f5b8a3c6f0e5a7b9c1d2e3f405162738495a6b7c8d9e0f10213]
        fields: {environment: stage, release: "12"}
      - type: verified
        images: [registry.example.com/stage/hello@sha256:0f3d6d5d6b1d3f5b8a3c6f0e5a7b9c1d2e3f405162738495a6b7c8d9e0f10213]
        fields: {environment: stage, passed: true, evidence: .slipway/stage/evidence}
"""

RETURN = r"""
lines:
  description: The result of an approval, a rejection, a lift or a bypass, for people.
  type: list
  elements: str
  returned: success
follows:
  description:
    - After an approval, the C(playbook) and C(variables) of the next approval, or of the promotion.
    - If C(ship) has made the plan, C(shipment) has its C(environment), C(version) and C(service).
  type: dict
  returned: success
lifted:
  description: The rejections that O(lift) has lifted, each as a line for people.
  type: list
  elements: str
  returned: success
statements:
  description: The attestations, in the order of the request.
  type: list
  elements: dict
  returned: success
  contains:
    type: {description: Its type., type: str}
    image: {description: Image as given in the request., type: str}
    digest: {description: Digest that the attestation is about., type: str}
    reference: {description: Reference of the attached attestation; empty in check mode if it would be attached., type: str}
    said: {description: Time in the attestation (RFC 3339)., type: str}
    changed: {description: Whether it was attached in this run., type: bool}
"""
