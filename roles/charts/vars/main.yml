---
__charts_helm: "{{ charts_helm | expanduser or __charts_downloaded.path or __charts_compiled.programs.helm.path }}"

__charts_wanted: "{{ charts_wanted | selectattr('name', 'in', charts_only) if charts_only else charts_wanted }}"
__charts_releases: >-
  {%- set items = [] -%}
  {%- for item in __charts_wanted -%}
  {%-   set _ = items.append({'name': item.name, 'namespace': item.get('namespace') or charts_namespace, 'adopt': item.get('adopt') or false,
                              'unless_running': item.get('unless_running') or '', 'pulled': item.get('pulled') or false}) -%}
  {%- endfor -%}
  {{ items }}

# Charts as namespace/name, which identifies a release of Helm. The list of installed charts has the same form.
__charts_named: "{{ __charts_releases | map(attribute='namespace') | zip(__charts_releases | map(attribute='name')) | map('join', '/') }}"
__charts_found: "{{ __charts_named | select('in', __charts_before.found | default({})) }}"
__charts_pulled: "{{ __charts_named | zip(__charts_releases) | selectattr('1.pulled') | map('first') }}"
__charts_asked: "{{ __charts_named | reject('in', __charts_found + __charts_pulled) }}"
__charts_known: "{{ (__charts_list.resources | default([]) | map(attribute='data.installed') | first | default('')) | split }}"
__charts_claimed: "{{ dict(__charts_asked | product([''])) | combine(__charts_before.ours) }}"
__charts_unasked: "{{ [] if charts_only else __charts_before.ours | default({}) | list | difference(__charts_asked + __charts_pulled) }}"
__charts_left: "{{ __charts_unasked | difference(__charts_before.shared | default([])) }}"
__charts_kept: "{{ __charts_left | intersect(__charts_needed.charts | default([])) | sort }}"

# Check mode may run before there is a cluster, or the program.
__charts_reached: "{{ not ansible_check_mode or (charts_kubeconfig is file and __charts_helm is file) }}"
