---
# The options of the private step in project.py.
description:
  - Writes inventories for the environments local, dev, stage and prod, the settings of Ansible and git, a first
    service, and pipelines for GitLab and GitHub.
  - Writes the trust policies and the permissions of the pipeline's IAM roles to C(inventories/iam). They are untried on
    AWS. For each of O(owner), O(repository), O(owner_id) and O(repository_id) that is empty, the trust policies have a
    placeholder that matches nobody.
  - Without O(upgrade), changes no file that exists, except its own C(slipway.lock).
    If the folder has an C(ansible.cfg), the project is complete and nothing is written,
    so files that you deleted stay deleted.
  - This is an action plugin. It runs on the controller.
check_mode: Reports which files would be written.
options:
  path:
    description: >-
      Folder of the project. It is created if it does not exist. A relative path begins in the folder in which Ansible
      was started.
    type: path
    required: true
  service:
    description: >-
      Name of the first service, which is also that of its image, namespace and host. If empty, the folder's name.
    type: str
    default: ""
  environments:
    description:
      - V(local) leaves out dev, stage, prod and the pipelines.
      - V(aws) adds these to such a project, unless it has C(inventories/prod/hosts.yml).
        O(service) then only names their namespaces.
    type: str
    choices: [all, local, aws]
    default: all
  services:
    description: With O(environments=aws), the items of C(slipway_services) in local, whose names and sources are taken.
    type: list
    elements: dict
    default: []
  owner:
    description: >-
      Organization or user that owns the project's repository on GitHub, or its group on GitLab, such as C(acme) or
      C(acme/platform).
    type: str
    default: ""
  repository:
    description: Name of the repository, without O(owner).
    type: str
    default: ""
  owner_id:
    description: >-
      GitHub's number of O(owner). The tokens of repositories that were created after July 15, 2026 contain it.
    type: str
    default: ""
  repository_id:
    description: GitHub's number of O(repository). The same tokens contain it.
    type: str
    default: ""
  commit:
    description: Slipway's commit or release tag for C(requirements.yml). If empty, that of the checkout, if it is one.
    type: str
    default: ""
  upgrade:
    description:
      - Renew the outdated pipelines, scripts, policies and pins that Slipway wrote, if git has the old ones.
      - Your own lines stay, or are named in C(steps). It fails if the project has a newer Slipway.
    type: bool
    default: false
  downgrade:
    description: With O(upgrade), take the files and pins of the installed Slipway even if the project has newer ones.
    type: bool
    default: false
