---
requires_ansible: ">=2.19.0"
action_groups:
  # How AWS is reached can be said once, for group/slipway.platform.aws in module_defaults. It applies to the modules of amazon.aws, too.
  aws:
    - acm_certificate
    - aws_account_info
    - aws_quota_info
    - aws_sweep
    - certificate_expiry_info
    - cloudwatch_alarm
    - cloudwatch_dashboard
    - ecr_repository
    - ecr_tags
    - efs_file_system
    - eks_access_entry
    - eks_addon
    - eks_cluster
    - eks_cluster_info
    - eks_identity_provider
    - eks_kubeconfig
    - eks_nodegroup
    - eks_pod_identity_association
    - existing_vpc
    - external_dns_records
    - gateway_load_balancer_info
    - iam_principal_info
    - iam_role
    - kms_key
    - log_group
    - postgres_database
    - postgres_dump
    - postgres_load
    - postgres_rotate
    - rds_instance
    - route53_record
    - secretsmanager_secret
    - security_group
    - sns_topic
    - unused_data
    - vpc
    - metadata:
        extend_group: [amazon.aws.aws]
  # The kubeconfig can be said once, for group/slipway.platform.k8s in module_defaults. It applies to the modules of kubernetes.core, too.
  k8s:
    - audit
    - autoscaler_info
    - chart_releases
    - cluster_access
    - cost_info
    - evidence
    - flux_sync
    - gateway_info
    - gateway_load_balancer_info
    - gitops_info
    - k8s_absent
    - k8s_apply
    - kind_certificates
    - kind_cluster
    - network_policy_info
    - observability_cluster_info
    - one_off
    - operator_image_info
    - own_secret_restart
    - postgres_certificate
    - postgres_database
    - postgres_dump
    - postgres_load
    - postgres_rotate
    - release
    - release_info
    - release_needs_info
    - resource_server
    - rollout
    - secret_mirror
    - secret_store
    - summary
    - unused_data
    - vault_secrets
    - metadata:
        extend_group: [kubernetes.core.helm, kubernetes.core.k8s]
  # Patches can be given once, for group/slipway.platform.patched in module_defaults. Each names its set of objects.
  patched:
    - backup_jobs
    - k8s_apply
    - postgres_recover
    - resource_server
  # What registries are reached with can be said once, for group/slipway.platform.registry_access in module_defaults.
  registry_access:
    - gateway_image
    - image_fit_info
    - image_import
    - image_info
    - image_promote
    - image_scan
    - image_sign
    - image_verify
    - promotion_ledger
    - promotion_plan
    - promotion_record
    - promotion_statement
    - promotion_trial
    - promotion_verdict
    - promotion_verify
  # The nodes' architecture can be given once, for group/slipway.platform.target in module_defaults.
  target:
    - debian_image
    - gateway_image
    - go_program
    - image_build
    - observability_cluster_info
    - pinned_program
