# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations


class ModuleDocFragment:
    """The keywords of a task, for all modules; the code is in plugin_utils/_keywords.py and module_utils/_base/variables.py."""

    DOCUMENTATION = r"""
attributes:
  action:
    support: full
    description:
      - Runs on the controller. In a play for another host, it does so with a warning, unless the task has C(delegate_to=localhost).
      - Hosts take turns, so the first makes the change, and the others find it made.
  files:
    support: full
    description:
      - A relative path counts from the working folder. If nothing is there, it counts from the role or the playbook, or their folder C(files).
      - Keys, certificates, logins, secrets and manifests may be in files that ansible-vault has encrypted.
  environment:
    support: full
    description:
      - The variables of play, block and task hold for the module and for the programs that it starts, and in paths such as C($KUBECONFIG).
      - The innermost level that names an identity on AWS (a key, a profile, a role with a web identity) replaces the outer ones, also the shell's session
        token. A proxy replaces its other spelling, too. An option such as C(profile) goes before all variables.
  module_defaults:
    support: partial
    description:
      - A module for AWS or for a cluster also takes its connection from C(group/aws) or C(group/k8s), and their full names.
      - It can't impersonate, and lacks the options C(username), C(password), C(no_proxy) and C(aws_config). Set the variable C(NO_PROXY) instead.
        Certificates of AWS are always verified.
  become:
    support: none
    description: >-
      Runs as the user who started Ansible. To become that user changes nothing, to become root gives a warning, and any other user fails the task.
  delegation:
    support: partial
    description: C(delegate_to) may name the controller. Another machine fails the task.
  async:
    support: none
    description: C(async) fails the task, unless the module's own page says otherwise.
"""
