---
# The options of the private step in guests.py.
description:
  - These two environments are guests on the embedded cluster of C(local). Their inventories link to its settings.
  - Creates the key pairs that their policies name, in C(~/.slipway/keys/local). The keys have no password.
  - Never changes or replaces a file that exists.
  - This is an action plugin. It runs on the controller.
check_mode: Reports which files and keys would be written.
options:
  project_dir:
    description: Folder of the project.
    type: path
    required: true
  environment:
    description: The environment that takes the guests in. Only V(local) can.
    type: str
    required: true
  namespace:
    description: Namespace of its services. Those of the guests begin with it.
    type: str
    required: true
  domain:
    description: Its domain. Those of the guests lie below it.
    type: str
    required: true
