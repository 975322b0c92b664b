---
# Starts the simulated AWS with real services behind it. Inputs: rehearsal_world (its folder), rehearsal_network (podman network of the nodes),
# rehearsal_kubeconfig (of the cluster behind EKS; the file may appear later), rehearsal_volumes (the folder of its volumes), rehearsal_account,
# rehearsal_region (commas part several), rehearsal_operator (name of the operator's image, which is replaced by a stand-in), rehearsal_world_ports,
# rehearsal_growing (the cluster is the simulator's alone), and registry_result, the registry behind ECR. Sets __started.
# The simulator does the operator's work; the operator's pods only have to start and to answer their probes. Version 1.3.2 serves /healthz alone
# (https://github.com/external-secrets/external-secrets/blob/v1.3.2/cmd/controller/root.go).
- name: Build the stand-in for External Secrets
  slipway.platform.debian_image:
    images:
      - name: rehearsal-external-secrets
        repository: rehearsal/external-secrets
        packages: [busybox, libc-bin]
        links: [{src: busybox, dest: /usr/bin/sh}]
        files:
          - {dest: /srv/healthz, content: "ok\n"}
          - {dest: /usr/local/bin/stand-in, mode: "0755", content: "#!/usr/bin/sh\nexec /usr/bin/busybox httpd -f -p 8082 -h /srv\n"}
        config:
          user: "65532:65532"
          entrypoint: [/usr/local/bin/stand-in]
          labels: {org.opencontainers.image.title: stands for External Secrets, org.opencontainers.image.licenses: GPL-2.0-only}
    registry:
      host: "{{ registry_result.host }}"
      ca_file: "{{ registry_result.ca_file }}"
      auth_file: "{{ registry_result.auth_file }}"
  register: __stand_in

- name: Download the definitions that Auto Mode and add-ons install
  slipway.platform.go_program:
    source: "{{ slipway_project_dir }}/roles/{{ item.pinned_in }}"
    modules: ["{{ item.module }}"]
  loop:
    - {module: sigs.k8s.io/gateway-api, pinned_in: ingress/files/gateway-api}
    - {module: github.com/kubernetes-csi/external-snapshotter/client/v8, pinned_in: kind/files/hyperkube}
  loop_control: {label: "{{ item.module }}"}
  register: __definitions

- name: Download Traefik for the load balancers
  slipway.platform.pinned_program:
    name: traefik
  register: __traefik

# The simulated AWS uses this machine's address in the network of the nodes, which exists once a container is attached to it.
- name: Start the simulated AWS
  ansible.builtin.command:
    argv:
      - "{{ ansible_playbook_python }}"
      - -m
      - simulator.rehearsal.process
      - start
      - "{{ rehearsal_world }}"
      - "{{ rehearsal_network }}"
      - "{{ rehearsal_account }}"
      - "{{ rehearsal_region }}"
    chdir: "{{ slipway_project_dir }}"
    stdin: "{{ __settings | to_json }}"
  vars:
    __settings:
      ports: "{{ {'gate': 443} | combine(rehearsal_world_ports | default({})) }}"
      registry: "https://{{ registry_result.host }}"
      registry_ca_file: "{{ registry_result.ca_file }}"
      registry_auth_file: "{{ registry_result.auth_file }}"
      kubeconfig: "{{ rehearsal_kubeconfig }}"
      traefik: "{{ __traefik.path }}"
      gateway_api: "{{ __definitions.results[0].modules.values() | first }}/config/crd/standard"
      snapshots: "{{ __definitions.results[1].modules.values() | first }}/config/crd"
      volumes: "{{ rehearsal_volumes }}"
      databases: true
      outside: "{{ rehearsal_outside | default('') }}"
      growing: "{{ rehearsal_growing | default(false) }}"
      pod_identity: "{{ rehearsal_growing | default(false) }}"
      images: "{{ {rehearsal_operator: 'rehearsal/external-secrets@' ~ __stand_in.images['rehearsal-external-secrets'].digest} }}"
  register: __started
  changed_when: __started.stdout == 'started'
