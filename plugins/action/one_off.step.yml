---
# The options of the private step in one_off.py.
description:
  - The pod has the image, variables, files, volumes and outgoing connections of the running release, and gets no
    requests.
  - The output is shown as it comes. If the command fails, so does the task, and the callback
    P(slipway.platform.exit_status#callback) passes its status on.
  - The pod is deleted afterwards, also if the run is interrupted or killed.
requirements:
  - C(kubectl). On Linux for x86_64, a missing one is downloaded.
check_mode: Checks the options against the release, and starts nothing.
extends_documentation_fragment: [slipway.platform.cluster]
options:
  namespace:
    description: Namespace of the services.
    type: str
    required: true
  service:
    description: The service. Empty means the only one.
    type: str
    default: ""
  process:
    description: The process or cron job whose pod is copied. Empty means the service's main one.
    type: str
    default: ""
  command:
    description: >-
      A list of words, or a text that is split at spaces outside of quotes. It replaces the image's entry point, and no
      shell evaluates it.
    type: raw
    required: true
  deadline:
    description: Seconds after which the pod is stopped.
    type: int
    default: 43200
  tools:
    description: >-
      An image with BusyBox, which is copied into the pod. Empty means the image of PostgreSQL in O(tools_namespace).
    type: str
    default: ""
  tools_namespace:
    description: Namespace of the role C(postgres).
    type: str
    default: postgres
