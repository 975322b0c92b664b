---
# ansible-playbook playbooks/backup.yml -i prod [-e point=before-import] [-e service=hello] [-e resource=db] [-e list=true]
# Saves now, and lists the points. With list=true it only lists them, and takes no Lease.
- name: Save the data, or list its restore points
  hosts: all
  gather_facts: false
  vars_files: [vars.yml]
  vars:
    slipway_stage: backup
    __if_asleep: "{{ 'goes on' if slipway_reads else 'wakes' }}"
    __save_required: true
    slipway_needs: [cluster_result]
    slipway_reads: "{{ list | default(false) | bool }}"
  pre_tasks:
    - name: Check everything, take the Lease, and read the services
      ansible.builtin.import_tasks: tasks/preflight/full.yml

  tasks:
    - name: Create a restore point
      slipway.platform.backup_save:
        environment: "{{ lookup('slipway.platform.backup_environment') }}"
        service: "{{ service | default('') }}"
        resource: "{{ resource | default('') }}"
        point: "{{ point | default('') }}"
      register: __saved
      when: not slipway_reads

    - name: Save the secrets and records
      ansible.builtin.import_tasks: tasks/finalize/save_state.yml
      vars:
        __save_point: "{{ point | default(__saved.points[0].name) | default('') if service is not defined and resource is not defined else '' }}"

    - name: List the restore points
      slipway.platform.backup_info:
        environment: "{{ lookup('slipway.platform.backup_environment') }}"
        service: "{{ service | default('') }}"
        resource: "{{ resource | default('') }}"
      when: slipway_reads or not ansible_check_mode # a check ends with what it would save
