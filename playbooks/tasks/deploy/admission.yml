---
# Updates the list of images that the cluster admits. state/lease.yml sets __lease, vars.yml __scope.

# Without the Lease, this could remove the images that another run has just listed for its release.
- name: Ensure that the cluster admits only helper images and those of stored revisions
  slipway.platform.deployed_admit:
    store: "{{ slipway.store }}"
    scope: "{{ __scope }}"
    admission: "{{ slipway.admission }}"
    settle: true
  when:
    - __lease.held | default(false) and not ansible_check_mode
    - slipway.admission.enabled
