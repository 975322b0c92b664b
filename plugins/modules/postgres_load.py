# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/postgres/dumps/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: postgres_load
short_description: Replace a service's database with a dump
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Loads a dump of the format plain, custom or tar, which may be gzipped, into a new database, as a role without other rights. Then the service's owner
    gets all objects, and the new database takes the place of the old one, which stays as a copy that no service can open.
    After an error in the dump, the old one is unchanged.
  - Owners, privileges and other statements about the server that wrote the dump are left out.
  - The data streams through C(kubectl), which is downloaded if it is missing. Each call reports a change.
options:
  keep_old:
    description: Whether the old database stays, as C(<database>.old<time>). Otherwise it is deleted.
    type: bool
    default: true
    version_added: 0.2.0
requirements:
  - boto3 >= 1.40, for RDS
extends_documentation_fragment:
  - slipway.platform.cluster
  - slipway.platform.postgres_server
  - slipway.platform.postgres_server.login
  - slipway.platform.aws.keys
  - slipway.platform.postgres_server.database
  - slipway.platform.controller
attributes:
  check_mode:
    description: Chooses the database, checks the first bytes of a file, and changes nothing.
    support: full
  diff_mode:
    description: Data is never shown.
    support: none
"""

EXAMPLES = r"""
- name: Load the database of the service hello
  slipway.platform.postgres_load:
    kubeconfig: .slipway/local/kubeconfig
    bindings: "{{ postgres_result.bindings }}"
    service: hello
    file: hello.dump
"""

RETURN = r"""
database:
  description: Name of the database.
  returned: success
  type: str
change:
  description: The change in words, for the step C(consent).
  returned: success
  type: str
kept:
  description: Label of the copy with the old data, which follows the dot in its name. Empty if there is none.
  returned: success
  type: str
  sample: old270109120000
  version_added: 0.2.0
left_out:
  description: Number of statements that were left out, by their subject.
  returned: success
  type: dict
  sample: {owners: 12, privileges: 3}
"""
