---
- name: Download Helm
  slipway.platform.pinned_program:
    name: helm
  register: __charts_downloaded
  when: charts_helm | length == 0

- name: Compile Helm for an architecture without a package
  slipway.platform.go_program:
    source: "{{ role_path }}/files/helm"
    programs:
      - {name: helm, package: helm.sh/helm/v3/cmd/helm}
    symbols: {helm.sh/helm/v3/internal/version.version: "{version}"}
  register: __charts_compiled
  when: charts_helm | length == 0 and __charts_downloaded.path | length == 0

- name: Ensure that the releases are ours and not locked
  slipway.platform.chart_releases:
    kubeconfig: "{{ charts_kubeconfig }}"
    namespace: "{{ charts_namespace }}"
    helm: "{{ __charts_helm }}"
    wanted: "{{ __charts_releases }}"
    unlock_after: "{{ 3 * charts_timeout | int }}" # Helm waits that long each for the hooks before, the pods, and the hooks after
  register: __charts_before

# Before the charts, so that a later run also knows those of an interrupted one.
# __charts_claimed has the releases that are ours already, and those that this run is about to install.
- name: Ensure the namespace and the list of charts
  ansible.builtin.include_tasks: list.yml
  vars:
    __charts_listed: "{{ __charts_claimed }}"

# __charts_reached is false only in check mode, if the cluster or Helm does not exist yet.
- name: Ensure the releases
  when: __charts_reached
  block:
    # __charts_asked has the wanted charts, except those that Flux pulls or whose program somebody else has installed.
    - name: Install or upgrade the charts
      kubernetes.core.helm:
        binary_path: "{{ __charts_helm }}"
        kubeconfig: "{{ charts_kubeconfig }}"
        name: "{{ item.name }}"
        namespace: "{{ item.namespace | default(charts_namespace, true) }}"
        create_namespace: true
        chart_ref: "{{ item.chart }}"
        chart_repo_url: "{{ item.repository | default(omit, true) }}"
        chart_version: "{{ item.version | default(omit, true) }}"
        values: "{{ item.get('values') or {} }}" # without the key, item['values'] is the dictionary's method
        atomic: true
        timeout: "{{ charts_timeout }}s"
      loop: "{{ __charts_wanted | zip(__charts_named) | selectattr(1, 'in', __charts_asked) | map('first') }}"
      loop_control:
        label: "{{ item.name }}"

    # __charts_left has our charts that are no longer wanted, except shared ones, which the whole cluster may use. Those
    # that this task finds become __charts_kept, and are not removed.
    - name: Find the charts that releases still call
      slipway.platform.release_needs_info:
        kubeconfig: "{{ charts_kubeconfig }}"
        namespaces: "{{ charts_client_namespaces }}"
        charts: "{{ __charts_left }}"
      register: __charts_needed
      when: __charts_left | length > 0

    - name: Remove the charts that left the list
      kubernetes.core.helm:
        binary_path: "{{ __charts_helm }}"
        kubeconfig: "{{ charts_kubeconfig }}"
        name: "{{ item | split('/') | last }}"
        namespace: "{{ item | split('/') | first }}"
        state: absent
        wait: true
        timeout: "{{ charts_timeout }}s"
      loop: "{{ __charts_left | difference(__charts_kept) }}"
      vars: {__slipway_deletes: true}
  always:
    # Also after a failure: a name that stayed in the list would claim the next release of that name, whoever installs it.
    - name: Find the releases that exist now
      slipway.platform.chart_releases:
        kubeconfig: "{{ charts_kubeconfig }}"
        namespace: "{{ charts_namespace }}"
        helm: "{{ __charts_helm }}"
      register: __charts_after
      when: not ansible_check_mode

    - name: Ensure that the list has only these
      ansible.builtin.include_tasks: list.yml
      vars:
        __charts_listed: "{{ __charts_after.ours }}"
      when: not ansible_check_mode and __charts_after.ours != __charts_claimed

# __charts_unasked has all our charts that are no longer wanted. Without __charts_left, the shared ones remain.
- name: Name the shared charts that stay
  ansible.builtin.debug:
    msg: "{{ item }} stays, because others in the cluster may use it; if none does, run `{{ __charts_before.removal[item] | join(' && ') }}`"
  loop: "{{ __charts_unasked | difference(__charts_left) | sort }}"

- name: Show the charts that would be installed
  ansible.builtin.debug:
    msg: "{{ __charts_asked }}"
  changed_when: true
  when: not __charts_reached
  vars: {__slipway_heading: The charts that would be installed}
