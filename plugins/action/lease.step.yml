---
# The options of the private step in lease.py.
description:
  - Takes the environment's Lease in its cluster. A process beside the run renews it, and gives it back when
    C(ansible-playbook) ends. The Lease of a run that died expires after 30 seconds.
  - If the run loses the Lease, every later task of this collection fails, and so does every request of the task that is
    running.
  - With the Lease, the state folder is brought up to date, and files that only this machine has are stored in the
    cluster.
  - If there is no cluster yet, nothing is taken.
check_mode: Takes nothing. Shows the holder, and the latest takeovers and changes of data (C(consent)).
extends_documentation_fragment: [slipway.platform.state_backend]
options:
  state:
    description: With V(released), the run goes on without the Lease, for example to remove the cluster.
    type: str
    choices: [held, released]
    default: held
  purpose:
    description: The work of this run, for those who wait.
    type: str
    default: ""
  by:
    description: The person who asked for the run. Empty means this user. The machine or the pipeline's job is added.
    type: str
    default: ""
  wait:
    description: >-
      Seconds to wait for another run. Then the task fails, and the callback P(slipway.platform.exit_status#callback)
      ends the run with status 75.
    type: int
    default: 60
  required:
    description: >-
      If V(false), a cluster that does not answer or refuses is no error, because the run may be about to repair that.
    type: bool
    default: true
  take_over:
    description: Take the Lease from another run, record that, and wait 8 seconds until that run has stopped.
    type: bool
    default: false
