---
# For --list-tasks and --list-tags, which show nothing of included files. A tag on the task that includes the roles would
# let --skip-tags skip them all.
- {name: Run the role kind, ansible.builtin.meta: noop, tags: kind}
- {name: Run the role eks, ansible.builtin.meta: noop, tags: eks}
- {name: Run the role ingress, ansible.builtin.meta: noop, tags: ingress}
- {name: Run the role postgres, ansible.builtin.meta: noop, tags: postgres}
- {name: Run the role redis, ansible.builtin.meta: noop, tags: redis}
- {name: Run the role mysql, ansible.builtin.meta: noop, tags: mysql}
- {name: Run the role amqp, ansible.builtin.meta: noop, tags: amqp}
- {name: Run the role s3, ansible.builtin.meta: noop, tags: s3}
- {name: Run the role secrets, ansible.builtin.meta: noop, tags: secrets}
- {name: Run the role charts, ansible.builtin.meta: noop, tags: charts}
- {name: Run the role observability, ansible.builtin.meta: noop, tags: observability}
