---
# The options of the private step in unused_data.py.
description:
  - Finds the data that Slipway created, and that neither the inventory nor any workload uses. That includes the volumes
    of servers such as MariaDB.
  - Deletes only what O(delete) names, and refuses data that is in use.
check_mode: Deletes nothing.
extends_documentation_fragment:
  - slipway.platform.cluster
  - slipway.platform.postgres_server
  - slipway.platform.postgres_server.login
  - slipway.platform.aws.keys
options:
  services_namespace:
    description: Namespace of the services.
    type: str
    required: true
  server_namespaces:
    description: Namespaces of the servers of M(slipway.platform.resource_server).
    type: list
    elements: str
    default: []
  bindings:
    description: >-
      The databases of the inventory, as the role C(postgres) returns them. If omitted, no database counts as unused.
    type: list
    elements: dict
  services:
    description: The services of the inventory, each with its C(name). The data of one that does not run yet is in use.
    type: list
    elements: dict
    default: []
  delete:
    description: The name of a C(database), of a C(volume), or both.
    type: dict
    default: {}
  command:
    description: The command that deletes data. If set, a line names the unused data and this command.
    type: str
    default: ""
