# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations


class ModuleDocFragment:
    """The environment whose data is saved or restored."""

    DOCUMENTATION = r"""
options:
  environment:
    description: The environment, from the lookup P(slipway.platform.backup_environment#lookup).
    type: dict
    required: true
"""

    PARTS = r"""
options:
  service:
    description: Only the parts of this service.
    type: str
    default: ""
  resource:
    description: Only this resource, by its key in C(score.yaml) or by the name of its part.
    type: str
    default: ""
"""
