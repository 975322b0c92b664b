---
- name: Ensure the DNS
  ansible.builtin.include_tasks: dns/main.yml
  when: ingress_state == 'present' and (ingress_provider == 'aws' or __ingress_dns_on_now_or_before)

- name: Remove the records of external-dns
  ansible.builtin.include_tasks: dns/absent.yml
  when: ingress_state == 'absent' and __ingress_dns_on_now_or_before

- name: Show the DNS records that a person creates
  ansible.builtin.include_tasks: dns/manual.yml
  when: ingress_state == 'present' and __ingress_dns_manual
