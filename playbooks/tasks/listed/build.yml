---
# Only listed, never run. A tag on the task that includes the roles would let --skip-tags skip them all.
- {name: Run the role registry, ansible.builtin.meta: noop, tags: registry}
- {name: Run the role image, ansible.builtin.meta: noop, tags: image}
