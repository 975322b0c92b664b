---
# An image in place of those of Flagger's makers, with the programs that their charts and our hooks call.
- name: Build the image of Flagger and its load tester
  hosts: all
  gather_facts: false
  tasks:
    - name: Build an image with both programs
      slipway.platform.debian_image:
        images:
          - name: flagger
            repository: tests/flagger
            packages: [bash, busybox, curl, hey, wget]
            files:
              - {dest: /flagger, src: "{{ flagger }}", mode: "0755"}
              - {dest: /loadtester, src: "{{ loadtester }}", mode: "0755"}
            links:
              - {dest: /usr/local/bin/sh, src: /bin/busybox}
              - {dest: /usr/local/bin/tail, src: /bin/busybox}
        registry:
          host: "{{ registry.host }}"
          ca_file: "{{ registry.ca_file }}"
          auth_file: "{{ registry.auth_file }}"
      register: built

    - name: Write its reference
      ansible.builtin.copy:
        content: "{{ built.images.flagger.reference }}"
        dest: "{{ written }}"
        mode: "0644"
