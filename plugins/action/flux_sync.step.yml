---
# The options of the private step in flux_sync.py.
description:
  - Applies the objects of the C(flux.yaml) that M(slipway.platform.manifest_tree) writes, and the Secret with the login
    for the repository.
  - Makes Flux the manager of the fields that M(slipway.platform.release) has applied. Otherwise a field that leaves the
    GitOps repository would stay in the cluster.
  - This is an action plugin. It runs on the controller.
check_mode: Reports which objects would change.
extends_documentation_fragment: [slipway.platform.cluster]
options:
  gitops:
    description: >-
      Place of the files, and the controller that pulls them, as in O(slipway.platform.manifest_tree#module:tree).
    type: dict
    required: true
  environment:
    description: Name of the environment, which is that of its folder, too.
    type: str
    required: true
  namespace:
    description: Namespace of the services.
    type: str
    required: true
  state:
    description:
      - With V(absent), the Kustomizations, source, account and HelmReleases of the GitOps repository are deleted, so
        Flux uninstalls its charts.
      - The services keep running, and their fields return to M(slipway.platform.release).
    type: str
    choices: [present, absent]
    default: present
