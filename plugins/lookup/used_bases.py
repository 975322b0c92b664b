# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: used_bases
author: Slipway maintainers (@slipway)
version_added: 0.1.0
short_description: Return the base images that the Containerfiles of some services use
description:
  - Only for the role C(image), which decides with it and so needs no further task. It may change in any release.
  - A Containerfile that can't be read uses every base.
options:
  _terms:
    description: Names of the build arguments that pass the bases.
    type: list
    elements: str
    required: true
  services:
    description: Services, as in O(slipway.platform.image_build#module:services).
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the bases that the services need
  ansible.builtin.debug:
    msg: "{{ query('slipway.platform.used_bases', 'BUILD_BASE', 'RUNTIME_BASE', services=image_services) }}"
"""

RETURN = r"""
_raw:
  description: The names that at least one service uses.
  type: list
  elements: str
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import bases


class LookupModule(LookupBase):
    def run(self, terms: Sequence[str], variables: Mapping[str, Any] | None = None, **options: Any) -> list[str]:
        return bases.used_by_any(options["services"], terms)
