---
# The options of the private step in environment_sleep.py.
description:
  - Carries out a step of C(sleep.yml) or C(wake.yml). The run must have the environment's Lease (C(lease)).
  - The cluster keeps a record of all that was running. Each step may be repeated, and V(begin) and V(start) may follow
    any other step.
  - Volumes are not touched. Workloads that were stopped or suspended before the sleep stay so after it.
check_mode: V(begin) and V(start) name all that the whole playbook would stop or start.
extends_documentation_fragment: [slipway.platform.state_backend]
options:
  step:
    description: The step to carry out.
    type: str
    default: look
    choices:
      look: Change nothing, and return what a schedule has to do now.
      begin: Write the record, suspend the scheduled jobs, and wait for running ones. Fail if a rollout, a drill or a
        one-off pod has not ended.
      stop_services: Mute the alerts, and stop the services.
      stop_databases: Stop the databases and other servers.
      start_databases: Start only the databases and other servers, so that a release can come before the step start.
      start: Start the databases, then the services, then the scheduled jobs.
      end: End the muting, and record the end of the night.
  setting:
    description: The inventory's C(slipway_sleep). V(begin) needs C(allowed), and V(look) reads C(awake).
    type: dict
    default: {}
  servers:
    description: Namespaces of the databases and other servers.
    type: list
    elements: str
    default: []
  drill:
    description: Namespace in which drills restore their copies.
    type: str
    default: ""
  puller:
    description: >-
      The Kustomization of Flux or the Application of Argo CD to pause, with C(api_version), C(kind), C(namespace) and
      C(name).
    type: dict
    default: {}
  addons:
    description: Deployments in C(kube-system) that keep a single pod.
    type: list
    elements: str
    default: []
  alarms:
    description: Prefix of the alarms of CloudWatch to mute.
    type: str
    default: ""
  registries:
    description: Registries, or folders in them, whose images get an attestation about the night.
    type: list
    elements: str
    default: []
  notes:
    description: Warnings of the playbook, to show with those of the step. Empty ones are left out.
    type: list
    elements: str
    default: []
  by:
    description: The person who asked for the sleep. Empty means this user.
    type: str
    default: ""
  deadline:
    description: >-
      Seconds to wait for running jobs. Then the task fails, and the callback P(slipway.platform.exit_status#callback)
      ends the run with status 75.
    type: int
    default: 240
