---
# The options of the private step in chart_releases.py.
description:
  - Compares Helm's releases with the list that the role charts keeps. Fails if a release of somebody else would be
    replaced or removed.
  - A release in the list belongs to somebody else if it was uninstalled and installed anew.
check_mode: Unlocks nothing.
extends_documentation_fragment: [slipway.platform.cluster]
options:
  namespace:
    description: Namespace of the list.
    type: str
    required: true
  helm:
    description: >-
      Path of the program C(helm). Without it, only releases that Helm stores in Secrets are found, which is its
      default.
    type: path
  wanted:
    description: Releases that are about to be installed or upgraded.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the release.
        type: str
        required: true
      namespace:
        description: Namespace of the release.
        type: str
        required: true
      adopt:
        description: Take the release over if somebody else has installed it.
        type: bool
        default: false
      pulled:
        description: Flux is to manage the release. As soon as a HelmRelease of a GitOps repository exists for it, it is
          no longer in C(ours).
        type: bool
        default: false
      unless_running:
        description: >-
          Label selector for a Deployment of the program. If one exists that no shared release of the role made, the
          release is in C(found).
        type: str
  unlock_after:
    description:
      - Seconds after which a revision that is pending, or is being removed, counts as interrupted. The step then
        marks it as failed, and fails until then.
      - Without this option, the step only reads.
    type: int
  doomed_namespaces:
    description: Namespaces that are about to be deleted.
    type: list
    elements: str
    default: []
