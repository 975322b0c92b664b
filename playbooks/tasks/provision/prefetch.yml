---
# Each role has its own tag, so a run starts only the builds that it needs.
- name: Start building the gateway image in the background
  ansible.builtin.include_role:
    name: slipway.platform.ingress
    tasks_from: prefetch
    apply: {tags: ingress}
  vars:
    ingress_embedded: true
  tags: ingress

- name: Start building the PostgreSQL images in the background
  ansible.builtin.include_role:
    name: slipway.platform.postgres
    tasks_from: prefetch
    apply: {tags: postgres}
  vars:
    postgres_backups: "{{ slipway.backups }}"
  tags: postgres

- name: Start building the Redis images in the background
  ansible.builtin.include_role:
    name: slipway.platform.redis
    tasks_from: prefetch
    apply: {tags: redis}
  when: "'redis' in slipway.servers"
  tags: redis
