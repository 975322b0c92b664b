---
argument_specs:
  main:
    short_description: Create secrets and deliver them to the namespaces that use them
    description:
      - Creates the listed secrets in the environment's secret store, and delivers them and the bindings of other roles to the services.
      - The inputs contain only names, never values. A delivered Secret has the name that it has in the secret store, unless C(deliver.secret) sets another.
      - >-
        Returns C(secrets_result) with C(provider), C(names), C(delivered) (each with C(service), C(resource), C(namespace), C(secret) and C(version)) and
        C(kept) (copies that stay only for a revision). For V(aws), it also has C(refresh_interval) and C(objects), the manifests that deliver the secrets.
      - >-
        A version changes with the content and reveals nothing about it. Secret and copy have it in the annotation C(slipway.platform/secret-version). In
        check mode, it is C(known-after-apply) for a secret that does not exist yet.
    options:
      secrets_kubeconfig:
        description: Kubeconfig of the cluster.
        type: path
        required: true
      secrets_provider:
        description: >-
          Place where secrets are stored. V(local) keeps them in the cluster, in C(secrets_store_namespace); V(aws) keeps them in AWS Secrets Manager, from
          where the External Secrets Operator delivers them; V(vault) keeps them in the Vault or OpenBao of C(secrets_vault).
          Database bindings are always stored in the cluster; Vault gets them, too.
        type: str
        choices: [local, aws, vault]
        default: local
      secrets_state:
        description: >-
          Whether the secrets should exist. For V(aws), V(absent) deletes the resources outside of the cluster, which are the secrets of O(secrets_wanted) and
          the IAM role that may read them. For V(vault), it deletes all secrets that Slipway has written to the folder.
          Everything in the cluster is deleted with its namespaces.
        type: str
        choices: [present, absent]
        default: present
      secrets_recovery_days:
        description: >-
          Number of days for which a secret that O(secrets_state=absent) deletes can be restored, 7 to 30; with 0 it is deleted immediately. In Vault, any
          other number than 0 keeps the versions.
        type: int
        default: 30
      secrets_wanted:
        description: Secrets to create. Generated values are created once and then kept.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the secret in the store.
            type: str
            required: true
          generate:
            description: Entries to generate, each with an optional C(length) and C(alphabet). If omitted, a single entry C(value) is generated.
            type: dict
          file:
            description: >-
              Private file on the controller whose content becomes the entry C(value), such as the password of an existing database. It may be removed after the
              first run.
            type: path
          own:
            description: Whether a person sets the entry C(value), with the playbook C(secret). It is never generated.
            type: bool
            version_added: 0.1.0
          alias:
            description: Name of an own secret in the C(score.yaml) of the service that it is delivered to.
            type: str
            version_added: 0.1.0
          existing:
            description: Whether another item creates the secret, and this one only delivers it.
            type: bool
          source:
            description: >-
              With O(secrets_wanted[].existing) and V(aws), a secret of others in Secrets Manager, which is delivered
              but never changed.
            type: dict
            version_added: 0.1.0
            options:
              secret:
                description: Its name or ARN.
                type: str
                required: true
              key:
                description: Entry of its JSON to deliver. Defaults to the whole value.
                type: str
          id:
            description: >-
              Items with the same id get one secret. If the store already has a secret with the name in C(deliver.secret), the item keeps that, and the run
              warns about it.
            type: str
          values:
            description: Entries that are not confidential.
            type: dict
          deliver:
            description: Destination of the secret. If omitted, the secret stays in the store.
            type: dict
            options:
              service:
                description: Service that uses the secret.
                type: str
                required: true
              resource:
                description: Resource of the service in its C(score.yaml).
                type: str
              namespace:
                description: Namespace of the service.
                type: str
                required: true
              secret:
                description: Name of the delivered Secret. Defaults to the name in the store.
                type: str
              type:
                description: Type of the delivered Secret.
                type: str
      secrets_deliveries:
        description: Secrets to deliver that are already in the store, in the format that the roles postgres and redis return as C(bindings).
        type: list
        elements: dict
        default: []
        options:
          service:
            description: Service that uses the secret.
            type: str
            required: true
          resource:
            description: Resource of the service in its C(score.yaml).
            type: str
            required: true
          namespace:
            description: Namespace of the service.
            type: str
            required: true
          secret:
            description: Name in the store, and of the delivered Secret.
            type: str
            required: true
          type:
            description: Type of the binding; informational only.
            type: str
          host:
            description: Host name of the server; informational only.
            type: str
          database:
            description: Name of the database; informational only.
            type: str
          version:
            description: Version of the content; informational only.
            type: str
      secrets_store_namespace:
        description: Namespace of the store in the cluster. Environments that share a cluster each need their own.
        type: str
        default: slipway-secrets
      secrets_waiting_dir:
        description: Folder with the values of own secrets that were set before there was a cluster. The role moves them into the store.
        type: path
        default: "{{ secrets_kubeconfig | dirname }}/secrets"
        version_added: 0.1.0
      secrets_vault:
        description: Server, folder and login of a team's Vault or OpenBao (docs/environments/secret-stores.md). Required for V(vault).
        type: dict
        default: {}
        version_added: 0.1.0
      secrets_former:
        description: Place in Secrets Manager from which the values move to Vault, as in O(slipway.platform.vault_secrets#module:former).
        type: dict
        default: {}
        version_added: 0.1.0
      secrets_prefix:
        description: Prefix of the names in Secrets Manager, such as V(slipway/prod). Required for V(aws). For V(vault), the default of its C(path).
        type: str
        default: ""
      secrets_cluster:
        description: Name of the EKS cluster. Required for V(aws).
        type: str
        default: ""
      secrets_kms_key:
        description: ARN of the key that encrypts the secrets. If empty, the default key of AWS is used.
        type: str
        default: ""
      secrets_refresh_interval:
        description: >-
          Interval at which the operator checks for new values. It delivers values created by a run immediately. Each check of each secret is a paid API call.
        type: str
        default: 1m
      secrets_tags:
        description: Tags of the AWS resources.
        type: dict
        default: {}
      secrets_timeout:
        description: Time limit in seconds, first for the operator to start, and again for the delivery of all secrets.
        type: int
        default: 180
      secrets_operator_namespace:
        description: Namespace of the operator. Environments that share a cluster each need their own, but share its definitions.
        type: str
        default: external-secrets
      secrets_operator_image:
        description: Container image of the operator, without a tag.
        type: str
        default: ghcr.io/external-secrets/external-secrets
      secrets_operator_version:
        description: Tag of the operator's image. The definitions must have the same version.
        type: str
        default: "{{ __secrets_module_version }}"
      secrets_operator_digest:
        description: >-
          Digest of the operator's image (C(sha256:...)). If empty, the role pins the digest that the first pod of this
          version has pulled, so that a tag which moves later reaches no node.
        type: str
        default: ""
      secrets_operator_crd_dir:
        description: Folder with the operator's custom resource definitions. Those of the default version are downloaded to the default folder.
        type: path
        default: "{{ __secrets_cache }}/go/mod/github.com/external-secrets/external-secrets@{{ __secrets_module_version }}/config/crds/bases"
