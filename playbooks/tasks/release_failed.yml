---
- name: End the run, since its release has failed
  ansible.builtin.fail:
    msg: the release has failed; see its cause above. Provisioning found nothing to repair.
