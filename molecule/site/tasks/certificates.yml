---
# Check and renew every certificate with the commands that users type, while a client calls the service without a pause.
- name: Check every certificate twice
  ansible.builtin.include_tasks: ../../shared/type.yml
  loop:
    - {argv: [certificates.yml, -i, molecule/inventory], says: [" ok"]}
    - {argv: [certificates.yml, -i, molecule/inventory], says: ["changed=0"]}
  loop_control: {loop_var: attempt, label: "{{ attempt.argv | join(' ') }}"}

- name: Note the served certificates
  ansible.builtin.set_fact:
    __served: "{{ __looked | selectattr('source', 'equalto', 'endpoint') | map(attribute='certificates.0.serial') | list }}"
  vars: &looked
    __looked: "{{ (lookup('ansible.builtin.file', slipway_state_dir ~ '/certificates/certificates.json') | from_json).certificates }}"

- name: Create the file that keeps the requests going
  ansible.builtin.tempfile:
    prefix: slipway-users-
  register: __marker

# Only the sample service promises to lose no request.
- name: Send requests to the sample service
  ansible.builtin.command:
    argv:
      - "{{ ansible_playbook_python }}"
      - molecule/site/users.py
      - "{{ __summary.services | selectattr('name', 'equalto', 'hello') | map(attribute='url') | first }}"
      - "{{ __summary.ca_file }}"
      - "{{ __marker.path }}"
    chdir: "{{ slipway_project_dir }}"
  async: 700
  poll: 0
  changed_when: false
  register: __load

- name: Renew all certificates
  ansible.builtin.include_tasks: ../../shared/type.yml
  vars: {attempt: {argv: [certificates.yml, -i, molecule/inventory, -e, renew=all], says: [" ok"]}}

- name: Check that no old certificate is served
  ansible.builtin.assert:
    that: __looked | map(attribute='certificates.0.serial') | intersect(__served) | length == 0
    fail_msg: "{{ __looked | map(attribute='certificates.0.serial') | intersect(__served) }} of {{ __served }}"
    quiet: true
  vars: *looked

# Certificates are valid from five minutes before they are issued. With a lifetime of eight minutes, a third is left after twenty seconds.
- name: Issue the gateway a certificate that expires within minutes
  ansible.builtin.include_tasks: ../../shared/type.yml
  vars: {attempt: {argv: [site.yml, -i, molecule/inventory, --tags, ingress, -e, "{{ __minutes }}"], says: ["failed=0"]}}

- name: Check that the certificate is due
  ansible.builtin.command:
    argv: [ansible-playbook, certificates.yml, -i, molecule/inventory]
    chdir: "{{ slipway_project_dir }}"
  changed_when: false
  until: "'renewal_due' in __gateway.codes | default([])"
  retries: 15
  delay: 2
  vars:
    __looked: "{{ (lookup('ansible.builtin.file', slipway_state_dir ~ '/certificates/certificates.json') | from_json).certificates }}"
    __gateway: "{{ __looked | selectattr('name', 'equalto', __summary.url | urlsplit('netloc')) | first }}"

- name: Renew the certificates that are due
  ansible.builtin.include_tasks: ../../shared/type.yml
  vars:
    attempt:
      argv: [certificates.yml, -i, molecule/inventory, -e, renew=true, -e, "{{ __minutes }}"]
      says: ["{{ __summary.url | urlsplit('hostname') }}:[0-9]+: [0-9A-F]+\\s+before"]

- name: Stop the requests
  ansible.builtin.file:
    path: "{{ __marker.path }}"
    state: absent

- name: Check that no request failed
  ansible.builtin.async_status:
    jid: "{{ __load.ansible_job_id }}"
  register: __asked
  until: __asked is finished
  retries: 60
  delay: 1

- name: Issue a certificate of 90 days again
  ansible.builtin.include_tasks: ../../shared/type.yml
  vars: {attempt: {argv: [site.yml, -i, molecule/inventory, --tags, ingress], says: ["failed=0"]}}
