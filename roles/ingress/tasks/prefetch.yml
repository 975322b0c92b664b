---
- name: Prepare the image of a local gateway
  when: ingress_provider == 'local' and ingress_state == 'present' and ingress_image | length == 0 and not ansible_check_mode
  block:
    - name: Download Traefik if upstream's image can't be read
      ansible.builtin.import_tasks: traefik.yml
      vars:
        __ingress_destination: {}

    - name: Start building the gateway image in the background
      slipway.platform.debian_image:
        images: "{{ __ingress_images }}"
        generation: "{{ ingress_image_generation }}"
      async: 3600
      poll: 0
      changed_when: false
      when: __ingress_traefik.program | length > 0
