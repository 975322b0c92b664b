---
# The options of the private step in backup_save.py.
description:
  - Saves each part, and ends when the restore point is in the backup storage. If a kind of part fails, the others are
    still saved.
check_mode: Chooses the parts, and saves nothing.
extends_documentation_fragment: [slipway.platform.backup_environment, slipway.platform.backup_environment.parts]
options:
  point:
    description: Name of the restore point; small letters, digits and hyphens. By default, it is made from the time.
    type: str
    default: ""
  quick:
    description: For PostgreSQL, only archive the WAL up to now, instead of making a new backup or snapshot.
    type: bool
    default: false
  release:
    description:
      - The manifests of a release that is about to begin. The step then saves only the parts that a pending migration
        can reach, and names the restore point itself.
      - Without a pending migration, it does nothing.
    type: list
    elements: dict
  gitops:
    description:
      - With O(release) and GitOps, the environment's folder in the repository.
      - A migration is then pending if these files lack it.
    type: path
  migrate_again:
    description: With O(release), the services whose migration runs, also if it has completed before.
    type: list
    elements: str
    default: []
