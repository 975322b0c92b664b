---
# The environment's settings and the results of its roles as one value. Each use evaluates it again, so it includes the latest results.
slipway: "{{ lookup('slipway.platform.environment') }}"

# Files of tasks name each other by absolute paths. Ansible would also look for a relative one among the user's files.
__slipway_playbooks: "{{ lookup('slipway.platform.environment', 'playbooks') }}"

# The acting host may be one of the team's servers. It only lends its variables: every task runs on the controller.
ansible_connection: local
ansible_become: false
ansible_python_interpreter: "{{ ansible_playbook_python }}"

# The person who runs the playbook.
__slipway_user: "{{ lookup('ansible.builtin.env', 'USER') or lookup('ansible.builtin.pipe', 'id -un') }}"

# The callback that writes pages. Without it, -e report=FILE would have no effect.
__slipway_reports:
  that: "{{ report is not defined or 'slipway.platform.report' in lookup('ansible.builtin.config', 'CALLBACKS_ENABLED') }}"
  otherwise: "enable slipway.platform.report in ansible.cfg (callbacks_enabled): without it, no report is written"

# The options of environment_sleep.
__slipway_sleep: "{{ slipway.sleep.options | combine({'home': slipway.home}) }}"

# Registries, policy and ledger, from the inventory's promotion_*.
__promotion: "{{ lookup('slipway.platform.promotion', 'settings') }}"
# The key that signs: promotion_signer, or -e signer=ada [-e key=FILE]. Its password comes from SLIPWAY_KEY_PASSWORD.
__signer: "{{ lookup('slipway.platform.promotion', 'signer') }}"
# The option scope of the modules serving_*, which keep promoted services as they are, and rejected images from users.
__slipway_scope: "{{ lookup('slipway.platform.promotion', 'scope') }}"
