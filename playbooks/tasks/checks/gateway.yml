---
# For a gateway that the team runs itself. state/lease.yml sets __lease; the play may set __applies_score.

# If the cluster does not answer yet, the role ingress checks the gateway later.
- name: Check the team's gateway, if the cluster answers
  when: slipway.kubeconfig | length > 0 and __lease.held | default(true)
  block:
    - name: Check that the routes can attach to the team's gateway
      slipway.platform.gateway_info:
        kubeconfig: "{{ slipway.kubeconfig }}"
        gateway: "{{ ingress_gateway }}"
        routes: "{{ slipway.gateway.addresses }}"
        restoring: "{{ not __applies_score | default(false) }}"
      register: __own_gateway

    # A skipped import would overwrite __slipway_score.
    - name: Check that it can do all that the services ask for
      ansible.builtin.include_tasks: "{{ __tasks }}/checks/score.yml"
