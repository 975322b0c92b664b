---
# -e renew=all also renews certificates that are not due.
__certificates_renew: "{{ 'all' if renew | string == 'all' else 'due' }}"
__certificates_dir: "{{ slipway_state_dir }}/certificates"
# Also those that --limit leaves out: they are unknown, and do not vanish from the metrics.
__certificates_hosts: >-
  {{ groups.all | map('extract', hostvars) | selectattr('certificates_host_files', 'defined')
  | selectattr('certificates_host_files') | map(attribute='inventory_hostname') }}

# Both lists are taken from the last check: certificates that fail the run, and those that the environment renews itself.
__certificates_bad: "{{ __certificates_found.certificates | selectattr('verdict', 'in', __certificates_failing) }}"
__certificates_failing: "{{ ['expired', 'critical'] + (['unknown', 'warning'] if strict | default(false) | bool else []) }}"
__certificates_renewal: "{{ lookup('slipway.platform.renewal', *__certificates_found.certificates) }}"

# For the alerts on certificates: the metrics, and the time of the check. The program `objects` of the role observability reads them.
__certificates_metrics:
  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: certificates, namespace: "{{ observability_result.namespace }}"}
    data:
      certificates.prom: |
        {{ lookup('ansible.builtin.file', __certificates_dir ~ '/certificates.prom') }}
        node_textfile_mtime_seconds{file="certificates.prom"} {{ now().timestamp() | int }}
