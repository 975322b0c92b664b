---
# The options of the private step in deployed_publish.py.
description:
  - Attaches to each image the begin and the end of its time in the environment, which the gate C(soak) of the next one
    reads. Only a begin needs O(signer).
  - Points the moving tags at the images that serve, once the environment has received a promotion. No tag moves to a
    rejected image.
  - Completes what an earlier run could not write, from the history in the cluster.
  - If the registry, the cluster or the key can't be used, the step warns. It fails only before a promotion, or before
    a release with O(signer), and never before a rollback.
check_mode: Does nothing, because its work depends on the outcome of a release.
extends_documentation_fragment: [slipway.platform.deployed, slipway.platform.signer.optional, slipway.platform.store]
options:
  step:
    description:
      - V(before) marks the images that a release will replace, so that an interrupted run prolongs no soak.
      - With O(scope.pins), V(before) also tags the builds of the release and of all stored revisions.
      - V(after) follows a release, whether it has succeeded, failed or waits. V(teardown) ends the time of all images.
    type: str
    choices: [before, after, teardown]
    default: after
  definitions:
    description: For V(before), the manifests of the release.
    type: list
    elements: dict
    default: []
  revision:
    description: For V(before), instead of O(definitions), the revision of a rollback, or V(previous).
    type: str
  released:
    description: >-
      The last release (C(release_result.services)). It names the images with GitOps, or if the cluster has lost its
      history.
    type: dict
    default: {}
  moving_tags:
    description: Tags that name the image that serves.
    type: list
    elements: str
    default: []
  moving_tags_in:
    description: Place of the repositories with O(moving_tags), as C(registry) or C(registry/folder).
    type: str
    default: ""
