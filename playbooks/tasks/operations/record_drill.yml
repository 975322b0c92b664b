---
# Records __drill.outcome, whether it passed or not. This takes no Lease, so that a drill neither waits for a release nor delays a rollback.
- name: Record the drill
  slipway.platform.backup_record:
    store: "{{ slipway.store }}"
    outcome: "{{ __drill.outcome }}"
    signer: "{{ promotion_signer | default(omit) }}"
    path: "{{ slipway_state_dir }}/evidence/drill.json"
  register: __drill_record

- name: Ensure the drill's metrics for alerts
  slipway.platform.k8s_apply:
    kubeconfig: "{{ slipway.kubeconfig }}"
    name: drills
    namespace: "{{ observability_result.namespace }}"
    definitions:
      - apiVersion: v1
        kind: ConfigMap
        metadata: {name: drills, namespace: "{{ observability_result.namespace }}"}
        data: {drills.prom: "{{ __drill_record.metrics }}"}
  when: (observability_result | default({})).namespace is defined and not ansible_check_mode

# CloudWatch knows the name and the age of each ConfigMap, but not its content.
- name: Ensure the drill's marker for CloudWatch alarms
  slipway.platform.k8s_apply:
    kubeconfig: "{{ slipway.kubeconfig }}"
    name: slipway-drills
    namespace: "{{ slipway_namespace }}"
    definitions:
      - apiVersion: v1
        kind: ConfigMap
        metadata:
          name: "slipway-drill-{{ 'passed' if __drill.outcome.passed else 'failed' }}-{{ __drill.outcome.finished | regex_replace('[^0-9]') }}"
          namespace: "{{ slipway_namespace }}"
  when: (observability_result | default({})).cloudwatch is defined and not ansible_check_mode

# A failed drill has its own message, and needs no signature to count.
- name: Check that the passed drill is signed
  ansible.builtin.assert:
    that: __drill_record.signer | length > 0
    fail_msg: the drill passed, but promotion_signer could not sign it, so the gate restored does not count it; see the warning above
    quiet: true
  when: promotion_signer is defined and __drill.outcome.passed
