---
namespace: slipway
name: platform
version: 0.2.0
readme: README.md
authors:
  - Slipway maintainers
description: From source to production on Kubernetes, with evidence
license_file: COPYING
tags: [kubernetes, registry, deployment, certificates, infrastructure]
dependencies: # as in requirements.yml
  amazon.aws: ">=10.1.0"
  kubernetes.core: ">=6.2.0"
repository: https://example.org/slipway/platform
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
