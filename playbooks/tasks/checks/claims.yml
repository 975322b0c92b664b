---
# The caller sets __claims: the names on AWS that this run needs, from the lookup `environment`.
- name: Check that nobody else owns a name that this run needs
  slipway.platform.aws_ownership:
    wanted: "{{ __claims }}"
