---
bugfixes:
  - playbooks/verify.yml - attach the verdicts to the images that run in the cluster. After a rollback, they were attached to those of the release before it.
