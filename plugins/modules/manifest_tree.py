# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_addons/gitops/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: manifest_tree
short_description: Write the manifests of an environment as files, for Flux or Argo CD
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Writes the manifests of M(slipway.platform.score_render) into a folder, usually a clone of a GitOps repository. The
    namespace's objects are in the folder of the environment, and those of each service in a folder below it. Each folder has a C(kustomization.yaml).
  - With O(tree.controller), the services are applied with an account for their namespace alone. The account and the
    namespace's own objects are then in C(<environment>/_admin), which only administrators should be able to change.
  - The same manifests always give the same files. A file is only written if it changes, and removed if no manifest is left for it.
  - Never replaces or removes a file that it did not write. The first line of its own files says so.
  - Refuses Secrets, encrypted values, and texts with the form or the name of a credential.
  - C(SECRETS.md) lists the names and keys of the Secrets that the manifests refer to.
  - This is an action plugin. It runs on the controller.
options:
  tree:
    description: Place of the files, and the controller that pulls them.
    type: dict
    required: true
    suboptions:
      path:
        description: Existing folder for the folders of all environments. A relative path begins in the folder in which Ansible was started.
        type: path
        required: true
      controller:
        description:
          - Controller that pulls the files. It gets a file of its own, C(flux.yaml) or C(argocd.yaml), to apply once, and annotations on the manifests.
          - With them, migrations end before the pods of a new version start, and namespaces and volumes are never deleted.
          - If omitted, the manifests have only what a release applies.
        type: str
        choices: [flux, argocd]
      repository:
        description: Address of the git repository, as the controller reads it. A login in it is left out. Required for V(argocd).
        type: str
      revision:
        description: Branch, tag or commit that the controller reads. For Flux, V(HEAD) is the branch C(main), and a tag is written as C(refs/tags/v1).
        type: str
        default: HEAD
      source:
        description: Name of Flux's GitRepository. Not used with both O(tree.install) and O(tree.repository).
        type: str
        default: flux-system
      namespace:
        description: Namespace of the controller's own object. Defaults to C(flux-system) or C(argocd).
        type: str
      project:
        description:
          - Project of Argo CD. With V(default), the services get a project of their own, limited to their namespace.
          - Any other project gets a single Application for all objects, and has only the limits that you give it.
        type: str
        default: default
      install:
        description: Have C(provision.yml) install Flux unless the cluster has it, and point it at the GitOps
          repository. C(flux.yaml) then also names O(tree.repository).
        type: bool
        default: false
        version_added: 0.1.0
      login_files:
        description:
          - Files with the login for O(tree.repository), by the keys of Flux's Secret, with O(tree.install).
          - The keys are C(username) and C(password), C(bearerToken), or C(identity) and C(known_hosts); and C(ca.crt) for a private CA.
        type: dict
        version_added: 0.1.0
      charts:
        description: Have the playbooks write the charts of C(slipway_charts) that come from a repository as HelmReleases. Defaults to O(tree.install).
        type: bool
        version_added: 0.1.0
      rollouts:
        description: Controller that carries out canary and blue/green rollouts. If omitted, all services get a rolling update.
        type: str
        choices: [flagger]
        version_added: 0.1.0
      state_dir:
        description: Folder with the environment's own state, in which no GitOps repository may be.
        type: path
  environment:
    description: Name of the environment, which is that of its folder, too.
    type: str
    required: true
  namespace:
    description: Namespace of the services, which is also the name of their release. M(slipway.platform.release_info) finds the objects by it.
    type: str
    required: true
  definitions:
    description: Manifests of the release, as M(slipway.platform.score_render) returns them.
    type: list
    elements: dict
    required: true
  others:
    description: Further manifests, such as those that deliver the secrets.
    type: list
    elements: dict
    default: []
  delivered:
    description: Names of the Secrets that runs of Slipway create in the namespace.
    type: list
    elements: str
    default: []
  services:
    description:
      - Services as M(slipway.platform.score_info) returns them.
      - The task fails for each guard that files can't carry, such as a canary, unless C(slipway_waivers) names it.
    type: dict
    default: {}
    version_added: 0.1.0
  charts:
    description: Charts to write as HelmReleases, each as in O(slipway.platform.charts#role:main:charts_wanted), with its namespace and version.
    type: list
    elements: dict
    default: []
    version_added: 0.1.0
  flagger:
    description: Surroundings of Flagger, for O(tree.rollouts=flagger).
    type: dict
    version_added: 0.1.0
    suboptions:
      namespace:
        description: Namespace in which Flagger runs. Defaults to C(flagger-system).
        type: str
      tester_namespace:
        description: Namespace of the Service C(flagger-loadtester). Defaults to C(charts).
        type: str
      gateway_address:
        description: Host and port of the gateway inside the cluster, for smoke tests and load. If omitted, they go to the public address.
        type: str
      metrics_url:
        description: Address at which Flagger asks Prometheus' API. Without it, no metrics judge a version.
        type: str
      metrics_namespace:
        description: Namespace of Slipway's own store of metrics. The GitOps repository gets a network policy that
          admits Flagger there.
        type: str
      metrics_environment:
        description: Value of the label C(environment) in a team's Prometheus.
        type: str
      metrics_tenant:
        description: Tenant in a team's Prometheus.
        type: str
      tester_isolated:
        description: Whether network policies close that namespace. Then the GitOps repository has one that admits
          Flagger.
        type: bool
      metrics_login:
        description: Whether Flagger logs in to Prometheus, with the Secret C(flagger-metrics).
        type: bool
      gateway_measured:
        description: Whether Prometheus has the metrics of Slipway's own gateway.
        type: bool
      gateway_cookies:
        description: Whether a route can set a cookie for one of its backends. Defaults to V(true).
        type: bool
      at_once:
        description: Give all users the new version without steps and tests.
        type: bool
      kubeconfig:
        description: The cluster, which the module prepares before a service comes to Flagger or leaves it. Without it, no service can leave.
        type: path
  has_run:
    description: Whether this release has run in the environment before, as in a rollback. It then needs no guards.
    type: bool
    default: false
    version_added: 0.2.0
  encrypted:
    description:
      - Values that no file may have.
      - The task adds those that come from ansible-vault in the services, resources, charts and patches of the
        inventory or of the role release.
    type: list
    elements: str
    default: []
    version_added: 0.1.0
requirements:
  - git, to compare the folder with its last commit
extends_documentation_fragment: [slipway.platform.controller]
attributes:
  check_mode:
    support: full
    description: Reports which files would be written and removed.
  diff_mode:
    support: full
    description: Shows the changes of the files.
"""

EXAMPLES = r"""
- name: Write the manifests for Flux
  slipway.platform.manifest_tree:
    tree: {path: ../cluster-config, controller: flux}
    environment: stage
    namespace: hello-stage
    definitions: "{{ rendered.definitions }}"
"""

RETURN = r"""
path:
  description: Folder with the folders of all environments.
  returned: success
  type: str
files:
  description: Files that were written, relative to RV(path).
  returned: success
  type: list
  elements: str
removed:
  description: Files that were removed, relative to RV(path).
  returned: success
  type: list
  elements: str
message:
  description: Message for the commit, with the services that change and their versions. Empty if nothing changes.
  returned: success
  type: str
  sample: "stage: hello v1.4.0"
"""
