---
# The options of the private step in summary.py.
description:
  - Prints the URLs of the services, their images by digest, the duration of each stage and suggested next steps.
  - Writes the same information to a JSON document for other programs. The document describes the run, so writing it is
    never reported as C(changed).
check_mode: Prints the summary and writes nothing.
options:
  environment:
    description: Name of the environment.
    type: str
    required: true
  ca_file:
    description: Certificate authority that clients must trust; empty if the CAs of the system are sufficient.
    type: str
    default: ""
  kubeconfig:
    description: Kubeconfig of the cluster.
    type: str
    required: true
  namespace:
    description: Namespace that the services run in.
    type: str
    required: true
  services:
    description:
      - Services by name, as in C(release_result.services).
      - The summary shows V(image) (by digest) and V(url) of each. V(url) is empty for a service without a route.
    type: dict
    required: true
  answers:
    description: The C(answers) that M(slipway.platform.release) returns.
    type: list
    elements: dict
    default: []
  own_gateway:
    description:
      - Whether only Slipway's gateway stands between this machine and the pods.
      - The step then fails if a pod answers, but the gateway passes no request on to it within 45 seconds.
    type: bool
    default: false
  versions:
    description: Versions of the components, by name.
    type: dict
    default: {}
  stages:
    description: >-
      Stages of the run, in order, with their start times. The first one counts from the start of the run. Each stage
      ends when the next one starts; the last one ends now.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the stage.
        type: str
        required: true
      started:
        description: Start time in seconds since the epoch.
        type: float
        required: true
  notes:
    description: Limitations that users must know about.
    type: list
    elements: str
    default: []
  next_steps:
    description: Suggested next steps.
    type: list
    elements: str
    default: []
  path:
    description: Path of the JSON document. It is not written in check mode.
    type: path
    required: true
