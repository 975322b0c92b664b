---
# The options of the private step in backup_jobs.py.
description:
  - Schedules the backups of volumes, buckets, dumps, and each Redis that keeps data. The roles and
    C(slipway_backups.claims) declare them.
  - Saves a first restore point of each claim that has none.
  - Removes the CronJobs of parts that are gone, and all of them if backups are off. Their restore points stay in the
    backup storage.
check_mode: Creates no repository and no CronJob.
extends_documentation_fragment: [slipway.platform.backup_environment, slipway.platform.patches]
options:
  namespace:
    description: Namespace that holds the list of the CronJobs. Each CronJob is in the namespace of its data.
    type: str
    required: true
  image:
    description: Image with restic, from the role C(backup). Without it, there are no CronJobs.
    type: str
    default: ""
  chart_namespaces:
    description: Namespaces of charts. Their claims are saved, unless the settings call them dispensable.
    type: list
    elements: str
    default: []
