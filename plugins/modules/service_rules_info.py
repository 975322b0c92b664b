# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_operations/observability/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: service_rules_info
short_description: (internal) Let vmalert check the rules of the services
version_added: 0.1.0
description:
  - Gives the files C(observability/*.rules.yml) of the services to C(vmalert -dryRun), and fails with file and line of each rule that it refuses.
author: Slipway maintainers (@slipway)
options:
  services:
    description: The services, as M(slipway.platform.score_info) returns them in RV(slipway.platform.score_info#module:services).
    type: dict
    default: {}
  vmalert:
    description: Path of the program. Leave it out if the environment runs no vmalert; it then names the files that nothing evaluates.
    type: path
extends_documentation_fragment: [slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Only reads. Says so if the program is not compiled yet.
    support: full
  diff_mode:
    description: There is nothing to compare.
    support: none
"""

EXAMPLES = r"""
- name: Check the rules of the services
  slipway.platform.service_rules_info:
    services: "{{ score.services }}"
    vmalert: /usr/local/bin/vmalert
"""

RETURN = r"""
files:
  description: The files with rules.
  returned: success
  type: list
  elements: str
  sample: [/srv/hello/observability/cache.rules.yml]
problems:
  description: Problems in these files, as M(slipway.platform.observability_config) returns them.
  returned: failure because of such a file
  type: list
  elements: dict
  sample: [{file: /srv/hello/observability/cache.rules.yml, line: 7, column: 15, path: "groups[0].rules[0].expr", message: vmalert refuses it, hint: ""}]
"""
