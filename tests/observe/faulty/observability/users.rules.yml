---
# This rule works as long as there is one user, and fails with "duplicate time series" as soon as there are more.
# Without `max`, it would also fail for five minutes after a node has restarted: the store then has the pod's old address beside its new one.
groups:
  - name: users
    rules:
      - record: faulty:users:squared
        expr: max by (user) (faulty_users) * on () max by (user) (faulty_users)
