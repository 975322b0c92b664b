---
# The options of the private step in deployed_admit.py.
description:
  - Fails if a rejected image would gain users, and warns about one that runs already.
  - In an environment that has received a promotion, or whose policy asks for promotions, fails if a service differs
    from the one that runs, unless the run promotes it or has a signed bypass.
  - Stores the C(score.yaml) of each admitted service, with the files that it names and its folder C(observability), for
    C(deployed_info).
  - With O(admission), lists the images of the release in the ValidatingAdmissionPolicy of the namespace, and waits
    until the cluster admits them.
check_mode: Gives the same answer, but verifies no signatures for O(admission), and stores nothing.
extends_documentation_fragment: [slipway.platform.deployed, slipway.platform.store]
options:
  definitions:
    description: Manifests of the release, rendered from O(services).
    type: list
    elements: dict
    default: []
  imported:
    description: Images that services name by tag, each with its reference by digest.
    type: dict
    default: {}
  images:
    description: Without O(definitions), only ask for the bypass of these images of a build (C(image_result.images)).
    type: dict
    default: {}
  revision:
    description: Instead of O(definitions), check this earlier revision, or V(previous).
    type: str
  admission:
    description:
      - Keeps the policy by which the namespace admits only the images of running and kept releases. Without this
        option, a policy stays as it is.
      - If the environment's C(policy.yml) names keys, a built image is listed only with a signature.
    type: dict
    suboptions:
      enabled:
        description: If V(false), the policy is removed.
        type: bool
        default: true
      images:
        description: More images to admit, such as helpers. An image without a digest is admitted only in this spelling.
        type: list
        elements: str
        default: []
  settle:
    description: >-
      Check no release. Only list the images of O(admission), and remove those that no running or kept release has any
      more.
    type: bool
    default: false
