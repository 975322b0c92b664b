---
# The caller sets __claims, with the lookup environment.
- name: Check that no resource of others has a name that this run needs
  slipway.platform.aws_ownership:
    wanted: "{{ __claims }}"
