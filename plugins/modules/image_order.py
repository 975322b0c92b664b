# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_images/builder/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: image_order
short_description: (internal) Build ordered images without access to the registry
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Builds the images that O(slipway.platform.image_build#module:order_dir) has ordered, and writes them to the same
    folder. It needs no credentials, so build steps find none.
  - This is an action plugin. It runs on the controller and shows the current step.
extends_documentation_fragment: [slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    support: full
    description: Reports which images would be built.
  diff_mode:
    support: none
    description: Shows nothing.
options:
  path:
    description: Folder with the order, relative to O(project_dir).
    type: str
    required: true
  project_dir:
    description: Folder of the project, at the commit of the order.
    type: path
    default: .
"""

EXAMPLES = r"""
- name: Build the images that an earlier job has ordered
  slipway.platform.image_order:
    path: slipway-images
"""

RETURN = r"""
built:
  description: Names of the services whose images were built.
  returned: success
  type: list
  elements: str
"""
