---
# The plays share one process, so a name that one of them registers hides a variable of that name in the later ones. A unit test forbids that.
- name: Verify the role registry
  ansible.builtin.import_playbook: ../registry/verify.yml

- name: Verify the role kind
  ansible.builtin.import_playbook: ../kind/verify.yml

- name: Verify the role image
  ansible.builtin.import_playbook: ../image/verify.yml

- name: Verify the role secrets
  ansible.builtin.import_playbook: ../secrets/verify.yml

- name: Verify the role postgres
  ansible.builtin.import_playbook: ../postgres/verify.yml

- name: Verify the role redis
  ansible.builtin.import_playbook: ../redis/verify.yml

- name: Verify the role mysql
  ansible.builtin.import_playbook: ../mysql/verify.yml

- name: Verify the role amqp
  ansible.builtin.import_playbook: ../amqp/verify.yml

- name: Verify the role charts
  ansible.builtin.import_playbook: ../charts/verify.yml

- name: Verify the role ingress
  ansible.builtin.import_playbook: ../ingress/verify.yml

- name: Verify the role release
  ansible.builtin.import_playbook: ../release/verify.yml

- name: Verify the role observability
  ansible.builtin.import_playbook: ../observability/verify.yml

- name: Verify the role backup
  ansible.builtin.import_playbook: ../backup/verify.yml

- name: Verify the role eks
  ansible.builtin.import_playbook: ../eks/verify.yml
