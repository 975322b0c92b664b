---
# The options of the private step in image_order.py.
description:
  - Builds the images that O(slipway.platform.image_build#module:order_dir) has ordered, and writes them to the same
    folder. It needs no credentials, so build steps find none.
  - This is an action plugin. It runs on the controller and shows the current step.
check_mode: Reports which images would be built.
options:
  path:
    description: Folder with the order, relative to O(project_dir).
    type: str
    required: true
  project_dir:
    description: Folder of the project, at the commit of the order.
    type: path
    default: .
