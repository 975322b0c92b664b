# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations


class ModuleDocFragment:
    """The options that deployed_info, deployed_admit and deployed_attach share."""

    DOCUMENTATION = r"""
options:
  services:
    description: Services in the format of C(slipway_services).
    type: list
    elements: dict
    default: []
  scope:
    description: The environment, and the purpose of the run.
    type: dict
    required: true
    suboptions:
      namespace:
        description: Namespace of the services, which is also the name of their release.
        type: str
        required: true
      project_dir:
        description: Base directory for relative sources of services.
        type: path
        default: .
      state_dir:
        description: Folder of the environment's state. Its folder C(services) is the cache of the kept service specs.
        type: path
        required: true
      ledger:
        description: Ledger of the environment.
        type: path
        required: true
      gitops:
        description: Folder into which the run writes the manifests, if it does not apply them.
        type: path
      pulls:
        description: Whether the environment uses GitOps. Then the records tell what runs, and not the history in the cluster.
        type: bool
        default: false
      pins:
        description: Whether the registry removes old builds, so that those of the stored revisions need a tag.
        type: bool
        default: false
      rejections:
        description:
          - The places of rejections. C(environment) names the environment, and C(policy) the path of its policy. Without a policy, every signer counts.
          - C(registries) lists its registries, and C(source) is the one that promotions copy from. C(ca_file), C(auth_file) and C(aws_profile) give access.
          - With C(unchecked), a registry that gives no answer causes a warning instead of a refusal.
        type: dict
        required: true
      purpose:
        description:
          - In an environment that has received a promotion, V(keep) keeps the services as they run, and V(checkout) takes them from the checkout.
          - V(promote) replaces those of O(scope.promotion). V(render) writes what runs.
          - V(foresee) takes O(scope.only) from the checkout in any environment, to check its needs.
        type: str
        choices: [keep, checkout, promote, render, foresee]
        default: keep
      promotion:
        description:
          - The options C(service), C(version), C(candidate), C(commit), C(rollback) and C(plan) of C(promote.yml).
          - C(from) is the registry of the candidates, with its folder. Without it, no verified or recorded service spec is taken.
        type: dict
        default: {}
      tag:
        description: The tag that the run adds to the images. A promotion finds their service spec by it.
        type: str
        default: ""
      only:
        description: The only service that V(keep) builds in an environment without promotions. The others stay as they run.
        type: str
        default: ""
"""
