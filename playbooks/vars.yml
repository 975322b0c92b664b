---
# The environment's settings and the results of its roles as one value. Each use evaluates it again, so it includes the latest results.
slipway: "{{ lookup('slipway.platform.environment') }}"

# Files of tasks name each other by absolute paths. Ansible would also look for a relative one among the user's files.
__tasks: "{{ lookup('slipway.platform.tasks_folder') }}"

# The acting host may be one of the team's servers. It only lends its variables: every task runs on the controller.
ansible_connection: local
ansible_become: false
ansible_python_interpreter: "{{ ansible_playbook_python }}"

# The person who runs the playbook.
__user_name: "{{ lookup('ansible.builtin.env', 'USER') or lookup('ansible.builtin.pipe', 'id -un') }}"

# The callback that writes pages. Without it, -e report=FILE would have no effect.
__writes_reports:
  that: "{{ report is not defined or 'slipway.platform.report' in lookup('ansible.builtin.config', 'CALLBACKS_ENABLED') }}"
  otherwise: "enable slipway.platform.report in ansible.cfg (callbacks_enabled): without it, no report is written"

# The options of environment_sleep.
__sleep_options: "{{ slipway.sleep.options | combine({'state_backend': slipway.state_backend}) }}"

# Registries, policy and ledger, from the inventory's promotion_*.
__promotion: "{{ lookup('slipway.platform.promotion', 'settings') }}"
# The key that signs: promotion_signer, or -e signer=ada [-e key=FILE]. Its password comes from SLIPWAY_KEY_PASSWORD.
__signer: "{{ lookup('slipway.platform.promotion', 'signer', owner=__signs | default('')) }}"
# The option scope of the steps deployed_*, which keep promoted services as they are, and rejected images from users.
__scope: >-
  {{ lookup('slipway.platform.promotion', 'scope',
            purpose=__scope_purpose | default(''), tag=__release_tag | default('')) }}

# A takeover ends another run, so a playbook first makes sure that its rollback is allowed.
__takes_lease: >-
  {{ slipway.state_backend | length > 0 and not __lease.held | default(false)
     and not (ansible_check_mode or slipway_reads | default(false) or take_over | default(false) | bool) }}
# Open questions in a score.yaml stop a release, but no rollback or repair.
__refuses_questions: >-
  {{ __applies_score | default(false) and 'release' in slipway.roles and not rollback | default(false) | bool }}

# A play sets these for the shared tasks:
#   slipway_stage     its name, for the line of progress and for those who wait for its Lease
#   slipway_needs     the results that it needs
#   slipway_results   the results that it saves
#   slipway_reads     it changes nothing, and takes no Lease
#   __any_role        people below admin may begin it, with their own kubeconfig
#   __applies_score   it releases what score.yaml says now, so it shows the warnings about that file
#   __if_asleep       it wakes a sleeping environment, stops, or goes on
#   __signs           whose key -e signer names: that of the environment, or of a person
# Each other input is named at the top of the file of tasks that takes it.
