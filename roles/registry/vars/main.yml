---
__registry_mistakes: "{{ __registry_checks | rejectattr('that') }}"
__registry_checks:
  - that: "{{ registry_provider != 'local' or registry_path | length > 0 }}"
    otherwise: "registry_provider is local: set registry_path to a folder for configuration and credentials"
  - that: "{{ registry_provider != 'existing' or registry_host | length > 0 }}"
    otherwise: "registry_provider is existing: set registry_host to the host (and port) of the registry"

__registry_images:
  - name: registry
    repository: slipway/registry
    packages: [docker-registry]
    directories:
      - path: /var/lib/registry
        mode: "0700"
        uid: 65532
        gid: 65532
    config:
      user: "65532:65532"
      entrypoint: [/usr/bin/docker-registry]
      cmd: [serve, /etc/docker/registry/config.yml]
      exposed_ports: [5000/tcp]

__registry_repositories: >-
  {%- set items = [] -%}
  {%- for name in registry_repositories -%}
  {%-   set _ = items.append(dict(__registry_settings, name=name)) -%}
  {%- endfor -%}
  {{ items }}
__registry_settings:
  mutable_tags: "{{ registry_mutable_tags }}"
  kms_key: "{{ registry_kms_key or omit }}"
  encryption: "{{ 'KMS' if registry_kms_key else 'AES256' }}"
  lifecycle:
    rules: "{{ __registry_lifecycle + (__registry_cleanup if registry_cleanup else []) }}"
  policy: "{{ __registry_policy if __registry_statements else {} }}"
__registry_policy: {Version: "2012-10-17", Statement: "{{ __registry_statements }}"}
# Released images have a version tag and are kept: ECR applies no later rule to an image that an earlier rule selects.
# The second rule also spares the pins of stored revisions. No rule selects untagged manifests: signatures are such, and
# the user guide ("Lifecycle policy evaluation rules") does not promise to spare those of an image that exists.
__registry_lifecycle:
  - rulePriority: 1
    description: versions stay
    selection: {tagStatus: tagged, tagPatternList: [v*], countType: imageCountMoreThan, countNumber: 10000}
    action: {type: expire}
  - rulePriority: 2
    description: calendar versions stay
    selection: {tagStatus: tagged, tagPatternList: ["*.*"], countType: imageCountMoreThan, countNumber: 10000}
    action: {type: expire}
  - rulePriority: 3
    description: builds that nobody released, the newest {{ registry_builds_kept }} stay
    selection:
      tagStatus: tagged
      tagPatternList: [sha-*]
      countType: imageCountMoreThan
      countNumber: &kept "{{ registry_builds_kept }}"
    action: {type: expire}
__registry_cleanup:
  - rulePriority: 4
    description: builds of uncommitted changes
    selection: {tagStatus: tagged, tagPatternList: [dirty-*], countType: imageCountMoreThan, countNumber: *kept}
    action: {type: expire}
__registry_statements: "{{ ([__registry_pull] if registry_pull_accounts else []) + ([__registry_approve] if registry_approvers else []) }}"
__registry_pull:
  Sid: PullFromOtherAccounts
  Effect: Allow
  Principal: {AWS: "{{ registry_pull_accounts | map('string') | list }}"}
  # Promotions list the tags at their source, which needs ecr:ListImages.
  Action: [ecr:BatchCheckLayerAvailability, ecr:BatchGetImage, ecr:GetDownloadUrlForLayer, ecr:ListImages]
# ECR does not tell a signed statement from an image, so these roles could also push images. Released tags are immutable.
__registry_approve:
  Sid: AttachStatementsFromOtherAccounts
  Effect: Allow
  Principal: {AWS: "{{ registry_approvers }}"}
  Action: "{{ __registry_pull.Action + ['ecr:CompleteLayerUpload', 'ecr:InitiateLayerUpload', 'ecr:PutImage', 'ecr:UploadLayerPart'] }}"

# Domain of ECR by partition. For other partitions, the inventory names the registry.
__registry_suffix: {aws: amazonaws.com, aws-us-gov: amazonaws.com, aws-cn: amazonaws.com.cn}
