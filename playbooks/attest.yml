---
# ansible-playbook playbooks/attest.yml -i prod -e about=on-call -e "text='Ada and Bob take weekly turns'" -e signer=ada -e key=~/keys/ada.key [-e days=90]
#   -e answers=FOLDER    the folder with answers.yml, instead of audit/<environment> in the project; then no inventory is needed
# Signs a statement about an item of the audit that only people can answer. Commit the file that it writes.
# vars/audit.yml sets the variables __audit_*.
- name: Sign an attestation for the audit
  hosts: localhost
  gather_facts: false
  vars_files: [vars/audit.yml]
  tasks:
    - name: Sign the attestation
      slipway.platform.audit_statement:
        answers: "{{ __audit_answers | default(undef('name the environment with -i prod, or the folder of answers.yml with -e answers=FOLDER'), true) }}"
        name: "{{ __audit_name }}"
        item: "{{ about | default(undef('name the item: -e about=on-call')) }}"
        text: "{{ text | default(undef('say what holds, and where an auditor finds it, in the variable text')) }}"
        days: "{{ days | default(omit) }}"
        signer: "{{ lookup('slipway.platform.promotion', 'person') }}"
