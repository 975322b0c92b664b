---
# Runs after every gate has allowed the promotion. The gates of the next environment read the statements attached here.
# promote.yml sets __course, promote/plan.yml sets __plan, and vars.yml sets __promotion, __signer and __scope.
- name: Copy the images
  slipway.platform.image_promote:
    images: "{{ __plan.images }}"
    publish: none
  vars: {__slipway_doing: copying}
  when: not __course.back

- name: Copy the images that services name by tag
  slipway.platform.image_import:
  vars: {__slipway_doing: copying}
  when: slipway.tagged | length > 0

- name: Release the services
  ansible.builtin.include_tasks: "{{ __tasks }}/release.yml"

- name: Save the result of the role
  ansible.builtin.import_tasks: "{{ __tasks }}/finalize/save_results.yml"

# Others pull by this tag, and it can't move, so only a release that succeeded gets it. The moving tags follow what runs.
- name: Add the tag of the version
  slipway.platform.image_promote:
    images: "{{ __plan.images }}"
    moving_tags: "{{ __promotion.moving_tags }}"
    publish: fixed

- name: Wait for the DNS records
  ansible.builtin.import_tasks: "{{ __tasks }}/deploy/await_dns.yml"
  vars: {__dns_required: false} # the verification then fails, and is recorded

- name: Verify the release, and sign the verdict
  vars:
    __slipway_doing: verifying
    __images: "{{ __plan.references.values() | list }}"
  block:
    - name: Attach the service specs to the images
      slipway.platform.deployed_attach:
        store: "{{ slipway.store }}"
        scope: "{{ __scope }}"
        images: "{{ __images }}"
      register: __described

    # The promotion is recorded also after a failure, since the service runs.
    - name: Verify the services
      slipway.platform.evidence:
      module_defaults:
        slipway.platform.evidence: "{{ lookup('slipway.platform.promotion', 'evidence') }}"
      register: __evidence
      failed_when: false
      when: not __course.pulls

    # A cluster that pulls its state runs the version later. verify.yml waits for that, and makes the statements.
    - name: Attach the attestations to the images
      slipway.platform.promotion_statement:
        statements: "{{ lookup('slipway.platform.promotion', 'attestations') }}"
        releases: "{{ __described.releases }}"
        signer: "{{ __signer }}"
      when: not __course.pulls
