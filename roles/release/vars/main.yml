---
__release_pull_secret: registry-pull

__release_in_steps: "{{ __release_rendered.strategies | length > 0 or release_only | length > 0 }}"

__release_settings:
  domain: "{{ release_domain }}"
  quota: "{{ release_quota }}"
  log_storage: "{{ release_log_storage }}"
  aws_region: "{{ release_aws_region }}"
  dns: "{{ release_dns }}"
  scrape_namespaces: "{{ release_scrape_namespaces }}"
  zone_spread: "{{ release_zone_spread }}"
  # Not all of them: with a lost zone, the last pod would find no place.
  min_zones: "{{ [release_zones | length, 2] | min }}"
  shared_storage_class: "{{ release_shared_storage_class }}"
  pull_secret: "{{ __release_pull_secret if release_pull_secret_file else '' }}"

__release_ask:
  gateway: "{{ release_gateway }}"
  tools: "{{ release_tools }}"
  undo: "{{ release_undo }}"
  links: "{{ release_links }}"

__release_secret_files:
  - name: "{{ __release_pull_secret }}"
    type: kubernetes.io/dockerconfigjson
    key: .dockerconfigjson
    path: "{{ release_pull_secret_file }}"
