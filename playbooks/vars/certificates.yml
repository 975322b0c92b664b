---
# For certificates.yml. It and tasks/operations/renew.yml set __certificates_found, the result of the last check.

# -e renew=all also renews certificates that are not due.
__certificates_renew: "{{ 'all' if renew | string == 'all' else 'due' }}"
__certificates_dir: "{{ slipway_state_dir }}/certificates"

# Both lists are taken from the last check: certificates that fail the run, and those that the environment renews itself.
__certificates_bad: "{{ __certificates_found.certificates | selectattr('verdict', 'in', __certificates_failing) }}"
__certificates_failing: >-
  {{ ['expired', 'critical']
  + (['unknown', 'warning'] if strict | default(false) | bool else __certificates_unsaid) }}
# Only the callback exit_status can end a run with status 3. Without it, "unknown" must fail, or the status would be 0.
__certificates_unsaid: >-
  {{ [] if 'slipway.platform.exit_status' in lookup('ansible.builtin.config', 'CALLBACKS_ENABLED')
  else ['unknown'] }}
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
