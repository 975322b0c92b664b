# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_ui/cli/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: one_off
short_description: (internal) Run a command in a new pod of a service's release
version_added: 0.1.0
description:
  - The pod has the image, variables, files, volumes and outgoing connections of the running release, and gets no requests.
  - The output is shown as it comes. If the command fails, so does the task, and the callback P(slipway.platform.exit_status#callback) passes its status on.
  - The pod is deleted afterwards, also if the run is interrupted or killed.
author: Slipway maintainers (@slipway)
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.controller, slipway.platform.step]
requirements:
  - C(kubectl). On Linux for x86_64, a missing one is downloaded.
options:
  namespace:
    description: Namespace of the services.
    type: str
    required: true
  service:
    description: The service. Empty means the only one.
    type: str
    default: ""
  process:
    description: The process or cron job whose pod is copied. Empty means the service's main one.
    type: str
    default: ""
  command:
    description: A list of words, or a text that is split at spaces outside of quotes. It replaces the image's entry point, and no shell evaluates it.
    type: raw
    required: true
  deadline:
    description: Seconds after which the pod is stopped.
    type: int
    default: 43200
  tools:
    description: An image with BusyBox, which is copied into the pod. Empty means the image of PostgreSQL in O(tools_namespace).
    type: str
    default: ""
  tools_namespace:
    description: Namespace of the role C(postgres).
    type: str
    default: postgres
attributes:
  check_mode:
    description: Checks the options against the release, and starts nothing.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Clear old sessions
  slipway.platform.one_off:
    kubeconfig: "{{ slipway.kubeconfig }}"
    namespace: shop
    service: shop
    command: python manage.py clearsessions
"""

RETURN = r"""
change:
  description: The service and the command as a phrase, for M(slipway.platform.consent).
  returned: success
  type: str
image:
  description: The release's image.
  returned: success
  type: str
output:
  description: The last 1,000 lines of standard output and standard error.
  returned: unless the command did not start
  type: list
  elements: str
rc:
  description: The command's exit status.
  returned: if the command failed
  type: int
"""
