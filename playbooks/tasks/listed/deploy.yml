---
# Only listed, never run. A tag on the task that includes the roles would let --skip-tags skip them all.
- {name: Run the role release, ansible.builtin.meta: noop, tags: release}
- {name: Run the role backup, ansible.builtin.meta: noop, tags: backup}
