# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/postgres/dumps/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: postgres_dump
short_description: Write a dump of a service's database
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Runs C(pg_dump) in the pod, without owners and privileges. The file has mode 0600, and replaces an older one only when it is whole.
  - The data streams through C(kubectl), which is downloaded if it is missing. Each call reports a change.
options:
  format:
    description: Format of the dump. If omitted, it is V(plain) for a file that ends with C(.sql) or C(.gz) (then gzipped), and otherwise V(custom).
    type: str
    choices: [custom, plain]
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
    description: Chooses the database and writes nothing.
    support: full
  diff_mode:
    description: Data is never shown.
    support: none
"""

EXAMPLES = r"""
- name: Dump the database of the service hello
  slipway.platform.postgres_dump:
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
format:
  description: Format of the dump.
  returned: success
  type: str
size:
  description: Bytes written.
  returned: success
  type: int
"""
