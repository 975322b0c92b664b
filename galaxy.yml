---
namespace: slipway
name: platform
version: 0.2.0
readme: README.md
authors:
  - Slipway maintainers
description: >-
  Build, deploy and promote containerised services on Kubernetes and Amazon EKS, with databases, HTTPS and monitoring.
  Includes modules that copy images between registries and check certificate expiry.
license_file: COPYING
tags: [aws, certificates, cloud, containers, deployment, eks, infrastructure, kubernetes, monitoring, registry]
dependencies: # as in requirements.yml
  amazon.aws: ">=10.1.0"
  kubernetes.core: ">=6.2.0"
# The project's address. Change it with scripts/address.py, which also rewrites its copies in other files.
repository: https://example.org/slipway/platform
homepage: https://example.org/slipway/platform
documentation: https://example.org/slipway/platform/docs
issues: https://example.org/slipway/platform/issues
build_ignore:
  # Of no use outside a checkout.
  - .ansible
  - .ci
  - .config
  - .github
  - .slipway
  - .slipway-backups
  - .venv
  - .yamllint
  - "*.*_cache"
  - Makefile
  - benchmarks
  - collections
  - dev
  - local
  - local-prod
  - local-stage
  - molecule
  - prod
  - pyproject.toml
  - scripts
  - simulator
  - stage
  - tests
  # Files of a single developer, as in .gitignore.
  - "*.jks"
  - "*.key"
  - "*.kubeconfig"
  - "*.p12"
  - "*.pem"
  - "*.pfx"
  - "*.tar.gz"
  - "*plan.json"
  - auth.json
  - kubeconfig
