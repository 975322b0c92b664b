---
# The cluster mirrors every other store, and a single module serves them all.
__secrets_mirrored: "{{ secrets_provider not in ['local', 'aws'] }}"
__secrets_settings: "{{ lookup('ansible.builtin.vars', 'secrets_' ~ secrets_provider) }}"
# An item with an id asks for a secret of its own, and the modules decide which of these are one.
__secrets_items: >-
  {%- set items = [] -%}
  {%- for item in secrets_wanted -%}
  {%-   set _ = items.append(item | combine({'name': item.deliver.secret | default(item.name)}) if item.id is defined else item) -%}
  {%- endfor -%}
  {{ items }}
# Items with `existing` only deliver a secret that another item creates.
__secrets_created: "{{ __secrets_items | rejectattr('existing', 'defined') | list }}"
__secrets_wanted: >-
  {%- set items = [] -%}
  {%- for item in __secrets_created -%}
  {%-   set path = secrets_waiting_dir ~ '/' ~ item.name if item.own | default(false) else item.file -%}
  {%-   set file = {'value': {'file': path}} if item.file is defined or item.own | default(false) else {} -%}
  {%-   set _ = items.append({'name': item.name, 'values': item.get('values', {}), 'generate': item.get('generate', file), 'id': item.get('id', '')}) -%}
  {%- endfor -%}
  {{ items }}
__secrets_own_names: "{{ __secrets_created | selectattr('own', 'defined') | map(attribute='name') }}"
__secrets_waiting: "{{ [secrets_waiting_dir] | product(__secrets_own_names) | map('path_join') | select('file') }}"
__secrets_own_deliveries: >-
  {%- set items = [] -%}
  {%- for item in __secrets_items if item.deliver is defined -%}
  {%-   set _ = items.append({'name': item.name, 'secret': item.name} | combine(item.deliver)) -%}
  {%- endfor -%}
  {{ items }}
# Leave out the type: that of a binding (postgresql) differs from that of its Secret (servicebinding.io/postgresql), which the store knows.
__secrets_binding_deliveries: >-
  {%- set items = [] -%}
  {%- for item in secrets_deliveries -%}
  {%-   set _ = items.append({
          'name': item.secret,
          'secret': item.secret,
          'namespace': item.namespace,
          'service': item.service,
          'resource': item.resource,
        }) -%}
  {%- endfor -%}
  {{ items }}
# The result leaves out the run's own steps, so it only changes with the secrets.
__secrets_result: "{{ __secrets_result_of['aws' if secrets_provider == 'aws' else 'cluster'] }}"
__secrets_result_of:
  cluster:
    names: "{{ __secrets_store.secrets | map(attribute='name') | list }}"
    delivered: "{{ __secrets_delivered }}"
    kept: "{{ __secrets_store.kept }}"
  aws:
    provider: aws
    names: "{{ __secrets_versions | list }}"
    delivered: "{{ __secrets_delivered_by_operator + __secrets_delivered }}"
    kept: "{{ __secrets_external.kept | default([]) + __secrets_bindings.kept }}"
    refresh_interval: "{{ secrets_refresh_interval }}"
    objects: "{{ __secrets_delivery_objects if __secrets_namespaces | length > 0 else [] }}"
__secrets_delivered: "{{ __secrets_stored.deliveries | map('dict2items') | map('selectattr', 'key', 'in', __secrets_keys) | map('items2dict') | list }}"
__secrets_stored: "{{ __secrets_bindings if secrets_provider == 'aws' else __secrets_store }}"
__secrets_keys: [service, resource, namespace, secret, version]

# For the provider aws. In Secrets Manager, each name begins with the environment's prefix.
__secrets_in_aws: >-
  {%- set items = [] -%}
  {%- for item in __secrets_wanted -%}
  {%-   set _ = items.append({
          'name': secrets_prefix ~ '/' ~ item.name,
          'values': item['values'],
          'generate': item.generate if item.generate or item['values'] else {'value': {}},
          'kms_key': secrets_kms_key or omit,
          'id': item.id and secrets_prefix ~ '/' ~ item.id,
        }) -%}
  {%- endfor -%}
  {{ items }}
__secrets_referenced: "{{ secrets_wanted | selectattr('source', 'defined') }}"
__secrets_names_in_aws: "{{ __secrets_in_aws | map('dict2items') | map('selectattr', 'key', 'in', ['name', 'id']) | map('items2dict') | list }}"
# In check mode, secrets that are still to be created have no version.
__secrets_versions: >-
  {%- set items = {} -%}
  {%- for item in __secrets_manager.secrets -%}
  {%-   set name = item.name[secrets_prefix | length + 1 :] -%}
  {%-   set _ = items.update({name: item.version_id if item.version_id[:1] not in ['', '('] else 'known-after-apply'}) -%}
  {%- endfor -%}
  {{ items }}
__secrets_all_versions: "{{ __secrets_versions | combine(__secrets_manager.referenced) }}"
__secrets_operator_deliveries: >-
  {%- set items = [] -%}
  {%- for item in __secrets_own_deliveries -%}
  {%-   set name = secrets_prefix ~ '/' ~ item.name -%}
  {%-   set _ = items.append(item | combine({'name': __secrets_manager.shared.get(name, name)[secrets_prefix | length + 1 :]})) -%}
  {%- endfor -%}
  {{ items }}
__secrets_delivered_by_operator: >-
  {%- set items = [] -%}
  {%- for item in __secrets_operator_deliveries -%}
  {%-   set _ = items.append({
          'service': item.service,
          'resource': item.resource | default('', true),
          'namespace': item.namespace,
          'secret': item.secret,
          'version': __secrets_all_versions[item.name],
        }) -%}
  {%- endfor -%}
  {{ items }}
__secrets_namespaces: "{{ __secrets_own_deliveries | map(attribute='namespace') | unique | list }}"
__secrets_namespace: "{{ __secrets_namespaces | first }}"

__secrets_operator_objects: "{{ lookup('slipway.platform.template', 'operator.yml.j2') | from_yaml_all | select | list }}"
__secrets_delivery_objects: "{{ lookup('slipway.platform.template', 'deliveries.yml.j2') | from_yaml_all | select | list }}"

__secrets_operator: external-secrets
__secrets_operator_tagged: "{{ secrets_operator_image }}:{{ secrets_operator_version }}"
__secrets_operator_digest: "{{ secrets_operator_digest or __secrets_running.digest | default('') }}"
# Names of volume, path and file as EKS uses them, so that it adds no second volume
# (https://github.com/aws/amazon-eks-pod-identity-webhook, main.go).
__secrets_identity_path: /var/run/secrets/pods.eks.amazonaws.com/serviceaccount
__secrets_operator_labels: {app.kubernetes.io/name: external-secrets, app.kubernetes.io/component: operator}
__secrets_cache: "{{ lookup('ansible.builtin.env', 'XDG_CACHE_HOME') or lookup('ansible.builtin.env', 'HOME') ~ '/.cache' }}/slipway"
__secrets_go_mod: "{{ lookup('ansible.builtin.file', 'external-secrets/go.mod') }}"
__secrets_module_version: "{{ __secrets_go_mod | regex_search('github.com/external-secrets/external-secrets (v\\S+)', '\\1') | first }}"
__secrets_crd_files:
  - "{{ secrets_operator_crd_dir }}/external-secrets.io_externalsecrets.yaml"
  - "{{ secrets_operator_crd_dir }}/external-secrets.io_secretstores.yaml"
  - "{{ secrets_operator_crd_dir }}/generators.external-secrets.io_generatorstates.yaml"

__secrets_role: "{{ secrets_prefix | replace('/', '-') }}-external-secrets"
__secrets_roles:
  - name: "{{ __secrets_role }}"
    description: "Reads the secrets {{ secrets_prefix }}/* for the cluster {{ secrets_cluster }}"
    trust:
      Version: "2012-10-17"
      Statement:
        - Effect: Allow
          Principal: {Service: pods.eks.amazonaws.com}
          Action: ["sts:AssumeRole", "sts:TagSession"]
          Condition: {StringEquals: {"aws:SourceAccount": "{{ __secrets_account.account_id }}"}}
    managed_policies: []
    inline_policies:
      read:
        Version: "2012-10-17"
        Statement: "{{ __secrets_read + (__secrets_decrypt if secrets_kms_key else []) + __secrets_manager.read_referenced }}"
__secrets_arns: "arn:{{ __secrets_account.partition }}:secretsmanager:{{ __secrets_account.region }}:{{ __secrets_account.account_id }}:secret:"
__secrets_read:
  - {Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: "{{ __secrets_arns }}{{ secrets_prefix }}/*"}
__secrets_decrypt:
  - Effect: Allow
    Action: "kms:Decrypt"
    Resource: "{{ secrets_kms_key }}"
    Condition: {StringEquals: {"kms:ViaService": "secretsmanager.{{ __secrets_account.region }}.amazonaws.com"}}
