---
# Fails the run if a first backup has failed. The role backup sets __backup_jobs.
# This comes last, because the release stays, and its results must be saved.
- name: End the run, since a volume has no backup
  ansible.builtin.fail:
    msg: >-
      the services run, but {{ __backup_jobs.failures | join('; ') }}.
      Remove the cause and deploy again, or call the claim dispensable in slipway_backups.claims.
  when: __backup_jobs.failures | default([]) | length > 0
