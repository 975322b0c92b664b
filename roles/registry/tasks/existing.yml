---
- name: Return the role's result
  ansible.builtin.set_fact:
    registry_result:
      provider: existing
      host: "{{ registry_host }}"
      ca_file: "{{ registry_ca_file }}"
      auth_file: "{{ registry_auth_file }}"
      pull_secret_file: "{{ registry_pull_secret_file }}"
      node_host: {}
      data_dir: ""
      certificates:
        endpoints: ["{{ registry_host }}"]
