# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/promotion/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: promotion_settings
short_description: (internal) Record the settings that provisioning has applied
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Keeps the settings in the environment's cluster, with author, time and change of the last 50 runs that changed them.
  - M(slipway.platform.promotion_plan) compares the wanted settings with them.
options:
  settings:
    description: Settings by role, from the lookup C(slipway.platform.infrastructure). Those of other roles stay as they were recorded.
    type: dict
    required: true
  author:
    description: Person or pipeline that applied them.
    type: str
    required: true
extends_documentation_fragment: [slipway.platform.store, slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    support: full
    description: Returns the change, and records nothing.
  diff_mode:
    support: none
    description: The change is in RV(change).
"""

EXAMPLES = r"""
- name: Record the applied settings
  slipway.platform.promotion_settings:
    store: {kubeconfig: .slipway/prod/kubeconfig, environment: prod}
    settings: "{{ lookup('slipway.platform.infrastructure') }}"
    author: mia
"""

RETURN = r"""
change:
  description: Lines with C(+) and C(-) for the settings that differ from those recorded before.
  returned: success
  type: list
  elements: str
runs:
  description: The recorded runs, oldest first, each with C(author), C(time) and C(change).
  returned: success
  type: list
  elements: dict
"""
