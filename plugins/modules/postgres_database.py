# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/postgres/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: postgres_database
short_description: Manage PostgreSQL databases with their roles and bindings
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates, for each resource of a service, a database, an owner role that cannot log in, and two login roles. Services use one login role at a time; the
    other takes over when the password is rotated.
  - Stores the binding as a secret named C(<service>-<resource>) in the environment's secret store. It contains host, port, database, username, password, uri
    and C(ca.crt), which are the well-known entries of Service Binding for Kubernetes 1.0.
  - Reads the current state with one catalog query and applies all missing changes in one transaction, using C(psql) in a pod. In the server's own pod it
    connects as the superuser through the unix socket. An external server, such as RDS, needs an O(administrator) with C(CREATEROLE) and C(CREATEDB); this
    connection is encrypted and the server is verified (C(verify-full)).
  - Passwords are sent to the server only as SCRAM verifiers that are computed locally. To check whether a login has the stored password, a superuser reads
    the verifier from the server. Other administrators may not read it, so the module tries to log in.
  - Databases that are not listed are left alone and returned as RV(orphans).
options:
  databases:
    description: Service resources that need a database.
    type: list
    elements: dict
    default: []
    suboptions:
      service:
        description: Name of the service.
        type: str
        required: true
      resource:
        description: Name of the resource in the service's C(score.yaml).
        type: str
        required: true
      namespace:
        description: Namespace of the service, which is returned with the binding.
        type: str
        required: true
      id:
        description: Resources with the same id use the same database. A resource that already has a database of its own keeps it.
        type: str
        default: ""
      origin:
        description: An earlier name of the service. The resource is named after it, so that a renamed service keeps its data.
        type: str
        default: ""
      extensions:
        description: Extensions to create in the database, with those that they require. If the server lacks one, nothing is changed. None is ever dropped.
        type: list
        elements: str
        default: []
        version_added: 0.1.0
  readers:
    description:
      - Logins that may read all tables of one database, also those that migrations create later.
      - A reader that is no longer listed is locked out. If omitted, existing readers stay as they are.
    type: list
    elements: dict
    version_added: 0.1.0
    suboptions:
      name:
        description: Name of the reader. Its login is C(<name>_reader), and its secret in the store C(<name>.reader).
        type: str
        required: true
      service:
        description: Service whose database it may read.
        type: str
        required: true
      resource:
        description: Name of the database in C(score.yaml), if the service has several.
        type: str
        default: ""
  admin_extensions:
    description: Extensions that may be created although they are not trusted. The administrator creates these, and the database's owner all others.
    type: list
    elements: str
    default: []
    version_added: 0.1.0
  host:
    description: Host name at which services reach the server. The server's certificate must contain this name.
    type: str
    required: true
  port:
    description: Port of the server.
    type: int
    default: 5432
  provider:
    description: Value of the entry C(provider) in the binding, which names the operator of the server.
    type: str
    default: local
  ca_file:
    description: File with the certificate authority (PEM) that services use to verify the server.
    type: path
    required: true
  connection_limit:
    description: Maximum number of connections for each login role.
    type: int
    default: 40
  settings:
    description: Session defaults of the login roles, for example C(statement_timeout). Migrations may override them.
    type: dict
    default: {}
  monitor:
    description: Name of a role with C(pg_monitor) and without a password, for a metrics exporter on the unix socket. If empty, no such role is created.
    type: str
    default: ""
requirements:
  - boto3 >= 1.40, for RDS
extends_documentation_fragment:
  - slipway.platform.cluster.kubeconfig
  - slipway.platform.postgres_server
  - slipway.platform.postgres_server.login
  - slipway.platform.aws.keys
  - slipway.platform.controller
attributes:
  check_mode:
    description: Only reads.
    support: full
  diff_mode:
    description: Describes the changes to the server in words.
    support: full
"""

EXAMPLES = r"""
- name: Create the service's database in RDS
  slipway.platform.postgres_database:
    kubeconfig: .slipway/prod/kubeconfig
    pod: postgres-client-0
    administrator:
      host: "{{ rds.endpoint }}"
      secret_arn: "{{ rds.secret_arn }}"
      ca_file: /etc/postgresql-ca/ca.crt
    host: "{{ rds.endpoint }}"
    provider: rds
    ca_file: .slipway/prod/rds/ca.crt
    databases:
      - {service: hello, resource: db, namespace: hello}

- name: Create the database of the service hello
  slipway.platform.postgres_database:
    kubeconfig: .slipway/local/kubeconfig
    host: postgres.postgres.svc.cluster.local
    ca_file: .slipway/local/ca/ca.crt
    databases:
      - {service: hello, resource: db, namespace: hello}
    settings:
      statement_timeout: 30s
"""

RETURN = r"""
bindings:
  description:
    - Bindings, one for each entry of O(databases), with C(service), C(resource), C(namespace), C(secret) (its name in
      the secret store), C(database), C(type) and
      C(version), which changes with the content of the binding.
  returned: success
  type: list
  elements: dict
statements:
  description: Changes to the server, described in words.
  returned: success
  type: list
  elements: str
orphans:
  description: Databases on the server that belong to no listed resource.
  returned: success
  type: list
  elements: str
secrets:
  description: Action for each secret in the secret store (created, updated or unchanged).
  returned: success
  type: dict
warnings:
  description: Warnings about databases that stay apart although they have the same id, with the step that joins them. Ansible shows them too.
  returned: success
  type: list
  elements: str
"""
