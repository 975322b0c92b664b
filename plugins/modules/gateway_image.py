# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/gateway/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: gateway_image
short_description: (internal) Import a current Traefik for the gateway
version_added: 0.2.0
author: Slipway maintainers (@slipway)
description:
  - Copies upstream's image for the nodes' architecture into the environment's registry. Later runs use that copy by digest.
  - Reads the image from the mirrors in C(/etc/containers/registries.conf), like podman.
  - If no registry answers, returns a program to build an image from. Only the embedded cluster gets one with known security holes.
extends_documentation_fragment: [slipway.platform.registry_access, slipway.platform.controller, slipway.platform.step, slipway.platform.target]
attributes:
  check_mode:
    support: full
    description: Reads the registries, and copies and downloads nothing.
  diff_mode:
    support: none
    description: There is nothing to compare.
options:
  registry:
    description: Host of the environment's registry. If empty, nothing is copied.
    type: str
    default: ""
  image:
    description: The user's own image, by digest.
    type: str
    default: ""
  program:
    description: The user's own program.
    type: path
    default: ""
  embedded:
    description: Whether the cluster is the embedded one, which listens on loopback only.
    type: bool
    default: false
  running:
    description: The role's last result. If no current Traefik is available, its C(image) is returned instead of an error.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Import Traefik
  slipway.platform.gateway_image:
    registry: localhost:5001
    ca_file: /srv/shop/.slipway/local/tls/ca.crt
    auth_file: /srv/shop/.slipway/local/registry/auth.json
  register: traefik
"""

RETURN = r"""
reference:
  description: The image by digest. Empty if it must be built from RV(program).
  returned: success
  type: str
program:
  description: Path of the program, or empty. In check mode, it may not exist yet.
  returned: success
  type: str
outdated:
  description: Whether the program has known security holes, which the configuration must make up for.
  returned: success
  type: bool
"""
