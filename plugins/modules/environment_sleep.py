# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/sleep/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: environment_sleep
short_description: (internal) Stop the services, scheduled jobs and databases of an environment, and start them again
version_added: 0.1.0
description:
  - Carries out a step of C(sleep.yml) or C(wake.yml). The run must have the environment's Lease (M(slipway.platform.lease)).
  - The cluster keeps a record of all that was running. Each step may be repeated, and V(begin) and V(start) may follow any other step.
  - Volumes are not touched. Workloads that were stopped or suspended before the sleep stay so after it.
author: Slipway maintainers (@slipway)
extends_documentation_fragment: [slipway.platform.home, slipway.platform.controller, slipway.platform.step]
options:
  step:
    description: The step to carry out.
    type: str
    default: look
    choices:
      look: Change nothing, and return what a schedule has to do now.
      begin: Write the record, suspend the scheduled jobs, and wait for running ones. Fail if a rollout, a drill or a one-off pod has not ended.
      stop_services: Mute the alerts, and stop the services.
      stop_databases: Stop the databases and other servers.
      start_databases: Start only the databases and other servers, so that a release can come before the step start.
      start: Start the databases, then the services, then the scheduled jobs.
      end: End the muting, and record the end of the night.
  setting:
    description: The inventory's C(slipway_sleep). V(begin) needs C(allowed), and V(look) reads C(awake).
    type: dict
    default: {}
  servers:
    description: Namespaces of the databases and other servers.
    type: list
    elements: str
    default: []
  drill:
    description: Namespace in which drills restore their copies.
    type: str
    default: ""
  puller:
    description: The Kustomization of Flux or the Application of Argo CD to pause, with C(api_version), C(kind), C(namespace) and C(name).
    type: dict
    default: {}
  addons:
    description: Deployments in C(kube-system) that keep a single pod.
    type: list
    elements: str
    default: []
  alarms:
    description: Prefix of the alarms of CloudWatch to mute.
    type: str
    default: ""
  registries:
    description: Registries, or folders in them, whose images get an attestation about the night.
    type: list
    elements: str
    default: []
  notes:
    description: Warnings of the playbook, to show with those of the step. Empty ones are left out.
    type: list
    elements: str
    default: []
  by:
    description: The person who asked for the sleep. Empty means this user.
    type: str
    default: ""
  deadline:
    description: Seconds to wait for running jobs. Then the task fails, and the callback P(slipway.platform.exit_status#callback) ends the run with status 75.
    type: int
    default: 240
attributes:
  check_mode:
    description: V(begin) and V(start) name all that the whole playbook would stop or start.
    support: full
  diff_mode:
    description: Each change is a line of the output.
    support: none
"""

EXAMPLES = r"""
- name: Find out whether the environment sleeps
  slipway.platform.environment_sleep:
    home: "{{ slipway.home }}"
  register: night
"""

RETURN = r"""
phase:
  description: V(awake), V(falling asleep), V(asleep) or V(waking).
  returned: success
  type: str
due:
  description: With V(look), V(sleep) or V(wake) if a schedule has to do that now; otherwise empty.
  returned: success
  type: str
nights:
  description: With V(begin) and V(start), the night, if it has to be stated with M(slipway.platform.promotion_statement).
  returned: success
  type: list
  elements: dict
lines:
  description: A line for each change.
  returned: success
  type: list
  elements: str
problems:
  description: With V(start), the cause for each group of workloads that did not become ready. That does not fail the task.
  returned: success
  type: list
  elements: str
"""
