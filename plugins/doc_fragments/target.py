# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations


class ModuleDocFragment:
    """The option of the group ``target``. Modules that run in the background get no fragments, and repeat it."""

    DOCUMENTATION = r"""
options:
  architecture:
    description:
      - Architecture of the nodes that will run the images. If empty, it is that of this machine.
      - Set it once for all roles, with C(group/slipway.platform.target) in C(module_defaults).
    type: str
    choices: ["", amd64, arm64]
    default: ""
    version_added: 0.1.0
"""
