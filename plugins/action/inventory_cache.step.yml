---
# The options of the private step in inventory_cache.py.
description:
  - Writes the settings that C(./slipway) needs into a file, and whether they come from files alone.
    If they do, C(./slipway) keeps them until such a file changes.
  - The file has no secret. The task never reports a change.
check_mode: Writes nothing.
extends_documentation_fragment: [slipway.platform.state_backend]
options:
  path:
    description: The file.
    type: path
    required: true
  files:
    description: The files from which names in O(services) were read.
    type: list
    elements: path
    default: []
  policy:
    description: The environment's policy. The file need not exist.
    type: path
    required: true
  services:
    description: Names of the services.
    type: list
    elements: str
    default: []
  sources:
    description: The folder or the score.yaml of each service.
    type: list
    elements: str
    default: []
  project_dir:
    description: The folder from which O(sources) count.
    type: path
  promotion:
    description: The registries C(from) and C(to) of promotions, with C(ca_file), C(auth_file) and C(aws_profile).
    type: dict
    default: {}
  tools_namespace:
    description: See C(one_off).
    type: str
    default: postgres
