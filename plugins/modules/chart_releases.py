# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/helm/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: chart_releases
short_description: (internal) Find the Helm releases of the role charts, and unlock interrupted ones
version_added: 0.1.0
description:
  - Compares Helm's releases with the list that the role charts keeps. Fails if a release of somebody else would be replaced or removed.
  - A release in the list belongs to somebody else if it was uninstalled and installed anew.
author: Slipway maintainers (@slipway)
options:
  namespace:
    description: Namespace of the list.
    type: str
    required: true
  helm:
    description: Path of the program C(helm). Without it, only releases that Helm stores in Secrets are found, which is its default.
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
          no longer in RV(ours).
        type: bool
        default: false
      unless_running:
        description: Label selector for a Deployment of the program. If one exists that no shared release of the role made, the release is in RV(found).
        type: str
  unlock_after:
    description:
      - Seconds after which a revision that is pending, or is being removed, counts as interrupted. The module then marks it as failed, and fails until then.
      - Without this option, the module only reads.
    type: int
  doomed_namespaces:
    description: Namespaces that are about to be deleted.
    type: list
    elements: str
    default: []
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Unlocks nothing.
    support: full
  diff_mode:
    description: A line of progress names each unlocked release instead.
    support: none
"""

EXAMPLES = r"""
- name: Check that no other release has the chart's name
  slipway.platform.chart_releases:
    kubeconfig: .slipway/local/kubeconfig
    namespace: charts
    wanted: [{name: cache, namespace: charts}]
    unlock_after: 900
"""

RETURN = r"""
ours:
  description: The role's releases that exist, as C(namespace/name), each with the time of its first revision if that is known.
  returned: success
  type: dict
  sample: {charts/cache: "2026-12-01T10:00:00.123456789Z"}
unlocked:
  description: Releases whose last revision was marked as failed.
  returned: success
  type: list
  elements: str
  sample: [charts/cache]
shared:
  description: Releases that have O(wanted[].unless_running) or had it last, without those in RV(found). The role never removes them.
  returned: success
  type: list
  elements: str
  sample: [flux-system/flux]
found:
  description: Wanted releases whose program runs already, each with the object that shows it.
  returned: success
  type: dict
  sample: {flux-system/flux: the Deployment flux-system/source-controller}
removal:
  description: For each of RV(shared), the commands that remove it, in their order.
  returned: success
  type: dict
  sample: {flux-system/flux: [helm uninstall flux --namespace flux-system]}
"""
