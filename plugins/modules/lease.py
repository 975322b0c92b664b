# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/state/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: lease
short_description: (internal) Let one run at a time change an environment
version_added: 0.1.0
description:
  - Takes the environment's Lease in its cluster. A process beside the run renews it, and gives it back when C(ansible-playbook) ends.
    The Lease of a run that died expires after 30 seconds.
  - If the run loses the Lease, every later task of this collection fails, and so does every request of the task that is running.
  - With the Lease, the state folder is brought up to date, and files that only this machine has are stored in the cluster.
  - If there is no cluster yet, nothing is taken.
author: Slipway maintainers (@slipway)
extends_documentation_fragment: [slipway.platform.home, slipway.platform.controller, slipway.platform.step]
options:
  state:
    description: With V(released), the run goes on without the Lease, for example to remove the cluster.
    type: str
    choices: [held, released]
    default: held
  purpose:
    description: The work of this run, for those who wait.
    type: str
    default: ""
  by:
    description: The person who asked for the run. Empty means this user. The machine or the pipeline's job is added.
    type: str
    default: ""
  wait:
    description: Seconds to wait for another run. Then the task fails, and the callback P(slipway.platform.exit_status#callback) ends the run with status 75.
    type: int
    default: 60
  required:
    description: If V(false), a cluster that does not answer or refuses is no error, because the run may be about to repair that.
    type: bool
    default: true
  take_over:
    description: Take the Lease from another run, record that, and wait 8 seconds until that run has stopped.
    type: bool
    default: false
attributes:
  check_mode:
    description: Takes nothing. Shows the holder, and the latest takeovers and changes of data (M(slipway.platform.consent)).
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Wait for other runs
  slipway.platform.lease:
    home: "{{ slipway.home }}"
    purpose: a repair of the database
"""

RETURN = r"""
held:
  description: Whether this run holds the Lease.
  returned: success
  type: bool
asleep:
  description: Since when the environment sleeps, for people; empty if it is awake.
  returned: success
  type: str
outdated:
  description: Whether files of the state folder were replaced, so that results must be read again.
  returned: success
  type: bool
lines:
  description: The takeover by this task; in check mode, the latest changes of data and takeovers, and the holder.
  returned: success
  type: list
  elements: str
"""
