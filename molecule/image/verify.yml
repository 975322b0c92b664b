---
- name: Verify the image from outside
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Read the results of the roles
      ansible.builtin.include_tasks: ../shared/results.yml

    - name: Check the image's metadata
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ playbook_dir }}/ask.py"
          - "{{ image_result.images.notes.reference }}"
          - "{{ image_result.images.notes.tag }}"
          - "{{ registry_result.ca_file }}"
          - "{{ registry_result.auth_file }}"
      environment:
        PYTHONPATH: "{{ slipway_project_dir }}/collections"
      changed_when: false

    - name: Create an empty folder for a second build
      tags: deep
      ansible.builtin.tempfile:
        state: directory
        prefix: slipway-again-
      register: __place
      changed_when: false

    - name: Build a second time
      tags: deep
      block:
        - name: Check that a build without caches gives the same digest
          ansible.builtin.command:
            argv:
              - ansible-playbook
              - --inventory={{ slipway_project_dir }}/molecule/inventory
              - "{{ playbook_dir }}/again.yml"
          environment:
            XDG_DATA_HOME: "{{ __place.path }}/data"
            XDG_CACHE_HOME: "{{ __place.path }}/cache"
          changed_when: false
      always:
        - name: Remove the folder
          ansible.builtin.file:
            path: "{{ __place.path }}"
            state: absent
          changed_when: false

    - name: Check the example in the role's README
      tags: deep
      ansible.builtin.include_tasks: ../shared/example.yml
      vars:
        example:
          role: image
          needs: [registry]
          files:
            - ["{{ playbook_dir }}/files/notes/Containerfile", services/shop/Containerfile]
            - ["{{ playbook_dir }}/files/notes/notes.py", services/shop/notes.py]
            - ["{{ playbook_dir }}/files/notes/requirements.lock", services/shop/requirements.lock]
          ask:
            - ansible
            - localhost
            - --module-name=slipway.platform.image_info
            - >-
              --args=images={{ registry_result.host }}/shop tags=true
              ca_file=.slipway/demo/tls/ca.crt auth_file=.slipway/demo/registry/auth.json
          says: '"tags": \[\s+"'
