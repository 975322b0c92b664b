---
# Shared by the playbooks that read or sign records. An inventory may set promotion_<key> for each key of __promotion.
__promotion:
  # Source and destination of the images, as registry or registry/folder. If both are the same, a promotion adds a tag.
  from: "{{ promotion_from | default(promotion_to) | default(registry_result.host) }}"
  to: "{{ promotion_to | default(registry_result.host) }}"
  # Each file is used for both registries. Without them, the machine's CA certificates and the usual files of podman and docker apply.
  ca_file: "{{ promotion_ca_file | default(registry_result.ca_file) | default('', true) }}"
  auth_file: "{{ promotion_auth_file | default(registry_result.auth_file) | default('', true) }}"
  moving_tags: "{{ promotion_moving_tags | default([]) }}"
  policy: "{{ __slipway_policy }}"
  ledger: "{{ __slipway_ledger }}"
  # Other environments that gates and status look at, such as the previous one: {name, ledger, kubeconfig, namespace}.
  environments: "{{ promotion_environments | default([]) }}"
  # Checks that run after the release, for services with a URL. The module evidence documents them.
  checks: "{{ promotion_checks | default(['network', 'admission']) }}"

# The registry in which a rollout signs its verdict.
__promotion_registry:
  host: "{{ __promotion.to }}"
  ca_file: "{{ __promotion.ca_file }}"
  auth_file: "{{ __promotion.auth_file }}"
  aws_profile: "{{ slipway.aws.profile }}"

__promotion_here:
  name: "{{ slipway_environment }}"
  ledger: "{{ __promotion.ledger }}"
  kubeconfig: "{{ slipway.kubeconfig }}"
  namespace: "{{ slipway_namespace }}"

# The environment's last plan, carried out or still waiting.
__promotion_kept: "{{ slipway_state_dir }}/plan.json"
# The options of promotion_waiting. A cluster that pulls its state may be out of reach.
__promotion_waiting:
  store: "{{ slipway.store }}"
  store_optional: "{{ slipway.tree | length > 0 }}"
  namespace: "{{ slipway_namespace }}"
  directory: "{{ slipway_state_dir }}"

# The filter bool takes all other texts for false, so a misspelt switch would do the opposite.
__promotion_switch: ["true", "yes", "on", "1", "false", "no", "off", "0", ""]

# The signing key. On the command line: -e signer=ada [-e key=FILE]. If the key has a password, put it into the variable SLIPWAY_KEY_PASSWORD.
# A key that is typed takes the place of one in KMS or Transit.
__promotion_signer: >-
  {{ (promotion_signer if promotion_signer.key_file is defined else {}) | combine(__promotion_typed, __promotion_password)
     if key is defined or signer is defined else promotion_signer | default({}) }}
# Neither comes from the inventory, or the name would not match the key.
__promotion_typed:
  name: "{{ signer | default(undef(__promotion_unnamed)) }}"
  key_file: "{{ key if key is defined else lookup('slipway.platform.signer_key', signer, policy=__slipway_policy | default(''), unjudged=__warns is defined) }}"
__promotion_unnamed: "name the owner of the key: -e signer=<name>, or --signer NAME after a verb"
__promotion_password: "{{ {'password_variable': 'SLIPWAY_KEY_PASSWORD'} if lookup('ansible.builtin.env', 'SLIPWAY_KEY_PASSWORD') else {} }}"
