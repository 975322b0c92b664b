# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/postgres/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: postgres_version_info
short_description: (internal) Decide which major version of PostgreSQL a server or a client gets
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - A new server in the cluster gets O(version). An existing one keeps the version of its data, with a warning, unless O(upgrades=major).
  - A client gets the oldest version that Debian has and that is not older than O(version).
options:
  version:
    description: Wanted version, such as V(17) or V(17.6).
    type: str
    required: true
  upgrades:
    description: Largest version step that an existing server may take.
    type: str
    choices: [none, minor, major]
    default: minor
  kubeconfig:
    description: Path to the kubeconfig of the server's cluster. In check mode it may not exist yet. If omitted, the answer is for a client.
    type: path
  namespace:
    description: Namespace of the server.
    type: str
    default: postgres
extends_documentation_fragment: [slipway.platform.controller, slipway.platform.step]
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: Changes nothing.
    support: N/A
"""

EXAMPLES = r"""
- name: Choose the version of the server
  slipway.platform.postgres_version_info:
    kubeconfig: .slipway/local/kubeconfig
    version: "17"
  register: chosen
"""

RETURN = r"""
major:
  description: Major version to run.
  returned: success
  type: int
suite:
  description: Suite of Debian that has this version.
  returned: success
  type: str
llvm:
  description: Package of the library for JIT compilation in this suite.
  returned: success
  type: str
extensions:
  description: Packages of further extensions for this version.
  returned: success
  type: list
  elements: str
storage_class:
  description: StorageClass that the existing server names. Empty if it names none.
  returned: success
  type: str
  version_added: 0.2.0
upgrade_from:
  description: The C(major) version and the C(image) of the server whose data must be copied first. Null unless an upgrade is due.
  returned: success
  type: dict
warnings:
  description: Reason why the version differs from O(version), with the next step. Ansible shows it too.
  returned: success
  type: list
  elements: str
"""
